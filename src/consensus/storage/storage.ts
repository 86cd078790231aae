/** Types for the storage that keeps a node's term, vote and log across restarts, and for the identity of its owner. */
import type { Member, Persist } from '../raft/messages.ts';
import type { StoredState } from '../raft/state.ts';
import { isMember } from '../raft/well-formed.ts';
import type { HeldLock } from './lock-file.ts';

export interface LogStorage {
  /** One write and one sync. When this returns, the promise of the durability mode holds. A throw ends the node. */
  persist(persist: Persist): void;
  /** The log before this index is no longer needed. */
  compact(firstIndex: number): void;
  close(): void;
}

/** What a node finds on its disk when it starts, and where it writes from then on. */
export interface OpenedStorage {
  readonly stored: StoredState;
  readonly storage: LogStorage;
}

/** Written into every file, so that a node never uses a file of another cluster, node or incarnation. */
export interface StorageIdentity {
  readonly clusterId: string;
  readonly member: Member;
}

/**
 * `memory`: survives the node's threads. `os`: handed to the operating system, survives the process. `fsync`: on the
 * disk, survives the machine.
 */
export type Durability = 'memory' | 'os' | 'fsync';
export type FileDurability = Exclude<Durability, 'memory'>;

/** Shared memory that outlives the threads of a node. Each part has one writing thread. */
export interface NodeMemory {
  readonly log: SharedArrayBuffer;
  readonly snapshots: SharedArrayBuffer;
}

/** The location of a node's files. */
export interface NodeFiles {
  readonly folder: string;
  readonly identity: StorageIdentity;
  readonly durability: Durability;
  /** The lock of the data folder. Null for files in memory. */
  readonly lock: HeldLock | null;
  /** Null: on disk. */
  readonly memory: NodeMemory | null;
  /** The memory of the `DiskRecord` of the thread that uses the files. */
  readonly diskRecord?: SharedArrayBuffer;
}

export function isStorageIdentity(value: unknown): value is StorageIdentity {
  if (typeof value !== 'object' || value === null) return false;
  const { clusterId, member } = value as Record<keyof StorageIdentity, unknown>;
  return typeof clusterId === 'string' && isMember(member);
}

export function sameIdentity(a: StorageIdentity, b: StorageIdentity): boolean {
  return a.clusterId === b.clusterId && a.member.id === b.member.id && a.member.incarnation === b.member.incarnation;
}
