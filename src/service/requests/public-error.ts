/** The form of an error for callers other than operators, who must not see a crash's text or the server's paths. */
import { errorBody, type ErrorBody } from './error-response.js';

/** The details that a caller needs for a retry. Others may quote the cause. */
const PUBLIC_DETAILS = ['requestId', 'reason', 'permanent'];
/** These messages explain the caller's own request, although their status is that of a failed service. */
const PUBLIC_REASONS: readonly unknown[] = ['notInVersion', 'unknownGeneratedId'];

/** Any failure of the service may quote its cause, so it keeps only its code. */
export function publicErrorBody(error: unknown, status: number): ErrorBody {
  const { error: whole } = errorBody(error);
  const { at: _at, ...details } = whole.details;
  const { reason } = details;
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
