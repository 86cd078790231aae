/**
 * The acknowledged hashes on Raft. The leader's store writes them into shared memory, and a follower that is ahead of
 * that store polls for them. One that finds a hash overwritten counts nothing from there on as compared, until its
 * running sum of the hashes has met the acknowledged one.
 */
import type { AnsweredReads } from '../engine.ts';
import type { ListedResults } from '../ports/messages.ts';
import { mix } from '../state-machine/result-hash.ts';
import type { NewSnapshot } from '../storage/snapshot-store.ts';
import type { AcknowledgedHashes, ComparingStore, HashedBatch, Post } from './acknowledged-hashes.ts';
import type { HashedEntry } from './hashed-entries.ts';
import type { SharedHashes } from './shared-hashes.ts';

const POLL_INTERVAL_MS = 20;
const POLL_INTERVAL_FOR_READS_MS = 1;
/** A long publication has further sums, so that it overwrites no hash before a sum covers it. */
const SUM_INTERVAL = 1_021;

interface HeldResults {
  /** They leave once the entries up to this index are compared. */
  readonly index: number;
  readonly results: AnsweredReads | ListedResults;
  readonly post: Post;
}

export class RaftHashes implements AcknowledgedHashes {
  readonly #store: ComparingStore;
  readonly #shared: SharedHashes;
  readonly #onCompared: ((index: number) => void) | undefined;
  /** In the order of their indexes. */
  readonly #held: HeldResults[] = [];
  /** Read once for each pass over the entries, so that they are compared in the order of the log. */
  #completeIndex = 0;
  /** This store's running sums: of all applied entries, and of those that it has compared or missed. */
  #appliedSum = 0;
  #comparedSum = 0;

  /** `onCompared` gets each index up to which this store is known to be sound. */
  constructor(store: ComparingStore, shared: SharedHashes, onCompared?: (index: number) => void) {
    this.#store = store;
    this.#shared = shared;
    this.#onCompared = onCompared;
    this.#beginSums(store.appliedIndex());
  }

  /** The first entry of a leader's term has no result, but followers may wait for the hashes of the earlier ones. */
  applied({ runs, entries, isOwn }: HashedBatch): void {
    const { check } = this.#store;
    for (const entry of entries) this.#appliedSum = addToSum(this.#appliedSum, entry);
    if (isOwn) this.#publish(runs, entries);
    else {
      this.#compareOldest();
      check.applied(runs, entries, this.#agrees);
      // A follower that is this far ahead, as in a long replay, publishes its hashes instead of forgetting them.
      if (check.isFull) this.#publish([], []);
    }
    this.#afterComparing();
  }

  publish(): void {
    if (this.#store.check.comparedIndex >= this.#store.appliedIndex()) return;
    this.#publish([], []);
    this.#afterComparing();
  }

  sendWrites(results: ListedResults, post: Post): void {
    const { check, appliedIndex } = this.#store;
    if (check.missedIndex === Number.POSITIVE_INFINITY) post(results);
    else this.#held.push({ index: appliedIndex(), results, post });
  }

  sendRead(results: AnsweredReads, post: Post): void {
    this.#held.push({ index: results.index, results, post });
    this.refresh();
  }

  refresh(): void {
    this.#compareOldest();
    this.#afterComparing();
  }

  receive(): void {
    // A Raft node sends no hashes.
  }

  /** A snapshot is encoded only once its entries are compared, and no store can load it before. */
  captured(snapshot: NewSnapshot): NewSnapshot {
    const sum = this.#appliedSum;
    const serialize = (): Iterable<Uint8Array> => {
      this.#shared.snapshotSums.getOrInsert(snapshot.description.index, sum);
      return snapshot.serialize();
    };
    return { ...snapshot, serialize };
  }

  /** A snapshot comes from a sound state, and ends a divergence. */
  restored(snapshotIndex: number): void {
    this.#dropResults();
    this.#beginSums(snapshotIndex);
    this.#store.accept(snapshotIndex);
    this.#afterComparing();
  }

  /** Only the snapshot from before the cluster's start has no sum, and all nodes have adopted the same one. */
  #beginSums(snapshotIndex: number): void {
    this.#appliedSum = this.#shared.snapshotSums.get(snapshotIndex) ?? 0;
    this.#comparedSum = this.#appliedSum;
  }

  #compareOldest(): void {
    this.#completeIndex = this.#shared.completeIndex;
    this.#store.check.compareOldest(this.#agrees);
  }

  readonly #agrees = (entry: HashedEntry): boolean | null =>
    entry.index > this.#completeIndex ? null : this.#compare(entry, this.#shared.hashes.get(entry.index));

  /** Call it once for each entry, in order. Returns false if the hashes differ. `acknowledged`: null if overwritten. */
  #compare(entry: HashedEntry, acknowledged: number | null): boolean {
    const { check } = this.#store;
    const { index } = entry;
    this.#comparedSum = addToSum(this.#comparedSum, entry);
    if (acknowledged === null) check.missedIndex = Math.min(check.missedIndex, index);
    else if (acknowledged !== hashOf(entry)) return false;
    const sum = check.missedIndex <= index ? this.#shared.sums.get(index) : null;
    if (sum === this.#comparedSum) check.missedIndex = Number.POSITIVE_INFINITY;
    else if (sum !== null) check.report({ kind: 'state', index, command: null });
    return true;
  }

  /** A diverged replica publishes nothing, since every sound one would then differ. */
  #publish(runs: HashedBatch['runs'], own: readonly HashedEntry[]): void {
    const { check, appliedIndex, record } = this.#store;
    const earlier = check.listUncompared();
    const last = own.at(-1) ?? earlier.at(-1);
    const publish = (entry: HashedEntry): boolean => check.difference === null && this.#publishEntry(entry, last);
    check.compareOldest(publish);
    check.applied(runs, own, publish);
    if (check.comparedIndex < appliedIndex()) return;
    // First, so that the host knows this node as sound before any other can differ from it.
    this.#onCompared?.(appliedIndex());
    record(earlier.length === 0 ? own : [...earlier, ...own]);
    this.#shared.complete(appliedIndex());
  }

  #publishEntry(entry: HashedEntry, last: HashedEntry | undefined): boolean {
    const { hashes, sums } = this.#shared;
    const { index } = entry;
    if (!this.#compare(entry, hashes.getOrInsert(index, hashOf(entry)))) return false;
    const isSumDue = entry === last || index % SUM_INTERVAL === 0;
    if (isSumDue && index < this.#store.check.missedIndex) sums.getOrInsert(index, this.#comparedSum);
    return true;
  }

  #afterComparing(): void {
    const { check, shell, appliedIndex } = this.#store;
    if (check.difference !== null) {
      this.#dropResults();
      return;
    }
    const index = Math.min(check.comparedIndex, appliedIndex());
    const held = this.#held;
    this.#onCompared?.(index);
    for (let first = held[0]; first !== undefined && first.index <= index; first = held[0]) {
      held.shift();
      first.post(first.results);
    }
    if (index < appliedIndex())
      shell.startTimer('lateHashes', held.length > 0 ? POLL_INTERVAL_FOR_READS_MS : POLL_INTERVAL_MS);
  }

  /** The host sends the writes again to the next leader. */
  #dropResults(): void {
    for (const { results, post } of this.#held.splice(0))
      if (results.kind === 'readAnswers') post({ kind: 'readsRefused', batches: [results.batch] });
  }
}

function hashOf({ hash, migrationHash }: HashedEntry): number {
  return hash ^ (migrationHash ?? 0);
}

/** Unlike in a plain sum, two entries that have swapped their results do not cancel out. */
function addToSum(sum: number, entry: HashedEntry): number {
  return mix(sum, hashOf(entry));
}
