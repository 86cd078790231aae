/** The outcome of a transaction that is ending, for the leaders of its partitions, which write it into their logs. */
import { findPartition, findTopic, type ReadableImage } from '../image.ts';
import { MAX_PRODUCER_EPOCH } from '../limits.ts';
import {
  identityOf,
  isEnding,
  type ProducerEpoch,
  type Transaction,
  type TransactionPartition,
} from './transaction.ts';

/** What the leaders of the partitions must write. */
export interface EndingTransaction extends ProducerEpoch {
  readonly number: number;
  readonly commits: boolean;
  /** The transaction's partitions, except those that were deleted in the meantime. */
  readonly partitions: readonly TransactionPartition[];
  /** False: nothing is left to write. */
  readonly isOpen: boolean;
  /** The producer that wrote the transaction's messages. It differs from the current one if the epochs have run out. */
  readonly writer: ProducerEpoch;
}

export function endingOf(image: ReadableImage, transaction: Transaction): EndingTransaction {
  const { state, number, previous } = transaction;
  const partitions = transaction.partitions.filter(({ topic, partition }) => {
    const record = findTopic(image, topic);
    return record !== undefined && findPartition(record, partition) !== undefined;
  });
  const isReplaced = previous !== null && previous.producerId !== transaction.producerId;
  return {
    producerId: transaction.producerId,
    producerEpoch: transaction.producerEpoch,
    number,
    commits: state === 'PrepareCommit' || state === 'CompleteCommit',
    partitions,
    isOpen: isEnding(transaction),
    writer: isReplaced ? { ...previous, producerEpoch: MAX_PRODUCER_EPOCH } : identityOf(transaction),
  };
}
