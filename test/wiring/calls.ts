/** Gives calls of the library and over HTTP one form of outcome, and repeats them until it is certain. */
import assert from 'node:assert/strict';
import { must } from '../../src/base/errors/assert.ts';
import { ClusterError, type CallOptions, type Wait } from '../../src/index.ts';
import type { Draw } from '../../src/simulation/workloads/user-options.ts';
import { eventually } from '../support/deadline.ts';

export interface Failure {
  readonly code: string;
  readonly message: string;
  readonly details: Readonly<Record<string, unknown>>;
}

export type Outcome<Value = unknown> = { readonly value: Value } | Failure;

/** For calls that are made only once. */
export const PATIENT = { timeoutMs: 120_000 };
const ATTEMPT_MS = 5_000;

/** These codes promise that the call had no effect. A node may be removed while a read is bound to it. */
const WITHOUT_EFFECT = ['Timeout', 'NoLeader', 'NotLeader', 'Overloaded', 'Aborted', 'NodeNotFound'];

class HttpError extends Error {
  readonly failure: Failure;

  constructor(call: string, failure: Failure) {
    super(`${call}: ${JSON.stringify(failure)}`);
    this.failure = failure;
  }
}

interface Request extends Wait {
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

/** `call`: such as "GET /v1/status". Resolves with the body, and rejects like the library. */
export async function send<Body>(url: string | null, call: string, request: Request = {}): Promise<Body> {
  const [method = '', path = ''] = call.split(' ');
  const { body, timeoutMs, headers } = request;
  const response = await fetch(must(url, 'the endpoint has a service') + path, {
    method,
    headers: {
      ...headers,
      ...(timeoutMs !== undefined && { 'Conclave-Timeout-Ms': `${timeoutMs}` }),
      ...(body !== undefined && { 'Content-Type': 'application/json' }),
    },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  });
  const parsed: unknown = response.status === 204 ? undefined : await response.json();
  if (response.ok) return parsed as Body;
  const { code, message, details = {} } = (parsed as { error: Omit<Failure, 'details'> & Partial<Failure> }).error;
  throw new HttpError(call, { code, message, details });
}

export async function outcomeOf<Value>(call: () => Promise<Value>): Promise<Outcome<Value>> {
  try {
    return { value: await call() };
  } catch (error) {
    if (error instanceof HttpError) return error.failure;
    if (error instanceof ClusterError) return { code: error.code, message: error.message, details: error.details };
    throw error;
  }
}

export function valueOf<Value>(outcome: Outcome<Value>): Value {
  if ('code' in outcome) throw new Error(`A call has failed: ${JSON.stringify(outcome)}`);
  return outcome.value;
}

export const codeOf = (outcome: Outcome): string | null => ('code' in outcome ? outcome.code : null);

/** Repeats a call for as long as its error promises that it had no effect. */
export async function repeat<Value>(call: (wait: Wait) => Promise<Value>): Promise<Outcome<Value>> {
  const outcome = await eventually(async () => {
    const attempt = await outcomeOf(() => call({ timeoutMs: ATTEMPT_MS }));
    return 'code' in attempt && WITHOUT_EFFECT.includes(attempt.code) ? null : attempt;
  }, 'a call is served');
  return must(outcome, 'the wait has ended');
}

export const read = async <Value>(call: (wait: Wait) => Promise<Value>): Promise<Value> => valueOf(await repeat(call));

/** Options for the first attempt of a write. Some interrupt it, so that every run has unknown outcomes. */
export function drawFirstAttempt(draw: Draw, requestId: string): CallOptions {
  return {
    ...(draw.chance(0.4) && { requestId }),
    ...(draw.chance(0.25) && { timeoutMs: draw.integer(1, 4) }),
    ...(draw.chance(0.1) && { signal: AbortSignal.timeout(draw.integer(0, 3)) }),
  };
}

/**
 * Retries as the manual says: an unknown outcome under the error's request id, and any other interruption as a new
 * write. So an error that wrongly denies an effect leads to a second effect, which the model notices.
 */
export async function write<Value>(
  first: CallOptions,
  call: (options: CallOptions) => Promise<Value>,
): Promise<Outcome<Value>> {
  let options = first;
  for (;;) {
    const outcome = await repeat((wait) => {
      const given = { ...wait, ...options };
      options = options.requestId === undefined ? {} : { requestId: options.requestId };
      return call(given);
    });
    if (!('code' in outcome) || outcome.code !== 'OutcomeUnknown') return outcome;
    const { requestId, reason } = outcome.details;
    assert.ok(typeof requestId === 'string' && reason !== 'unknownGeneratedId', outcome.message);
    assert.equal(requestId, options.requestId ?? requestId);
    options = { requestId };
  }
}

export type Call = (wait: Wait) => Promise<unknown>;

interface CutOffCalls {
  /** A linearizable read in the library. */
  readonly read: Call;
  /** Further reads, and writes that would change nothing. */
  readonly others: readonly Call[];
}

/** Without a majority, each call must fail at its own timeout or abort. */
export async function checkUnserved(calls: CutOffCalls): Promise<void> {
  const outcomes = [calls.read, ...calls.others].map((call) => outcomeOf(() => call({ timeoutMs: 50 })));
  for (const outcome of await Promise.all(outcomes))
    assert.match(String(codeOf(outcome)), /^(Timeout|NoLeader|NotLeader|OutcomeUnknown)$/);
  const aborted = await outcomeOf(() => calls.read({ timeoutMs: 600_000, signal: AbortSignal.timeout(20) }));
  assert.equal(codeOf(aborted), 'Aborted');
}
