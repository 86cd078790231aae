/** The time as an input, so that the same code waits in a real cluster and in a simulated one. */
import { clearTimeout, Date, performance, setImmediate, setTimeout } from './real-time.ts';

export interface Clock {
  /** In ms. It never goes back. */
  now(): number;
  unixMs(): number;
  /** Calls `work` after this time, and after the inputs that have arrived by then. The result cancels that. */
  after(ms: number, work: () => void): () => void;
}

/** Node turns a longer timer into one of 1 ms. */
export const MAX_DELAY_MS = 2_147_483_647;

export const REAL_CLOCK: Clock = {
  now: () => performance.now(),
  unixMs: () => Date.now(),
  after(ms, work) {
    // A response that arrived while this thread was blocked must win, so the ports are polled first.
    const timeout = setTimeout(() => void setImmediate(work), Math.min(ms, MAX_DELAY_MS));
    return () => clearTimeout(timeout);
  },
};
