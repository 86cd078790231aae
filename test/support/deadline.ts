/**
 * Deadlines for tests: uvu has none, so a promise that never settles would end a file without naming the test.
 * The only place under `test` that may use a timer; a test waits for a condition, never for a time.
 */
import { clearTimeout, setTimeout } from '../../src/base/time/real-time.ts';

/** A long wait polls less often, since many conditions call a cluster. */
const pollIntervalMs = (waitedMs: number): number => Math.min(25, 5 + waitedMs / 50);

/** Settles as `promise` does, or rejects after `deadlineMs` with an error that contains `name`. */
export async function withDeadline<T>(name: string, deadlineMs: number, promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const expired = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      reject(new Error(`${name}: not settled after ${deadlineMs} ms`));
    }, deadlineMs);
  });
  try {
    return await Promise.race([promise, expired]);
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Polls until the condition is truthy and returns that value. Rejects after `deadlineMs`, with `what` in the error. If
 * the condition throws, the wait ends at once.
 */
export async function eventually<T>(condition: () => T | Promise<T>, what: string, deadlineMs = 120_000): Promise<T> {
  let expired = false;
  let waitedMs = 0;
  const poll = async (): Promise<T> => {
    for (;;) {
      const value = await condition();
      if (value || expired) return value;
      const intervalMs = pollIntervalMs(waitedMs);
      await new Promise((resolve) => setTimeout(resolve, intervalMs));
      waitedMs += intervalMs;
    }
  };
  try {
    return await withDeadline(`eventually ${what}`, deadlineMs, poll());
  } finally {
    expired = true;
  }
}
