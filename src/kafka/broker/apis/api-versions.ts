/** ApiVersions: the APIs, versions and features that brokers support. */
import type { Api, RequestOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { apiVersions } from '../../protocol/schemas/cluster.ts';
import { releaseOf, type Release } from '../../protocol/releases.ts';
import { allowEveryone, defineHandler, topLevelError, type Handler } from './shared/handler.ts';
import { oldestListedByKafka } from './shared/old-versions.ts';

const SOFTWARE = /^[a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?$/;

export function apiVersionsHandler(others: readonly Handler[]): Handler {
  const apis = [apiVersions, ...others.map(({ api }) => api)].sort((a, b) => a.key - b.key);
  return defineHandler({
    api: apiVersions,
    authorize: allowEveryone,
    errorResponse: topLevelError,
    handle({ broker: { options }, header: { version }, request, respond }) {
      const release = releaseOf(options);
      const entryOf = (api: Api) => {
        const minVersion = options.strict ? oldestListedByKafka(api, release) : api.oldest;
        return { apiKey: api.key, minVersion, maxVersion: release.newestOf(api) };
      };
      // The body of a request with an unknown version has not been parsed.
      if (version < 0 || version > release.newestOf(apiVersions)) {
        const apiKeys = release.isBefore('2.4') ? [] : [entryOf(apiVersions)];
        respond({ errorCode: ErrorCode.UNSUPPORTED_VERSION, apiKeys });
      } else if (!isValidRequest(request, version)) respond({ errorCode: ErrorCode.INVALID_REQUEST, apiKeys: [] });
      else if (
        request.clusterId !== null &&
        (request.clusterId !== options.clusterId || request.nodeId !== options.id)
      ) {
        respond({ errorCode: ErrorCode.REBOOTSTRAP_REQUIRED, apiKeys: [] });
      } else {
        const apiKeys = apis.map(entryOf).filter(({ maxVersion }) => maxVersion >= 0);
        respond({ errorCode: ErrorCode.NONE, apiKeys, ...featuresOf(release, version) });
      }
    },
  });
}

function featuresOf({ features }: Release, version: number) {
  return {
    // Older clients fail on a feature whose lowest version is 0.
    supportedFeatures: features.filter(({ minVersion }) => version >= 4 || minVersion > 0),
    finalizedFeaturesEpoch: features.length === 0 ? -1 : 1,
    finalizedFeatures: features
      .filter(({ level }) => level > 0)
      .map(({ name, level }) => ({ name, minVersionLevel: level, maxVersionLevel: level })),
  };
}

/** Checks that a client names both the cluster and the broker that it expects, or neither. */
export function isValidRequest(request: RequestOf<typeof apiVersions>, version: number): boolean {
  const { clientSoftwareName, clientSoftwareVersion, clusterId, nodeId } = request;
  if ((clusterId === null) !== (nodeId === -1)) return false;
  return version < 3 || (SOFTWARE.test(clientSoftwareName) && SOFTWARE.test(clientSoftwareVersion));
}
