/** Transactions of a snapshot, checked like all stored records: what operations could not have created throws. */
import { assert } from '../../base/errors/assert.ts';
import { readLeaderEpoch, readOffset } from '../groups/commit.ts';
import { readGroupId } from '../groups/group-input.ts';
import type { ImageDraft } from '../image.ts';
import { InputReader } from '../input-reader.ts';
import { MAX_PRODUCER_EPOCH } from '../limits.ts';
import { readPartitions, readProducerEpoch, readTimeout, readTransactionalId } from './transaction-input.ts';
import { findTransaction, putTransaction } from './transaction-image.ts';
import { type PendingOffsets, type Transaction, type TransactionState } from './transaction.ts';

const STATES: readonly TransactionState[] = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
];

export function putStoredTransactions(draft: ImageDraft, records: readonly unknown[]): void {
  for (const record of records) {
    const input = new InputReader(record);
    const transaction = readTransaction(input);
    const { transactionalId } = transaction;
    assert(input.problem === undefined, `a transaction in the snapshot is invalid: ${input.problem ?? ''}`);
    assert(findTransaction(draft, transactionalId) === undefined, `transaction ${transactionalId} has one record`);
    putTransaction(draft, transaction);
  }
}

function readTransaction(input: InputReader): Transaction {
  const time = (name: string): number => input.integer(name, 0, Number.MAX_SAFE_INTEGER);
  return {
    transactionalId: readTransactionalId(input),
    producerId: input.integer('producerId', 0, Number.MAX_SAFE_INTEGER),
    // Fencing raises even the highest epoch that a producer can use.
    producerEpoch: input.integer('producerEpoch', 0, MAX_PRODUCER_EPOCH + 1),
    previous: input.value('previous') === null ? null : readProducerEpoch(input.nested('previous')),
    timeoutMs: readTimeout(input),
    state: input.choice('state', STATES) ?? 'Empty',
    number: time('number'),
    startedAt: time('startedAt'),
    modifiedAt: time('modifiedAt'),
    partitions: readPartitions(input),
    offsets: input.readers('offsets', Number.MAX_SAFE_INTEGER).map(readPending),
  };
}

function readPending(input: InputReader): PendingOffsets {
  // The offsets of several commits add up.
  const offsets = input.readers('offsets', Number.MAX_SAFE_INTEGER).map((each) => ({
    ...readOffset(each),
    ...readLeaderEpoch(each),
    committedAt: each.integer('committedAt', 0, Number.MAX_SAFE_INTEGER),
  }));
  return { groupId: readGroupId(input), offsets };
}
