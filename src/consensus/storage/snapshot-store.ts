/**
 * Where a node's state machine stores its snapshots. Types only. `file-snapshots.ts` stores the latest in a file, and
 * `volatile-snapshots.ts` keeps it as it was captured.
 */
import type { SnapshotDescription, SnapshotRead } from '../raft/messages.ts';

/** A captured state, or the chunks of a received one. */
export interface NewSnapshot {
  readonly description: SnapshotDescription;
  /** Set if the snapshot came from a leader, and the local log does not lead up to it. */
  readonly received?: true;
  /** Set if a caller asked for the snapshot, and expects a restart to restore it. */
  readonly requested?: boolean;
  /** Set if its node can do without it, so that it must leave room on the disk for the log. */
  readonly isOptional?: boolean;
  /** Set if it is due by the log's length, so that it also frees room. */
  readonly trimsLog?: boolean;
  /** The slices are made on demand. */
  serialize(): Iterable<Uint8Array>;
}

/** The content of the core's input `snapshotChunk`. */
export interface SnapshotPart {
  readonly index: number;
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly done: boolean;
}

export interface SnapshotStore {
  /** The index of the newest snapshot. 0 if there is none. */
  readonly index: number;
  /** The index of the snapshot that a restart restores, if that can be an older one. */
  readonly storedIndex?: number | undefined;
  /**
   * Each step does a slice of the work. After the last one, the snapshot is durable and the newest. If it ends early,
   * nothing has changed.
   */
  keep(snapshot: NewSnapshot): Generator<void, void, void>;
  /** Part of the requested snapshot, or the start of a newer one if that no longer exists. */
  read(read: SnapshotRead): SnapshotPart;
  close(): void;
}
