/**
 * The hashes of a Raft cluster's acknowledged entries, in memory that all its stores share. A store that is too far
 * behind for the hashes compares their running sum, which begins with the state at the cluster's start.
 */
import { SharedRing } from './shared-ring.ts';

/** The number of recent log indexes whose hashes are kept. */
export const KEPT_HASHES = 2 ** 17;
/** A prime, so that snapshots at regular intervals take different slots. */
const SNAPSHOT_SLOTS = 2 ** 17 - 1;

export function createHashMemory(slots = KEPT_HASHES): SharedArrayBuffer {
  return new SharedArrayBuffer((1 + SNAPSHOT_SLOTS + 2 * slots) * BigInt64Array.BYTES_PER_ELEMENT);
}

export class SharedHashes {
  readonly hashes: SharedRing;
  /** The running sum at some entries, among them the last of each publication. */
  readonly sums: SharedRing;
  /** The running sum at each snapshot that was saved or sent since the cluster's start. */
  readonly snapshotSums: SharedRing;
  readonly #complete: BigInt64Array;

  constructor(memory: SharedArrayBuffer) {
    const words = new BigInt64Array(memory);
    const recent = words.subarray(1 + SNAPSHOT_SLOTS);
    this.#complete = words.subarray(0, 1);
    this.snapshotSums = new SharedRing(words.subarray(1, 1 + SNAPSHOT_SLOTS));
    this.hashes = new SharedRing(recent.subarray(0, recent.length / 2));
    this.sums = new SharedRing(recent.subarray(recent.length / 2));
  }

  /** The log index up to which no further hash will come. */
  get completeIndex(): number {
    return Number(Atomics.load(this.#complete, 0));
  }

  /** Call it once the entries up to this index are published, and before their results are sent. */
  complete(index: number): void {
    for (let known = Atomics.load(this.#complete, 0); known < index; known = Atomics.load(this.#complete, 0))
      Atomics.compareExchange(this.#complete, 0, known, BigInt(index));
  }
}
