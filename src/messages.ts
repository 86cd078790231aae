/**
 * Every message that crosses a thread, one section for each port: the types, the version of the protocol between nodes,
 * and the rule for moving bytes. All messages survive structured clone, and every typed array owns its buffer. Each
 * life of an actor gets new ports, so a port identifies the lives at both its ends, and messages for a life that has
 * ended are discarded.
 */
import type { MessagePort } from 'node:worker_threads';
import type {
  EngineControl,
  EngineToHost,
  EngineToStore,
  HostToEngine,
  AnsweredReads,
  ParkedRead,
  PostedPiece,
  ReadBatch,
} from './consensus/engine.js';
import type { ErrorValue } from './errors.js';
import type { MetadataStoreMetrics } from './metrics/metadata-store-meters.js';
import type { RaftNodeMetrics } from './metrics/raft-node-meters.js';
import type { ThreadUsage } from './metrics/thread-meter.js';
import type { PackedRecords } from './metadata/watching/packed-records.js';
import type { CopiedEntry } from './consensus/raft/copy-entries.js';
import type { Configuration, MembershipChange, Member, RaftMessage, RefusalReason } from './consensus/raft/messages.js';
import type { RaftLimits } from './consensus/raft/limits.js';
import type { RaftStatus } from './consensus/raft/status.js';
import type { AnswerRun } from './consensus/state-machine/answer-runs.js';
import type { NodeFiles } from './consensus/storage/storage.js';

/** Copying a smaller buffer costs less than moving it. */
const LEAST_MOVED_BYTES = 16 * 1024;

/**
 * The transfer list of a message whose bytes the sender no longer needs. Large buffers are moved, since a copy makes
 * both threads touch fresh memory. A message may contain the same buffer more than once.
 */
export function buffersToMove(bytes: readonly ArrayBufferView[]): ArrayBuffer[] {
  const buffers = new Set<ArrayBuffer>();
  for (const { byteLength, buffer } of bytes) if (byteLength >= LEAST_MOVED_BYTES) buffers.add(buffer as ArrayBuffer);
  return [...buffers];
}

// ---------------------------------------------------------------- host and raft-node

/** A client of a node is the host or a broker. Each has its own ports, which carry the same messages. */
export type ClientToNode = HostToEngine | { readonly kind: 'status' };

/** `broker`: the life of a broker's thread. */
export type HostToNode =
  | ClientToNode
  | {
      readonly kind: 'attachBroker';
      readonly broker: number;
      readonly nodePort: MessagePort;
      readonly storePort: MessagePort;
    }
  /** Reads of this broker that are still unanswered are dropped, before any later message of the host has an effect. */
  | { readonly kind: 'detachBroker'; readonly broker: number };

export type NodeToHost =
  | EngineToHost
  | { readonly kind: 'status'; readonly status: RaftStatus }
  | { readonly kind: 'configuration'; readonly configuration: Configuration }
  /** The link to that node's current incarnation was connected, or has been lost. */
  | { readonly kind: 'peer'; readonly peer: Member; readonly connected: boolean };

// ---------------------------------------------------------------- raft-node and metadata-store

/** A broker's port reaches the store through the node, so that it arrives before the broker's reads and writes. */
export type NodeToStore =
  | EngineToStore
  | { readonly kind: 'attachBroker'; readonly broker: number; readonly port: MessagePort }
  | { readonly kind: 'detachBroker'; readonly broker: number }
  /** The results of this session's writes go to that broker. */
  | { readonly kind: 'brokerSession'; readonly broker: number; readonly session: string }
  | { readonly kind: 'brokerReads'; readonly broker: number; readonly index: number; readonly batch: ReadBatch };

// ---------------------------------------------------------------- host and metadata-store

export type HostToStore =
  /** Local reads, answered from whatever this store has applied. */
  | { readonly kind: 'query'; readonly batch: ReadBatch }
  /** Nobody waits for these reads any more. */
  | { readonly kind: 'forget'; readonly reads: readonly ParkedRead[] }
  /** Asks for the next piece of this read's answer. */
  | { readonly kind: 'more'; readonly read: ParkedRead }
  | SubscriberToStore;

export type SubscriberToStore =
  /**
   * `fromIndex`: the subscriber knows everything up to here. Null, for an image: it knows nothing. `credit`: the number
   * of messages that may be posted. `subscription`: unique within the host.
   */
  | {
      readonly kind: 'subscribe';
      readonly subscription: number;
      readonly to: 'changes' | 'image';
      readonly fromIndex: number | null;
      readonly credit: number;
    }
  /** This many more messages may be posted. */
  | { readonly kind: 'credit'; readonly subscription: number; readonly messages: number }
  | { readonly kind: 'unsubscribe'; readonly subscription: number };

export type StoreToHost =
  { readonly kind: 'answers'; readonly runs: readonly AnswerRun[] } | AnsweredReads | PostedPiece | StoreToSubscriber;

export type StoreToSubscriber =
  /**
   * Each change once, in order. With this message, all changes up to `throughIndex` have been sent. `changes` null:
   * there were none.
   */
  | {
      readonly kind: 'changes';
      readonly subscription: number;
      readonly throughIndex: number;
      readonly changes: PackedRecords | null;
    }
  /**
   * A slice of the steps to the image at `index`, which is complete after the last slice. `whole`: the image starts
   * empty.
   */
  | {
      readonly kind: 'image';
      readonly subscription: number;
      readonly index: number;
      readonly whole: boolean;
      readonly last: boolean;
      readonly steps: PackedRecords;
    }
  /** `Compacted`: the changes after `fromIndex` are not kept here. `SlowConsumer`: they were, but are no longer. */
  | { readonly kind: 'unsubscribed'; readonly subscription: number; readonly error: ErrorValue };

// ---------------------------------------------------------------- raft-node and transport-link

/** The handshake refuses nodes with another version. */
export const PROTOCOL_VERSION = 1;

/** Identifies the node at one end of a link. Sent in the handshake and checked by the link. */
export interface Hello {
  readonly clusterId: string;
  readonly protocolVersion: number;
  readonly member: Member;
  readonly life: number;
}

export type NodeToLink =
  | { readonly kind: 'hello'; readonly attempt: number; readonly hello: Hello }
  /** All messages of one turn for the other end. `toLife`: the receiving life. */
  | { readonly kind: 'frame'; readonly toLife: number; readonly messages: readonly RaftMessage[] }
  /** The node has taken this many more frames from its port. */
  | { readonly kind: 'credit'; readonly frames: number };

export type LinkToNode =
  /** Asks for a `hello`, once for each attempt to connect. */
  | { readonly kind: 'dial'; readonly attempt: number }
  | { readonly kind: 'connected'; readonly peer: Hello }
  | { readonly kind: 'disconnected'; readonly peer: number; readonly reason: string }
  /**
   * The threads of that life have ended, and none of its messages is in flight any more. Never sent for a cut, a delay,
   * a pause or a crash of the link.
   */
  | { readonly kind: 'peerDown'; readonly member: Member; readonly life: number }
  | { readonly kind: 'frame'; readonly fromLife: number; readonly messages: readonly RaftMessage[] }
  | { readonly kind: 'credit'; readonly frames: number };

// ---------------------------------------------------------------- configurations of actors

export interface RaftNodeConfig {
  readonly hello: Hello;
  readonly files: NodeFiles;
  /** The configuration in force before the first entry. Empty for a node that joins later. */
  readonly bootstrap: Configuration;
  readonly limits: RaftLimits;
  readonly electionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /** Seeds the jitter of timers. */
  readonly seed: number;
}

export interface StateStoreConfig {
  /** The module of the user's own state machine. Null: the metadata state machine. */
  readonly stateMachine: string | null;
  /** Null: the thread keeps nothing, since everything is stored elsewhere. */
  readonly files: NodeFiles | null;
  /** The configuration in force before the first entry. */
  readonly bootstrap: Configuration;
  /** Takes a snapshot after this many applied entries. */
  readonly snapshotEntries: number;
  readonly brokerSessionTimeoutMs: number;
  /**
   * Other processes apply the same log, and may run an older program. So this store does not put new rules in force by
   * itself.
   */
  readonly keepsRules?: true;
}

// ---------------------------------------------------------------- control planes (comlink)

export interface RaftNodeControl extends EngineControl<RaftStatus> {
  metrics(): RaftNodeMetrics;
  campaign(): void;
  /** Whether a cluster in which nothing happens may send fewer heartbeats. Begins with true. */
  allowRest(isAllowed: boolean): void;
  /** Entries `from` to `to` of the log in memory, as far as they exist. */
  entries(from: number, to: number): LogExcerpt;
  changeMembership(change: MembershipChange): Promise<RefusalReason | null>;
  transferLeadership(to: number): Promise<RefusalReason | null>;
  /** Adds a link to `peer` with its port, and replaces an earlier one. */
  attachLink(peer: number, port: MessagePort): void;
  detachLink(peer: number): void;
}

export interface LogExcerpt {
  readonly commitIndex: number;
  readonly entries: readonly CopiedEntry[];
}

export interface StateStoreControl {
  appliedIndex(): number;
  /** Whether the rules in force are those that a leader here would put in force. */
  areRulesInForce(): boolean;
  metrics(): MetadataStoreMetrics;
  /** Takes a snapshot of the current state. Resolves with its index once it is durable. */
  takeSnapshot(): Promise<number>;
  /** Does not wait. `appliedIndex`: the last entry in the state. */
  dump(withState: boolean): { readonly appliedIndex: number; readonly stateHash: string; readonly state?: unknown };
  stop(): void;
}

export interface LinkFaultSettings {
  readonly delayMs?: number | readonly [number, number];
  readonly dropRate?: number;
  readonly duplicateRate?: number;
  readonly reorderRate?: number;
  readonly refuseHandshakes?: number;
  readonly closeAfterMessages?: number;
}

export interface LinkReport {
  readonly state: 'connected' | 'connecting' | 'cut';
  readonly delivered: number;
  readonly dropped: number;
  readonly reconnects: number;
  readonly lastError?: string;
}

/** Messages from one end of a link to the other, counted since its thread started. */
export interface DirectionReport {
  readonly from: number;
  readonly to: number;
  readonly delivered: number;
  readonly dropped: number;
  /** Messages now waiting in the link. */
  readonly queued: number;
  /** Delivered messages, by kind. */
  readonly kinds: Readonly<MessageCounts>;
  /** The faults that are set now. */
  readonly cut: boolean;
  readonly faults: LinkFaultSettings;
}

export type MessageCounts = Record<RaftMessage['kind'], number>;

export interface TransportLinkControl {
  /** A new life of the node at one end: its port, and the hello that it must send. */
  attach(expected: Hello, port: MessagePort): void;
  /** `from`: limits the cut to the direction that starts at this node. */
  cut(from: number | null): void;
  heal(): void;
  setFaults(faults: LinkFaultSettings, from: number | null): void;
  status(): LinkReport;
  metrics(): {
    readonly report: LinkReport;
    readonly directions: readonly DirectionReport[];
    readonly thread: ThreadUsage;
  };
  stop(): void;
}
