/**
 * The remembered outcomes of one session, sorted by sequence number. They usually arrive in order and leave in order.
 * A Map would leave an old table behind each time it removes deleted entries, which keeps the dropped outcomes from
 * being collected with the young objects.
 */
import { must } from '../../base/errors/assert.ts';
import type { Outcome } from './outcome.ts';

/** Iterates in the order of the sequence numbers. */
export type ReadonlyResults = Pick<KeptResults, 'size' | 'get'> & Iterable<[number, Outcome]>;

export class KeptResults {
  #sequences: number[] = [];
  #outcomes: (Outcome | undefined)[] = [];
  /** The array index of the first kept outcome. Earlier ones are dropped. */
  #first = 0;

  constructor(results: Iterable<readonly [number, Outcome]> = []) {
    for (const [sequence, outcome] of results) this.set(sequence, outcome);
  }

  get size(): number {
    return this.#sequences.length - this.#first;
  }

  /** The highest sequence number kept, or 0 if there is none. */
  get highest(): number {
    return this.size === 0 ? 0 : must(this.#sequences[this.#sequences.length - 1], 'a sequence');
  }

  get(sequence: number): Outcome | undefined {
    if (sequence > this.highest) return undefined;
    const position = this.#positionOf(sequence);
    return this.#sequences[position] === sequence ? this.#outcomes[position] : undefined;
  }

  set(sequence: number, outcome: Outcome): void {
    if (sequence > this.highest) {
      this.#sequences.push(sequence);
      this.#outcomes.push(outcome);
      return;
    }
    const position = this.#positionOf(sequence);
    const replaced = this.#sequences[position] === sequence ? 1 : 0;
    this.#sequences.splice(position, replaced, sequence);
    this.#outcomes.splice(position, replaced, outcome);
  }

  dropBelow(lowest: number): void {
    for (; this.size > 0 && must(this.#sequences[this.#first], 'a sequence') < lowest; this.#first += 1) {
      this.#outcomes[this.#first] = undefined;
    }
    if (this.#first <= this.size) return;
    this.#sequences = this.#sequences.slice(this.#first);
    this.#outcomes = this.#outcomes.slice(this.#first);
    this.#first = 0;
  }

  *[Symbol.iterator](): Generator<[number, Outcome], void, void> {
    for (let position = this.#first; position < this.#sequences.length; position += 1) {
      yield [must(this.#sequences[position], 'a sequence'), must(this.#outcomes[position], 'an outcome')];
    }
  }

  /** The array index of the first outcome at or after this sequence number. */
  #positionOf(sequence: number): number {
    let low = this.#first;
    let high = this.#sequences.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (must(this.#sequences[middle], 'a sequence') < sequence) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
