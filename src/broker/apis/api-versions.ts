/** ApiVersions: the APIs, versions and features that brokers support. */
import type { Api, RequestOf } from '../../kafka/protocol/api.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { apiVersions } from '../../kafka/protocol/schemas/cluster.js';
import { allowEveryone, defineHandler, topLevelError, type Handler } from './shared/handler.js';
import { oldestListedByKafka } from './shared/old-versions.js';

const SOFTWARE = /^[a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?$/;
/** Newer producers then let the leader add partitions to their transactions, and change their epoch each time. */
const TRANSACTIONS = 'transaction.version';
const FEATURES = {
  supportedFeatures: [{ name: TRANSACTIONS, minVersion: 0, maxVersion: 2 }],
  finalizedFeaturesEpoch: 1,
  finalizedFeatures: [{ name: TRANSACTIONS, minVersionLevel: 2, maxVersionLevel: 2 }],
};

export function apiVersionsHandler(others: readonly Handler[]): Handler {
  const apis = [apiVersions, ...others.map(({ api }) => api)].sort((a, b) => a.key - b.key);
  const entryOf = (api: Api, minVersion = api.oldest) => ({ apiKey: api.key, minVersion, maxVersion: api.newest });
  return defineHandler({
    api: apiVersions,
    authorize: allowEveryone,
    errorResponse: topLevelError,
    handle({ broker: { options }, header: { version }, request, respond }) {
      // A request in an unknown version was not read.
      if (version < 0 || version > apiVersions.newest) {
        respond({ errorCode: ErrorCode.UNSUPPORTED_VERSION, apiKeys: [entryOf(apiVersions)] });
      } else if (!isValidRequest(request, version)) respond({ errorCode: ErrorCode.INVALID_REQUEST, apiKeys: [] });
      else if (
        request.clusterId !== null &&
        (request.clusterId !== options.clusterId || request.nodeId !== options.id)
      ) {
        respond({ errorCode: ErrorCode.REBOOTSTRAP_REQUIRED, apiKeys: [] });
      } else {
        const apiKeys = apis.map((api) => entryOf(api, options.strict ? oldestListedByKafka(api) : api.oldest));
        // Older clients fail on a feature whose lowest version is 0.
        const supportedFeatures = version < 4 ? [] : FEATURES.supportedFeatures;
        respond({ errorCode: ErrorCode.NONE, apiKeys, ...FEATURES, supportedFeatures });
      }
    },
  });
}

/** A client names both the cluster and the broker that it expects, or neither. */
export function isValidRequest(request: RequestOf<typeof apiVersions>, version: number): boolean {
  const { clientSoftwareName, clientSoftwareVersion, clusterId, nodeId } = request;
  if ((clusterId === null) !== (nodeId === -1)) return false;
  return version < 3 || (SOFTWARE.test(clientSoftwareName) && SOFTWARE.test(clientSoftwareVersion));
}
