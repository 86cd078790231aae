/** The options, the inputs and the status of a log in etcd. Types only. */
import type { ErrorValue } from '../../base/errors/errors.ts';
import type { HostToEngine, StoreToEngine, StoreToSharedLog } from '../../consensus/engine.ts';
import type { KeyChange, KvFailure, TxnResult } from './kv.ts';
import type { Head } from './layout.ts';

export interface EtcdLogConfig {
  /** Identifies this process. No other process ever has the same. */
  readonly writer: string;
  /** Ends with a slash. All other keys here are relative to it. */
  readonly prefix: string;
  /** After this much silence, another process replaces the controller. */
  readonly controllerTimeoutMs: number;
  /** The number of entries kept before a snapshot's index. */
  readonly trailingEntries: number;
  /** The entry that sets the rules of a new log. Absent: a new log begins with the first version. */
  readonly firstRules?: Uint8Array;
  /** The name of the user's state machine, to which the log belongs. Absent for the metadata. */
  readonly stateMachine?: string | undefined;
  /** The start loads the newest snapshot even if the entries before it remain. */
  readonly startsFromSnapshot?: boolean | undefined;
  /** The store gets the hashes of the results that processes have published. */
  readonly checksResults?: boolean | undefined;
}

export interface Surroundings {
  /** Draws from [0, 1). */
  readonly random: () => number;
  /** Only tells a later process how old the last compaction is. */
  readonly unixMs: () => number;
}

export type EtcdLogInput =
  | { readonly kind: 'host'; readonly message: HostToEngine }
  | { readonly kind: 'store'; readonly message: StoreToEngine | StoreToSharedLog }
  | { readonly kind: 'answered'; readonly id: number; readonly result: TxnResult }
  | { readonly kind: 'failed'; readonly id: number; readonly failure: KvFailure }
  | { readonly kind: 'watched'; readonly id: number; readonly changes: readonly KeyChange[] }
  | { readonly kind: 'watchFailed'; readonly id: number; readonly failure: KvFailure }
  /** A part of a large message has arrived from etcd. */
  | { readonly kind: 'downloading' }
  /** Only time has passed. */
  | { readonly kind: 'wake' }
  /** The user makes this process's state the log's own, if no other process runs. */
  | { readonly kind: 'takeOver' }
  /** No caller waits for that any more. */
  | { readonly kind: 'cancelTakeover' }
  /** See `ControllerTerm.setPassive`. */
  | { readonly kind: 'setPassive'; readonly isPassive: boolean }
  /** This process ends, so another one must become the controller. */
  | { readonly kind: 'resign' };

export interface EtcdLogStatus {
  readonly writer: string;
  /** This process follows the log, appends to it and confirms reads. */
  readonly joined: boolean;
  /** The head of the log, as far as this process knows. */
  readonly head: Head;
  /** The controller in the current term. Null: unknown. */
  readonly controller: string | null;
  /** The index of the newest snapshot in etcd. 0 if there is none. */
  readonly snapshotIndex: number;
  /** Why nothing can be appended or confirmed. Null if there is no problem. */
  readonly problem: ErrorValue | null;
}
