/** Calls to the transactions in the metadata, with Kafka's error codes. */
import type { ErrorValue } from '../../../errors.js';
import { ErrorCode, type ErrorNumber } from '../../../kafka/protocol/error-codes.js';
import type { RequestHeader } from '../../../kafka/protocol/frames.js';
import { initProducerId } from '../../../kafka/protocol/schemas/records.js';
import { addOffsetsToTxn, addPartitionsToTxn, endTxn } from '../../../kafka/protocol/schemas/transactions.js';
import type {
  AddToTransaction,
  BegunTransaction,
  TransactionOperationData,
  TransactionOperationValue,
} from '../../../metadata/transactions/operations.js';
import { idOf } from '../../../metadata/transactions/pending-offsets.js';
import type { DescribedTransaction } from '../../../metadata/transactions/queries.js';
import {
  isSameProducer,
  type ProducerEpoch,
  type TransactionPartition,
} from '../../../metadata/transactions/transaction.js';
import type { Broker } from '../../broker.js';
import { isWrongCoordinator } from './brokers.js';
import type { RequestContext } from './handler.js';
import { indexByPartition } from './partition-index.js';
import { onceEach } from './repeated-entries.js';

const ERRORS: Readonly<Partial<Record<ErrorValue['code'], ErrorNumber>>> = {
  ProducerFenced: ErrorCode.PRODUCER_FENCED,
  UnknownProducer: ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  InvalidTransaction: ErrorCode.INVALID_TXN_STATE,
  TransactionEnding: ErrorCode.CONCURRENT_TRANSACTIONS,
  TopicNotFound: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  PartitionNotFound: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  InvalidArgument: ErrorCode.INVALID_REQUEST,
  UnknownMember: ErrorCode.UNKNOWN_MEMBER_ID,
  IllegalGeneration: ErrorCode.ILLEGAL_GENERATION,
  StaleMemberEpoch: ErrorCode.STALE_MEMBER_EPOCH,
  RebalanceInProgress: ErrorCode.REBALANCE_IN_PROGRESS,
  GroupNotFound: ErrorCode.GROUP_ID_NOT_FOUND,
};

/** The first versions with PRODUCER_FENCED, by the key of their API. All other requests get INVALID_PRODUCER_EPOCH. */
const KNOWS_FENCING: ReadonlyMap<number, number> = new Map([
  [initProducerId.key, 4],
  [addPartitionsToTxn.key, 2],
  [addOffsetsToTxn.key, 2],
  [endTxn.key, 2],
]);

export const OFFSETS_TOPIC = '__consumer_offsets';

export function fencedErrorOf({ header: { apiKey, version } }: RequestContext): ErrorNumber {
  const isKnown = version >= (KNOWS_FENCING.get(apiKey) ?? Number.POSITIVE_INFINITY);
  return isKnown ? ErrorCode.PRODUCER_FENCED : ErrorCode.INVALID_PRODUCER_EPOCH;
}

/** The first checks of each request to the coordinator of a transactional id. */
export function coordinatorErrorOf(exchange: RequestContext, transactionalId: string): ErrorNumber {
  if (transactionalId === '') return ErrorCode.INVALID_REQUEST;
  return isWrongCoordinator(exchange, 'transactionalId', transactionalId) ? ErrorCode.NOT_COORDINATOR : ErrorCode.NONE;
}

/** `rule`: names a check of a group's member that only strict brokers make. */
export function proposeToTransaction<Type extends keyof TransactionOperationData>(
  exchange: RequestContext,
  operation: { readonly type: Type; readonly data: TransactionOperationData[Type] },
  done: (error: ErrorNumber, value: TransactionOperationValue[Type] | null, rule?: string) => void,
): void {
  exchange.broker.shell.callStore('propose', [operation], (result) => {
    if (!('error' in result)) done(ErrorCode.NONE, result.value.value as TransactionOperationValue[Type]);
    else {
      const error = ERRORS[result.error.code] ?? ErrorCode.COORDINATOR_NOT_AVAILABLE;
      const rule = result.error.details?.['rule'];
      done(
        error === ErrorCode.PRODUCER_FENCED ? fencedErrorOf(exchange) : error,
        null,
        typeof rule === 'string' ? rule : undefined,
      );
    }
  });
}

type Producer = ProducerEpoch & { readonly transactionalId: string };

export function addToTransaction(
  exchange: RequestContext,
  { transactionalId, producerId, producerEpoch }: Producer,
  added: Pick<AddToTransaction, 'partitions' | 'groupId'>,
  done: (error: ErrorNumber, begun: BegunTransaction | null) => void,
): void {
  const data = { transactionalId, producerId, producerEpoch, ...added };
  proposeToTransaction(exchange, { type: 'add_to_transaction', data }, (error, begun) => {
    if (begun !== null) exchange.broker.transactionEnds.watch(transactionalId, begun.timeoutMs);
    done(error, begun);
  });
}

export function readTransactions(
  broker: Broker,
  done: (error: ErrorNumber, found: readonly DescribedTransaction[]) => void,
): void {
  broker.shell.callStore('query', [{ type: 'list_transactions' }], (result) => {
    if ('error' in result) done(ErrorCode.COORDINATOR_NOT_AVAILABLE, []);
    else done(ErrorCode.NONE, result.value.value as DescribedTransaction[]);
  });
}

// ------------------------------------------------------------ the first batch of a transaction in a partition

/** The versions of Produce that know TRANSACTION_ABORTABLE, and in which the leader adds the partition (KIP-890). */
const KNOWS_ABORTABLE = 11;
export const LEADER_ADDS = 12;

/** The number of the transaction. */
type Confirmed = { readonly number: number } | ErrorNumber;

interface Question {
  readonly place: TransactionPartition;
  readonly done: (result: Confirmed) => void;
}

/** The partitions of a Produce request share one call to the metadata. */
const gathered = new WeakMap<RequestHeader, { readonly producer: Producer; readonly questions: Question[] }>();

/** Asks the metadata whether the producer's transaction has this partition, or adds it. */
export function confirmPartition(
  exchange: RequestContext,
  producer: Producer,
  place: TransactionPartition,
  done: (result: Confirmed) => void,
): void {
  const { broker, header } = exchange;
  const known = gathered.get(header);
  if (producer.transactionalId === '') done(ErrorCode.INVALID_REQUEST);
  else if (known === undefined) {
    const questions = [{ place, done }];
    gathered.set(header, { producer, questions });
    broker.deadlines.add(broker.shell.now(), () => {
      gathered.delete(header);
      (header.version >= LEADER_ADDS ? addAll : verifyAll)(exchange, producer, questions);
    });
  } else if (isSameProducer(producer, known.producer)) known.questions.push({ place, done });
  else done(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
}

function addAll(exchange: RequestContext, producer: Producer, questions: readonly Question[]): void {
  const partitions = onceEach(
    questions.map(({ place }) => place),
    idOf,
  );
  addToTransaction(exchange, producer, { partitions }, (error, begun) => {
    // Every client repeats its request after this error.
    const refusal = error === ErrorCode.COORDINATOR_NOT_AVAILABLE ? ErrorCode.NOT_ENOUGH_REPLICAS : error;
    for (const { done } of questions) done(begun ?? refusal);
  });
}

function verifyAll({ broker, header }: RequestContext, producer: Producer, questions: readonly Question[]): void {
  const { transactionalId, producerId, producerEpoch } = producer;
  broker.shell.callStore('query', [{ type: 'get_transaction', transactionalId }], (result) => {
    const found = 'error' in result ? 'failed' : (result.value.value as DescribedTransaction | undefined);
    const findPartition = indexByPartition(typeof found === 'object' ? found.partitions : []);
    const judge = ({ topic, partition }: TransactionPartition): Confirmed => {
      if (found === 'failed') return ErrorCode.NOT_ENOUGH_REPLICAS;
      if (found?.producerId !== producerId) return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
      if (found.producerEpoch !== producerEpoch) return ErrorCode.INVALID_PRODUCER_EPOCH;
      if (found.ending !== undefined) return ErrorCode.NOT_ENOUGH_REPLICAS;
      if (findPartition(topic, partition) !== undefined) return { number: found.number };
      return header.version >= KNOWS_ABORTABLE ? ErrorCode.TRANSACTION_ABORTABLE : ErrorCode.INVALID_TXN_STATE;
    };
    for (const { place, done } of questions) done(judge(place));
  });
}
