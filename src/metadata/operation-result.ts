/**
 * The result of an operation or query as plain data, which crosses threads and is kept for retried requests. A
 * rejection is a result too.
 */
import type { ErrorCode, ErrorValue } from '../base/errors/errors.ts';

export type OperationResult<Value = unknown> = { readonly value: Value } | { readonly error: ErrorValue };

export function rejected(code: ErrorCode, message: string): { readonly error: ErrorValue } {
  return { error: { code, message } };
}

/** An InvalidArgument result for malformed input. */
export function malformed(problem: string): { readonly error: ErrorValue } {
  return rejected('InvalidArgument', problem);
}
