/** The transaction queries, their result types, and their evaluation against an image. */
import { unreachable } from '../../base/errors/assert.ts';
import type { OperationResult } from '../operation-result.ts';
import { compareCodeUnits } from '../code-units.ts';
import { readGroupId } from '../groups/group-input.ts';
import type { Image } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import { endingOf, type EndingTransaction } from './ending.ts';
import { readTransactionalId } from './transaction-input.ts';
import { eachTransaction, findTransaction, listWithOffsets } from './transaction-image.ts';
import { isEnding, type Transaction, type TransactionPartition } from './transaction.ts';

export interface TransactionQueryMembers {
  get_transaction: { transactionalId: string };
  list_transactions: object;
  /** The partitions whose offsets for this group depend on an open transaction. */
  pending_offsets: { groupId: string };
}

export type TransactionQueryType = keyof TransactionQueryMembers;

/** A transaction, with the markers that its partitions' leaders must write while it is ending. */
export type DescribedTransaction = Transaction & { readonly ending?: EndingTransaction };

export interface TransactionQueryValue {
  get_transaction: DescribedTransaction | undefined;
  /** Sorted by id. */
  list_transactions: DescribedTransaction[];
  pending_offsets: TransactionPartition[];
}

const TYPES: Readonly<Record<TransactionQueryType, true>> = {
  get_transaction: true,
  list_transactions: true,
  pending_offsets: true,
};

export const TRANSACTION_QUERY_TYPES = Object.keys(TYPES) as TransactionQueryType[];

export function answerTransactionQuery(image: Image, type: TransactionQueryType, input: InputReader): OperationResult {
  switch (type) {
    case 'get_transaction': {
      const found = findTransaction(image, readTransactionalId(input));
      return { value: found === undefined ? undefined : described(image, found) };
    }
    case 'list_transactions':
      return { value: describeTransactions(image) };
    case 'pending_offsets':
      return { value: pendingOffsets(image, readGroupId(input)) };
    default:
      return unreachable(type);
  }
}

export function describeTransactions(image: Image): DescribedTransaction[] {
  const all = [...eachTransaction(image)].sort((a, b) => compareCodeUnits(a.transactionalId, b.transactionalId));
  return all.map((each) => described(image, each));
}

function described(image: Image, transaction: Transaction): DescribedTransaction {
  return isEnding(transaction) ? { ...transaction, ending: endingOf(image, transaction) } : transaction;
}

function pendingOffsets(image: Image, groupId: string): TransactionPartition[] {
  const pending: TransactionPartition[] = [];
  for (const transaction of listWithOffsets(image)) {
    for (const { offsets } of transaction.offsets.filter((each) => each.groupId === groupId)) {
      pending.push(...offsets.map(({ topic, partition }) => ({ topic, partition })));
    }
  }
  return pending;
}
