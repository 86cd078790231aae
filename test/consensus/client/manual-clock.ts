/** A clock that moves only when the test advances it. */
import type { Clock } from '../../../src/base/time/clock.ts';

export class ManualClock implements Clock {
  readonly timers = new Set<{ readonly atMs: number; readonly work: () => void }>();
  #nowMs = 0;

  now(): number {
    return this.#nowMs;
  }

  unixMs(): number {
    return this.#nowMs;
  }

  after(ms: number, work: () => void): () => void {
    const timer = { atMs: this.#nowMs + ms, work };
    this.timers.add(timer);
    return () => void this.timers.delete(timer);
  }

  advance(ms: number): void {
    this.#nowMs += ms;
    for (const timer of this.timers) if (timer.atMs <= this.#nowMs && this.timers.delete(timer)) timer.work();
  }
}
