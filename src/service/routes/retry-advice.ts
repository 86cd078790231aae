/**
 * The library advises a retry under an error's request id, which most routes do not take. Their errors keep the id in
 * their details, since a store of the library or of `connect()` can repeat the write with it.
 */
import { ADVICE, READ_BEFORE_RETRY } from '../../base/errors/advice.ts';
import { ClusterError } from '../../base/errors/errors.ts';
import { OPERATIONS } from '../api/operations.ts';
import type { Route } from '../requests/route-table.ts';

export function withFittingRetryAdvice(route: Route): Route {
  const { method, path, handle } = route;
  if (method === 'GET' || OPERATIONS.get(`${method} ${path}`)?.body?.['requestId'] !== undefined) return route;
  return { method, path, handle: (context) => Promise.try(handle, context).catch(throwWithAdviceToRead) };
}

function throwWithAdviceToRead(error: unknown): never {
  if (!(error instanceof ClusterError) || error.code !== 'OutcomeUnknown') throw error;
  throw new ClusterError(error.code, error.message.replace(ADVICE.requestId, READ_BEFORE_RETRY), error.details);
}
