/** Sends the calls to the HTTP service, and turns its responses into results and errors. */
import { once } from 'node:events';
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { text } from 'node:stream/consumers';
import { types } from 'node:util';
import { directRequest } from '../../cli/launch/direct-request.js';
import { ClusterError, invalid, messageOf, type ErrorValue } from '../../errors/errors.js';
import { setTimeout } from '../../time/real-time.js';
import { DEFAULT_WAITS_MS } from './default-waits.js';

interface Address {
  readonly url: string;
  readonly token: string | null;
}

interface Sent {
  readonly method: string;
  readonly path: string;
  readonly headers: OutgoingHttpHeaders;
  readonly body: string;
}

const TOO_MANY_REQUESTS = 429;
const RETRY_MS = 100;

export class Client {
  /** Shortens the default of waits, so that they run out before their test does. */
  longestWaitMs = Infinity;
  readonly #reach: () => Promise<Address>;

  constructor(reach: () => Promise<Address>) {
    this.#reach = reach;
  }

  /** `gaps` fill the `{}` in the route. */
  async call<Result>(route: string, gaps: readonly (string | number)[], members: object): Promise<Result> {
    const sent = this.#prepare(route, gaps, members);
    const address = await this.#reach();
    for (;;) {
      const { status, answer } = await exchange(address, sent);
      if (status < 400) return answer as Result;
      if (status !== TOO_MANY_REQUESTS) {
        const { code, message, details } = (answer as { error: ErrorValue }).error;
        throw new ClusterError(code, message, details);
      }
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }

  #prepare(route: string, gaps: readonly (string | number)[], members: object): Sent {
    const [method = '', pattern = ''] = route.split(' ');
    const path = gaps.reduce<string>((filled, gap) => filled.replace('{}', encodeURIComponent(gap)), pattern);
    const isShortened = (DEFAULT_WAITS_MS[route] ?? 0) > this.longestWaitMs;
    const { timeoutMs = isShortened ? this.longestWaitMs : undefined, ...rest } = members as { timeoutMs?: number };
    const headers = {
      'Content-Type': 'application/json',
      ...(timeoutMs !== undefined && { 'Conclave-Timeout-Ms': String(Math.ceil(timeoutMs)) }),
    };
    const body = JSON.stringify(rest, plainValue);
    if (method !== 'GET') return { method, path, headers, body };
    const query = new URLSearchParams(JSON.parse(body) as Record<string, string>).toString();
    return { method, path: query === '' ? path : `${path}?${query}`, headers, body: '' };
  }
}

/** JSON would drop or distort these values in silence. */
function plainValue(this: Record<string, unknown>, name: string, value: unknown): unknown {
  if (typeof value === 'function' || name === 'signal')
    throw invalid(`${name} cannot be sent to the cluster; make this call on cluster.inProcess`);
  if (types.isDate(this[name])) return Number(this[name]);
  return value === Infinity ? 'all' : value;
}

/** Uses a connection for each call, so that none keeps the process alive. */
async function exchange({ url, token }: Address, sent: Sent): Promise<{ status: number; answer: unknown }> {
  const headers = {
    ...sent.headers,
    'Content-Length': Buffer.byteLength(sent.body),
    ...(token !== null && { Authorization: `Bearer ${token}` }),
  };
  try {
    const asking = directRequest(url + sent.path, { method: sent.method, headers });
    asking.on('error', () => undefined).end(sent.body);
    const [response] = (await once(asking, 'response')) as [IncomingMessage];
    const body = await text(response);
    const isJson = response.headers['content-type']?.startsWith('application/json') === true;
    return { status: response.statusCode ?? 0, answer: isJson ? JSON.parse(body) : body };
  } catch (error) {
    throw new ClusterError('Stopped', `the cluster does not respond: ${messageOf(error)}`);
  }
}
