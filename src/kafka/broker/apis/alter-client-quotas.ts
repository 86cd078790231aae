/** AlterClientQuotas: sets the quotas of users, client ids and addresses. Only the byte rates have an effect. */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { alterClientQuotas } from '../../protocol/schemas/quotas.ts';
import { ENTITY_TYPES, READ_RATE, resourceOf, WRITE_RATE, type QuotaEntity } from '../client-quotas.ts';
import { refusesLikeKafka } from '../findings/findings.ts';
import { truncateString } from '../findings/truncate-string.ts';
import { Operation } from '../security/access-rules.ts';
import { mayNameHost } from '../security/address-ranges.ts';
import { storeSettings } from './shared/alter-settings.ts';
import { defineHandler } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';
import { invalidRequest, type Outcome } from './shared/outcome.ts';
import { onceEach } from './shared/repeated-entries.ts';
import { standardError } from './shared/kafka-messages.ts';

type Entry = RequestOf<typeof alterClientQuotas>['entries'][number];
type Altered = ResponseOf<typeof alterClientQuotas>['entries'][number];

/** The maximum value of each quota. Null: any number is allowed, including fractions. */
type Quotas = ReadonlyMap<string, number | null>;
const OF_ADDRESSES: Quotas = new Map([['connection_creation_rate', 2 ** 31 - 1]]);
const OF_CLIENTS: Quotas = new Map([
  [WRITE_RATE, 2 ** 63],
  [READ_RATE, 2 ** 63],
  ['request_percentage', null],
  ['controller_mutation_rate', null],
]);

export const alterClientQuotasHandler = defineHandler({
  api: alterClientQuotas,
  authorize: (_, access) => access.cluster(Operation.AlterConfigs),
  errorResponse: ({ entries }, errorCode) => ({
    entries: entries.map(({ entity }) => ({ entity, ...standardError(errorCode) })),
  }),
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const refuses = (problem: string): boolean =>
      refusesLikeKafka(
        exchange,
        'invalid-quota',
        () => `changed quotas in a request that Apache Kafka refuses: ${problem}`,
      );
    const entries = request.entries.map((each) => ({
      ...each,
      entity: onceEach(each.entity, (part) => part.entityType),
    }));
    const keyOf = ({ entity }: Entry): string =>
      entity
        .map((part) => JSON.stringify(part))
        .sort()
        .join();
    const distinct = [...Map.groupBy(entries, keyOf).values()];
    const twice = 'The request names an entity twice.';
    const chosen =
      distinct.length === entries.length || refuses(twice) ? distinct : entries.map((each) => [each] as const);
    const alter = ([entry, ...repeated]: readonly [Entry, ...Entry[]], done: (altered: Altered) => void): void => {
      // Kafka reports a repeated entity, but keeps what its first entry has changed.
      const finish = (outcome: Outcome): void =>
        done({ ...(repeated.length > 0 ? invalidRequest(twice) : outcome), entity: entry.entity });
      const entity = Object.fromEntries(entry.entity.map(({ entityType, entityName }) => [entityType, entityName]));
      const quotas = 'ip' in entity ? OF_ADDRESSES : OF_CLIENTS;
      const doubt = findStrictProblem(entry);
      const problem =
        problemOfEntity(entity) ?? problemOfValues(entry, quotas) ?? (doubt !== null && refuses(doubt) ? doubt : null);
      const known = entry.ops.filter(({ key }) => quotas.has(key));
      const changes = known.map(({ key, value, remove }) => ({ setting: key, value: remove ? null : String(value) }));
      if (problem !== null) finish(invalidRequest(problem));
      else if (request.validateOnly) finish({ errorCode: ErrorCode.NONE });
      else storeSettings(broker, { ...resourceOf(entity), changes }, finish);
    };
    mapConcurrently(chosen, alter, (altered) => respond({ entries: altered }));
  },
});

function problemOfEntity(entity: QuotaEntity): string | null {
  const types = Object.keys(entity);
  if (types.length === 0 || !types.every((type) => ENTITY_TYPES.some((known) => known === type))) {
    return `Unknown entity type. Expected one of: ${ENTITY_TYPES.join(', ')}.`;
  }
  return types.includes('ip') && types.length > 1
    ? 'An IP address cannot be combined with a user or a client id.'
    : null;
}

function problemOfValues({ ops }: Entry, quotas: Quotas): string | null {
  for (const { key, value } of ops.filter(({ remove }) => !remove)) {
    const most = quotas.get(key);
    if (most === undefined)
      return `Unknown quota ${key} for this entity. Expected one of: ${[...quotas.keys()].join(', ')}.`;
    if (!Number.isFinite(value) || value < 0) return `${key} must be greater than 0, but got ${value}.`;
    if (most !== null && (!Number.isInteger(value) || value > most)) {
      return `${key} must be an integer of at most ${most}, but got ${value}.`;
    }
  }
  return null;
}

/** Returns a problem that only strict brokers refuse, or null. */
function findStrictProblem({ entity, ops }: Entry): string | null {
  if (entity.some(({ entityName }) => entityName === '')) return 'The entity name is empty.';
  const host = entity.find(({ entityType }) => entityType === 'ip')?.entityName ?? null;
  if (host !== null && !mayNameHost(host)) return `${truncateString(host)} is not a valid IP address or host name.`;
  if (ops.some(({ value, remove }) => value === 0 && !remove)) return 'A quota is 0.';
  return new Set(ops.map(({ key }) => key)).size < ops.length ? 'An entry names a quota twice.' : null;
}
