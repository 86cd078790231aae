/** Checks the options of `disturbCalls()` against the calls that a cluster has. Pure. */
import { types } from 'node:util';
import { invalid } from '../../base/errors/errors.ts';
import { refuseUnknown, unknownName } from '../../base/input/known-names.ts';
import { isObject } from '../../base/input/objects.ts';
import { MAX_DELAY_MS } from '../../consensus/client/start-options.ts';
import { versionsOf } from '../../definitions/calls/methods.ts';
import type { StateMachineDefinition } from '../../definitions/definition.ts';
import { OPERATIONS } from '../../metadata/store/known-arguments.ts';
import { METHOD_FORMS } from '../../metadata/store/method-forms.ts';
import { errorOfFault } from './call-fault-text.ts';
import type { CallError, CallFault } from './disturbed-calls.ts';

export type CallKind = 'write' | 'read' | 'watch';

/** A name may have two kinds, as a group's heartbeat, which reads and then may write. */
export type KnownCalls = readonly (readonly [name: string, kind: CallKind])[];

export const ERRORS_OF: Readonly<Record<CallKind, readonly CallError[]>> = {
  write: ['Timeout', 'NoLeader', 'Overloaded', 'OutcomeUnknown'],
  read: ['Timeout', 'NoLeader', 'Overloaded'],
  watch: ['SlowConsumer', 'Compacted'],
};

export const CALL_ERRORS: readonly CallError[] = [...ERRORS_OF.write, ...ERRORS_OF.watch];
const WATCH_ERRORS: readonly unknown[] = ERRORS_OF.watch;
/** Methods that may exist although they are not among the known calls. */
const NEVER_HIT = new Map([
  ['view', 'Views are never hit'],
  ['watch', 'The watches of a state machine are never hit'],
  ...['propose', 'query'].map(
    (name) => [name, 'The calls of a definition have the names of its commands and queries'] as const,
  ),
]);
const WITH_BYTES: KnownCalls = [
  ['propose', 'write'],
  ['query', 'read'],
];

export function callsOfStore(): KnownCalls {
  const methods = Object.entries(METHOD_FORMS).map(
    ([type, form]) =>
      [form.replace(/\(.*/, ''), type in OPERATIONS || type === 'broker_heartbeat' ? 'write' : 'read'] as const,
  );
  return [...methods, ...WITH_BYTES, ['watch', 'watch']];
}

/** `definition`: null for a state machine with bytes. */
export function callsOfMachine(definition: StateMachineDefinition | null): KnownCalls {
  if (definition === null) return WITH_BYTES;
  return versionsOf(definition).flatMap(({ commands, queries }) => [
    ...Object.keys(commands).map((name) => [name, 'write'] as const),
    ...Object.keys(queries).map((name) => [name, 'read'] as const),
  ]);
}

/** Returns a copy. Throws `InvalidArgument`. */
export function checkCallFault(given: unknown, known: KnownCalls): CallFault {
  if (!isObject(given)) throw invalid("disturbCalls() takes an object, such as { error: 'Timeout' }.");
  refuseUnknown(given, ['calls', 'error', 'afterEffect', 'delayMs', 'when', 'skip', 'count', 'rate'], 'option');
  const fault: CallFault = { ...given };
  checkAmounts(fault);
  checkSelection(fault);
  checkError(fault);
  checkDelay(fault, known);
  checkCalls(fault, known);
  return Object.freeze(Array.isArray(fault.calls) ? { ...fault, calls: [fault.calls].flat() } : fault);
}

function checkAmounts({ count = 1, rate = 1 }: CallFault): void {
  if (!(Number.isInteger(count) && count > 0) && count !== Number.POSITIVE_INFINITY)
    throw invalid(`count must be an integer from 1, or Infinity, but got ${String(count)}.`);
  if (typeof rate !== 'number' || !(rate > 0 && rate <= 1))
    throw invalid(`rate must be a share above 0 and up to 1, such as 0.1, but got ${String(rate)}.`);
}

function checkSelection({ skip = 0, when }: CallFault): void {
  if (!Number.isInteger(skip) || skip < 0) throw invalid(`skip must be an integer from 0, but got ${String(skip)}.`);
  if (when !== undefined && (typeof when !== 'function' || types.isAsyncFunction(when)))
    throw invalid('when must be a synchronous function, such as ({ args }) => args[0] === 5.');
}

function checkError({ error = 'OutcomeUnknown', afterEffect = false }: CallFault): void {
  if (typeof error !== 'string') throw invalid(`error must be one of these codes: ${CALL_ERRORS.join(', ')}.`);
  if (!CALL_ERRORS.includes(error)) throw invalid(unknownName(error, CALL_ERRORS, 'error'));
  if (![true, false, 'late'].includes(afterEffect)) throw invalid("afterEffect must be true, false or 'late'.");
  if (afterEffect !== false && error !== 'OutcomeUnknown')
    throw invalid(`${error} promises that the call has had no effect. With afterEffect, use OutcomeUnknown.`);
}

function checkDelay({ delayMs, calls, error }: CallFault, known: KnownCalls): void {
  if (delayMs === undefined) return;
  if (typeof delayMs !== 'number' || !(delayMs >= 0 && delayMs <= MAX_DELAY_MS))
    throw invalid(`delayMs must be a number from 0 to ${MAX_DELAY_MS}, but got ${String(delayMs)}.`);
  const namesWatch = known.some(([name, kind]) => kind === 'watch' && [calls].flat().includes(name));
  if (namesWatch || WATCH_ERRORS.includes(error))
    throw invalid('The items of a watch cannot be delayed. Remove delayMs, or name other calls.');
}

function checkCalls(fault: CallFault, known: KnownCalls): void {
  const { calls } = fault;
  const error = errorOfFault(fault);
  const fitting = known.filter(([, kind]) => error === null || error === 'drawn' || ERRORS_OF[kind].includes(error));
  if (fitting.length === 0 && WATCH_ERRORS.includes(error))
    throw invalid(`Only the store's watch() gives ${error}, and this cluster has no store.`);
  if (calls === undefined) return;
  const names: unknown[] = [calls].flat();
  if (names.length === 0 || !names.every((name) => typeof name === 'string'))
    throw invalid('calls must list at least one name of a method. To hit all calls, leave it out.');
  for (const name of names) {
    const kind = known.find(([other]) => other === name)?.[1];
    if (kind === undefined) throw invalid(describeUnknownCall(name, known));
    if (!fitting.some(([other]) => other === name))
      throw invalid(`${name}() cannot fail with ${error}. Its errors are: ${ERRORS_OF[kind].join(', ')}.`);
  }
}

function describeUnknownCall(name: string, known: KnownCalls): string {
  const reason = NEVER_HIT.get(name);
  if (reason !== undefined) return `${reason}. Remove "${name}" from calls.`;
  return unknownName(name, [...new Set(known.map(([other]) => other))], 'call');
}
