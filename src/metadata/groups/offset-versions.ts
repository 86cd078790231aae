/**
 * The log index of the latest change to each group's offsets, in memory that a cluster's stores and brokers share. A
 * store records a change while it applies the entry, so before anyone can learn of it. Groups whose ids have the same
 * hash share a version, which only costs a broker another read.
 */
import { hashOf } from '../buckets.ts';
import type { ImageDraft } from '../image.ts';

const SLOTS = 4_096;

export class OffsetVersions {
  readonly memory: SharedArrayBuffer;
  readonly #indexes: BigInt64Array;

  constructor(memory = new SharedArrayBuffer(SLOTS * BigInt64Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#indexes = new BigInt64Array(memory);
  }

  get(groupId: string): number {
    return Number(Atomics.load(this.#indexes, hashOf(groupId) % SLOTS));
  }

  /** Records the changes of the entry at `index`. */
  record({ changes, groupsWithPendingOffsets }: ImageDraft, index: number): void {
    for (const groupId of groupsWithPendingOffsets) this.#raise(groupId, BigInt(index));
    for (const change of changes) {
      if (change.kind !== 'group') continue;
      const side = change.after?.offsets.length ? change.after : change.before;
      if (side !== undefined && side.offsets.length > 0) this.#raise(side.group.groupId, BigInt(index));
    }
  }

  /** Every node applies the entry, and one that lags must not bring an old version back. */
  #raise(groupId: string, index: bigint): void {
    const slot = hashOf(groupId) % SLOTS;
    let known = Atomics.load(this.#indexes, slot);
    while (known < index) known = Atomics.compareExchange(this.#indexes, slot, known, index);
  }
}
