/**
 * The messages between brokers. A follower sends fetch requests, and the leader responds when there is new data. Both
 * sides remember earlier requests, so each request contains only changes (KIP-227). All messages are plain data, which
 * could also be sent to other machines.
 */
import type { Marker } from '../../protocol/record-batch.ts';
import type { ProducerEpoch, TransactionPartition } from '../../../metadata/transactions/transaction.ts';
import type { PartitionKey } from '../log/partition-state.ts';

/** A request id that is unique across a broker's incarnations, since a response may arrive after a restart. */
export type CorrelationId = string;

export interface LogPosition {
  /** The end of the log. */
  readonly offset: number;
  /** The epoch of the last batch in it. -1: the log is empty. */
  readonly lastEpoch: number;
  readonly startOffset: number;
  /** Exceeds the log end offset if the log has lost committed messages. */
  readonly highWatermark: number;
  /**
   * 'unproven': the log was loaded from files without visible damage, but has not been compared with another replica
   * yet.
   */
  readonly condition: 'whole' | 'unproven' | 'damaged';
  /** The number of offsets before the end that cannot be read. */
  readonly holes: number;
}

export interface FollowedPartition extends LogPosition {
  readonly key: PartitionKey;
  readonly leaderEpoch: number;
  /** Consumers read from the follower, so it wants to learn of each commit at once. */
  readonly isRead?: true;
}

export interface PeerFetch {
  readonly kind: 'fetch';
  /** The follower's broker epoch, since data of its earlier incarnations may be lost (KIP-903). */
  readonly brokerEpoch: number;
  readonly followed: readonly FollowedPartition[];
  /** Partitions that the follower no longer fetches. */
  readonly left: readonly PartitionKey[];
}

export interface FetchedPartition {
  readonly key: PartitionKey;
  /** The leader epoch of the request. Responses to older requests are ignored. */
  readonly leaderEpoch: number;
  /** The requested offset. */
  readonly offset: number;
  readonly highWatermark: number;
  readonly logStartOffset: number;
  /** The leader's log end offset, for a follower whose log counts as intact only once it has reached it. */
  readonly wholeAt?: number;
  /** Complete batches that follow the requested offset. */
  readonly records: Uint8Array;
  /**
   * The follower's log has diverged. It must truncate its log to this point, or an earlier one, before it continues.
   */
  readonly diverging?: { readonly epoch: number; readonly endOffset: number };
}

export interface PeerFetched {
  readonly kind: 'fetched';
  readonly partitions: readonly FetchedPartition[];
}

/** Asks another broker to respond once its metadata has reached this index. */
export interface PeerReach {
  readonly kind: 'reach' | 'reached';
  readonly correlationId: CorrelationId;
  readonly index: number;
}

/** Asks the leader of these partitions to write the outcome of a transaction into their logs. */
export interface PeerEndTransaction extends Marker {
  readonly kind: 'endTransaction';
  readonly correlationId: CorrelationId;
  readonly partitions: readonly TransactionPartition[];
  readonly writer: ProducerEpoch;
}

/** All in-sync replicas of these partitions have the outcome. */
export interface PeerEnded {
  readonly kind: 'ended';
  readonly correlationId: CorrelationId;
  readonly partitions: readonly TransactionPartition[];
}

/** Asks a partition's leader for its high watermark, after appending the batch if there is one. */
export interface PeerCall extends TransactionPartition {
  readonly kind: 'call';
  readonly correlationId: CorrelationId;
  readonly batch?: Uint8Array;
}

export interface PeerCalled {
  readonly kind: 'called';
  readonly correlationId: CorrelationId;
  /** Null: the broker does not lead, or the batch may not be committed. */
  readonly end: number | null;
}

/** Only between eager brokers: a client with this id has left its group. */
export interface PeerLeft {
  readonly kind: 'left';
  readonly clientId: string | null;
}

/** Only between eager brokers: a member of a group has these partitions from now on. */
export interface PeerAssigned {
  readonly kind: 'assigned';
  /** Identifies the member across messages. */
  readonly key: string;
  readonly clientId: string | null;
  readonly partitions: readonly string[];
  /** The group may remove the member after this long without a request. */
  readonly timeoutMs: number;
}

export type PeerMessage =
  | PeerFetch
  | PeerFetched
  | PeerReach
  | PeerEndTransaction
  | PeerEnded
  | PeerCall
  | PeerCalled
  | PeerLeft
  | PeerAssigned;
