/**
 * Sends HTTP requests. Node can take a proxy from the environment, and then uses it even for 127.0.0.1. But a proxy
 * cannot reach this machine's loopback, and must not read a token.
 */
import type { Agent, ClientRequest, IncomingMessage, RequestOptions } from 'node:http';
import { isIP } from 'node:net';
import { text } from 'node:stream/consumers';
import { urlToHttpOptions } from 'node:url';
import { parseJson } from '../input/json.ts';

/** In PEM. Without `ca`, a server's certificate must come from an authority that Node trusts. */
export interface ClientTls {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
}

interface Request extends ClientTls {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string | number>>;
  readonly signal?: AbortSignal;
  readonly body?: string | undefined;
}

/** The same options as Node's global agent. An agent of our own uses no proxy. */
const AGENT_OPTIONS = { keepAlive: true, timeout: 5_000 };
const directAgents = new Map<string, Agent>();

/**
 * Sends a request with `node:http`. Node's `fetch` compiles its parser in each process, which takes longer than all the
 * rest of a command.
 */
export function sendRequest(url: string, { body, ...request }: Request): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    prepareRequests(url, request)()
      .on('response', resolve)
      .on('error', reject)
      .on('close', () => reject(Object.assign(new Error('the connection was closed'), { code: 'ECONNRESET' })))
      .end(body);
  });
}

/** Returns a function that opens one request. Its caller sends the body. */
export function prepareRequests(url: string, request: Omit<Request, 'body'>): () => ClientRequest {
  const { protocol, port } = new URL(url);
  const http = process.getBuiltinModule('node:http');
  const module = protocol === 'https:' ? process.getBuiltinModule('node:https') : http;
  // Node would take port 0 of a URL for no port, and connect to port 80.
  const options: RequestOptions = { ...request, port };
  if (!isDirect(url, request)) return () => module.request(url, options);
  const agent = directAgents.getOrInsertComputed(protocol, () => new module.Agent(AGENT_OPTIONS));
  const direct = { ...urlToHttpOptions(new URL(url)), ...options, agent };
  // Proxy libraries replace `request`, so a direct request must avoid it.
  return () => new http.ClientRequest(direct);
}

/** The body is null unless it is JSON. A request to another machine follows redirects. */
export async function fetchJson(url: string, request: Request): Promise<{ status: number; body: unknown }> {
  if (!isLocal(url)) {
    const response = await fetch(url, request as RequestInit);
    return { status: response.status, body: parseJson(await response.text()) };
  }
  const length = request.body !== undefined && { 'content-length': Buffer.byteLength(request.body) };
  const response = await sendRequest(url, { ...request, headers: { ...request.headers, ...length } });
  return { status: response.statusCode ?? 0, body: parseJson(await text(response)) };
}

function isDirect(url: string, { headers = {} }: Request): boolean {
  return isLocal(url) || (new URL(url).protocol === 'http:' && 'authorization' in headers);
}

function isLocal(url: string): boolean {
  const { hostname } = new URL(url);
  if (isIP(hostname) === 4) return hostname.startsWith('127.') || hostname === '0.0.0.0';
  return /^(\[::1?\]|(.+\.)?localhost\.?)$/.test(hostname);
}
