/** Why the log cannot be used at the moment, when to try again, and the error for the host. */
import type { PackedPayloads } from '../../consensus/raft/entries.ts';
import { ClusterError, invalid, toErrorValue, type ErrorValue } from '../../base/errors/errors.ts';
import type { KvFailure } from './kv.ts';
import type { Outbox } from './outbox.ts';
import { ADVICE } from '../../base/errors/advice.ts';

/**
 * The first retry follows almost at once, since another endpoint may respond. Later ones follow at growing intervals.
 */
const FIRST_RETRY_MS = 10;
const LONGEST_RETRY_MS = 1_000;
/** Refused writes are repeated after this time, since etcd may have more space by then, or this user more rights. */
const REFUSED_PAUSE_MS = 1_000;
/** After this many watches in a row that have brought nothing, a response of etcd no longer ends the problem. */
const MAX_USELESS_WATCHES = 3;
const NO_WATCH: ErrorValue = {
  code: 'NoLeader',
  message:
    "etcd responds, but its watch delivers nothing. If the endpoints are gRPC proxies, use etcd's members instead.",
};

export interface FailureTrackerOptions {
  readonly outbox: Outbox;
  readonly now: () => number;
  readonly random: () => number;
}

export class FailureTracker {
  readonly #options: FailureTrackerOptions;
  #problem: ErrorValue | null = null;
  #attempts = 0;
  #retryAt = Number.POSITIVE_INFINITY;
  #pausedUntil = 0;
  #uselessWatches = 0;

  constructor(options: FailureTrackerOptions) {
    this.#options = options;
  }

  get problem(): ErrorValue | null {
    return this.#problem;
  }

  /** Whether writes must wait. */
  get pausesWrites(): boolean {
    return this.#options.now() < this.#pausedUntil;
  }

  /** Infinity if no attempt is planned. */
  get nextDueAt(): number {
    return Math.min(this.#retryAt, this.pausesWrites ? this.#pausedUntil : Number.POSITIVE_INFINITY);
  }

  report({ kind, message }: KvFailure): void {
    // A deleted part of the history is a problem of this reader, not of etcd.
    if (kind !== 'compacted') this.#set(toErrorValue(errorOf({ kind, message })));
  }

  /** Called when the watch has failed, or has stayed silent while the log grew. */
  lostWatch(): void {
    this.#uselessWatches += 1;
  }

  /** Called when the watch has brought a change. */
  watched(): void {
    this.#uselessWatches = 0;
    if (this.#problem === NO_WATCH) this.#set(null);
  }

  pauseWrites(): void {
    this.#pausedUntil = this.#options.now() + REFUSED_PAUSE_MS;
  }

  /** Reports proposals that etcd has refused, which are not retried. */
  refuse(payloads: PackedPayloads): void {
    const error = this.#problem;
    if (payloads.count > 0 && error !== null) {
      this.#options.outbox.toHost({ kind: 'proposalsRefused', payloads, error });
    }
  }

  /** Schedules joining the log again after a pause. */
  retryLater(): void {
    const { now, random } = this.#options;
    const longestMs = Math.min(FIRST_RETRY_MS * 2 ** this.#attempts, LONGEST_RETRY_MS);
    this.#attempts += 1;
    this.#retryAt = now() + random() * longestMs;
  }

  /** Returns true once for each attempt that is due. */
  takeRetry(): boolean {
    if (this.#options.now() < this.#retryAt) return false;
    this.#retryAt = Number.POSITIVE_INFINITY;
    return true;
  }

  /** Called for a response while the log is being joined, which may take long although etcd works. */
  responded(): void {
    if (this.#problem?.code === 'NoLeader') this.#set(null);
  }

  /** Clears the failure, since etcd responds again. */
  over(): void {
    this.#attempts = 0;
    if (!this.pausesWrites) this.#set(null);
  }

  #set(given: ErrorValue | null): void {
    const problem = given ?? (this.#uselessWatches >= MAX_USELESS_WATCHES ? NO_WATCH : null);
    if (problem?.code === this.#problem?.code && problem?.message === this.#problem?.message) return;
    this.#problem = problem;
    this.#options.outbox.toHost({ kind: 'problem', problem });
  }
}

/** A failed TLS handshake is usually caused by this process's files, unless the other side has just gone away. */
function silenceError(message: string): ClusterError {
  if (!/certificate|\bSSL|\bTLS|\balert\b/i.test(message) || message.includes('socket disconnected'))
    return new ClusterError('NoLeader', `etcd does not respond: ${message}`);
  return new ClusterError('NoLeader', `The TLS connection to etcd failed, so ${ADVICE.tlsFiles}: ${message}`, {
    reason: 'tls',
  });
}

/** The error in the form that callers receive. */
export function errorOf({ kind, message }: KvFailure): ClusterError {
  switch (kind) {
    case 'unavailable':
    case 'compacted':
    case 'tooLarge':
      return silenceError(message);
    case 'noSpace':
      return new ClusterError(
        'StorageFailed',
        'etcd is full (alarm NOSPACE) and refuses writes until an operator has run ' +
          'etcdctl compact REVISION, etcdctl defrag and etcdctl alarm disarm. ' +
          'If that frees too little, raise --quota-backend-bytes.',
      );
    case 'refused':
      return invalid(`etcd refused the request: ${message}`);
  }
}
