/**
 * A store's access to the hashes of the acknowledged run. `raft-hashes.ts` and `shared-log-hashes.ts` implement it for
 * the two engines. On both, the hashes cover the log without a gap, and the first hash of an entry counts. Types only.
 */
import type { AnsweredReads, HashesToStore } from '../engine.ts';
import type { ListedResults, StoreToHost } from '../ports/messages.ts';
import type { EntryRun } from '../raft/entries.ts';
import type { NewSnapshot } from '../storage/snapshot-store.ts';
import type { HashedEntry } from './hashed-entries.ts';
import type { ResultCheck } from './result-check.ts';
import type { StoreShell } from './store-shell.ts';

/** Sends a message to one client. */
export type Post = (message: StoreToHost) => void;

/** A batch that the store has just applied. */
export interface HashedBatch {
  readonly runs: readonly EntryRun[];
  readonly entries: readonly HashedEntry[];
  /** Whether this store sends the results. */
  readonly isOwn: boolean;
}

export interface AcknowledgedHashes {
  applied(batch: HashedBatch): void;
  /**
   * Call it before results of writes or a snapshot leave. The uncompared entries get this store's hashes, unless they
   * have one by then.
   */
  publish(): void;
  /** Has the results of writes reach their caller once the applied entries are compared. Call `publish` first. */
  sendWrites(results: ListedResults, post: Post): void;
  /** The same for the results of a linearizable read. */
  sendRead(results: AnsweredReads, post: Post): void;
  /** Compares with the hashes that have become known without a message. */
  refresh(): void;
  receive(message: HashesToStore): void;
  /** Gets each captured state, and returns the snapshot to keep. */
  captured(snapshot: NewSnapshot): NewSnapshot;
  /** Called when a snapshot has replaced the state. */
  restored(snapshotIndex: number): void;
}

/** What an implementation needs from its store. */
export interface ComparingStore {
  readonly shell: StoreShell;
  readonly check: ResultCheck;
  readonly postHost: Post;
  readonly appliedIndex: () => number;
  /** Makes the state at this index the acknowledged one. */
  readonly accept: (index: number) => void;
  /** Gets the entries whose hashes this store has published. */
  readonly record: (entries: readonly HashedEntry[]) => void;
}

export type OpenHashes = (store: ComparingStore) => AcknowledgedHashes;
