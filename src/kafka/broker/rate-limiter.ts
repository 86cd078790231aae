/** A byte rate limiter. As with Kafka's quotas, the rate is an average, so short bursts may exceed it. */

const AVERAGED_SECONDS = 10;

export class RateLimiter {
  /** The remaining byte budget, negative when it is exceeded. Null before the first use. */
  #left: number | null = null;
  #countedAt = 0;

  /** How long the flow must pause. `rate`: in bytes per second. */
  waitMs(rate: number, now: number): number {
    const left = this.#leftAt(rate, now);
    return left >= 0 ? 0 : Math.ceil((-left / rate) * 1_000);
  }

  count(bytes: number, rate: number, now: number): void {
    this.#left = this.#leftAt(rate, now) - bytes;
    this.#countedAt = now;
  }

  #leftAt(rate: number, now: number): number {
    const most = rate * AVERAGED_SECONDS;
    if (this.#left === null) return most;
    return Math.min(most, this.#left + ((now - this.#countedAt) / 1_000) * rate);
  }
}
