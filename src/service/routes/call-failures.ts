/** Explains a failed call: to its caller in the response, and to the operator if it looks like a bug in the handler. */
import { firstUserFrame } from '../../base/errors/user-frames.ts';
import { warn } from '../../base/errors/warn.ts';
import { ClusterError } from '../../index.ts';
import { printable } from '../../base/text/printable.ts';
import { schemasOf } from '../../definitions/calls/arguments.ts';
import type { StateMachineDefinition } from '../../definitions/definition.ts';
import { Refusal } from '../requests/error-response.ts';
import { takesNonJsonType } from '../requests/non-json-types.ts';
import { toJsonValue } from '../../definitions/values/json-value.ts';

const BUG_ERRORS = ['TypeError', 'ReferenceError'];
const NOT_IN_JSON =
  'Its schema takes a date, a Temporal value, a bigint or a typed array, but JSON has no such value. ' +
  'Declare a string instead, such as an ISO date, digits or Base64, and convert it in the handler.';

export class HandlerFailures {
  readonly #reported = new Set<string>();

  /** Tells what the user's code has thrown from a malformed request, which has the same code in the library. */
  toRefusal(call: string, error: ClusterError): Error {
    const { reason, command, query } = error.details;
    if (reason === 'queryCrashed' || reason === 'queryBlocked')
      return new Refusal('CallFailed', error.message, { details: error.details });
    if (command === undefined && query === undefined) return error;
    const { message: _message, stack: _stack, ...fields } = error.cause as Error;
    const at = firstUserFrame(error.cause);
    if (BUG_ERRORS.includes(fields.name)) this.#report(call, fields.name, at);
    const details = { ...error.details, thrown: toJsonValue(fields), ...(at !== undefined && { at }) };
    return new Refusal('CallFailed', error.message, { details });
  }

  /** Never prints the error's message, which can hold a user's data. */
  #report(call: string, errorName: string, at: string | undefined): void {
    if (this.#reported.has(call)) return;
    this.#reported.add(call);
    const thrown = `${call}() has thrown a ${errorName}${at === undefined ? '' : ` at ${at}`}`;
    warn(`${printable(thrown)}. Only its caller gets the message. /metrics counts further failures of this call.`);
  }
}

/** `error`: the refusal of an argument by a schema of `version`. */
export function withJsonAdvice(
  error: ClusterError,
  version: StateMachineDefinition,
  call: string,
  args: readonly unknown[],
): ClusterError {
  const applies = Object.entries(schemasOf(version, call) ?? {}).some(
    ([name, schema], position) => name === error.details['argument'] && takesNonJsonType(schema, args[position]),
  );
  return applies ? new ClusterError(error.code, `${error.message} ${NOT_IN_JSON}`, error.details) : error;
}
