/** The registry's HTTP layer: which callers are allowed, and how bodies and errors are written. */
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { isIP } from 'node:net';
import { RegistryError } from './errors.ts';
import { readObject, type Fields } from './records.ts';
import type { RegistryRequest } from './routes.ts';

const MAX_BODY_BYTES = 4 * 1024 * 1024;
const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json';
const ACCEPTED = [MEDIA_TYPE, 'application/vnd.schemaregistry+json', 'application/json', 'application/octet-stream'];
const INJECTED = 'This request was refused by an injected fault.';

export interface Listening {
  readonly host: string;
  /** Only this machine can connect. */
  readonly isLocal: boolean;
}

export interface HttpOptions extends Listening {
  respond(request: RegistryRequest): Promise<string>;
  /**
   * Resolves once the faults let the request continue, with the injected outcome that replaces its response, if any.
   */
  admit(method: string, path: string): Promise<{ readonly status: number } | 'closed' | null>;
  /** Gets each error that is a bug. */
  report(error: unknown): void;
}

export async function serveRequest(
  options: HttpOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { method = '', url = '', headers } = request;
  const send = (status: number, json: string): void => {
    const type = headers.accept === 'application/json' ? headers.accept : MEDIA_TYPE;
    response.writeHead(status, { 'Content-Type': type, 'X-Content-Type-Options': 'nosniff' }).end(json);
  };
  try {
    checkCaller(headers, options);
    const body = method === 'POST' || method === 'PUT' ? await readBody(request) : {};
    const fault = await options.admit(method, url.replace(/\?.*/s, ''));
    if (fault === null) send(...withStatus(method, await options.respond({ method, url, body })));
    else if (fault === 'closed') response.destroy();
    else send(fault.status, JSON.stringify({ error_code: fault.status, message: INJECTED }));
  } catch (error) {
    if (!(error instanceof RegistryError) && request.errored === null) options.report(error);
    const known = error instanceof RegistryError ? error : new RegistryError('INTERNAL', String(error));
    send(known.status, JSON.stringify({ error_code: known.code, message: known.message }));
  }
}

function withStatus(method: string, json: string): [status: number, json: string] {
  return [json === '' && method === 'DELETE' ? 204 : 200, json];
}

/**
 * Refuses requests from web pages. Browsers mark such requests, and the registry has no page of its own. But with DNS
 * rebinding a site can read without that mark, so the Host must be a name that no site can own.
 */
function checkCaller(
  { host = '', origin, 'sec-fetch-site': site = 'none' }: IncomingHttpHeaders,
  own: Listening,
): void {
  if (origin !== undefined || site !== 'none')
    throw new RegistryError('FORBIDDEN', 'Web pages cannot use this registry.');
  const name = host
    .toLowerCase()
    .replace(/:\d*$/, '')
    .replace(/^\[(.*)\]$/, '$1');
  if (name === 'localhost' || name === own.host.toLowerCase() || isIP(name) !== 0) return;
  if (!own.isLocal && /^[\w-]+$|\.(internal|local|localhost|svc)$/.test(name)) return;
  throw new RegistryError('FORBIDDEN', 'The Host header does not name this registry. Use its address instead.');
}

async function readBody(request: IncomingMessage): Promise<Fields> {
  const [type = ''] = (request.headers['content-type'] ?? MEDIA_TYPE).split(';');
  if (!ACCEPTED.includes(type.trim().toLowerCase())) {
    throw new RegistryError('WRONG_MEDIA_TYPE', `The Content-Type must be ${MEDIA_TYPE} or application/json.`);
  }
  const chunks: Buffer[] = [];
  let bytes = 0;
  // The connection must outlive a refusal, or the client would not get it.
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > MAX_BODY_BYTES) break;
    chunks.push(chunk);
  }
  request.resume();
  if (bytes > MAX_BODY_BYTES)
    throw new RegistryError('BODY_TOO_LARGE', `The request body must not exceed ${MAX_BODY_BYTES} bytes.`);
  const body = readObject(Buffer.concat(chunks));
  if (body === null) throw new RegistryError('BAD_REQUEST', 'The body must be a JSON object.');
  return body;
}
