/**
 * A log index on which the stores of a cluster agree without a pause and without a log entry. Each store raises it
 * before it applies further entries, until the host fixes it. So it is committed, and none of them has passed it.
 */
export class AgreedIndex {
  readonly memory: SharedArrayBuffer;
  /** The index, or its complement once it is fixed. */
  readonly #cell: BigInt64Array;

  constructor(memory = new SharedArrayBuffer(BigInt64Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#cell = new BigInt64Array(memory);
  }

  /** Returns the fixed index, or null if it is not fixed yet. It will then be at least `index`. */
  raise(index: number): number | null {
    for (;;) {
      const known = Atomics.load(this.#cell, 0);
      if (known < 0) return Number(~known);
      if (known >= index || Atomics.compareExchange(this.#cell, 0, known, BigInt(index)) === known) return null;
    }
  }

  /** Call it once. */
  fix(): number {
    return Number(Atomics.xor(this.#cell, 0, -1n));
  }
}
