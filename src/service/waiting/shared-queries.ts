/**
 * Lets equal calls share a query. A running query may have read the state before a call arrived, so that call joins
 * the next one instead.
 */
import { clearTimeout, setTimeout } from '../../base/time/real-time.ts';

/** It exists while a query runs. */
interface Line<Result> {
  next: Promise<Result> | null;
  /** Resolves when the next query may begin. */
  readonly turn: Promise<void>;
}

export class SharedQueries<Result> {
  readonly #lines = new Map<string, Line<Result>>();
  readonly #maxDelayMs: number;

  /** `maxDelayMs`: how long a running query holds back the next, so that in an outage each call keeps its timeout. */
  constructor(maxDelayMs: number) {
    this.#maxDelayMs = maxDelayMs;
  }

  /** Settles like a query with this key that begins now or later. */
  run(key: string, query: () => Promise<Result>): Promise<Result> {
    const line = this.#lines.get(key);
    if (line === undefined) return this.#begin(key, query);
    return (line.next ??= line.turn.then(() => this.#begin(key, query)));
  }

  #begin(key: string, query: () => Promise<Result>): Promise<Result> {
    const running = query();
    const turn = new Promise<void>((resolve) => {
      const endTurn = (): void => {
        clearTimeout(timer);
        if (line.next === null && this.#lines.get(key) === line) this.#lines.delete(key);
        resolve();
      };
      const timer = setTimeout(endTurn, this.#maxDelayMs);
      running.then(endTurn, endTurn);
    });
    const line: Line<Result> = { next: null, turn };
    this.#lines.set(key, line);
    return running;
  }
}
