/**
 * The operations on transactions as the log contains them. Brokers propose them for Kafka's requests of similar names.
 * Types only. All of them refuse other producers than the current one: ProducerFenced, or UnknownProducer for an id
 * that the transactional id never had.
 */
import type { CommitOffsets, RefusedOffset } from '../groups/operations.ts';
import type { EndingTransaction } from './ending.ts';
import type { ProducerEpoch, TransactionPartition } from './transaction.ts';

/**
 * Result: the new `ProducerEpoch`, or `{ ending: true }` if a transaction must end first. An open one is aborted for
 * that, and its producer is fenced.
 */
export interface InitProducer {
  transactionalId: string;
  timeoutMs: number;
  /** An id that no producer has had. */
  unusedProducerId: number;
  /**
   * The producer's current id and epoch, to continue with the next epoch. If absent, a new producer starts and fences
   * its earlier instances.
   */
  current?: ProducerEpoch;
  /**
   * Since rules version 11. As in Kafka, an open transaction is aborted even if `current` has been fenced. Default:
   * false, and such a request gets InvalidTransaction.
   */
  abortsAny?: boolean;
}

interface ByProducer extends ProducerEpoch {
  transactionalId: string;
}

/**
 * Begins a transaction if none is open. Result: a `BegunTransaction`. TransactionEnding. Errors: TopicNotFound and
 * PartitionNotFound.
 */
export interface AddToTransaction extends ByProducer {
  /** May be empty. */
  partitions: readonly TransactionPartition[];
  /** Since rules version 11. A group whose offsets follow. */
  groupId?: string;
}

/** The offsets are committed with the transaction. Result and errors as for `commit_offsets`, and TransactionEnding. */
export interface AddOffsetsToTransaction extends ByProducer, CommitOffsets {
  /**
   * Since rules version 11. InvalidTransaction unless the group has been added to the open transaction. Default: false.
   */
  needsGroup?: boolean;
}

/**
 * Decides the outcome, and commits the offsets. Result: an `EndingTransaction`. InvalidTransaction if none is open.
 * Repeated calls get the same result.
 */
export interface EndTransaction extends ByProducer {
  commits: boolean;
  /** The producer gets its next epoch with each transaction (KIP-890). Default: false. */
  raisesEpoch?: boolean;
  /** Since rules version 19. InvalidTransaction unless the producer's newest transaction has this number. */
  number?: number;
  /** An id that no producer has had. */
  unusedProducerId: number;
}

/** Aborts a transaction that has taken too long, and raises the epoch of its producer. Result: null. */
export interface AbortLateTransaction {
  transactionalId: string;
  number: number;
}

/** All leaders have written the outcome. Result: null. */
export interface CompleteTransaction {
  transactionalId: string;
  number: number;
}

/** The type of each operation's `data`. */
export interface TransactionOperationData {
  init_producer: InitProducer;
  add_to_transaction: AddToTransaction;
  add_offsets_to_transaction: AddOffsetsToTransaction;
  end_transaction: EndTransaction;
  abort_late_transaction: AbortLateTransaction;
  complete_transaction: CompleteTransaction;
  /**
   * Since rules version 13. Forgets the ids that were not used for `transactional.id.expiration.ms`. Result: their
   * number.
   */
  expire_transactional_ids: Record<string, never>;
}

/** The open transaction of a producer. */
export interface BegunTransaction {
  readonly number: number;
  readonly timeoutMs: number;
}

/** The value of each operation's result. */
export interface TransactionOperationValue {
  init_producer: ProducerEpoch | { readonly ending: true };
  add_to_transaction: BegunTransaction;
  add_offsets_to_transaction: readonly RefusedOffset[] | null;
  end_transaction: EndingTransaction;
  abort_late_transaction: null;
  complete_transaction: null;
  expire_transactional_ids: number;
}
