/**
 * The state of one transactional id as frozen data, like a record of Kafka's `__transaction_state`. A transactional
 * producer keeps one id across restarts, and gets a higher epoch each time, which fences its earlier instances.
 */
import type { CommittedOffset } from '../groups/offsets.ts';

/**
 * Empty: the producer has begun no transaction yet. Prepare…: the outcome is decided, and the leaders of the partitions
 * are writing it into their logs. Complete…: all of them have.
 */
export type TransactionState =
  | 'Empty'
  | 'Ongoing'
  | 'PrepareCommit'
  | 'PrepareAbort'
  | 'CompleteCommit'
  | 'CompleteAbort';

export interface ProducerEpoch {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface TransactionPartition {
  readonly topic: string;
  readonly partition: number;
}

/** Offsets that a group gets if the transaction is committed. A group that has only been added has none yet. */
export interface PendingOffsets {
  readonly groupId: string;
  readonly offsets: readonly CommittedOffset[];
}

export interface Transaction extends ProducerEpoch {
  readonly transactionalId: string;
  /** The identity before the last change of epoch, with which a client may repeat a request. Null: it is fenced. */
  readonly previous: ProducerEpoch | null;
  /** The transaction is aborted when it takes longer. */
  readonly timeoutMs: number;
  readonly state: TransactionState;
  /** How many transactions the id has begun. It identifies the current or the last one. */
  readonly number: number;
  /** Unix ms. When the current or last transaction began. */
  readonly startedAt: number;
  /** Unix ms. */
  readonly modifiedAt: number;
  readonly partitions: readonly TransactionPartition[];
  readonly offsets: readonly PendingOffsets[];
}

export function identityOf({ producerId, producerEpoch }: ProducerEpoch): ProducerEpoch {
  return { producerId, producerEpoch };
}

export function isSameProducer(one: ProducerEpoch, other: ProducerEpoch | null): boolean {
  return one.producerId === other?.producerId && one.producerEpoch === other.producerEpoch;
}

export function isEnding({ state }: Transaction): boolean {
  return state === 'PrepareCommit' || state === 'PrepareAbort';
}
