/** Turns calls into requests to the service, and its responses into results and errors. */
import { types } from 'node:util';
import { ClusterError, invalid, messageOf, type ErrorValue } from '../../../base/errors/errors.ts';
import type { Cluster } from '../../../index.ts';
import type { SendToService, ServiceResponse, ServiceRequest } from '../../../service/direct-calls.ts';
import { DEFAULT_WAITS_MS } from './default-waits.ts';
import { sleep } from '../../../base/time/sleep.ts';

interface Reached {
  /** Null if the cluster is borrowed from another process. */
  readonly cluster: Cluster | null;
  readonly send: SendToService;
}
type Gaps = readonly (string | number)[];

const TOO_MANY_REQUESTS = 429;
const RETRY_MS = 100;
/** The fault fields that are functions. */
const CALLBACKS = ['when', 'hold'];

export class Client {
  readonly #reach: () => Promise<Reached>;
  readonly #longestWaitMs: () => number;

  /** `longestWaitMs` caps the default timeout of waits, so that they time out before their test does. */
  constructor(reach: () => Promise<Reached>, longestWaitMs = (): number => Infinity) {
    this.#reach = reach;
    this.#longestWaitMs = longestWaitMs;
  }

  /** `gaps` fill the `{}` placeholders of the route. */
  async call<Result>(route: string, gaps: Gaps, fields: object): Promise<Result> {
    const { signal, ...others } = fields as { signal?: unknown };
    if (signal !== undefined && !(signal instanceof AbortSignal)) throw invalid('signal must be an AbortSignal.');
    const request = this.#prepare(route, gaps, others);
    const reached = await this.#reach();
    if (reached.cluster === null) refuseCallbacks(request);
    for (;;) {
      const { status, text, isJson } = await exchange(reached, request, signal);
      const response: unknown = isJson ? JSON.parse(text) : text;
      if (status < 400) return response as Result;
      if (!isJson) throw new ClusterError('Stopped', `The cluster responded with status ${status}: ${text}`);
      if (status !== TOO_MANY_REQUESTS) {
        const { code, message, details } = (response as { error: ErrorValue }).error;
        throw new ClusterError(code, message, details);
      }
      await sleep(RETRY_MS);
    }
  }

  #prepare(route: string, gaps: Gaps, fields: object): ServiceRequest {
    const [method = '', pattern = ''] = route.split(' ');
    const path = gaps.reduce<string>((filled, gap) => filled.replace('{}', encodeURIComponent(gap)), pattern);
    const longestMs = this.#longestWaitMs();
    const isShortened = (DEFAULT_WAITS_MS[route] ?? 0) > longestMs;
    const { timeoutMs = isShortened ? longestMs : undefined, ...rest } = fields as { timeoutMs?: number };
    const headers = timeoutMs === undefined ? {} : { 'conclave-timeout-ms': String(Math.ceil(timeoutMs)) };
    const isCallback = ([name, value]: [string, unknown]): boolean =>
      method === 'POST' && CALLBACKS.includes(name) && typeof value === 'function';
    const all = Object.entries(rest);
    const body = JSON.stringify(Object.fromEntries(all.filter((field) => !isCallback(field))), plainValue);
    if (method !== 'GET') return { method, path, headers, body, callbacks: Object.fromEntries(all.filter(isCallback)) };
    const query = new URLSearchParams(JSON.parse(body) as Record<string, string>).toString();
    return { method, path: query === '' ? path : `${path}?${query}`, headers, body: '' };
  }
}

function refuseCallbacks({ callbacks = {} }: ServiceRequest): void {
  const [name] = Object.keys(callbacks);
  if (name !== undefined)
    throw invalid(`${name} cannot be sent to the cluster of conclave run or drill, which is in another process.`);
}

/** JSON would silently drop or distort these values. */
function plainValue(this: Record<string, unknown>, name: string, value: unknown): unknown {
  if (typeof value === 'function') throw invalid(`${name} cannot be sent to the cluster, since it is a function.`);
  if (types.isDate(this[name])) return Number(this[name]);
  return value === Infinity ? 'all' : value;
}

/** Not every route observes its signal, so an abort ends the call here. */
function exchange({ send }: Reached, request: ServiceRequest, signal?: AbortSignal): Promise<ServiceResponse> {
  const gone = new AbortController();
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      reject(new ClusterError('Aborted', 'The call was aborted.', {}, { cause: signal?.reason }));
      gone.abort();
    };
    if (signal?.aborted === true) {
      abort();
      return;
    }
    signal?.addEventListener('abort', abort);
    void send(request, gone.signal)
      .then(resolve, (error: unknown) =>
        reject(new ClusterError('Stopped', `The cluster does not respond: ${messageOf(error)}`)),
      )
      .finally(() => signal?.removeEventListener('abort', abort));
  });
}
