/**
 * The hashes of a Raft cluster's acknowledged entries, in a ring buffer that all its stores share. A thread may end
 * between any two instructions, so there is no lock: a slot is one 64-bit word, with the hash and the lap's number.
 */
import type { HashedEntry } from './hashed-entries.ts';

/** The number of recent log indexes whose hashes are kept. */
export const KEPT_HASHES = 2 ** 17;

const Half = { hash: 0, lap: 1, length: 2 } as const;
/** Converts between a word and its halves, which is faster than arithmetic on a `bigint`. */
const word = new BigInt64Array(1);
const halves = new Int32Array(word.buffer);

export function createHashMemory(slots = KEPT_HASHES): SharedArrayBuffer {
  return new SharedArrayBuffer((slots + 1) * BigInt64Array.BYTES_PER_ELEMENT);
}

export class SharedHashes {
  readonly #slots: BigInt64Array;
  readonly #halves: Int32Array;
  /** The log index up to which no further hash will come. */
  readonly #complete: BigInt64Array;
  #knownComplete = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#complete = new BigInt64Array(memory, 0, 1);
    this.#slots = new BigInt64Array(memory, BigInt64Array.BYTES_PER_ELEMENT);
    this.#halves = new Int32Array(memory, BigInt64Array.BYTES_PER_ELEMENT);
  }

  /** Publishes the entry's hash, unless it has one already: the first hash stands. Returns false if that is another. */
  publish(entry: HashedEntry): boolean {
    const slot = entry.index % this.#slots.length;
    const lap = this.#lapOf(entry);
    const found = this.#load(slot);
    if ((halves[Half.lap] ?? 0) >= lap) return this.#agreesWithWord(entry);
    halves[Half.hash] = hashOf(entry);
    halves[Half.lap] = lap;
    return Atomics.compareExchange(this.#slots, slot, found, word[0] ?? 0n) === found || this.publish(entry);
  }

  /** Call it once the entries up to this index are published, and before their results are sent. */
  complete(index: number): void {
    for (let known = Atomics.load(this.#complete, 0); known < index; known = Atomics.load(this.#complete, 0))
      Atomics.compareExchange(this.#complete, 0, known, BigInt(index));
  }

  /** Null while the entry's hash may still come. An entry whose hash is no longer kept counts as equal. */
  agrees(entry: HashedEntry): boolean | null {
    if (entry.index > this.#knownComplete) this.#knownComplete = Number(Atomics.load(this.#complete, 0));
    if (entry.index > this.#knownComplete) return null;
    const slot = entry.index % this.#slots.length;
    // An equal hash gives the same verdict in any lap, so it needs no atomic read.
    if (this.#halves[slot * Half.length + Half.hash] === hashOf(entry)) return true;
    this.#load(slot);
    return this.#agreesWithWord(entry);
  }

  #load(slot: number): bigint {
    const found = Atomics.load(this.#slots, slot);
    word[0] = found;
    return found;
  }

  #agreesWithWord(entry: HashedEntry): boolean {
    return halves[Half.lap] !== this.#lapOf(entry) || halves[Half.hash] === hashOf(entry);
  }

  /** 0 marks an unused slot. */
  #lapOf({ index }: HashedEntry): number {
    return Math.floor(index / this.#slots.length) + 1;
  }
}

function hashOf({ hash, migrationHash }: HashedEntry): number {
  return hash ^ (migrationHash ?? 0);
}
