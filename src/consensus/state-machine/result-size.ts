/**
 * The size with which a result counts towards the budget of the request ids. Replicas must drop the same results, so it
 * leaves out an error's message and fields, and is the same after a snapshot.
 */
import { withoutErrorFields } from './outcome.ts';

/** What each value counts besides its content. */
const VALUE_BYTES = 8;

/** The result of a definition is an object only if its command threw. */
export function sizeOfDefinedResult(result: unknown): number {
  return sizeOf(withoutErrorFields(result), true);
}

/** For a state machine with bytes. As in a digest, an error is the content of a field `error`. */
export function sizeOfPlainResult(result: unknown): number {
  return sizeOf(withoutErrorFields(result), false);
}

function sizeOf(value: unknown, isError: boolean): number {
  if (typeof value === 'string') return VALUE_BYTES + Buffer.byteLength(value);
  if (typeof value === 'bigint') return VALUE_BYTES + Math.floor(value.toString(16).length / 2);
  if (typeof value !== 'object' || value === null) return VALUE_BYTES;
  if (value instanceof Uint8Array) return VALUE_BYTES + value.length;
  let bytes = VALUE_BYTES;
  if (Array.isArray(value)) for (const item of value) bytes += sizeOf(item, false);
  else
    for (const name of Object.keys(value))
      if (!(isError && name === 'message')) bytes += name.length + sizeOf(Reflect.get(value, name), name === 'error');
  return bytes;
}
