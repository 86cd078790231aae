/**
 * Keeps results back, in their order, until the shared log has their hashes. The host does that, since the store's
 * thread may be busy with later commands.
 */
import type { ResultRun } from '../state-machine/result-runs.js';

export class HeldResults {
  readonly #send: (results: readonly ResultRun[]) => void;
  readonly #held: { readonly untilIndex: number; readonly results: readonly ResultRun[] }[] = [];
  #awaitedIndex = 0;
  #publishedIndex = 0;

  constructor(send: (results: readonly ResultRun[]) => void) {
    this.#send = send;
  }

  /** All later results wait for the hashes up to this index. */
  awaitHashes(index: number): void {
    this.#awaitedIndex = index;
  }

  add(results: readonly ResultRun[]): void {
    if (this.#awaitedIndex <= this.#publishedIndex) this.#send(results);
    else this.#held.push({ untilIndex: this.#awaitedIndex, results });
  }

  published(index: number): void {
    this.#publishedIndex = index;
    const waiting = this.#held.findIndex(({ untilIndex }) => untilIndex > index);
    for (const { results } of this.#held.splice(0, waiting === -1 ? this.#held.length : waiting)) this.#send(results);
  }
}
