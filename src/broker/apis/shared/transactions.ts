/** Calls to the transactions in the metadata, with Kafka's error codes. */
import type { ErrorValue } from '../../../errors.js';
import { ErrorCode, type ErrorNumber } from '../../../kafka/protocol/error-codes.js';
import type { RequestHeader } from '../../../kafka/protocol/frames.js';
import { MAX_TRANSACTIONAL_ID_LENGTH } from '../../../metadata/limits.js';
import type {
  BegunTransaction,
  TransactionOperationData,
  TransactionOperationValue,
} from '../../../metadata/transactions/operations.js';
import type { DescribedTransaction } from '../../../metadata/transactions/queries.js';
import type { ProducerEpoch, TransactionPartition } from '../../../metadata/transactions/transaction.js';
import type { Broker } from '../../broker.js';
import type { RequestContext } from './handler.js';
import { indexByPartition, type PartitionIndex } from './partition-index.js';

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
  RebalanceInProgress: ErrorCode.REBALANCE_IN_PROGRESS,
  GroupNotFound: ErrorCode.ILLEGAL_GENERATION,
};

/** PRODUCER_FENCED exists since these versions. Older clients get INVALID_PRODUCER_EPOCH. */
const KNOWS_FENCING = 2;
const INIT_KNOWS_FENCING = 4;

export function proposeToTransaction<Type extends keyof TransactionOperationData>(
  { broker, header }: RequestContext,
  operation: { readonly type: Type; readonly data: TransactionOperationData[Type] },
  done: (error: ErrorNumber, value: TransactionOperationValue[Type] | null) => void,
): void {
  broker.shell.callStore('propose', [operation], (result) => {
    if (!('error' in result)) done(ErrorCode.NONE, result.value.value as TransactionOperationValue[Type]);
    else {
      const error = ERRORS[result.error.code] ?? ErrorCode.COORDINATOR_NOT_AVAILABLE;
      const since = operation.type === 'init_producer' ? INIT_KNOWS_FENCING : KNOWS_FENCING;
      const isUnknown = error === ErrorCode.PRODUCER_FENCED && header.version < since;
      done(isUnknown ? ErrorCode.INVALID_PRODUCER_EPOCH : error, null);
    }
  });
}

type Producer = ProducerEpoch & { readonly transactionalId: string };

export function addToTransaction(
  exchange: RequestContext,
  { transactionalId, producerId, producerEpoch }: Producer,
  partitions: readonly TransactionPartition[],
  done: (error: ErrorNumber, begun: BegunTransaction | null) => void,
): void {
  const data = { transactionalId, producerId, producerEpoch, partitions };
  proposeToTransaction(exchange, { type: 'add_to_transaction', data }, (error, begun) => {
    if (begun !== null) exchange.broker.transactionEnds.watch(transactionalId, begun.timeoutMs);
    done(error, begun);
  });
}

/** Since this version of Produce, the leader adds the partition to the transaction (KIP-890). */
const LEADER_ADDS = 12;

/**
 * Asks the metadata whether the producer's transaction has this partition, or adds it. `done` receives the number of
 * the transaction.
 */
export function confirmPartition(
  exchange: RequestContext,
  producer: Producer,
  place: TransactionPartition,
  done: (result: { readonly number: number } | ErrorNumber) => void,
): void {
  // The store would refuse such an id too, but only after receiving a copy for each partition. A character may take two
  // code units.
  if (producer.transactionalId.length > 2 * MAX_TRANSACTIONAL_ID_LENGTH) {
    done(ErrorCode.INVALID_REQUEST);
    return;
  }
  if (exchange.header.version >= LEADER_ADDS) {
    addToTransaction(exchange, producer, [place], (error, begun) => done(begun ?? error));
    return;
  }
  const { transactionalId, producerId, producerEpoch } = producer;
  readTransaction(exchange, transactionalId, (found, findPartition) => {
    if (found === 'failed') {
      done(ErrorCode.NOT_ENOUGH_REPLICAS); // makes every client repeat the request
      return;
    }
    if (found?.producerId !== producerId) done(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    else if (found.producerEpoch !== producerEpoch) done(ErrorCode.INVALID_PRODUCER_EPOCH);
    else {
      const has = findPartition(place.topic, place.partition) !== undefined;
      done(found.state === 'Ongoing' && has ? { number: found.number } : ErrorCode.INVALID_TXN_STATE);
    }
  });
}

type TransactionReader = (found: DescribedTransaction | undefined | 'failed', findPartition: PartitionIndex) => void;

/** The partitions of each Produce request that wait for the description of its transaction. */
const waitingReaders = new WeakMap<RequestHeader, TransactionReader[]>();

/** The description lists every partition of the transaction, so all partitions of a request share one query. */
function readTransaction({ broker, header }: RequestContext, transactionalId: string, read: TransactionReader): void {
  const readers = waitingReaders.get(header) ?? [];
  readers.push(read);
  if (readers.length > 1) return;
  waitingReaders.set(header, readers);
  broker.shell.callStore('query', [{ type: 'get_transaction', transactionalId }], (result) => {
    waitingReaders.delete(header);
    const found = 'error' in result ? 'failed' : (result.value.value as DescribedTransaction | undefined);
    const findPartition = indexByPartition(typeof found === 'object' ? found.partitions : []);
    for (const reader of readers) reader(found, findPartition);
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
