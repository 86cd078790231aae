/** The clock of the loops. The calibration tests replace it. */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';

export interface Clock {
  now(): number;
  /** The CPU time that all threads of this process have used. */
  cpuMs(): number;
  /** Yields to the event loop at least once. */
  waitUntil(timeMs: number): Promise<void>;
}

/** A timer can be this late, which would count as latency. So the end of a wait polls the clock. */
const TIMER_ERROR_MS = 2;

let polledMs = 0;

/** How long this thread has polled the clock. It counts as busy meanwhile, although it only waits. */
export function timePolledMs(): number {
  return polledMs;
}

export const realClock: Clock = {
  now: () => performance.now(),
  cpuMs() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
  async waitUntil(timeMs) {
    const sleepMs = timeMs - performance.now() - TIMER_ERROR_MS;
    if (sleepMs > 0) await sleep(sleepMs);
    polledMs += Math.max(0, timeMs - performance.now());
    if (sleepMs <= 0) await nextTurn();
    while (performance.now() < timeMs) await nextTurn();
  },
};
