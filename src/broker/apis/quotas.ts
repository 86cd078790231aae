/** Reads and changes how many bytes clients may write and read in a second. Limits are for client ids, or for all. */
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { alterClientQuotas, describeClientQuotas } from '../../kafka/protocol/schemas/quotas.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { askEach } from './ask-each.js';
import { changeSettings, type Outcome } from './change-settings.js';
import type { Exchange } from './exchange.js';

type Answered<Of> = Exchange<RequestOf<Of>, ResponseOf<Of>>;
type Component = RequestOf<typeof describeClientQuotas>['components'][number];

const CLIENT = 'client-id';
/** Kafka's numbers for what a filter matches. */
const NAMED = 0;
const DEFAULT = 1;

export function answerDescribeClientQuotas({ broker, asked, answer }: Answered<typeof describeClientQuotas>): void {
  const { components, strict } = asked;
  // A strict filter excludes entities with other parts than it names.
  const isExcluded = strict && components.length === 0;
  const entries = [...broker.image.settings.values()]
    .filter(({ kind, name }) => kind === 'client' && !isExcluded && components.every((each) => matches(each, name)))
    .map(({ name, values }) => ({
      entity: [{ entityType: CLIENT, entityName: name === '' ? null : name }],
      values: Object.entries(values).map(([key, value]) => ({ key, value: Number(value) })),
    }));
  answer({ errorCode: ErrorCode.NONE, entries });
}

/** `name`: '' = the limits for all clients that have none of their own. */
function matches({ entityType, matchType, match }: Component, name: string): boolean {
  if (entityType !== CLIENT) return false;
  if (matchType === NAMED) return name !== '' && name === match;
  return matchType !== DEFAULT || name === '';
}

type Entry = RequestOf<typeof alterClientQuotas>['entries'][number];
type Altered = ResponseOf<typeof alterClientQuotas>['entries'][number];

export function answerAlterClientQuotas({ broker, asked, answer }: Answered<typeof alterClientQuotas>): void {
  const alter = ({ entity, ops }: Entry, done: (altered: Altered) => void): void => {
    const finish = (outcome: Outcome): void => {
      done({ ...outcome, entity });
    };
    const [first, ...others] = entity;
    if (first?.entityType !== CLIENT || others.length > 0) {
      finish({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'limits are possible for client ids only' });
      return;
    }
    const changes = ops.map(({ key, value, remove }) => ({ setting: key, value: remove ? null : String(value) }));
    const data = { kind: 'client', name: first.entityName ?? '', changes } as const;
    changeSettings(broker, data, asked, finish);
  };
  askEach<Entry, Altered>(asked.entries, alter, (entries) => {
    answer({ entries });
  });
}
