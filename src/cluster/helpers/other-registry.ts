/** A schema registry outside this process, as `connectKafka()` reaches it. */
import { ClusterError, invalid } from '../../errors.js';
import type { AskRegistry } from '../../registry/codec.js';
import { remainingMs, type Deadline } from '../../store/waiting.js';

export function readRegistryUrl(given: unknown): URL | null {
  if (given === undefined) return null;
  const url = typeof given === 'string' && URL.canParse(given) ? new URL(given) : null;
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url;
  throw invalid("schemaRegistryUrl must be a URL such as 'http://localhost:8081'");
}

/** A user and a password in the URL are sent with basic authentication. */
export function askOtherRegistry(url: URL | null, deadline: Deadline): AskRegistry {
  if (url === null) throw invalid('schemas need a registry: give connectKafka() the option schemaRegistryUrl');
  const base = `${url.origin}${url.pathname.replace(/\/$/, '')}`;
  const login = Buffer.from(decodeURIComponent(`${url.username}:${url.password}`)).toString('base64');
  const headers = url.username === '' ? {} : { Authorization: `Basic ${login}` };
  return async (path) => {
    const signal = AbortSignal.timeout(Math.ceil(remainingMs(deadline)) + 1);
    const response = await fetch(`${base}${path}`, { headers, signal }).catch((cause: unknown) => {
      throw new ClusterError('Timeout', `the schema registry at ${base} does not respond`, {}, { cause });
    });
    const body = (await response.json().catch(() => null)) as Readonly<Record<string, unknown>> | null;
    if (response.ok && typeof body === 'object' && body !== null) return body;
    if (response.status === 404 && typeof body?.['message'] === 'string') return body['message'];
    throw invalid(`the schema registry at ${base} responds with the status ${response.status}, and no schema`);
  };
}
