/** ListConfigResources: all topics and brokers, since any of them may have settings, and the groups that have some. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { listConfigResources } from '../../protocol/schemas/administration.ts';
import { Operation } from '../security/access-rules.ts';
import { BROKER_RESOURCE, GROUP_RESOURCE, refusesTypes, TOPIC_RESOURCE } from './shared/config-resources.ts';
import { defineHandler, topLevelError } from './shared/handler.ts';
import { listedTopics } from './shared/topics.ts';
import { compareCodeUnits } from '../../../metadata/code-units.ts';

export const listConfigResourcesHandler = defineHandler({
  api: listConfigResources,
  authorize: (_, access) => access.cluster(Operation.DescribeConfigs),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, header, request, respond } = exchange;
    if (header.version === 0) {
      // This request lists client metrics configs, of which there are none.
      respond({ errorCode: ErrorCode.NONE, configResources: [] });
      return;
    }
    if (refusesTypes(exchange, request.resourceTypes)) {
      respond({ errorCode: ErrorCode.UNSUPPORTED_VERSION, configResources: [] });
      return;
    }
    const known = [
      ...listedTopics(broker)
        .map(({ info }) => info.name)
        .sort(compareCodeUnits)
        .map((resourceName) => ({ resourceType: TOPIC_RESOURCE, resourceName })),
      ...broker.image.listBrokers().map(({ id }) => ({ resourceType: BROKER_RESOURCE, resourceName: String(id) })),
      ...[...broker.image.settings.values()]
        .filter(({ kind }) => kind === 'group')
        .map(({ name: resourceName }) => ({ resourceType: GROUP_RESOURCE, resourceName })),
    ];
    const types = new Set(request.resourceTypes);
    const isWanted = ({ resourceType }: { readonly resourceType: number }): boolean =>
      types.size === 0 || types.has(resourceType);
    respond({ errorCode: ErrorCode.NONE, configResources: known.filter(isWanted) });
  },
});
