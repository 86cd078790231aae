/** Virtual time for code that uses promises. After each event, all promises that it has settled run to their end. */
import { createRandom, drawFraction, type Random } from '../../../src/base/random/random.ts';
import { createEventQueue, happenNext, schedule } from '../../../src/simulation/event-queue.ts';
import type { Clock } from '../../../src/base/time/clock.ts';

const BEGINS_AT = Date.UTC(2030, 0);
/** A run that takes longer hangs. */
const LIMIT_MS = 900_000;

export class VirtualTime implements Clock {
  readonly random: Random;
  readonly #queue = createEventQueue();

  constructor(seed: number) {
    this.random = createRandom(seed);
  }

  now() {
    return this.#queue.nowMs;
  }

  unixMs() {
    return BEGINS_AT + Math.floor(this.#queue.nowMs);
  }

  after(ms: number, work: () => void) {
    let isWanted = true;
    // Times are rounded, and a timer must not end early.
    schedule(this.#queue, ms + 0.001, () => isWanted && work());
    return () => void (isWanted = false);
  }

  sleep(ms: number) {
    return new Promise<void>((resolve) => this.after(ms, resolve));
  }

  /** One direction between two threads or sockets: what is sent arrives a little later, and in order. */
  channel() {
    let lastAt = 0;
    return (arrive: () => void) => {
      lastAt = Math.max(lastAt + 0.002, this.now() + 0.05 + drawFraction(this.random) ** 4 * 2);
      schedule(this.#queue, lastAt - this.now(), arrive);
    };
  }

  async run<Result>(work: Promise<Result>): Promise<Result> {
    const state = { isOver: false };
    const end = () => (state.isOver = true);
    void work.then(end, end);
    for (;;) {
      // A tick that a promise asks for comes only when no promise is left to run.
      await Promise.resolve();
      await new Promise((resolve) => process.nextTick(resolve));
      if (state.isOver) return work;
      if (this.now() > LIMIT_MS || !happenNext(this.#queue)) throw new Error('the run hangs');
    }
  }
}
