/** DescribeConfigs: the settings of topics, brokers and groups, under Kafka's names. */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { describeConfigs } from '../../protocol/schemas/administration.ts';
import { Operation } from '../security/access-rules.ts';
import { settingsOfBroker } from './shared/broker-configs.ts';
import { DOCUMENTATION } from './shared/config-documentation.ts';
import {
  authorizeResource,
  NO_SETTINGS,
  refuseOtherBroker,
  refusesTypes,
  RESOURCE_KINDS,
  TOPIC_RESOURCE,
} from './shared/config-resources.ts';
import { settingsOfGroup } from './shared/group-configs.ts';
import { defineHandler, type Exchange } from './shared/handler.ts';
import { invalidRequest } from './shared/outcome.ts';
import { onceEach } from './shared/repeated-entries.ts';
import { settingsOf, synonymsOf, TOPIC_NAMES } from './shared/topic-configs.ts';
import { refuseMissing } from './shared/topics.ts';
import { standardError } from './shared/kafka-messages.ts';

type Described = ResponseOf<typeof describeConfigs>['results'][number];
type RequestedResource = RequestOf<typeof describeConfigs>['resources'][number];

/** Version 0 has no sources. It calls every value that a topic does not set itself a default. */
const TOPIC_SOURCE = 1;
const DEFAULT_SOURCE = 5;

export const describeConfigsHandler = defineHandler({
  api: describeConfigs,
  authorize: (_, access) => ({
    resources: (resource) => authorizeResource(access, Operation.DescribeConfigs, resource),
  }),
  errorResponse: ({ resources }, errorCode) => ({
    results: resources.map(({ resourceType, resourceName }) => ({
      ...standardError(errorCode),
      resourceType,
      resourceName,
    })),
  }),
  handle(exchange) {
    const { request, respond } = exchange;
    if (
      refusesTypes(
        exchange,
        request.resources.map(({ resourceType }) => resourceType),
      )
    ) {
      respond({
        results: request.resources.map((resource) => ({ ...resource, ...invalidRequest(NO_SETTINGS), configs: [] })),
      });
      return;
    }
    const resources = onceEach(request.resources, (resource) => JSON.stringify(resource));
    respond({ results: resources.map((resource) => describe(exchange, resource)) });
  },
});

function describe(exchange: Exchange<typeof describeConfigs>, requested: RequestedResource): Described {
  const { broker } = exchange;
  const { includeSynonyms, includeDocumentation } = exchange.request;
  const { resourceType, resourceName, configurationKeys: keys } = requested;
  const isWanted = ({ name }: { readonly name: string }): boolean =>
    keys === null || keys.length === 0 || keys.includes(name);
  const documentationOf = (name = ''): { documentation: string | null } => ({
    documentation: includeDocumentation ? (DOCUMENTATION[name] ?? null) : null,
  });
  const resource = { resourceType, resourceName, errorMessage: '', configs: [] };
  const refusal = refuseOtherBroker(exchange, requested);
  if (refusal !== null) return { ...resource, ...refusal };
  const kind = RESOURCE_KINDS[resourceType];
  if (kind !== undefined) {
    const settings = kind === 'broker' ? settingsOfBroker(broker, resourceName) : settingsOfGroup(broker, resourceName);
    if (settings === null) return { ...resource, errorCode: ErrorCode.INVALID_REQUEST };
    const configs = settings.filter(isWanted).map((each) => ({
      ...each,
      isDefault: each.configSource === DEFAULT_SOURCE,
      ...(!includeSynonyms && { synonyms: [] }),
      ...documentationOf(TOPIC_NAMES.get(each.name)),
    }));
    return { ...resource, errorCode: ErrorCode.NONE, configs };
  }
  if (resourceType !== TOPIC_RESOURCE)
    return { ...resource, errorCode: ErrorCode.INVALID_REQUEST, errorMessage: NO_SETTINGS };
  const info = broker.image.findTopic(resourceName)?.info;
  if (info === undefined) return { ...resource, ...refuseMissing(broker, resourceName) };
  return {
    ...resource,
    errorCode: ErrorCode.NONE,
    // Computed while the response is encoded, since the configs of all topics together would not fit into the heap.
    get configs() {
      return settingsOf(info.config, broker.settings)
        .filter(isWanted)
        .map((each) => ({
          ...each,
          isDefault: each.configSource !== TOPIC_SOURCE,
          synonyms: includeSynonyms ? synonymsOf(each, broker.settings) : [],
          ...documentationOf(each.name),
        }));
    },
  };
}
