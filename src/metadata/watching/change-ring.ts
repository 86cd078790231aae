/**
 * The latest changes in log order, for subscribers that continue from an index. The number of changes and of their
 * records is limited, so a late subscriber may find that it needs a change that is gone. Positions are sequence
 * numbers, which only grow. Old objects are expensive for the garbage collector, so only the item of each change is
 * kept.
 */
import { assert } from '../../base/errors/assert.ts';

interface RingBounds {
  readonly maxChanges: number;
  readonly maxRecords: number;
}

const FIRST_LENGTH = 64;

export class ChangeRing<Item extends object> {
  readonly #bounds: RingBounds;
  /** Returns the number of records in an item. */
  readonly #sizeOf: (item: Item) => number;
  /** An item is stored at its sequence number modulo the length. */
  #items = new Array<Item | null>(FIRST_LENGTH).fill(null);
  #indexes = new Float64Array(FIRST_LENGTH);
  /** Kept beside the items, so that dropping one need not load it from memory again. */
  #sizes = new Uint32Array(FIRST_LENGTH);
  /** The sequence number of the oldest item ... */
  #first = 0;
  /** ... and the one after the newest. */
  #end = 0;
  #records = 0;
  #horizon: number;
  #lastIndex: number;

  /** `horizon`: the index up to which changes are not in the ring. */
  constructor(bounds: RingBounds, sizeOf: (item: Item) => number, horizon: number) {
    this.#bounds = bounds;
    this.#sizeOf = sizeOf;
    this.#horizon = horizon;
    this.#lastIndex = horizon;
  }

  /** A subscriber that has seen everything up to this index misses nothing. */
  get horizon(): number {
    return this.#horizon;
  }

  /** The index of the newest change, or the horizon if the ring is empty. */
  get lastIndex(): number {
    return this.#lastIndex;
  }

  /** The sequence number of the oldest change kept, or of the next one. */
  get first(): number {
    return this.#first;
  }

  /** The sequence number of the next change. */
  get end(): number {
    return this.#end;
  }

  /** `index`: the log index, which must grow. */
  push(index: number, item: Item): void {
    assert(index > this.#lastIndex, 'changes come in the order of the log');
    if (this.#end - this.#first === this.#items.length) this.#grow();
    const position = this.#placeOf(this.#end);
    this.#items[position] = item;
    this.#indexes[position] = index;
    this.#lastIndex = index;
    this.#end += 1;
    const size = this.#sizeOf(item);
    this.#sizes[position] = size;
    this.#records += size;
    const { maxChanges, maxRecords } = this.#bounds;
    while (this.#end - this.#first > maxChanges || (this.#records > maxRecords && this.#end - this.#first > 1)) {
      this.#dropOldest();
    }
  }

  /** Undefined: the change is gone, or does not exist yet. */
  get(sequence: number): Item | undefined {
    if (sequence < this.#first || sequence >= this.#end) return undefined;
    return this.#items[this.#placeOf(sequence)] ?? undefined;
  }

  /** The change must still be kept. */
  indexAt(sequence: number): number {
    return this.#indexes[this.#placeOf(sequence)] ?? 0;
  }

  /** The first change after this index, which must not be before the horizon. */
  sequenceAfter(index: number): number {
    assert(index >= this.#horizon, `the changes after ${index} are not kept; the first index kept is ${this.#horizon}`);
    let low = this.#first;
    let high = this.#end;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (this.indexAt(middle) > index) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  /** Starts again after this index. The changes before it are unknown, so earlier sequence numbers become invalid. */
  restart(horizon: number): void {
    while (this.#first < this.#end) this.#dropOldest();
    this.#first += 1;
    this.#end += 1;
    this.#horizon = horizon;
    this.#lastIndex = horizon;
  }

  #dropOldest(): void {
    const index = this.#placeOf(this.#first);
    this.#horizon = this.indexAt(this.#first);
    this.#items[index] = null;
    this.#first += 1;
    this.#records -= this.#sizes[index] ?? 0;
  }

  #placeOf(sequence: number): number {
    return sequence % this.#items.length;
  }

  #grow(): void {
    const length = 2 * this.#items.length;
    const items = new Array<Item | null>(length).fill(null);
    const indexes = new Float64Array(length);
    const sizes = new Uint32Array(length);
    for (let sequence = this.#first; sequence < this.#end; sequence += 1) {
      items[sequence % length] = this.get(sequence) ?? null;
      indexes[sequence % length] = this.indexAt(sequence);
      sizes[sequence % length] = this.#sizes[this.#placeOf(sequence)] ?? 0;
    }
    this.#items = items;
    this.#indexes = indexes;
    this.#sizes = sizes;
  }
}
