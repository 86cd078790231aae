/**
 * The result of an operation or a query as plain data, which crosses threads and is kept for repeated requests. A
 * rejection is a result too.
 */
import type { ErrorCode, ErrorValue } from '../errors/errors.js';

export type OperationAnswer<Value = unknown> = { readonly value: Value } | { readonly error: ErrorValue };

export function rejected(code: ErrorCode, message: string): { readonly error: ErrorValue } {
  return { error: { code, message } };
}

/** For malformed data. */
export function malformed(problem: string): { readonly error: ErrorValue } {
  return rejected('InvalidArgument', problem);
}
