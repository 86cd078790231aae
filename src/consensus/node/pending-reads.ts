/**
 * The linearizable reads that a Raft node has received, until it passes them to its store or refuses them. The core
 * confirms each batch as one read. A leader then holds it until its deferred proposals are committed.
 */
import type { ReadBatch } from '../engine.ts';
import type { ReadResponse } from '../raft/messages.ts';
import type { RaftState } from '../raft/state.ts';
import { assert, must } from '../../base/errors/assert.ts';
import type { ClientId } from './effects.ts';

/**
 * Each instance of a node has its own range of read ids. The leader may respond to a ReadIndex request after the
 * follower has restarted, and that index would be too old for a new read with the same id.
 */
const READ_IDS_PER_INSTANCE = 2 ** 32;
const READ_ID_RANGES = 2 ** 20;

export interface ClientRead {
  readonly batch: ReadBatch;
  readonly client: ClientId;
}

/** `index`: what the store must have applied. Null: the read is refused, and its client repeats it. */
export type ReleaseRead = (read: ClientRead, index: number | null) => void;

export class PendingReads {
  readonly #release: ReleaseRead;
  /** The reads that the core is confirming, by the id that it knows. */
  readonly #unconfirmed = new Map<number, ClientRead>();
  /** Confirmed reads that wait for a commit, in the order of their indexes. */
  readonly #held: { readonly read: ClientRead; readonly index: number }[] = [];
  #lastId: number;

  constructor(instanceId: number, release: ReleaseRead) {
    this.#lastId = (instanceId % READ_ID_RANGES) * READ_IDS_PER_INSTANCE;
    this.#release = release;
  }

  /** Returns the id for the core. */
  add(read: ClientRead): number {
    this.#lastId += 1;
    this.#unconfirmed.set(this.#lastId, read);
    return this.#lastId;
  }

  /** Takes the core's response. `deferredIndex`: the log up to this index has all deferred proposals of a leader. */
  confirm({ id, index }: ReadResponse, deferredIndex: number, state: RaftState): void {
    const read = must(this.#unconfirmed.get(id), 'the core responds to each read once');
    this.#unconfirmed.delete(id);
    if (index !== null && index < deferredIndex) {
      assert(state.role === 'leader', 'only a leader holds a read');
      assert(deferredIndex >= (this.#held.at(-1)?.index ?? 0), 'held reads are in the order of their indexes');
      this.#held.push({ read, index: deferredIndex });
      return;
    }
    this.releaseHeld(state);
    this.#release(read, index);
  }

  /**
   * Call it at the end of each turn. The store gets only committed indexes. A deposed leader's entries may be
   * truncated, and an idle cluster would then never reach their index. So its held reads are refused.
   */
  releaseHeld({ role, commitIndex }: RaftState): void {
    for (let first = this.#held[0]; first !== undefined; first = this.#held[0]) {
      if (role !== 'leader') this.#release(first.read, null);
      else if (first.index <= commitIndex) this.#release(first.read, first.index);
      else return;
      this.#held.shift();
    }
  }
}
