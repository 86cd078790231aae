/** `--ready`: the port or URL at which the user's service shows that the test can begin. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { InvalidArgumentError } from 'commander';
import type { ReadyCheck } from '../../drill/service/service.ts';
import { sendRequest } from '../../base/platform/http-client.ts';
import { causeOf } from '../../base/errors/system-errors.ts';
import { NUMBER_AS_HOST } from '../options.ts';

export const JOB_PLACEHOLDER = '{job}';
/** The timeout of one attempt. A starting server may accept a connection and never respond. */
const ATTEMPT_MS = 5_000;
/**
 * Both loopback addresses are tried: `localhost` may resolve to only one, while the service listens only on the other.
 */
const LOOPBACK = ['127.0.0.1', '[::1]'];

/** Returns the text as it is, since its port may depend on the job. */
export function parseReady(typed: string): string {
  if (urlOf(typed, '1') !== null) return typed;
  throw new InvalidArgumentError(
    'It must be a port, HOST:PORT or a URL, such as 8080 or http://localhost:8080/health.',
  );
}

export function readyCheckOf(typed: string, job: string): ReadyCheck {
  const url = urlOf(typed, job);
  if (url === null) return { name: typed, ask: () => Promise.resolve(`job ${job} makes that an invalid address`) };
  const isPort = url.protocol === 'tcp:';
  // With https, keep the name `localhost`, since the certificate is checked against it.
  const hosts = url.hostname === 'localhost' && url.protocol !== 'https:' ? LOOPBACK : [url.hostname];
  return {
    // Show only origin and path, since other parts of a URL may contain a password.
    name: isPort ? url.host : url.origin + url.pathname,
    async ask(given) {
      const timeout = AbortSignal.timeout(ATTEMPT_MS);
      const signal = AbortSignal.any([given, timeout]);
      const attempts = hosts.map((host) => (isPort ? connectTo(host, url, signal) : get(host, url, signal)));
      try {
        await Promise.any(attempts);
        return null;
      } catch (error) {
        given.throwIfAborted();
        const errors: unknown[] = (error as AggregateError).errors;
        const status = errors.find((each) => each instanceof WrongStatus);
        return status?.message ?? (timeout.aborted ? 'it did not respond' : causeOf(errors[0]));
      }
    },
  };
}

class WrongStatus extends Error {}

/** Parses a port or URL, or returns null if it is neither. A port gets the scheme `tcp`. */
function urlOf(typed: string, job: string): URL | null {
  const text = typed.replaceAll(JOB_PLACEHOLDER, job).replace(/^:?(\d+)(?=$|\/)/, 'localhost:$1');
  const hasScheme = text.includes('://');
  if (NUMBER_AS_HOST.test(text.replace(/^.*?:\/\//, ''))) return null;
  const whole = hasScheme ? text : `${text.includes('/') ? 'http' : 'tcp'}://${text}`;
  const url = URL.canParse(whole) ? new URL(whole) : null;
  if (url === null || url.port === '0') return null;
  const isValid = url.protocol === 'tcp:' ? url.port !== '' : ['http:', 'https:'].includes(url.protocol);
  return isValid ? url : null;
}

async function connectTo(host: string, { port }: URL, signal: AbortSignal): Promise<void> {
  const socket = connect({ host: host.replace(/^\[|\]$/g, ''), port: Number(port) });
  try {
    await once(socket, 'connect', { signal });
  } finally {
    socket.on('error', () => undefined).destroy();
  }
}

/** A redirect counts as a response. An open connection could delay the service's shutdown. */
async function get(host: string, url: URL, signal: AbortSignal): Promise<void> {
  const target = new URL(url);
  target.hostname = host;
  const response = await sendRequest(target.href, { signal, headers: { host: url.host, connection: 'close' } });
  response.on('error', () => undefined).resume();
  const { statusCode = 0 } = response;
  if (statusCode >= 400) throw new WrongStatus(`it responded with ${statusCode}`);
}
