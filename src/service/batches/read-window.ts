/**
 * Bounds the memory of a batch of reads. Each takes as much of the batch's window as the recent results of its name
 * were long, until its line has left. A name without a recent result may have a long one.
 */
import { performance } from '../../base/time/real-time.ts';

const WINDOW_BYTES = 8 * 2 ** 20;
const UNKNOWN_BYTES = WINDOW_BYTES / 8;
const LEAST_BYTES = WINDOW_BYTES / 256;
const RECENT_MS = 1_000;

/** It has only the names of calls that have succeeded. */
export class ResultLengths {
  readonly #longest = new Map<string, { readonly bytes: number; readonly atMs: number }>();

  note(name: string, bytes: number, now: number): void {
    const known = this.#longest.get(name);
    if (known === undefined || bytes > known.bytes || now - known.atMs > RECENT_MS / 2)
      this.#longest.set(name, { bytes, atMs: now });
  }

  expected(name: string, now: number): number {
    const known = this.#longest.get(name);
    if (known === undefined) return UNKNOWN_BYTES;
    return Math.max(known.bytes, now - known.atMs > RECENT_MS ? UNKNOWN_BYTES : LEAST_BYTES);
  }
}

/** Begins the calls in their order. `weigh` gets the present time. */
export async function runInWindow<Call>(
  calls: readonly Call[],
  weigh: (call: Call, now: number) => number,
  run: (call: Call, position: number) => Promise<void>,
): Promise<void> {
  let heldBytes = 0;
  const running: Promise<void>[] = [];
  let wake = (): void => undefined;
  const nextEnd = (): Promise<void> => new Promise((resolve) => (wake = resolve));
  let now = performance.now();
  for (const [position, call] of calls.entries()) {
    let bytes = weigh(call, now);
    while (heldBytes > 0 && heldBytes + bytes > WINDOW_BYTES) {
      await nextEnd();
      now = performance.now();
      bytes = weigh(call, now);
    }
    heldBytes += bytes;
    const release = (): void => {
      heldBytes -= bytes;
      wake();
    };
    const ended = run(call, position);
    ended.then(release, release);
    running.push(ended);
  }
  await Promise.all(running);
}
