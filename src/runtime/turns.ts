/**
 * Runs the messages of one port in order, and lets the thread's other ports and timers run in between. Node delivers up
 * to 1,000 messages of a port in a row, so a slow handler would block everything else for minutes.
 */

export interface TurnsOptions {
  /** A turn ends with the message that reaches this time. */
  readonly turnMs: number;
  readonly now: () => number;
  /** Runs `work` after the messages that have arrived, and lets timers fire before it does so again. */
  readonly afterMessages: (work: () => void) => void;
}

export class Turns {
  readonly #options: TurnsOptions;
  /** The sender's credit limits this queue. */
  readonly #waiting: (() => void)[] = [];
  #usedMs = 0;

  constructor(options: TurnsOptions) {
    this.#options = options;
  }

  /** Runs `work` at once, unless this turn is used up. */
  run(work: () => void): void {
    const { turnMs, now, afterMessages } = this.#options;
    if (this.#usedMs >= turnMs) {
      this.#waiting.push(work);
      return;
    }
    const startedAt = now();
    work();
    this.#usedMs += now() - startedAt;
    if (this.#usedMs >= turnMs) afterMessages(() => this.#nextTurn());
  }

  /** Drops the work that waits. */
  clear(): void {
    this.#waiting.length = 0;
  }

  #nextTurn(): void {
    this.#usedMs = 0;
    while (this.#usedMs < this.#options.turnMs) {
      const work = this.#waiting.shift();
      if (work === undefined) return;
      this.run(work);
    }
  }
}
