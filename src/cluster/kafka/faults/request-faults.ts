/** Checks the fault that a test passes to `disturbRequests`. */
import { createCounts } from '../../../base/collections/fault-counts.ts';
import type { Disturbance } from '../../../kafka/broker/faults/fault-messages.ts';
import { invalid } from '../../../base/errors/errors.ts';
import { refuseUnknown } from '../../../base/input/known-names.ts';
import { readFlag } from '../../../consensus/client/options.ts';
import { integer, MAX_DELAY_MS, textOption } from '../../../consensus/client/start-options.ts';
import type { RequestFault } from './disturbed-requests.ts';

export interface CheckedFault {
  /** A copy of what the caller passed. */
  readonly given: Readonly<RequestFault>;
  /** Null means all brokers. */
  readonly broker: number | null;
  /** What the brokers get. */
  readonly disturbance: Omit<Disturbance, 'id'>;
}

const SELECTORS = ['api', 'broker', 'clientId', 'group', 'transactionalId', 'topic', 'partition', 'offset'] as const;
const ACTIONS = ['hold', 'delayMs', 'error', 'disconnect', 'endFetchAt'] as const;
const FIELDS: readonly (keyof RequestFault)[] = [
  ...SELECTORS,
  'when',
  ...ACTIONS,
  'afterEffect',
  'count',
  'durationMs',
];
export const LONGEST_DELAY_MS = 600_000;
const MAX_INT32 = 2 ** 31 - 1;

export async function readFault(given: unknown): Promise<CheckedFault> {
  if (typeof given !== 'object' || given === null)
    throw invalid('A fault must be an object, such as { error, count }.');
  refuseUnknown(given, FIELDS, 'fault field');
  const fault = { ...given } as RequestFault;
  checkActions(fault);
  const { checkSelectable, findApi, findError } = await import('../../../kafka/broker/faults/known-faults.ts');
  const number = (name: keyof RequestFault, least: number, most: number): number | null =>
    fault[name] === undefined ? null : integer(fault[name], name, 0, [least, most]);
  const text = (name: keyof RequestFault): string | null => textOption(fault[name], name) ?? null;
  if (fault.topic === '') throw invalid('topic must be a topic name.');
  const disturbance: CheckedFault['disturbance'] = {
    apis: readApis(fault)?.map(findApi) ?? null,
    clientId: text('clientId'),
    group: text('group'),
    transactionalId: text('transactionalId'),
    topic: text('topic'),
    partition: number('partition', 0, MAX_INT32),
    offset: number('offset', 0, Number.MAX_SAFE_INTEGER),
    asks: fault.when !== undefined,
    holds: fault.hold !== undefined,
    delayMs: integer(fault.delayMs, 'delayMs', 0, [0, LONGEST_DELAY_MS]),
    errorCode: fault.error === undefined ? null : findError(fault.error),
    disconnects: readFlag(fault, 'disconnect'),
    afterEffect: fault.afterEffect === undefined ? null : readFlag(fault, 'afterEffect'),
    endFetchAt: number('endFetchAt', 0, Number.MAX_SAFE_INTEGER),
    durationMs: number('durationMs', 1, MAX_DELAY_MS),
    counts: createCounts(readCount(fault)),
  };
  for (const api of disturbance.apis ?? []) checkSelectable(api, disturbance);
  return { given: Object.freeze(fault), broker: number('broker', 0, MAX_INT32), disturbance };
}

export function readCount({ durationMs, count = durationMs === undefined ? 1 : Infinity }: RequestFault): number {
  return count === Infinity ? MAX_INT32 : integer(count, 'count', 1, [1, MAX_INT32]);
}

function checkActions(fault: RequestFault): void {
  const actions = ACTIONS.filter((name) => fault[name] !== undefined && fault[name] !== false);
  if (actions.length === 0) throw invalid('A fault needs one of error, delayMs, disconnect, endFetchAt or hold.');
  const [one, other] = actions.filter((name) => name !== 'hold' && name !== 'delayMs');
  if (one !== undefined && other !== undefined) throw invalid(`A fault cannot have both ${one} and ${other}.`);
  for (const name of ['when', 'hold'] as const) {
    if (!['undefined', 'function'].includes(typeof fault[name])) throw invalid(`${name} must be a function.`);
  }
}

/** Null means any API. */
function readApis({ api, endFetchAt }: RequestFault): readonly unknown[] | null {
  const apis = api === undefined ? null : [api].flat();
  if (apis?.length === 0) throw invalid('api must name at least one API.');
  if (endFetchAt === undefined) return apis;
  if (apis?.some((name) => name !== 'Fetch') === true) throw invalid('endFetchAt works only with the Fetch API.');
  return ['Fetch'];
}
