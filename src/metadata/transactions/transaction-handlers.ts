/**
 * The handler of each operation on transactions, by the rules of Kafka's transaction coordinator. Kafka keeps the
 * offsets of an open transaction with the group, and commits them by a marker. Here one operation decides the outcome
 * and commits the offsets.
 */
import { has } from '../../base/versions/rules.ts';
import { malformed, rejected, type OperationResult } from '../operation-result.ts';
import type { Refusal } from '../partitions/assignment.ts';
import { commitPending, readPendingCommit, refusePartition } from '../groups/commit.ts';
import { readGroupId } from '../groups/group-input.ts';
import type { ImageDraft } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import { MAX_PARTITIONS_PER_TRANSACTION, MAX_PRODUCER_EPOCH, MAX_TRANSACTIONS } from '../limits.ts';
import type { OperationContext, OperationHandler } from '../operation-handler.ts';
import { endingOf } from './ending.ts';
import { expireTransactionalIds, forgetExpiredIds } from './expiry.ts';
import type { TransactionOperationData } from './operations.ts';
import { idOf, withPending } from './pending-offsets.ts';
import { beginPending, commitNewest } from './pending-commits.ts';
import {
  changeTransaction,
  countTransactions,
  eachTransaction,
  findTransaction,
  putTransaction,
} from './transaction-image.ts';
import { readClaim, readPartitions, readTimeout, readTransactionalId } from './transaction-input.ts';
import {
  identityOf,
  isEnding,
  isSameProducer,
  type ProducerEpoch,
  type Transaction,
  type TransactionState,
} from './transaction.ts';
import { ageAt } from '../ages.ts';
import type { Draft } from '../update.ts';

export const TRANSACTION_HANDLERS: Readonly<Record<keyof TransactionOperationData, OperationHandler>> = {
  init_producer: initProducer,
  add_to_transaction: addToTransaction,
  add_offsets_to_transaction: addOffsetsToTransaction,
  end_transaction: endTransaction,
  abort_late_transaction: abortLateTransaction,
  complete_transaction: completeTransaction,
  expire_transactional_ids: expireTransactionalIds,
};

function initProducer(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationResult {
  const transactionalId = readTransactionalId(input, draft.rules);
  const timeoutMs = readTimeout(input, draft.rules);
  const unusedProducerId = input.integer('unusedProducerId', 0, Number.MAX_SAFE_INTEGER);
  const current = input.has('current') ? readClaim(input.nested('current'), draft.rules) : null;
  const abortsAny = has(draft.rules, 'kafkaProducerEpochs') && input.flag('abortsAny');
  if (input.problem !== undefined) return malformed(input.problem);
  const known = findTransaction(draft, transactionalId);
  if (known !== undefined) return renew(draft, known, { current, abortsAny, timeoutMs, unusedProducerId, timestamp });
  if (!makeRoom(draft, timestamp))
    return rejected(
      'Overloaded',
      `The cluster has reached its limit of ${MAX_TRANSACTIONS} transactional ids. Reuse an existing id.`,
    );
  const first = { producerId: unusedProducerId, producerEpoch: 0 };
  putTransaction(draft, { ...newTransaction(transactionalId, timestamp), ...first, timeoutMs });
  return { value: first };
}

interface Renewal {
  /** Null: a new producer starts, and fences its earlier instances. */
  readonly current: ProducerEpoch | null;
  readonly abortsAny: boolean;
  readonly timeoutMs: number;
  readonly unusedProducerId: number;
  readonly timestamp: number;
}

function renew(draft: ImageDraft, known: Transaction, renewal: Renewal): OperationResult {
  const { current, timeoutMs, unusedProducerId, timestamp } = renewal;
  if (has(draft.rules, 'kafkaProducerEpochs') && known.state === 'Ongoing') return abortToRenew(draft, known, renewal);
  const isRepeated = current !== null && isSameProducer(current, known.previous);
  if (current !== null && !isRepeated && !isSameProducer(current, known)) return producerFenced(known);
  // A producer that goes on after an error repeats its request, still under its old epoch.
  if (known.state === 'Ongoing') {
    changeTransaction(draft, known, (transaction) => {
      fence(transaction, draft.rules, timestamp);
      transaction.previous = current;
    });
  }
  if (known.state === 'Ongoing' || isEnding(known)) return { value: { ending: true } };
  const next = isRepeated ? identityOf(known) : nextEpoch(known, unusedProducerId);
  changeTransaction(draft, known, (transaction) => {
    Object.assign(transaction, next);
    transaction.previous = current;
    transaction.timeoutMs = timeoutMs;
    transaction.state = 'Empty';
    transaction.modifiedAt = timestamp;
  });
  return { value: next };
}

function abortToRenew(
  draft: ImageDraft,
  known: Transaction,
  { current, abortsAny, timestamp }: Renewal,
): OperationResult {
  if (current !== null && current.producerId !== known.producerId) return producerFenced(known);
  if (current !== null && current.producerEpoch !== known.producerEpoch && !abortsAny) {
    return rejected(
      'InvalidTransaction',
      `A newer producer has an open transaction with transactional id "${known.transactionalId}".`,
    );
  }
  changeTransaction(draft, known, (next) => fence(next, draft.rules, timestamp));
  return { value: { ending: true } };
}

function newTransaction(transactionalId: string, timestamp: number): Omit<Transaction, keyof ProducerEpoch> {
  return {
    transactionalId,
    previous: null,
    timeoutMs: 1,
    state: 'Empty',
    number: 0,
    startedAt: timestamp,
    modifiedAt: timestamp,
    partitions: [],
    offsets: [],
  };
}

/** Once there are too many transactional ids, removes the expired ones without waiting for the controller. */
function makeRoom(draft: ImageDraft, timestamp: number): boolean {
  const stored = draft.base.transactions.reduce((sum, { size }) => sum + size, 0);
  // This sum may be too high, but saves most calls from counting exactly.
  if (stored + draft.changedTransactions.size < MAX_TRANSACTIONS) return true;
  return countTransactions(draft) < MAX_TRANSACTIONS || forgetExpiredIds(draft, timestamp) > 0;
}

function addToTransaction(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationResult {
  const producer = readProducer(input, draft.rules);
  const added = readPartitions(input);
  const groupId = has(draft.rules, 'transactionGroups') && input.has('groupId') ? readGroupId(input) : null;
  if (input.problem !== undefined) return malformed(input.problem);
  const found = findWritable(draft, producer);
  if ('error' in found) return found;
  const refusal = added
    .map((topicPartition) => refusePartition(draft, topicPartition))
    .find((each) => each !== undefined);
  if (refusal !== undefined) return refusal;
  const { transaction } = found;
  const known = new Set(transaction.partitions.map(idOf));
  const partitions = [...transaction.partitions, ...added.filter((each) => !known.has(idOf(each)))];
  if (partitions.length > MAX_PARTITIONS_PER_TRANSACTION) {
    return rejected('Overloaded', `A transaction can have at most ${MAX_PARTITIONS_PER_TRANSACTION} partitions.`);
  }
  const addsGroup = groupId !== null && !hasGroup(transaction, groupId);
  const { number, timeoutMs } = changeTransaction(draft, transaction, (next) => {
    ensureOpen(next, draft.rules, timestamp);
    if (partitions.length > known.size) next.partitions = partitions;
    if (addsGroup) next.offsets = [...transaction.offsets, { groupId, offsets: [] }];
  });
  return { value: { number, timeoutMs } };
}

function hasGroup({ offsets }: Transaction, groupId: string): boolean {
  return offsets.some((each) => each.groupId === groupId);
}

function addOffsetsToTransaction(
  draft: ImageDraft,
  input: InputReader,
  { timestamp }: OperationContext,
): OperationResult {
  const producer = readProducer(input, draft.rules);
  const commit = readPendingCommit(draft, input, timestamp);
  const needsGroup = has(draft.rules, 'transactionGroups') && input.flag('needsGroup');
  if (input.problem !== undefined) return malformed(input.problem);
  const found = findWritable(draft, producer);
  if ('error' in found) return found;
  const { transaction } = found;
  if (needsGroup && !hasGroup(transaction, readGroupId(input))) {
    return rejected(
      'InvalidTransaction',
      `Group "${readGroupId(input)}" has not been added to the transaction of "${producer.transactionalId}". Send AddOffsetsToTxn first.`,
    );
  }
  if ('error' in commit) return commit;
  const added = has(draft.rules, 'kafkaPendingOffsets') ? beginPending(draft, commit, timestamp) : commit;
  changeTransaction(draft, transaction, (next) => {
    ensureOpen(next, draft.rules, timestamp);
    next.offsets = withPending(transaction.offsets, added);
  });
  return { value: commit.refused.length === 0 ? null : commit.refused };
}

function endTransaction(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationResult {
  const producer = readProducer(input, draft.rules);
  const commits = input.flag('commits');
  const raisesEpoch = input.flag('raisesEpoch');
  const number = readEndedNumber(draft, input);
  const unusedProducerId = input.integer('unusedProducerId', 0, Number.MAX_SAFE_INTEGER);
  if (input.problem !== undefined) return malformed(input.problem);
  const known = findTransaction(draft, producer.transactionalId);
  if (known === undefined) return unknownProducer(producer.transactionalId);
  const state = commits ? 'PrepareCommit' : 'PrepareAbort';
  const hasEnded = raisesEpoch ? isEpochBefore(draft, known, producer) : isSameProducer(producer, known);
  if (hasEnded && hasOutcome(known, state)) return { value: endingOf(draft, known) };
  const refusal = refuseEnder(draft, known, producer, hasEnded) ?? refuseEnd(known, number, raisesEpoch && !commits);
  if (refusal !== undefined) return refusal;
  if (commits) commitOffsets(draft, known, timestamp);
  const ended = changeTransaction(draft, known, (next) => {
    if (raisesEpoch) {
      Object.assign(next, nextEpoch(known, unusedProducerId));
      next.previous = identityOf(known);
    }
    next.state = state;
    next.offsets = [];
    next.startedAt = startOf(draft, known, timestamp);
    next.modifiedAt = timestamp;
  });
  return { value: endingOf(draft, ended) };
}

/** Null: whichever transaction is open. */
function readEndedNumber({ rules }: ImageDraft, input: InputReader): number | null {
  const isNumbered = has(rules, 'numberedTransactionEnds') && input.has('number');
  return isNumbered ? input.integer('number', 0, Number.MAX_SAFE_INTEGER) : null;
}

function hasOutcome(known: Transaction, state: TransactionState): boolean {
  return known.state === state || known.state === completed(state);
}

/**
 * The start of the transaction that is ending. An abort without an open transaction counts as a transaction of its own.
 */
function startOf({ rules }: ImageDraft, known: Transaction, timestamp: number): number {
  return has(rules, 'kafkaTransactionEnds') && known.state !== 'Ongoing' ? timestamp : known.startedAt;
}

/** Whether the end of this producer's last transaction may have raised the epoch. Kafka only compares the numbers. */
function isEpochBefore({ rules }: ImageDraft, known: Transaction, given: ProducerEpoch): boolean {
  if (isSameProducer(given, known.previous)) return true;
  const next = { ...given, producerEpoch: given.producerEpoch + 1 };
  return has(rules, 'kafkaProducerEpochs') && next.producerEpoch < MAX_PRODUCER_EPOCH && isSameProducer(next, known);
}

/**
 * Refuses a producer that may not end the transaction. One that asks for the opposite outcome of its last transaction
 * does not count as fenced.
 */
function refuseEnder({ rules }: ImageDraft, known: Transaction, given: ProducerEpoch, hasEnded: boolean): Refusal {
  if (!has(rules, 'kafkaTransactionEnds') || !hasEnded || known.state === 'Empty' || known.state === 'Ongoing')
    return refuseProducer(known, given);
  return rejected(
    'InvalidTransaction',
    `The last transaction of "${known.transactionalId}" already has the opposite outcome. Its state is ${known.state}.`,
  );
}

function commitOffsets(draft: ImageDraft, transaction: Transaction, timestamp: number): void {
  for (const { groupId, offsets } of transaction.offsets) {
    const known = offsets.filter((each) => refusePartition(draft, each) === undefined);
    if (has(draft.rules, 'kafkaPendingOffsets')) commitNewest(draft, { groupId, offsets: known }, timestamp);
    else commitPending(draft, groupId, known, timestamp);
  }
}

/**
 * `mayBeEmpty`: with per-transaction epoch bumps, a client may abort before it has written anything, to get the next
 * epoch.
 */
function refuseEnd(known: Transaction, number: number | null, mayBeEmpty: boolean): Refusal {
  if (number !== null && number !== known.number)
    return rejected('InvalidTransaction', `Transaction ${number} of "${known.transactionalId}" is not open.`);
  if (known.state === 'Ongoing' || (mayBeEmpty && !isEnding(known))) return undefined;
  return rejected('InvalidTransaction', `Transactional id "${known.transactionalId}" has no open transaction.`);
}

function completed(state: TransactionState): TransactionState {
  return state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort';
}

function abortLateTransaction(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationResult {
  const found = readNumbered(draft, input);
  if ('error' in found) return found;
  const { transaction } = found;
  if (transaction !== null && isLate(draft, transaction, timestamp))
    changeTransaction(draft, transaction, (next) => fence(next, draft.rules, timestamp));
  return { value: null };
}

/** Returns the transactional ids of the aborted transactions. */
export function abortLateTransactions(draft: ImageDraft, timestamp: number): string[] {
  const late = [...eachTransaction(draft)].filter((transaction) => isLate(draft, transaction, timestamp));
  for (const transaction of late) changeTransaction(draft, transaction, (next) => fence(next, draft.rules, timestamp));
  return late.map(({ transactionalId }) => transactionalId).sort();
}

function isLate(draft: ImageDraft, { state, startedAt, timeoutMs }: Transaction, timestamp: number): boolean {
  return state === 'Ongoing' && ageAt(draft, startedAt, timestamp) >= timeoutMs;
}

function completeTransaction(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationResult {
  const found = readNumbered(draft, input);
  if ('error' in found) return found;
  const { transaction } = found;
  if (transaction !== null && isEnding(transaction)) {
    changeTransaction(draft, transaction, (next) => {
      next.state = completed(transaction.state);
      next.partitions = [];
      next.modifiedAt = timestamp;
    });
  }
  return { value: null };
}

/** Null: the transactional id has begun another transaction since. */
function readNumbered(
  draft: ImageDraft,
  input: InputReader,
): { readonly transaction: Transaction | null } | NonNullable<Refusal> {
  const transactionalId = readTransactionalId(input, draft.rules);
  const number = input.integer('number', 0, Number.MAX_SAFE_INTEGER);
  if (input.problem !== undefined) return malformed(input.problem);
  const transaction = findTransaction(draft, transactionalId);
  return { transaction: transaction?.number === number ? transaction : null };
}

interface Producer extends ProducerEpoch {
  readonly transactionalId: string;
}

function readProducer(input: InputReader, rules: number): Producer {
  return { transactionalId: readTransactionalId(input, rules), ...readClaim(input, rules) };
}

/** The record of this producer, if it has an open transaction or may begin one. */
function findWritable(
  draft: ImageDraft,
  producer: Producer,
): { readonly transaction: Transaction } | NonNullable<Refusal> {
  const known = findTransaction(draft, producer.transactionalId);
  if (known === undefined) return unknownProducer(producer.transactionalId);
  const refusal = refuseProducer(known, producer);
  if (refusal !== undefined) return refusal;
  if (isEnding(known)) {
    return rejected(
      'TransactionEnding',
      `The last transaction of "${producer.transactionalId}" is still ending. Try again.`,
    );
  }
  return { transaction: known };
}

/** Begins a transaction, unless one is open. */
function ensureOpen(transaction: Draft<Transaction>, rules: number, timestamp: number): void {
  if (transaction.state === 'Ongoing') return;
  // Markers use the previous producer id as long as it is remembered.
  if (has(rules, 'kafkaProducerEpochs') && transaction.previous?.producerId !== transaction.producerId)
    transaction.previous = null;
  transaction.state = 'Ongoing';
  transaction.number += 1;
  transaction.startedAt = timestamp;
  transaction.modifiedAt = timestamp;
}

function refuseProducer(known: Transaction, given: ProducerEpoch): Refusal {
  if (isSameProducer(given, known)) return undefined;
  const isKnown = given.producerId === known.producerId || given.producerId === known.previous?.producerId;
  if (!isKnown) return unknownProducer(known.transactionalId);
  return producerFenced(known);
}

function producerFenced({ transactionalId }: Transaction): NonNullable<Refusal> {
  return rejected(
    'ProducerFenced',
    `A newer producer uses the transactional id "${transactionalId}". Close this producer.`,
  );
}

function unknownProducer(transactionalId: string): NonNullable<Refusal> {
  return rejected('UnknownProducer', `The transactional id "${transactionalId}" does not belong to this producer.`);
}

/**
 * Aborts the transaction under the next epoch, so that its producer cannot write any more. Since rules version 11, that
 * producer may ask for the new epoch until another producer has started.
 */
function fence(transaction: Draft<Transaction>, rules: number, timestamp: number): void {
  const mayAsk = has(rules, 'kafkaProducerEpochs') && transaction.producerEpoch + 1 < MAX_PRODUCER_EPOCH;
  transaction.previous = mayAsk ? identityOf(transaction) : null;
  transaction.producerEpoch += 1;
  transaction.state = 'PrepareAbort';
  transaction.offsets = [];
  transaction.modifiedAt = timestamp;
}

/**
 * The producer's next epoch. The highest is reserved for fencing, so after the one before it, the producer gets a new
 * producer id.
 */
function nextEpoch({ producerId, producerEpoch }: ProducerEpoch, unusedProducerId: number): ProducerEpoch {
  return producerEpoch + 1 < MAX_PRODUCER_EPOCH
    ? { producerId, producerEpoch: producerEpoch + 1 }
    : { producerId: unusedProducerId, producerEpoch: 0 };
}
