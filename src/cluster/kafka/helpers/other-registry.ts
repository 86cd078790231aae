/** A schema registry outside this process, as `connectKafka()` reaches it. */
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import { fetchJson } from '../../../base/platform/http-client.ts';
import type { AskRegistry } from '../../../kafka/registry/codec.ts';
import { MAX_DELAY_MS } from '../../../consensus/client/start-options.ts';
import { remainingMs, type Deadline } from '../../../consensus/client/waiting.ts';

export function readRegistryUrl(given: unknown): URL | null {
  if (given === undefined) return null;
  const url = typeof given === 'string' && URL.canParse(given) ? new URL(given) : null;
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url;
  throw invalid("schemaRegistryUrl must be a URL such as 'http://localhost:8081'.");
}

/** A user and a password in the URL are sent with basic authentication. */
export function askOtherRegistry(url: URL | null, deadline: Deadline): AskRegistry {
  if (url === null) throw invalid('Schemas need a registry. Pass the schemaRegistryUrl option to connectKafka().');
  const base = `${url.origin}${url.pathname.replace(/\/$/, '')}`;
  const login = Buffer.from(decodeURIComponent(`${url.username}:${url.password}`)).toString('base64');
  const headers = url.username === '' ? {} : { Authorization: `Basic ${login}` };
  return async (path) => {
    const signal = AbortSignal.timeout(Math.min(Math.ceil(remainingMs(deadline)) + 1, MAX_DELAY_MS));
    const { status, body } = await fetchJson(`${base}${path}`, { headers, signal }).catch((cause: unknown) => {
      throw new ClusterError('Timeout', `The schema registry at ${base} does not respond.`, {}, { cause });
    });
    const response = typeof body === 'object' ? (body as Readonly<Record<string, unknown>> | null) : null;
    if (status >= 200 && status < 300 && response !== null) return response;
    if (status === 404 && typeof response?.['message'] === 'string') return response['message'];
    throw invalid(`The schema registry at ${base} responded with status ${status} and no schema.`);
  };
}
