/** The form of an error for callers other than operators, who must not see a crash's text or the server's paths. */
import { isObject } from '../../base/input/objects.ts';
import { errorBody, type ErrorBody } from './error-response.ts';

/** The details that a caller needs for a retry. Others may quote the cause. */
const PUBLIC_DETAILS = ['requestId', 'reason', 'permanent'];
/** These messages explain the caller's own request, although their status is that of a failed service. */
const PUBLIC_REASONS: readonly unknown[] = ['notInVersion', 'unknownGeneratedId'];

/** Node's errors of these codes name a file, although they are no system errors. */
const CODES_WITH_PATHS = /^(ERR_(FS|MODULE|REQUIRE|PACKAGE)_|MODULE_NOT_FOUND$)/;

/**
 * A handler's own error is meant for its caller. A failed assertion shows parts of the state instead, and a system
 * error the server's paths. Null for any other error.
 */
function hideValues(
  message: string,
  fields: Readonly<Record<string, unknown>>,
): { message: string; thrown: object } | null {
  const { name, code, syscall, generatedMessage, operator } = fields;
  const thrown = { name, code };
  if (code === 'ERR_ASSERTION' || name === 'AssertionError') {
    // Newer versions of Node append the values to the user's own message. That of `ifError()` is never the user's.
    const own = generatedMessage === false && operator !== 'ifError' ? message.replace(/\n.*/s, '') : null;
    return { message: own ?? 'An assertion in the handler has failed.', thrown };
  }
  if (typeof code !== 'string' || (typeof syscall !== 'string' && !CODES_WITH_PATHS.test(code))) return null;
  return { message: `The handler has failed with the system error ${code}.`, thrown };
}

/** Any failure of the service may quote its cause, so it keeps only its code. */
export function publicErrorBody(error: unknown, status: number): ErrorBody {
  const { error: whole } = errorBody(error);
  const { at: _at, ...details } = whole.details;
  const { reason, thrown } = details;
  const hidden = isObject(thrown) ? hideValues(whole.message, thrown) : null;
  if (hidden !== null)
    return { error: { ...whole, message: hidden.message, details: { ...details, thrown: hidden.thrown } } };
  if ((status < 500 && reason !== 'queryCrashed') || PUBLIC_REASONS.includes(reason))
    return { error: { ...whole, details } };
  const outcome =
    reason === 'queryCrashed'
      ? 'The query has crashed a replica. Do not repeat it.'
      : `The service could not complete the request (${whole.code}). A command may have taken effect, so repeat it only with the same request id.`;
  return {
    error: {
      ...whole,
      message: `${outcome} Operators find the cause in conclave health.`,
      details: Object.fromEntries(Object.entries(details).filter(([name]) => PUBLIC_DETAILS.includes(name))),
    },
  };
}
