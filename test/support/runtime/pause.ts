/** Waits for a time: where nothing shows that another process keeps waiting, and where a generated service pauses. */
import { setTimeout as sleep } from 'node:timers/promises';

export function pause(ms: number): Promise<void> {
  return sleep(ms);
}

/** Resolves with `late` if the promise has not settled in time. */
export async function within<Value, const Late>(
  promise: Promise<Value>,
  ms: number,
  late: Late,
): Promise<Value | Late> {
  let timer: NodeJS.Timeout | undefined;
  // After a blocked thread, input that has arrived wins over the timer.
  const timeout = new Promise<Late>((resolve) => (timer = setTimeout(() => setImmediate(resolve, late), ms)));
  return Promise.race([promise, timeout]).finally(() => clearTimeout(timer));
}
