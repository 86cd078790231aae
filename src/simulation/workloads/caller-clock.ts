/** The callers' clock in one simulated run, which commands and queries see as `this.now`. */
import type { Draw } from './user-options.ts';

/** The clock advances by less than this for most commands. */
const SMALL_STEP_MS = 1_000;
/** Each run has one of these shares of large steps, so that in some runs most leases expire, and in others few. */
const LARGE_STEP_RATES = [0.02, 0.1, 0.3];

interface ClockOptions {
  readonly maxClockStepMs?: number | undefined;
  readonly clockTickMs?: number | undefined;
}

export class CallerClock {
  elapsedMs = 0;
  readonly #startUnixMs: number;
  readonly #tickMs: number;
  readonly #maxStepMs: number | undefined;
  readonly #largeStepRate: number;

  /** `variant`: any integer that depends only on the run's seed. */
  constructor({ maxClockStepMs, clockTickMs = 1 }: ClockOptions, startUnixMs: number, variant: number) {
    this.#startUnixMs = startUnixMs;
    this.#tickMs = clockTickMs;
    this.#maxStepMs = maxClockStepMs;
    this.#largeStepRate = LARGE_STEP_RATES.at(variant % LARGE_STEP_RATES.length) ?? 0;
  }

  /** Only the reading is rounded, so steps below a tick add up, and the tick changes no random draw. */
  get now(): number {
    const exactMs = this.#startUnixMs + this.elapsedMs;
    return exactMs - (exactMs % this.#tickMs);
  }

  advance(random: Draw): void {
    this.elapsedMs += this.#drawStep(random);
  }

  /** Moves on to the first tick that is not before this time. */
  advanceTo(unixMs: number): void {
    this.elapsedMs = Math.max(this.elapsedMs, Math.ceil(unixMs / this.#tickMs) * this.#tickMs - this.#startUnixMs);
  }

  #drawStep(random: Draw): number {
    const maxStepMs = this.#maxStepMs;
    if (maxStepMs === undefined) return random.integer(0, SMALL_STEP_MS);
    if (!random.chance(this.#largeStepRate)) return random.integer(0, Math.min(SMALL_STEP_MS, maxStepMs + 1));
    // The second form reaches every order of magnitude alike, for a definition with several durations.
    return Math.round(random.chance(0.5) ? maxStepMs * random.fraction() : maxStepMs ** random.fraction());
  }
}
