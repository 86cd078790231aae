/** Limits the waits that have no timeout of their own, so that they fail with their cause before their test does. */
import { performance } from '../../../base/time/real-time.ts';

/** The share of the remaining time that a wait leaves for finding the cause of a failure, and for later steps. */
const SPARE_SHARE = 0.2;

interface TimedTest {
  readonly timeoutMs: number;
  /** By `performance.now()`. Null during the test's hooks, which have timeouts of their own. */
  bodyBeganMs: number | null;
}

export class WaitLimit {
  readonly #tests = new Map<object, TimedTest>();

  /** A call does not say which of several running tests has made it, so the one with the most time counts. */
  get longestMs(): number {
    const remaining = Array.from(this.#tests.values(), ({ timeoutMs, bodyBeganMs }) =>
      bodyBeganMs === null ? timeoutMs : timeoutMs - (performance.now() - bodyBeganMs),
    );
    return remaining.length === 0 ? Infinity : Math.max(1, Math.max(...remaining) * (1 - SPARE_SHARE));
  }

  /** `timeoutMs`: 0 or `Infinity` for none. */
  beginTest(test: object, timeoutMs: number): void {
    this.#tests.set(test, { timeoutMs: timeoutMs > 0 ? timeoutMs : Infinity, bodyBeganMs: null });
  }

  /** Call it when the runner starts the test's own function, and with it the timeout. */
  beginBody(test: object): void {
    const timed = this.#tests.get(test);
    if (timed !== undefined) timed.bodyBeganMs = performance.now();
  }

  endBody(test: object): void {
    const timed = this.#tests.get(test);
    if (timed !== undefined) timed.bodyBeganMs = null;
  }

  endTest(test: object): void {
    this.#tests.delete(test);
  }
}
