/** ApiVersions: the APIs, versions and features that brokers support. */
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { apiVersions } from '../../kafka/protocol/schemas/cluster.js';
import { allowEveryone, defineHandler, topLevelError, type Handler } from './shared/handler.js';

const SOFTWARE = /^[a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?$/;
/** Newer producers then let the leader add partitions to their transactions, and change their epoch each time. */
const TRANSACTIONS = 'transaction.version';
const FEATURES = {
  supportedFeatures: [{ name: TRANSACTIONS, minVersion: 0, maxVersion: 2 }],
  finalizedFeaturesEpoch: 1,
  finalizedFeatures: [{ name: TRANSACTIONS, minVersionLevel: 2, maxVersionLevel: 2 }],
};

export function apiVersionsHandler(others: readonly Handler[]): Handler {
  const apiKeys = [apiVersions, ...others.map(({ api }) => api)]
    .map(({ key, oldest, newest }) => ({ apiKey: key, minVersion: oldest, maxVersion: newest }))
    .sort((a, b) => a.apiKey - b.apiKey);
  return defineHandler({
    api: apiVersions,
    authorize: allowEveryone,
    errorResponse: topLevelError,
    handle({ broker: { options }, header: { version }, request, respond }) {
      // A request in an unknown version was not read.
      if (version < 0 || version > apiVersions.newest) {
        respond({ errorCode: ErrorCode.UNSUPPORTED_VERSION, apiKeys, ...FEATURES });
      } else if (
        version >= 3 &&
        !(SOFTWARE.test(request.clientSoftwareName) && SOFTWARE.test(request.clientSoftwareVersion))
      ) {
        respond({ errorCode: ErrorCode.INVALID_REQUEST, apiKeys: [] });
      } else if ((request.clusterId ?? options.clusterId) !== options.clusterId) {
        respond({ errorCode: ErrorCode.REBOOTSTRAP_REQUIRED, apiKeys: [] });
      } else respond({ errorCode: ErrorCode.NONE, apiKeys, ...FEATURES });
    },
  });
}
