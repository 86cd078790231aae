/**
 * Refuses query parameters, body fields and headers that a route does not take, before the route does anything: if a
 * `dryRun` were ignored, the request would make the change that it should only check.
 */
import { refuseUnknown } from '../../base/input/known-names.ts';
import { OPERATIONS } from './operations.ts';
import { invalid, Refusal } from '../requests/error-response.ts';
import type { Context, Route } from '../requests/route-table.ts';

type Named = Pick<Route, 'method' | 'path'>;

/** `given`: the values of each parameter. */
export function checkQuery(
  { method, path }: Named,
  given: Readonly<Record<string, readonly string[] | undefined>>,
): void {
  refuseUnknown(given, Object.keys(OPERATIONS.get(`${method} ${path}`)?.query ?? {}), 'query parameter');
  for (const [name, values = []] of Object.entries(given)) {
    if (values.length > 1) throw invalid(`The query parameter "${name}" is given more than once.`);
  }
}

export function checkHeaders({ method, path }: Named, request: Pick<Context['req'], 'header'>): void {
  const operation = OPERATIONS.get(`${method} ${path}`);
  const effect = method === 'GET' ? 'none' : operation?.effect;
  if (effect === 'none' || effect === 'byName') return;
  refusePrecondition(request, operation?.status === 201 || operation?.onlyCreates === true);
  if (effect === 'eachTime' && request.header('idempotency-key') !== undefined)
    throw invalid(
      'This route cannot honour the header Idempotency-Key, since a repeat takes effect again. Remove the header, and check the outcome before you retry.',
    );
}

/**
 * For a change. Nothing has an ETag or a modification date, so only `If-Match: *` can hold. It overrides a date.
 * `If-None-Match: *` forbids a change of what exists.
 */
export function refusePrecondition(request: Pick<Context['req'], 'header'>, onlyCreates = false): void {
  const tags = request.header('if-none-match')?.split(',') ?? [];
  if (!onlyCreates && tags.some((each) => each.trim() === '*'))
    throw failedCondition('If-None-Match', 'this route changes what already exists');
  const tag = request.header('if-match');
  if (tag === '*' || (tag ?? request.header('if-unmodified-since')) === undefined) return;
  const header = tag === undefined ? 'If-Unmodified-Since' : 'If-Match';
  throw failedCondition(header, 'this service has no ETags or modification dates');
}

function failedCondition(header: string, reason: string): Refusal {
  const message = `The condition in ${header} cannot hold, since ${reason}. Nothing was changed. Remove the header.`;
  return new Refusal('InvalidArgument', message, { status: 412, details: { reason: 'precondition' } });
}

export function checkFields({ method, path }: Named, body: object): void {
  const { body: fields = {}, isPassedOn } = OPERATIONS.get(`${method} ${path}`) ?? {};
  if (isPassedOn !== true) refuseUnknown(body, Object.keys(fields), 'body field');
}
