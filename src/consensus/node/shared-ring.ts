/**
 * A ring buffer in shared memory, with a 32-bit value for each log index. A thread may end between any two
 * instructions, so there is no lock: a slot is one 64-bit word, with the value and the lap's number.
 */

const Half = { value: 0, lap: 1, length: 2 } as const;
/** Converts between a word and its halves, which is faster than arithmetic on a `bigint`. */
const word = new BigInt64Array(1);
const halves = new Int32Array(word.buffer);

export class SharedRing {
  readonly #slots: BigInt64Array;
  readonly #halves: Int32Array;

  constructor(slots: BigInt64Array) {
    this.#slots = slots;
    this.#halves = new Int32Array(slots.buffer, slots.byteOffset, slots.length * Half.length);
  }

  /** Null if the index has no value, or if a later one has overwritten it. */
  get(index: number): number | null {
    const offset = (index % this.#slots.length) * Half.length;
    // Laps only grow, so a value between two reads of its lap belongs to that lap.
    const lap = Atomics.load(this.#halves, offset + Half.lap);
    const value = Atomics.load(this.#halves, offset + Half.value);
    return lap === this.#lapOf(index) && lap === Atomics.load(this.#halves, offset + Half.lap) ? value : null;
  }

  /** The first value of an index stands, and is returned. Null if a later index has its slot. */
  getOrInsert(index: number, value: number): number | null {
    const slot = index % this.#slots.length;
    const lap = this.#lapOf(index);
    const found = Atomics.load(this.#slots, slot);
    word[0] = found;
    if ((halves[Half.lap] ?? 0) >= lap) return this.get(index);
    halves[Half.value] = value;
    halves[Half.lap] = lap;
    const isInserted = Atomics.compareExchange(this.#slots, slot, found, word[0]) === found;
    return isInserted ? value : this.getOrInsert(index, value);
  }

  /** 0 marks an unused slot. */
  #lapOf(index: number): number {
    return Math.floor(index / this.#slots.length) + 1;
  }
}
