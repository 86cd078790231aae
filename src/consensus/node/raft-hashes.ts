/**
 * The acknowledged hashes on Raft. The leader's store writes them into shared memory, and a follower that is ahead of
 * that store polls for them.
 */
import type { AnsweredReads } from '../engine.ts';
import type { AcknowledgedHashes, ComparingStore, HashedBatch, Post } from './acknowledged-hashes.ts';
import type { HashedEntry } from './hashed-entries.ts';
import type { SharedHashes } from './shared-hashes.ts';

const POLL_INTERVAL_MS = 20;
const POLL_INTERVAL_FOR_READS_MS = 1;

export class RaftHashes implements AcknowledgedHashes {
  readonly #store: ComparingStore;
  readonly #shared: SharedHashes;
  readonly #onCompared: ((index: number) => void) | undefined;
  readonly #agrees = (entry: HashedEntry): boolean | null => this.#shared.agrees(entry);
  /** In the order of their indexes. */
  readonly #heldReads: { readonly results: AnsweredReads; readonly post: Post }[] = [];

  /** `onCompared` gets each index up to which this store is known to be sound. */
  constructor(store: ComparingStore, shared: SharedHashes, onCompared?: (index: number) => void) {
    this.#store = store;
    this.#shared = shared;
    this.#onCompared = onCompared;
  }

  /** The first entry of a leader's term has no result, but followers may wait for the hashes of the earlier ones. */
  applied({ runs, entries, isOwn }: HashedBatch): void {
    const { check } = this.#store;
    if (isOwn) this.#publish(runs, entries);
    else {
      check.compareOldest(this.#agrees);
      check.applied(runs, entries, this.#agrees);
    }
    this.#afterComparing();
  }

  publish(): void {
    if (this.#store.check.comparedIndex >= this.#store.appliedIndex()) return;
    this.#publish([], []);
    this.#afterComparing();
  }

  sendRead(results: AnsweredReads, post: Post): void {
    this.#heldReads.push({ results, post });
    this.refresh();
  }

  refresh(): void {
    this.#store.check.compareOldest(this.#agrees);
    this.#afterComparing();
  }

  receive(): void {
    // A Raft node sends no hashes.
  }

  /** A snapshot comes from a sound state, and ends a divergence. */
  restored(snapshotIndex: number): void {
    this.#refuseReads();
    this.#store.accept(snapshotIndex);
    this.#afterComparing();
  }

  /** A diverged replica publishes nothing, since every sound one would then differ. */
  #publish(runs: HashedBatch['runs'], own: readonly HashedEntry[]): void {
    const { check, appliedIndex, record } = this.#store;
    const earlier = check.listUncompared();
    const publish = (entry: HashedEntry): boolean => check.difference === null && this.#shared.publish(entry);
    check.compareOldest(publish);
    check.applied(runs, own, publish);
    if (check.difference !== null) return;
    // First, so that the host knows this node as sound before any other can differ from it.
    this.#onCompared?.(appliedIndex());
    record(earlier.length === 0 ? own : [...earlier, ...own]);
    this.#shared.complete(appliedIndex());
  }

  #afterComparing(): void {
    const { check, shell, appliedIndex } = this.#store;
    if (check.difference !== null) {
      this.#refuseReads();
      return;
    }
    const index = Math.min(check.comparedIndex, appliedIndex());
    const held = this.#heldReads;
    this.#onCompared?.(index);
    for (let first = held[0]; first !== undefined && first.results.index <= index; first = held[0]) {
      held.shift();
      first.post(first.results);
    }
    if (index < appliedIndex())
      shell.startTimer('lateHashes', held.length > 0 ? POLL_INTERVAL_FOR_READS_MS : POLL_INTERVAL_MS);
  }

  #refuseReads(): void {
    for (const { results, post } of this.#heldReads.splice(0))
      if (results.kind === 'readAnswers') post({ kind: 'readsRefused', batches: [results.batch] });
  }
}
