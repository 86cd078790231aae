/**
 * The pending items of one session by sequence number, as a ring from the lowest to the highest. A Map would leave an
 * old table behind each time it removes deleted entries. Such a table keeps its former content from being collected
 * with the young objects, which took a quarter of a busy host's time.
 */
import { assert } from '../../base/errors/assert.ts';

const FIRST_LENGTH = 16;

export class PendingWindow<Item> {
  size = 0;
  /** The item is stored at its sequence number modulo the length, which is a power of two. */
  #ring = new Array<Item | undefined>(FIRST_LENGTH);
  /** The lowest pending sequence number ... */
  #lowest = 0;
  /** ... and the one after the highest. */
  #end = 0;

  /** Sequence numbers must grow. */
  add(sequence: number, item: Item): void {
    assert(sequence >= this.#end, 'sequence numbers grow');
    if (this.size === 0) this.#lowest = sequence;
    while (sequence - this.#lowest >= this.#ring.length) this.#grow();
    this.#ring[this.#placeOf(sequence)] = item;
    this.#end = sequence + 1;
    this.size += 1;
  }

  get(sequence: number): Item | undefined {
    return sequence >= this.#lowest && sequence < this.#end ? this.#ring[this.#placeOf(sequence)] : undefined;
  }

  delete(sequence: number): void {
    if (this.get(sequence) === undefined) return;
    this.#ring[this.#placeOf(sequence)] = undefined;
    this.size -= 1;
    while (this.#lowest < this.#end && this.get(this.#lowest) === undefined) this.#lowest += 1;
  }

  /** Sorted by sequence number. */
  items(): Item[] {
    const items: Item[] = [];
    for (let sequence = this.#lowest; sequence < this.#end; sequence += 1) {
      const item = this.get(sequence);
      if (item !== undefined) items.push(item);
    }
    return items;
  }

  #placeOf(sequence: number): number {
    return sequence & (this.#ring.length - 1);
  }

  #grow(): void {
    const length = 2 * this.#ring.length;
    const ring = new Array<Item | undefined>(length);
    for (let sequence = this.#lowest; sequence < this.#end; sequence += 1) {
      ring[sequence & (length - 1)] = this.get(sequence);
    }
    this.#ring = ring;
  }
}
