/**
 * A time limit that runs down only while this process can run. A laptop's sleep, a paused container and the wait for a
 * core on a starved machine do not count, since no progress was possible then.
 */
import { meterCoreTimes } from '../platform/core-times.ts';
import { clearTimeout, performance, setTimeout } from './real-time.ts';

const TICK_MS = 500;
/** If a tick comes later than this, the process stood still. */
const LONGEST_TICK_MS = 2 * TICK_MS;

export class Allowance {
  readonly #used = new AbortController();
  /** Aborted once the time is used up. */
  readonly signal: AbortSignal = this.#used.signal;
  #remainingMs: number;
  #countedAt = performance.now();
  /** First called at the first tick, so that a quick start reads no files. */
  readonly #coreTimes = meterCoreTimes();
  #isPaused = false;
  #timer: NodeJS.Timeout | undefined;

  /** Call `end()` afterwards. */
  constructor(limitMs: number) {
    this.#remainingMs = limitMs;
    this.#arm();
  }

  /** When the time is used up if the process runs from now on, on the clock of `performance.now()`. */
  get endsAt(): number {
    if (this.#isPaused || performance.now() - this.#countedAt >= TICK_MS) this.#count();
    return this.#countedAt + this.#remainingMs;
  }

  /** Begins again with this limit. */
  renew(limitMs: number): void {
    this.#remainingMs = limitMs;
    this.#countedAt = performance.now();
  }

  /** Does not count the time until `work` settles. */
  pauseDuring<Result>(work: Promise<Result>): Promise<Result> {
    this.#count();
    this.#isPaused = true;
    return work.finally(() => {
      this.#count();
      this.#isPaused = false;
    });
  }

  end(): void {
    clearTimeout(this.#timer);
  }

  #arm(): void {
    const tick = (): void => {
      this.#count();
      if (this.#remainingMs > 0) this.#arm();
      else this.#used.abort();
    };
    this.#timer = setTimeout(tick, Math.min(this.#remainingMs, TICK_MS)).unref();
  }

  #count(): void {
    const now = performance.now();
    const passedMs = Math.min(now - this.#countedAt, LONGEST_TICK_MS);
    this.#countedAt = now;
    const { ranMs, waitedMs } = this.#coreTimes();
    if (this.#isPaused) return;
    // Time on a core always counts, so that an endless loop uses up the allowance too.
    this.#remainingMs -= Math.min(passedMs, Math.max(ranMs, passedMs - waitedMs));
  }
}
