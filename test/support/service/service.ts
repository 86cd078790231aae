/** Helpers for tests of the service: requests with any header, and a service that is always closed. */
import type { Agent } from 'node:http';
import { request, type IncomingHttpHeaders, type OutgoingHttpHeaders } from 'node:http';
import { text } from 'node:stream/consumers';
import { packageVersion } from '../../../src/base/versions/package-version.ts';
import { serviceLimits, type ServiceLimits } from '../../../src/service/limits.ts';
import type { ServiceOptions } from '../../../src/service/parts.ts';
import type { Servable, ServedMachine } from '../../../src/service/served.ts';
import { startService, type Service } from '../../../src/service/service.ts';
import { withDeadline } from '../deadline.ts';
import type { Cluster, ConnectedStore } from '../../../src/index.ts';

export interface Answer {
  status: number;
  headers: IncomingHttpHeaders;
  text: string;
  /** Undefined if the body is not JSON. */
  body: unknown;
}

export interface Asked {
  /** A text is sent unchanged, and any other value as JSON. */
  body?: unknown;
  headers?: OutgoingHttpHeaders;
  agent?: Agent;
}

const defaults: ServiceOptions = {
  host: '127.0.0.1',
  port: 0,
  token: null,
  readOnly: false,
  version: packageVersion(),
};

interface Given extends Partial<ServiceOptions> {
  limits?: Partial<ServiceLimits>;
  deadlineMs?: number;
}

export type Subject = Cluster | ConnectedStore | ServedMachine;

export function servableOf(subject: Subject): Servable {
  if ('nodeIds' in subject) return { engine: 'embedded', handle: subject };
  if ('listBrokers' in subject) return { engine: 'etcd', handle: subject };
  const { runner: handle, ...machine } = subject;
  return 'nodeIds' in handle ? { engine: 'embedded', handle, machine } : { engine: 'etcd', handle, machine };
}

export async function withService<T>(
  subject: Subject,
  { limits, deadlineMs = 60_000, ...options }: Given,
  body: (service: Service) => Promise<T>,
): Promise<T> {
  const service = await startService(servableOf(subject), { ...defaults, ...options }, { ...serviceLimits, ...limits });
  try {
    return await withDeadline('use of the service', deadlineMs, body(service));
  } finally {
    await withDeadline('close of the service', 60_000, service.close());
  }
}

/** `call`: "GET /v1/status". */
export function ask(service: Pick<Service, 'url'>, call: string, asked: Asked = {}): Promise<Answer> {
  const [method = '', path = ''] = call.split(' ');
  const { hostname, port } = new URL(service.url);
  const { body, headers = {}, agent = false } = asked;
  const sent = body === undefined || typeof body === 'string' ? body : JSON.stringify(body);
  const type =
    sent === undefined ? {} : { 'Content-Type': 'application/json', 'Content-Length': Buffer.byteLength(sent) };
  const answer = new Promise<Answer>((resolve, reject) => {
    const options = {
      host: hostname.replace(/^\[|\]$/g, ''),
      port,
      method,
      path,
      headers: { ...type, ...headers },
      agent,
    };
    const outgoing = request(options, (incoming) => {
      text(incoming).then((got) => {
        resolve({ status: incoming.statusCode ?? 0, headers: incoming.headers, text: got, body: parsed(got) });
      }, reject);
    });
    outgoing.on('error', reject);
    outgoing.end(sent);
  });
  return withDeadline(call, 30_000, answer);
}

function parsed(given: string): unknown {
  try {
    return JSON.parse(given);
  } catch {
    return undefined;
  }
}

/** The code in the answer of an error. */
export function codeIn({ body }: Answer): unknown {
  return (body as { error?: { code?: unknown } } | undefined)?.error?.code;
}
