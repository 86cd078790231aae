/**
 * The common part of pending writes and reads: a promise that a deadline, an AbortSignal or a stop may end before its
 * response arrives.
 */
import { clientLimits } from './limits.ts';
import type { Caller } from './call-sites.ts';
import { clearImmediate, clearTimeout, performance, setImmediate, setTimeout } from '../../base/time/real-time.ts';

/** The reasons for ending a call without its response. */
export type Interruption = 'Timeout' | 'Aborted' | 'Stopped';

/**
 * Turns a response into the caller's value, or a promise of it. An instance of ClusterError rejects the call. There is
 * one function for each kind of call and store.
 */
export type ResultForm<Asked extends Call = Call> = (index: number, result: unknown, call: Asked) => unknown;

/** Options of one call, validated. */
export interface CallLimits {
  /** On the clock of `performance.now()`. */
  readonly deadline: number;
  readonly signal: AbortSignal | undefined;
}

export interface TimedCall extends CallLimits {
  /** On the same clock. */
  readonly calledAtMs: number;
  /** The method that was called, for errors. Its arguments may follow, as in "getTopic(name)". */
  readonly method?: string | undefined;
  /** Whether this is a user's command or query of their state machine, and so part of a `Backlog`. */
  readonly isCounted?: boolean | undefined;
}

export interface Call extends CallLimits {
  readonly caller: Caller;
  /** Does nothing once the call is settled. */
  interrupt(cause: Interruption): void;
}

interface Abortable {
  interrupt(cause: 'Aborted'): void;
}

interface Watched {
  readonly calls: Set<Abortable>;
  readonly listener: () => void;
}

/**
 * Pending calls by their AbortSignal, with one listener for each signal, since Node prints a warning for the eleventh.
 */
export class AbortWatch {
  readonly #watches = new Map<AbortSignal, Watched>();

  /** For a value that is not a signal, throws whatever that throws. */
  add(signal: AbortSignal, call: Abortable): void {
    let watch = this.#watches.get(signal);
    if (watch === undefined) {
      const calls = new Set<Abortable>();
      const listener = (): void => {
        for (const pending of [...calls]) pending.interrupt('Aborted');
      };
      signal.addEventListener('abort', listener, { once: true });
      watch = { calls, listener };
      this.#watches.set(signal, watch);
    }
    watch.calls.add(call);
  }

  remove(signal: AbortSignal, call: Abortable): void {
    const watch = this.#watches.get(signal);
    if (watch === undefined || !watch.calls.delete(call) || watch.calls.size > 0) return;
    this.#watches.delete(signal);
    signal.removeEventListener('abort', watch.listener);
  }
}

const longestDelayMs = 0x7fff_ffff;
/**
 * The timer may be the only thing that keeps the process alive, so it checks this often whether a call is still
 * pending.
 */
const UNREF_DELAY_MS = 100;

/**
 * The deadlines of all calls of a router behind one coarse timer. It only knows a lower bound of them. Most calls
 * settle long before, so searching the pending ones when the bound is reached costs less than a queue that every call
 * enters and leaves.
 */
export class DeadlineWatch {
  /** Ends the calls that were due at `now`. Returns the earliest deadline left, or Infinity. */
  readonly #expire: (now: number) => number;
  #earliest = Number.POSITIVE_INFINITY;
  #timer: NodeJS.Timeout | undefined;
  #immediate: NodeJS.Immediate | undefined;
  #longestDelayMs = longestDelayMs;

  constructor(expire: (now: number) => number) {
    this.#expire = expire;
  }

  add(deadline: number): void {
    if (deadline >= this.#earliest) return;
    clearTimeout(this.#timer);
    this.#arm(deadline);
  }

  /**
   * From now on the timer may be the only thing that keeps the process alive, so it must end soon after the last call.
   */
  unref(): void {
    this.#longestDelayMs = UNREF_DELAY_MS;
    if (this.#earliest === Number.POSITIVE_INFINITY) return;
    clearTimeout(this.#timer);
    this.#arm(this.#earliest);
  }

  close(): void {
    clearTimeout(this.#timer);
    clearImmediate(this.#immediate);
    // No deadline is earlier than this, so the timer never starts again.
    this.#earliest = Number.NEGATIVE_INFINITY;
  }

  #arm(deadline: number): void {
    this.#earliest = deadline;
    const delayMs = Math.max(clientLimits.deadlineGranularityMs, deadline - performance.now());
    this.#timer = setTimeout(this.#wake, Math.min(delayMs, this.#longestDelayMs));
  }

  /**
   * A response that arrived before its deadline, while this thread was blocked, must win. So the ports are polled once
   * more first.
   */
  readonly #wake = (): void => {
    const dueAt = performance.now();
    this.#immediate = setImmediate(() => {
      this.#earliest = Number.NEGATIVE_INFINITY;
      const next = this.#expire(dueAt);
      this.#earliest = Number.POSITIVE_INFINITY;
      if (next !== Number.POSITIVE_INFINITY) this.#arm(next);
    });
  };
}
