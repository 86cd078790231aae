/**
 * The command's HTTP client: takes a path below /v1, and returns JSON. Every failure is a one-line `CommandError`: no
 * cluster, a timeout, an error with the library's code, or another kind of server. It never retries a request. If the
 * response to a change is lost, the error says that the change may have been made.
 */

import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { sendRequest } from '../../base/platform/http-client.ts';
import { causeOf, codeOf } from '../../base/errors/system-errors.ts';
import { CommandError, ExitCode, usageError } from '../errors.ts';
import { MAX_TIMEOUT_MS } from '../options.ts';
import { formatDuration } from '../output/tables.ts';
import { asSentence } from '../../base/text/words.ts';
import { inCommandTerms } from '../rewording.ts';
import { demandSameMajor, VERSION_HEADER } from '../same-major.ts';
import { parseJson } from '../../base/input/json.ts';

export interface Remote {
  readonly url: string;
  /** Whether a response has lacked the header with Conclave's version. */
  readonly isForeign?: boolean;
  /** `onHeaders` is called only if the request has succeeded. */
  get(path: string, onHeaders?: (headers: IncomingHttpHeaders) => void): Promise<unknown>;
  /** Like `get`, for work that grows with the state. Only the user's own timeout applies. */
  getSlow(path: string): Promise<unknown>;
  /** Like `getSlow`, for a change that may be repeated. */
  postSlow(path: string): Promise<unknown>;
  /** Yields the pieces of the file with which a POST responds. Only the user's own timeout applies. */
  download(path: string): AsyncIterable<Uint8Array>;
  /** Resolves with the response body, or undefined if there is none. */
  send(method: 'POST' | 'PATCH' | 'DELETE', path: string, body?: unknown): Promise<unknown>;
  /** Yields the pieces of a stream until the server or the time limit ends it. */
  stream(path: string): AsyncIterable<Uint8Array>;
  /** Throws if the time limit ends first. That error names the `reason` of the pause. */
  pause(durationMs: number, reason?: string): Promise<void>;
}

export interface RemoteTarget {
  url: string;
  token: string | null;
  version: string;
  /** Null: each call has its own limit. */
  timeoutMs: number | null;
  interrupt: AbortSignal;
}

const CALL_TIMEOUT_MS = 60_000;
/** A stream that has been silent for this long counts as disconnected. */
const SILENCE_MS = 300_000;
/** Time allowed for the response to arrive. */
const RESPONSE_MS = 200;
/** A busy cluster gets this much more time than the limit, since its response says what it was waiting for. */
const GRACE_MS = 1_000;

/** Nothing has responded, as happens before a cluster has started. */
export class Unreachable extends CommandError {
  constructor(message: string) {
    super(message, ExitCode.failure);
  }
}

/** The server at `url` responds in a way that no Conclave cluster does. */
export class NotConclave extends CommandError {
  constructor(url: string, explanation?: string) {
    const problem = `${url} responds, but it is not a Conclave cluster.`;
    super(explanation === undefined ? problem : `${problem} ${explanation}`, ExitCode.failure);
  }
}

/** An error response from the cluster. */
export class ServiceError extends CommandError {
  readonly code: string;
  readonly details: Readonly<Record<string, unknown>>;

  constructor(code: string, message: string, details: Readonly<Record<string, unknown>> = {}) {
    super(`${code}: ${message}`, code === 'Timeout' || code === 'OutcomeUnknown' ? ExitCode.timeout : ExitCode.failure);
    this.code = code;
    this.details = details;
  }
}

export function connect(target: RemoteTarget): Remote {
  return new Client(target);
}

/** Encodes one part of a path, whatever characters it contains. */
export function segment(name: string): string {
  if (name !== '' && name !== '.' && name !== '..') return encodeURIComponent(name);
  throw usageError(`"${name}" is not a valid name.`);
}

class Client implements Remote {
  readonly url: string;
  isForeign = false;
  readonly #target: RemoteTarget;
  readonly #limit: AbortSignal | null;
  readonly #limitWithGrace: AbortSignal | null;
  readonly #limitAtMs: number | null;
  #hasResponded = false;

  constructor(target: RemoteTarget) {
    this.url = target.url;
    this.#target = target;
    this.#limit = target.timeoutMs === null ? null : AbortSignal.timeout(target.timeoutMs);
    this.#limitWithGrace =
      target.timeoutMs === null ? null : AbortSignal.timeout(Math.min(target.timeoutMs + GRACE_MS, MAX_TIMEOUT_MS));
    this.#limitAtMs = target.timeoutMs === null ? null : performance.now() + target.timeoutMs;
  }

  async get(path: string, onHeaders?: (headers: IncomingHttpHeaders) => void): Promise<unknown> {
    const answered = await this.#request({ method: 'GET', path });
    const value = await this.#valueOf(answered);
    onHeaders?.(answered.response.headers);
    return value;
  }

  async send(method: string, path: string, body?: unknown): Promise<unknown> {
    return this.#valueOf(await this.#request({ method, path, body }));
  }

  async getSlow(path: string): Promise<unknown> {
    return this.#valueOf(await this.#request({ method: 'GET', path, endless: true }));
  }

  async postSlow(path: string): Promise<unknown> {
    return this.#valueOf(await this.#request({ method: 'POST', path, endless: true }));
  }

  download(path: string): AsyncIterable<Uint8Array> {
    return this.#readPieces({ method: 'POST', path, accept: 'application/octet-stream' }, 'file');
  }

  stream(path: string): AsyncIterable<Uint8Array> {
    return this.#readPieces({ method: 'GET', path, accept: 'text/event-stream' }, 'event stream');
  }

  async *#readPieces(call: Call & { accept: string }, what: string): AsyncGenerator<Uint8Array, void, void> {
    const { response, explained } = await this.#request({ ...call, endless: true });
    if (!isOk(response) || response.headers['content-type']?.startsWith(call.accept) !== true) {
      await this.#valueOf({ response, explained, waitMs: null });
      throw new NotConclave(this.url, `It sent no ${what}.`);
    }
    const pieces: AsyncIterator<Uint8Array> = response[Symbol.asyncIterator]();
    response.setTimeout(SILENCE_MS, () => response.destroy());
    try {
      for (;;) {
        const read = await explained(pieces.next());
        if (read.done === true) return;
        yield read.value;
      }
    } finally {
      response.destroy();
    }
  }

  /** Resolves once the headers have arrived. Wrap reads of the body in `explained`. */
  async #request(call: Call): Promise<ReceivedResponse> {
    // The response has the version, which must be checked before a change is sent.
    if (call.method !== 'GET' && !this.#hasResponded)
      (await this.#exchange({ method: 'GET', path: '/livez' }, '')).response.resume();
    return this.#exchange(call, '/v1');
  }

  async #exchange(
    { method, path, body, accept = 'application/json', endless = false }: Call,
    base: string,
  ): Promise<ReceivedResponse> {
    const { url, token, interrupt, timeoutMs } = this.#target;
    const limit = endless ? this.#limit : this.#limitOfCall();
    // A file is downloaded with POST.
    const onlyReads = method === 'GET' || accept !== 'application/json';
    const explained = async <T>(promise: Promise<T>): Promise<T> => {
      try {
        return await promise;
      } catch (error) {
        if (limit?.aborted !== true) throw unreachable(url, onlyReads, error, this.#hasResponded);
        throw timedOut(timeoutMs, `waiting for a response to ${method} ${path}.`);
      }
    };
    const text = body === undefined ? undefined : JSON.stringify(body);
    const waitMs = endless ? null : this.#timeLeftMs();
    const headers = {
      accept,
      ...(text === undefined ? {} : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) }),
      ...(token === null ? {} : { authorization: `Bearer ${token}` }),
      ...(waitMs === null ? {} : { 'conclave-timeout-ms': String(waitMs) }),
    };
    const signal = limit === null ? interrupt : AbortSignal.any([interrupt, limit]);
    const response = await explained(sendRequest(url + base + path, { method, headers, signal, body: text }));
    this.#hasResponded = true;
    this.#checkVersion(response);
    return { response, explained, waitMs };
  }

  #limitOfCall(): AbortSignal {
    const hasGrace = this.#hasResponded && this.#limit?.aborted === false;
    return (hasGrace ? this.#limitWithGrace : this.#limit) ?? AbortSignal.timeout(CALL_TIMEOUT_MS);
  }

  #checkVersion(response: IncomingMessage): void {
    const version = response.headers[VERSION_HEADER];
    this.isForeign = version === undefined;
    try {
      if (typeof version === 'string') demandSameMajor(this.url, version, this.#target.version, 'command');
    } catch (error) {
      // Discard the response, which would otherwise keep the process alive.
      response.destroy();
      throw error;
    }
  }

  /** The service gets slightly less time, so that it can still report what it was waiting for. */
  #timeLeftMs(): number | null {
    if (this.#limitAtMs === null) return null;
    return Math.max(1, Math.round(this.#limitAtMs - performance.now() - RESPONSE_MS));
  }

  async #valueOf({ response, explained, waitMs }: ReceivedResponse): Promise<unknown> {
    const text = await explained(readText(response));
    if (isOk(response) && text === '') return undefined;
    const value = parseJson(text);
    if (value !== undefined && isOk(response)) return value;
    const refused = refusalIn(value);
    if (refused === undefined) throw new NotConclave(this.url, `It returned status ${response.statusCode ?? 0}.`);
    // The service names the time that it was given, but the user knows only the limit of the whole command.
    const shortened = new RegExp(`(?<=(timeout( of \\S+)? was|Timed out after) )${waitMs}(?= ms)`);
    if (waitMs !== null) refused.message = refused.message.replace(shortened, String(this.#target.timeoutMs));
    throw refused;
  }

  async pause(durationMs: number, reason?: string): Promise<void> {
    const { interrupt, timeoutMs } = this.#target;
    const signal = this.#limit === null ? interrupt : AbortSignal.any([interrupt, this.#limit]);
    await delay(durationMs, undefined, { signal }).catch(() => undefined);
    interrupt.throwIfAborted();
    if (signal.aborted) throw timedOut(timeoutMs, reason === undefined ? 'while waiting.' : `while waiting. ${reason}`);
  }
}

interface Call {
  method: string;
  path: string;
  body?: unknown;
  accept?: string;
  /** Marks a stream or long work, to which only the user's own timeout applies. */
  endless?: boolean;
}

interface ReceivedResponse {
  response: IncomingMessage;
  /** Turns network errors into errors of one line. */
  explained: <T>(promise: Promise<T>) => Promise<T>;
  /** The timeout that the request has named. */
  waitMs: number | null;
}

function isOk({ statusCode = 0 }: IncomingMessage): boolean {
  return statusCode >= 200 && statusCode < 300;
}

function timedOut(timeoutMs: number | null, what: string): CommandError {
  return new CommandError(`Timed out after ${formatDuration(timeoutMs ?? CALL_TIMEOUT_MS)} ${what}`, ExitCode.timeout);
}

/** Advice to append to an error, by its `details.reason`, or else by its code. */
const ADVICE = new Map<unknown, string>([
  ['noSubject', 'To see the subjects, run: conclave schema list'],
  ['noVersion', 'To see the versions, run: conclave schema show SUBJECT'],
  ['softDeleted', 'Here, that is --permanent.'],
  ['noBrokers', 'Start one with: conclave broker add'],
  ['Unauthorized', 'Pass the token with --token or CONCLAVE_TOKEN.'],
  ['NotEnoughBrokers', 'Start a broker with conclave broker add, or only register one with conclave broker register.'],
]);

/** Returns the error that a response body contains, if any. */
export function refusalIn(value: unknown): CommandError | undefined {
  const { code, message, details: given } = fieldsOf(fieldsOf(value)['error']);
  if (typeof code !== 'string' || typeof message !== 'string') return undefined;
  const details = fieldsOf(given);
  const text = inCommandTerms({ code, message, details });
  const advice = ADVICE.get(details['reason']) ?? ADVICE.get(code);
  return new ServiceError(code, advice === undefined ? text : `${asSentence(text)} ${advice}`, details);
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}

/** After these errors the request has certainly reached no one. */
const CONNECT_ERRORS = new Set([
  'ECONNREFUSED',
  'EADDRNOTAVAIL',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EHOSTUNREACH',
  'ENETUNREACH',
]);

/** `isKnown` says whether a cluster has responded at this address before. */
function unreachable(url: string, onlyReads: boolean, cause: unknown, isKnown: boolean): CommandError {
  const code = codeOf(cause);
  const advice = '--url takes the HTTP address that conclave up prints, not the address of a Kafka broker.';
  if (code?.startsWith('HPE_') === true) {
    return new NotConclave(url, `It does not speak HTTP. ${advice}`);
  }
  if (code === undefined || CONNECT_ERRORS.has(code)) {
    return new Unreachable(`No cluster is running at ${url}. Start one with: conclave up`);
  }
  const outcome = onlyReads ? '' : ' The change may have taken effect.';
  // Both a Kafka broker that receives HTTP and a cluster that is shutting down close the connection.
  return new Unreachable(`${url} did not respond: ${causeOf(cause)}.${outcome}${isKnown ? '' : ` ${advice}`}`);
}
