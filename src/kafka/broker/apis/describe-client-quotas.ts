/** DescribeClientQuotas: the quotas of the users, client ids and addresses that match a filter. */
import type { RequestOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { describeClientQuotas } from '../../protocol/schemas/quotas.ts';
import { ENTITY_TYPES, entityOf, type QuotaEntity } from '../client-quotas.ts';
import { refusesLikeKafka } from '../findings/findings.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler, topLevelError } from './shared/handler.ts';
import { invalidRequest, type Outcome } from './shared/outcome.ts';

type Component = RequestOf<typeof describeClientQuotas>['components'][number];

/** Kafka's numbers for what a filter matches. */
const NAMED = 0;
const DEFAULT = 1;
const ANY = 2;

export const describeClientQuotasHandler = defineHandler({
  api: describeClientQuotas,
  authorize: (_, access) => access.cluster(Operation.DescribeConfigs),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const { components, strict } = request;
    const problem = problemOf(components);
    const describe = (): string => `sent a filter for quotas that Apache Kafka refuses: ${problem?.errorMessage ?? ''}`;
    if (problem !== null && refusesLikeKafka(exchange, 'invalid-quota-filter', describe)) {
      respond({ ...problem, entries: null });
      return;
    }
    const entries = [...broker.image.settings.values()].flatMap((settings) => {
      const entity = entityOf(settings);
      if (entity === null || !components.every((each) => matches(each, entity))) return [];
      const parts = Object.entries(entity).map(([entityType, entityName = null]) => ({ entityType, entityName }));
      const values = Object.entries(settings.values).map(([key, value]) => ({ key, value: Number(value) }));
      // A strict filter excludes entities that have components which the filter does not name.
      return strict && parts.length > components.length ? [] : [{ entity: parts, values }];
    });
    respond({ errorCode: ErrorCode.NONE, errorMessage: '', entries });
  },
});

function matches({ entityType, matchType, match }: Component, entity: QuotaEntity): boolean {
  if (!Object.hasOwn(entity, entityType)) return false;
  if (matchType === NAMED) return match !== null && entity[entityType] === match;
  return matchType !== DEFAULT || entity[entityType] === null;
}

function problemOf(components: readonly Component[]): Outcome | null {
  const types = new Set<string>();
  for (const { entityType, matchType, match } of components) {
    if (entityType === '' || types.has(entityType))
      return invalidRequest('Each filter component must have a different entity type.');
    if (!ENTITY_TYPES.some((known) => known === entityType)) {
      return {
        errorCode: ErrorCode.UNSUPPORTED_VERSION,
        errorMessage: `Unknown entity type. Expected one of: ${ENTITY_TYPES.join(', ')}.`,
      };
    }
    if (matchType < NAMED || matchType > ANY || (matchType === NAMED) === (match === null)) {
      return invalidRequest('A filter component must have a name for an exact match, and no name otherwise.');
    }
    types.add(entityType);
  }
  return types.has('ip') && types.size > 1
    ? invalidRequest('An IP address cannot be combined with other filter components.')
    : null;
}
