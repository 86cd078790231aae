/**
 * Serves the routes to a launcher in the same process, without HTTP. Requests and responses are JSON here too, so a
 * test gets the same results from its own cluster as from a borrowed one.
 */
import { ClusterError } from '../base/errors/errors.ts';
import { clearTimeout, setImmediate, setTimeout } from '../base/time/real-time.ts';
import { checkLength, parseBody } from './requests/body.ts';
import { errorBody, errorStatus, noRoute } from './requests/error-response.ts';
import type { ServiceLimits } from './limits.ts';
import { checkFields, checkHeaders, checkQuery } from './api/parameters.ts';
import type { Context, Route } from './requests/route-table.ts';

export interface ServiceRequest {
  readonly method: string;
  /** Includes the query string. */
  readonly path: string;
  /** Their names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  /** Empty if there is no body. */
  readonly body: string;
  /** Additional body fields that are functions, which only a direct call can pass. */
  readonly callbacks?: Readonly<Record<string, unknown>>;
}

export interface ServiceResponse {
  readonly status: number;
  readonly text: string;
  readonly isJson: boolean;
}

/** `signal` tells the route that its caller has gone away. */
export type SendToService = (request: ServiceRequest, signal: AbortSignal) => Promise<ServiceResponse>;

const LONGEST_TIMER_MS = 2 ** 31 - 1;

export function directCalls(routes: readonly Route[], limits: ServiceLimits, isClosed: () => boolean): SendToService {
  const checkOpen = (): void => {
    if (isClosed()) throw new ClusterError('Stopped', 'The cluster does not respond: it has stopped.');
  };
  return async (request, signal) => {
    // Yield to the event loop, or a test that polls would keep its clients from running.
    await new Promise((resolve) => setImmediate(resolve));
    // A launcher's cluster does not keep the process alive, but a call must.
    const keeper = setTimeout(() => undefined, LONGEST_TIMER_MS);
    try {
      checkOpen();
      return await respond(routes, limits, request, signal);
    } catch (error) {
      return json(errorBody(error), errorStatus(error));
    } finally {
      clearTimeout(keeper);
    }
  };
}

function respond(
  routes: readonly Route[],
  limits: ServiceLimits,
  request: ServiceRequest,
  signal: AbortSignal,
): ServiceResponse | Promise<ServiceResponse> {
  const url = new URL(`http://localhost${request.path}`);
  const { pathname: path, searchParams: query } = url;
  const segments = path.split('/');
  const route = findRoute(routes, request.method, segments);
  const bytes = Buffer.from(request.body);
  checkLength(path, limits, bytes.length);
  checkQuery(route, Object.fromEntries(Array.from(query.keys(), (name) => [name, query.getAll(name)])));
  const header = (name: string): string | undefined => request.headers[name];
  checkHeaders(route, { header });
  const body = { ...(bytes.length > 0 && parseBody(path, bytes)), ...request.callbacks };
  checkFields(route, body);
  const values = Object.fromEntries(query);
  return route.handle<ServiceResponse>({
    req: {
      url: url.href,
      param: (name) => decodeURIComponent(segments[route.path.split('/').indexOf(`:${name}`)] ?? ''),
      query: ((name?: string) => (name === undefined ? values : values[name])) as Context['req']['query'],
      header,
    },
    var: { body },
    signal: () => signal,
    header: () => undefined,
    json,
    longJson: async (read) => json(await read()),
    text: (text, status = 200) => ({ status, text, isJson: false }),
    noContent: () => ({ status: 204, text: '', isJson: false }),
  });
}

function findRoute(routes: readonly Route[], method: string, segments: readonly string[]): Route {
  const fits = (part: string, at: number): boolean =>
    part.startsWith(':') ? segments[at] !== '' : part === segments[at];
  const ofPath = routes.filter(({ path }) => {
    const parts = path.split('/');
    return parts.length === segments.length && parts.every(fits);
  });
  const route = ofPath.find((each) => each.method === method);
  if (route === undefined) throw noRoute(ofPath.map((each) => each.method));
  return route;
}

function json(value: object, status = 200): ServiceResponse {
  return { status, text: JSON.stringify(value), isJson: true };
}
