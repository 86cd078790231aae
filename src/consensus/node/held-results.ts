/** Keeps results back, in their order, until the shared log has their hashes. */
import type { Result } from '../state-machine/envelope.js';

export class HeldResults {
  readonly #send: (results: readonly Result[]) => void;
  readonly #held: { readonly untilIndex: number; readonly results: readonly Result[] }[] = [];
  #awaitedIndex = 0;
  #publishedIndex = 0;

  constructor(send: (results: readonly Result[]) => void) {
    this.#send = send;
  }

  /** All later results wait for the hashes up to this index. */
  awaitHashes(index: number): void {
    this.#awaitedIndex = index;
  }

  add(results: readonly Result[]): void {
    if (this.#awaitedIndex <= this.#publishedIndex) this.#send(results);
    else this.#held.push({ untilIndex: this.#awaitedIndex, results });
  }

  published(index: number): void {
    this.#publishedIndex = index;
    const waiting = this.#held.findIndex(({ untilIndex }) => untilIndex > index);
    for (const { results } of this.#held.splice(0, waiting === -1 ? this.#held.length : waiting)) this.#send(results);
  }
}
