/** The sizes with which results count towards the budgets of the request ids. They are the same after a snapshot. */
import { isObject } from '../../base/input/objects.ts';

/** What each value counts besides its content. */
const VALUE_BYTES = 8;
const ERROR_IS_GONE = "This request id has failed before. The error's message and fields are no longer kept.";

/**
 * The result of a definition is an object only if its command threw. Replicas must drop the same results, so this
 * leaves out the error's message and fields, which may differ between them.
 */
export function sizeOfDefinedResult(result: unknown): number {
  return sizeOfPlainResult(isObject(result) ? withoutErrorText(result) : result);
}

/** For a state machine with bytes, whose results are compared whole. */
export function sizeOfPlainResult(value: unknown): number {
  if (typeof value === 'string') return VALUE_BYTES + Buffer.byteLength(value);
  if (typeof value === 'bigint') return VALUE_BYTES + Math.floor(value.toString(16).length / 2);
  if (typeof value !== 'object' || value === null) return VALUE_BYTES;
  if (value instanceof Uint8Array) return VALUE_BYTES + value.length;
  let bytes = VALUE_BYTES;
  if (Array.isArray(value)) for (const item of value) bytes += sizeOfPlainResult(item);
  else for (const name of Object.keys(value)) bytes += name.length + sizeOfPlainResult(Reflect.get(value, name));
  return bytes;
}

/** What `shortenError` would save in a definition's result. */
export function sizeOfErrorText(result: unknown): number {
  if (typeof result !== 'object') return 0;
  const { message, fields = '' } = result as { message: string; fields?: string };
  return Math.max(0, Buffer.byteLength(message) + Buffer.byteLength(fields) - ERROR_IS_GONE.length);
}

/** Keeps the name and the code of a definition's error. Other results stay as they are. */
export function shortenError(result: unknown): unknown {
  return isObject(result) ? { ...withoutErrorText(result), message: ERROR_IS_GONE } : result;
}

function withoutErrorText({ message: _message, fields: _fields, ...others }: Record<string, unknown>): object {
  return others;
}
