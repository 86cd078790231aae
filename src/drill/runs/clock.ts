/** A clock that stands still while the machine sleeps, or while the process is stopped. */
import { clearTimeout, Date, setTimeout } from '../../base/time/real-time.ts';

const TICK_MS = 500;
/** A longer gap between timer ticks counts as sleep. Even an overloaded machine runs a timer within this time. */
const SLEEP_MS = 5_000;

export class WakingClock {
  #readAt = Date.now();
  #elapsedMs = 0;
  #sleeps = 0;
  #timer: NodeJS.Timeout | undefined;

  /** Call `stop()` afterwards. */
  constructor() {
    const tick = (): void => {
      this.#read();
      this.#timer = setTimeout(tick, TICK_MS).unref();
    };
    tick();
  }

  /** Time since the clock was created. */
  get elapsedMs(): number {
    this.#read();
    return this.#elapsedMs;
  }

  /** How often the clock has stood still. */
  get sleeps(): number {
    this.#read();
    return this.#sleeps;
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  #read(): void {
    const before = this.#readAt;
    const now = Date.now();
    this.#readAt = now;
    if (now - before > SLEEP_MS) this.#sleeps += 1;
    else this.#elapsedMs += Math.max(0, now - before);
  }
}
