/** Applies a definition's `args` to simulated calls, on the caller's side. A refusal counts as a throw. */
import { findRefusal } from '../../definitions/calls/arguments.ts';
import type { ArgumentOptions } from '../../definitions/definition.ts';
import { decodeRecord } from '../../definitions/format.ts';
import type { CallOutcomes } from './call-outcomes.ts';

/** A simulated client must send something in place of a refused call. Every real call is longer than this one byte. */
export const NO_CALL = [0];

export function isRefused(entry: Uint8Array): boolean {
  return entry.length === NO_CALL.length;
}

/** Returns the bytes to send. */
export function unlessRefused(call: Uint8Array, definition: ArgumentOptions, outcomes: CallOutcomes): Uint8Array {
  if (definition.args === undefined) return call;
  const [name, ...args] = decodeRecord(call).values as [string, ...unknown[]];
  const refusal = findRefusal(definition, name, args);
  if (refusal === null) return call;
  const failure = { name: 'InvalidArgument', message: refusal.message };
  outcomes.count(name, failure);
  outcomes.note(name, failure);
  return new Uint8Array(NO_CALL);
}
