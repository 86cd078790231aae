/**
 * Waits for a condition on the host, with a deadline and a signal. The condition is checked after each announced
 * change, and every few milliseconds, since not all changes are announced.
 */
import { readCallArguments, unreadable, type Wait } from './options.ts';
import { MAX_DELAY_MS } from './start-options.ts';
import { Allowance } from '../../base/time/allowance.ts';
import { ADVICE } from '../../base/errors/advice.ts';
import { ClusterError, type ErrorCode } from '../../base/errors/errors.ts';
import { throwAtCaller } from '../../base/errors/user-frames.ts';
import { REAL_CLOCK, type Clock } from '../../base/time/clock.ts';
import { clearTimeout, performance, setTimeout } from '../../base/time/real-time.ts';
import { asSentence } from '../../base/text/words.ts';

const POLL_INTERVAL_MS = 10;

export interface Deadline {
  readonly at: number;
  readonly signal: AbortSignal | null;
  /** Completes the message "Timed out after 300 ms waiting for …". */
  readonly what: string;
  /** How long the wait was allowed to take, as in "300 ms". */
  readonly limit: string;
  /** A sentence that ends the timeout message. */
  readonly advice?: string;
  /** The clock that `at` refers to. Default: the real clock. */
  readonly clock?: Clock;
}

const PATIENCE_MS = 10_000;
/** The speed of restoring a snapshot on a busy machine. */
const RESTORED_BYTES_A_MS = 5_000;
/** The errors of a call at its deadline. */
const LATE: readonly ErrorCode[] = ['Timeout', 'NoLeader'];
const SHORTEST_ATTEMPT_MS = 100;

/** How long a start may take for one step. A thread responds only after it has read all its files. */
export function stepTimeoutMs(storedBytes: number): number {
  return Math.max(PATIENCE_MS, storedBytes / RESTORED_BYTES_A_MS);
}

/**
 * The deadline of a start: fixed if the caller gave a limit, and otherwise extended by each step. Time in which the
 * process could not run does not count. Call `end()` afterwards.
 */
export class StartDeadline implements Deadline {
  readonly signal: AbortSignal | null;
  what: string;
  limit: string;
  readonly advice = ADVICE.startTimeout;
  /** Null: there is a fixed limit. */
  #stepMs: number | null;
  readonly #allowance: Allowance;

  constructor(limitMs: number | null, stepMs: number, signal: AbortSignal | null, what: string) {
    this.#allowance = new Allowance(limitMs ?? stepMs);
    this.signal = signal;
    this.what = what;
    this.limit = limitMs === null ? stepLimitText(stepMs) : limitText(limitMs);
    this.#stepMs = limitMs === null ? stepMs : null;
  }

  get at(): number {
    return this.#allowance.endsAt;
  }

  /**
   * Extends the deadline after progress that cannot repeat for ever. An election, for instance, does not count.
   * `steps`: how many steps follow without reporting their progress.
   */
  advance(next = this.what, steps = 1): void {
    this.what = next;
    if (this.#stepMs === null) return;
    this.limit = stepLimitText(steps * this.#stepMs);
    this.#allowance.renew(steps * this.#stepMs);
  }

  /** Gives each step more time, beginning with the present one. A fixed limit stays. */
  raiseStep(stepMs: number): void {
    if (this.#stepMs === null || stepMs <= this.#stepMs) return;
    this.#stepMs = stepMs;
    this.advance();
  }

  /** Settles with `work`. Meanwhile it extends the deadline whenever `progress` has grown. */
  follow<Result>(work: Promise<Result>, progress: () => number): Promise<Result> {
    let last = progress();
    const poll = (): void => {
      if (progress() > last) this.advance();
      last = progress();
      timer = setTimeout(poll, POLL_INTERVAL_MS).unref();
    };
    let timer = setTimeout(poll, POLL_INTERVAL_MS).unref();
    return work.finally(() => clearTimeout(timer));
  }

  pauseDuring<Result>(work: Promise<Result>): Promise<Result> {
    return this.#allowance.pauseDuring(work);
  }

  end(): void {
    this.#allowance.end();
  }
}

function stepLimitText(limitMs: number): string {
  return `${Math.round(limitMs / 1_000)} s without progress`;
}

/**
 * For a step of a start that may be repeated. If `attempt` runs out of time although the process could not run for a
 * part of it, it gets that part again.
 */
export async function retryAfterStall<T>(limitMs: number, attempt: (timeoutMs: number) => Promise<T>): Promise<T> {
  const allowance = new Allowance(limitMs);
  try {
    for (let timeoutMs = limitMs; ;) {
      try {
        return await attempt(timeoutMs);
      } catch (error) {
        timeoutMs = Math.floor(allowance.endsAt - performance.now());
        const isLate = error instanceof ClusterError && LATE.includes(error.code);
        if (!isLate || timeoutMs < SHORTEST_ATTEMPT_MS) throw error;
      }
    }
  } finally {
    allowance.end();
  }
}

/** Reads and checks the caller's `timeoutMs` and `signal`. `more`: see `readCallArguments`. */
export function callerDeadline(
  wait: Wait | undefined,
  defaultTimeoutMs: number,
  what: string,
  more: readonly string[] = [],
): Deadline {
  try {
    const { calledAtMs, deadline, signal } = readCallArguments(wait, defaultTimeoutMs, more);
    return { at: deadline, signal: signal ?? null, what, limit: limitText(deadline - calledAtMs) };
  } catch (thrown) {
    throw unreadable(thrown);
  }
}

export function deadlineIn(timeoutMs: number, signal: AbortSignal | null, what: string, clock = REAL_CLOCK): Deadline {
  return { at: clock.now() + timeoutMs, signal, what, limit: limitText(timeoutMs), clock };
}

function limitText(ms: number): string {
  return `${Math.round(ms)} ms`;
}

/** At most the longest delay of a timer, so that the result can be passed on as a timeout. */
export function remainingMs({ at, clock = REAL_CLOCK }: Deadline): number {
  return Math.min(Math.max(0, at - clock.now()), MAX_DELAY_MS);
}

/** Throws `Aborted` or `Timeout` once the wait must end. */
export function checkDeadline(deadline: Deadline): void {
  if (deadline.signal?.aborted === true || remainingMs(deadline) === 0) throw overdue(deadline);
}

function overdue(deadline: Deadline): ClusterError {
  const { signal, what } = deadline;
  if (signal?.aborted === true) return new ClusterError('Aborted', `Aborted while waiting for ${what}.`);
  return new ClusterError('Timeout', timeoutMessage(deadline));
}

/** `found`: the last state that the wait saw, as lower-case clauses such as "the group is rebalancing". */
export function timeoutMessage({ limit, what, advice }: Deadline, found: readonly string[] = []): string {
  const message = asSentence([`Timed out after ${limit} waiting for ${what}`, ...found].join('; '));
  return advice === undefined ? message : `${message} ${advice}`;
}

/** Settles with the promise, unless the wait must end first. */
export function endsBy<T>(promise: Promise<T>, deadline: Deadline): Promise<T> {
  const { signal, clock = REAL_CLOCK } = deadline;
  return new Promise<T>((resolve, reject) => {
    const end = (): void => reject(overdue(deadline));
    // The deadline may have been extended in the meantime.
    const check = (): void => {
      if (isSettled) return;
      if (remainingMs(deadline) === 0) end();
      else cancel = arm();
    };
    let isSettled = false;
    const arm = (): (() => void) => clock.after(remainingMs(deadline), check);
    let cancel = arm();
    if (signal?.aborted === true) end();
    signal?.addEventListener('abort', end, { once: true });
    void promise.then(resolve, reject).finally(() => {
      isSettled = true;
      cancel();
      signal?.removeEventListener('abort', end);
    });
  }).catch(throwAtCaller);
}

/** Announces changes, and wakes everyone who waits for one. */
export class Changes {
  #waiters = new Set<() => void>();

  announce(): void {
    const waiters = this.#waiters;
    this.#waiters = new Set();
    for (const wake of waiters) wake();
  }

  /** Resolves at the next change, after this time, or when aborted. */
  next(deadline: Deadline, ms = POLL_INTERVAL_MS): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timeout);
        this.#waiters.delete(wake);
        deadline.signal?.removeEventListener('abort', wake);
        resolve();
      };
      const timeout = setTimeout(wake, Math.ceil(Math.min(ms, remainingMs(deadline))));
      this.#waiters.add(wake);
      deadline.signal?.addEventListener('abort', wake, { once: true });
    });
  }

  /** Resolves with the first value of `poll` that is not null. Most waits are short, so it polls sooner at first. */
  async until<T>(poll: () => T | null | Promise<T | null>, deadline: Deadline): Promise<T> {
    for (let pauseMs = 1; ; pauseMs = Math.min(pauseMs + 1, POLL_INTERVAL_MS)) {
      const value = await poll();
      if (value !== null) return value;
      checkDeadline(deadline);
      await this.next(deadline, pauseMs);
    }
  }
}

export type Until = Changes['until'];
