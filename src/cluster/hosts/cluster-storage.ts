/** The storage of a cluster's nodes as the host uses it, in a data folder or in memory. Types only. */
import type { ClusterError } from '../../base/errors/errors.js';
import type { Configuration, Member } from '../../consensus/raft/messages.js';
import type { HeldLock } from '../../consensus/storage/lock-file.js';
import type { NodeFiles } from '../../consensus/storage/storage.js';

export interface ClusterStorage {
  readonly clusterId: string;
  /** Null: there is no data folder. */
  readonly lock: HeldLock | null;
  /** Settles if another process has taken over the data folder. */
  readonly lost: Promise<ClusterError>;
  /** Whether this start created the cluster. */
  readonly isNew: boolean;
  /** The configuration in force before the first entry. */
  readonly bootstrap: Configuration;
  readonly nodes: readonly number[];
  /** The highest id ever assigned. */
  readonly lastNodeId: number;
  /**
   * The identity of the node's log. A node without a log becomes a new member with an empty one. Throws `CorruptLog`.
   */
  memberOf(id: number): Member;
  /** Empties the node's log and makes the node a new member. */
  makeBlank(id: number): Member;
  /** Leaves nothing behind if it throws. */
  addNode(id: number): Member;
  removeNode(id: number): void;
  /** The warning for stored snapshots that differ. Call it before `memberOf`, with which a node may adopt another's. */
  compareSnapshots?(): Promise<string | null>;
  filesOf(member: Member): NodeFiles;
  /** Call it once all threads have ended. */
  close(): void;
}
