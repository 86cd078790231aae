/** Sends requests to the service that delivered this page, and shows its errors. */
import type { ErrorBody } from '../service/requests/error-response.ts';
import { ADVICE, READ_BEFORE_RETRY } from '../base/errors/advice.ts';
import { asSentence } from '../base/text/words.ts';
import { mayHaveTakenEffect } from './state/outcome.ts';
import { encode } from './state/route.ts';
import { authorization } from './token.ts';

/** An error from the service or from the network. */
export class ApiFailure extends Error {
  override readonly name = 'ApiFailure';
  readonly code: string;
  /** The HTTP status. 0 if the service has not responded, or was not asked. */
  readonly status: number;

  /** Whether a change may have taken effect in spite of this failure. */
  readonly isOutcomeUnknown: boolean;

  constructor(code: string, message: string, status = 0, isOutcomeUnknown = false) {
    super(message);
    this.code = code;
    this.status = status;
    this.isOutcomeUnknown = isOutcomeUnknown;
  }
}

export function asFailure(error: unknown): ApiFailure {
  if (error instanceof ApiFailure) return error;
  return new ApiFailure('Unreachable', 'The service does not respond.', 0, true);
}

/** The service's path for one topic, group, subject or call. */
export function pathOf(kind: 'topics' | 'groups' | 'schemas' | 'calls', name: string): string {
  return `/v1/${kind}/${encode(name)}`;
}

export async function post(path: string, body: object = {}): Promise<void> {
  await ask(path, withBody('POST', body));
}

export async function patch(path: string, body: object): Promise<void> {
  await ask(path, withBody('PATCH', body));
}

export async function remove(path: string): Promise<void> {
  await ask(path, { method: 'DELETE', headers: authorization() });
}

export interface Reading {
  /** Makes the request a POST. */
  readonly body?: object;
  /** How long the service may take. Default: its own limit of a few seconds. */
  readonly timeoutMs?: number;
  /** Makes the result a `WithHeaders`. */
  readonly withHeaders?: boolean;
}

export interface WithHeaders<Body> {
  readonly body: Body;
  readonly headers: Headers;
}

/** Resolves with the service's response. */
export async function read<Value>(
  path: string,
  { body, timeoutMs, withHeaders = false }: Reading,
  signal: AbortSignal | null = null,
): Promise<Value> {
  const init = body === undefined ? { headers: authorization() } : withBody('POST', body);
  const headers = new Headers(init.headers);
  if (timeoutMs !== undefined) headers.set('Conclave-Timeout-Ms', String(timeoutMs));
  const response = await ask(path, { ...init, headers, signal });
  const value: unknown = await response.json();
  return (withHeaders ? { body: value, headers: response.headers } : value) as Value;
}

function withBody(method: string, body: object): RequestInit {
  return { method, headers: { ...authorization(), 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
}

/** Rejects with an `ApiFailure` if the request is refused, and with the browser's error if there is no response. */
export async function ask(path: string, init: RequestInit): Promise<Response> {
  const response = await fetch(path, { ...init, cache: 'no-store' });
  if (response.ok) return response;
  const reported = (await response.json().catch(() => null)) as { error?: Partial<ErrorBody['error']> } | null;
  throw failureOf(path, response, reported?.error ?? {});
}

function failureOf(path: string, response: Response, error: Partial<ErrorBody['error']>): ApiFailure {
  const { code = `HTTP ${response.status}`, message = response.statusText, details } = error;
  const at = details?.['at'];
  // The page gives its own advice on a retry.
  const text = message.replace(` ${ADVICE.requestId}`, '').replace(` ${READ_BEFORE_RETRY}`, '');
  const { status } = response;
  return new ApiFailure(
    // The helpers retry a refused write until their time is over, and then report a timeout.
    details?.['reason'] === 'notWritten' ? 'NotWritten' : code,
    typeof at === 'string' ? `${asSentence(text)} Thrown at ${at}` : text,
    status,
    mayHaveTakenEffect({ path, status, code, details }),
  );
}
