/** Turns the error of a call in a batch into its line. */
import { ClusterError, isError } from '../../base/errors/errors.ts';
import { oneLine } from '../../base/text/printable.ts';
import { Mark } from '../../remote/wire.ts';
import { errorBody, errorStatus } from '../requests/error-response.ts';
import { publicErrorBody } from '../requests/public-error.ts';
import { isUnavailable } from '../routes/machine-routes.ts';
import type { Served } from '../served.ts';
import type { Target } from './target.ts';

export interface Failure {
  /** Without the call's position. */
  readonly line: string;
  /** The status that the call would have on a route of its own. */
  readonly status: number;
}

interface FailedCall {
  readonly name: string;
  readonly isRestricted: boolean;
}

export function describeFailure(served: Served, target: Target, call: FailedCall, error: unknown): Failure {
  const refusal = error instanceof ClusterError ? target.toRefusal(call.name, error) : error;
  const status = errorStatus(refusal);
  const whole = withThrown(error, call.isRestricted);
  const { error: fields } = call.isRestricted ? publicErrorBody(whole, status) : errorBody(whole);
  if (hasProcessFailed(refusal, served)) return { line: Mark.elsewhere + oneLine(fields.message), status: 503 };
  const isLogged = error instanceof ClusterError && target.isLogged(error);
  return { line: (isLogged ? Mark.loggedError : Mark.error) + target.encode(fields), status };
}

/** Another process, or this one after its restart, can serve the call. A query that has crashed it is no such call. */
function hasProcessFailed(refusal: unknown, served: Served): boolean {
  if (!(refusal instanceof ClusterError)) return errorStatus(refusal) === 500;
  const { code, details } = refusal;
  // An etcd that is full refuses every process alike.
  if (code === 'StorageFailed' && !served.hasEnded()) return false;
  if (isUnavailable(refusal, served)) return true;
  return code === 'Stopped' || details['cause'] === 'Stopped' || details['reason'] === 'diverged';
}

/** The client makes a `cause` of what the handler has thrown. Its stack has the server's paths. */
function withThrown(error: unknown, isRestricted: boolean): unknown {
  if (!(error instanceof ClusterError) || !isError(error.cause)) return error;
  if ((error.details['command'] ?? error.details['query']) === undefined) return error;
  const { stack, ...fields } = error.cause;
  const thrown = isRestricted ? fields : { ...fields, stack };
  return new ClusterError(error.code, error.message, { ...error.details, thrown });
}
