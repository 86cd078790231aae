/** DescribeClientQuotas: the quotas of client ids, and the default for all clients. */
import type { RequestOf } from '../../kafka/protocol/api.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { describeClientQuotas } from '../../kafka/protocol/schemas/quotas.js';
import { Operation } from '../security/access-rules.js';
import { CLIENT_ENTITY } from './shared/alter-settings.js';
import { defineHandler, topLevelError } from './shared/handler.js';

type Component = RequestOf<typeof describeClientQuotas>['components'][number];

/** Kafka's numbers for what a filter matches. */
const NAMED = 0;
const DEFAULT = 1;

export const describeClientQuotasHandler = defineHandler({
  api: describeClientQuotas,
  authorize: (_, access) => access.cluster(Operation.DescribeConfigs),
  errorResponse: topLevelError,
  handle({ broker, request, respond }) {
    const { components, strict } = request;
    // A strict filter excludes entities with other parts than it names.
    const isExcluded = strict && components.length === 0;
    const entries = [...broker.image.settings.values()]
      .filter(({ kind, name }) => kind === 'client' && !isExcluded && components.every((each) => matches(each, name)))
      .map(({ name, values }) => ({
        entity: [{ entityType: CLIENT_ENTITY, entityName: name === '' ? null : name }],
        values: Object.entries(values).map(([key, value]) => ({ key, value: Number(value) })),
      }));
    respond({ errorCode: ErrorCode.NONE, entries });
  },
});

/** `name`: '' = the quotas for all clients that have none of their own. */
function matches({ entityType, matchType, match }: Component, name: string): boolean {
  if (entityType !== CLIENT_ENTITY) return false;
  if (matchType === NAMED) return name !== '' && name === match;
  return matchType !== DEFAULT || name === '';
}
