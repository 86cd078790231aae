/** Reads and changes the transactions of an image, or of a batch on top of one. */
import { compareCodeUnits } from '../code-units.ts';
import type { Image, ImageDraft, ReadableImage } from '../image.ts';
import { isDraft, transactionBucket } from '../image.ts';
import type { Transaction } from './transaction.ts';
import { frozen, update, type Draft } from '../update.ts';

export function findTransaction(image: ReadableImage, transactionalId: string): Transaction | undefined {
  if (!isDraft(image)) return image.transactions[transactionBucket(transactionalId)]?.get(transactionalId);
  const changed = image.changedTransactions.get(transactionalId);
  return changed === undefined ? findTransaction(image.base, transactionalId) : (changed ?? undefined);
}

/** In no particular order. */
export function* eachTransaction(image: ReadableImage): Generator<Transaction, void, void> {
  const { base, changedTransactions } = isDraft(image) ? image : { base: image, changedTransactions: NO_CHANGES };
  for (const bucket of base.transactions) {
    for (const [id, transaction] of bucket) if (!changedTransactions.has(id)) yield transaction;
  }
  for (const transaction of changedTransactions.values()) if (transaction !== null) yield transaction;
}

export function countTransactions({ base, changedTransactions }: ImageDraft): number {
  let count = base.transactions.reduce((sum, { size }) => sum + size, 0);
  for (const [id, transaction] of changedTransactions) {
    count += Number(transaction !== null) - Number(findTransaction(base, id) !== undefined);
  }
  return count;
}

/** Buckets never change, so each is searched once. */
const withOffsetsIn = new WeakMap<Image['transactions'][number], readonly Transaction[]>();

/** The few transactions that have pending offsets, sorted by id. */
export function listWithOffsets(image: ReadableImage): Transaction[] {
  const { base, changedTransactions } = isDraft(image) ? image : { base: image, changedTransactions: NO_CHANGES };
  const hasOffsets = (each: Transaction | null): each is Transaction => each !== null && each.offsets.length > 0;
  const found = [...changedTransactions.values()].filter(hasOffsets);
  for (const bucket of base.transactions) {
    if (bucket.size === 0) continue;
    const stored = withOffsetsIn.getOrInsertComputed(bucket, () => [...bucket.values()].filter(hasOffsets));
    for (const each of stored) if (!changedTransactions.has(each.transactionalId)) found.push(each);
  }
  return found.sort((one, other) => compareCodeUnits(one.transactionalId, other.transactionalId));
}

const NO_CHANGES: ReadonlyMap<string, Transaction | null> = new Map();

export function putTransaction(draft: ImageDraft, transaction: Transaction): void {
  draft.changedTransactions.set(transaction.transactionalId, frozen(transaction));
  for (const { groupId } of transaction.offsets) draft.groupsWithPendingOffsets.push(groupId);
}

/** Updates and stores a transaction, and returns the new record. */
export function changeTransaction(
  draft: ImageDraft,
  known: Transaction,
  recipe: (transaction: Draft<Transaction>) => void,
): Transaction {
  const next = update(known, recipe);
  if (next !== findTransaction(draft, next.transactionalId)) putTransaction(draft, next);
  return next;
}
