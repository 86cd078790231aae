/**
 * Refuses query parameters and body fields that a route does not take, before the route does anything: if a `dryRun`
 * were ignored, the request would make the change that it should only check.
 */
import { refuseUnknown } from '../../base/input/known-names.js';
import { OPERATIONS } from './operations.js';
import { invalid } from '../requests/error-response.js';
import type { Route } from '../requests/route-table.js';

type Named = Pick<Route, 'method' | 'path'>;

/** `given`: the values of each parameter. */
export function checkQuery({ method, path }: Named, given: Readonly<Record<string, readonly string[]>>): void {
  refuseUnknown(given, Object.keys(OPERATIONS.get(`${method} ${path}`)?.query ?? {}), 'query parameter');
  for (const [name, values] of Object.entries(given)) {
    if (values.length > 1) throw invalid(`The query parameter "${name}" is given more than once.`);
  }
}

export function checkFields({ method, path }: Named, body: object): void {
  const { body: fields = {}, isPassedOn } = OPERATIONS.get(`${method} ${path}`) ?? {};
  if (isPassedOn !== true) refuseUnknown(body, Object.keys(fields), 'body field');
}
