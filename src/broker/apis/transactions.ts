/**
 * Transactions of producers. Their state is part of the replicated metadata, so every broker can coordinate every
 * transaction.
 */
import type { ErrorValue } from '../../errors.js';
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { initProducerId } from '../../kafka/protocol/schemas/records.js';
import type {
  addOffsetsToTxn,
  addPartitionsToTxn,
  describeTransactions,
  endTxn,
  listTransactions,
  txnOffsetCommit,
} from '../../kafka/protocol/schemas/transactions.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import type { RequestHeader } from '../../kafka/protocol/frames.js';
import { MAX_TRANSACTION_TIMEOUT_MS, MAX_TRANSACTIONAL_ID_LENGTH } from '../../metadata/limits.js';
import type {
  BegunTransaction,
  TransactionOperationData,
  TransactionOperationValue,
} from '../../metadata/transactions/operations.js';
import type { DescribedTransaction } from '../../metadata/transactions/queries.js';
import type { ProducerEpoch, TransactionPartition, TransactionState } from '../../metadata/transactions/transaction.js';
import type { Broker } from '../broker.js';
import { readCommit } from './committed-offsets.js';
import type { Exchange } from './exchange.js';
import { isListedBy } from './groups.js';
import { indexByPartition, type PartitionIndex } from './partition-index.js';
import { groupBy } from './repeated-entries.js';

type Answered<Of> = Exchange<RequestOf<Of>, ResponseOf<Of>>;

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

function propose<Type extends keyof TransactionOperationData>(
  { broker, header }: Pick<Exchange<unknown, never>, 'broker' | 'header'>,
  operation: { readonly type: Type; readonly data: TransactionOperationData[Type] },
  done: (error: ErrorNumber, value: TransactionOperationValue[Type] | null) => void,
): void {
  broker.shell.callStore('propose', [operation], (answer) => {
    if (!('error' in answer)) done(ErrorCode.NONE, answer.value.value as TransactionOperationValue[Type]);
    else {
      const error = ERRORS[answer.error.code] ?? ErrorCode.COORDINATOR_NOT_AVAILABLE;
      const since = operation.type === 'init_producer' ? INIT_KNOWS_FENCING : KNOWS_FENCING;
      const isUnknown = error === ErrorCode.PRODUCER_FENCED && header.version < since;
      done(isUnknown ? ErrorCode.INVALID_PRODUCER_EPOCH : error, null);
    }
  });
}

/** A producer with a transactional id begins: its earlier lives are fenced, and what they left open is aborted. */
export function answerInitTransactions(exchange: Answered<typeof initProducerId>): void {
  const { broker, asked, answer } = exchange;
  const { transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch } = asked;
  const refuse = (errorCode: ErrorNumber): void => {
    answer({ errorCode, producerId: -1, producerEpoch: -1 });
  };
  const unusedProducerId = broker.takeProducerId();
  if (transactionalId === null || transactionalId === '') refuse(ErrorCode.INVALID_REQUEST);
  else if (timeoutMs <= 0 || timeoutMs > MAX_TRANSACTION_TIMEOUT_MS) refuse(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
  else if (unusedProducerId === null) refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  else {
    const current = producerId === -1 ? {} : { current: { producerId, producerEpoch } };
    const data = { transactionalId, timeoutMs, unusedProducerId, ...current };
    propose(exchange, { type: 'init_producer', data }, (errorCode, next) => {
      if (next === null) refuse(errorCode);
      else if ('producerId' in next) answer({ errorCode, ...next });
      else {
        broker.transactionEnds.take(transactionalId);
        refuse(ErrorCode.CONCURRENT_TRANSACTIONS);
      }
    });
  }
}

export function answerAddPartitionsToTxn(exchange: Answered<typeof addPartitionsToTxn>): void {
  const { asked, answer } = exchange;
  const { topics, ...producer } = asked;
  const { image } = exchange.broker;
  const partitions = topics.flatMap((each) =>
    [...new Set(each.partitions)].map((partition) => ({ topic: each.name, partition })),
  );
  const done = (error: ErrorNumber): void => {
    const errorOf = (topic: string, partition: number): ErrorNumber => {
      if (error !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return error;
      return image.findPartition(topic, partition) === undefined ? error : ErrorCode.OPERATION_NOT_ATTEMPTED;
    };
    const results = topics.map(({ name, partitions: numbers }) => ({
      name,
      resultsByPartition: numbers.map((partitionIndex) => ({
        partitionIndex,
        partitionErrorCode: errorOf(name, partitionIndex),
      })),
    }));
    answer({ results });
  };
  const isMissing = partitions.some(({ topic, partition }) => image.findPartition(topic, partition) === undefined);
  if (isMissing) done(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  else add(exchange, producer, partitions, done);
}

type Producer = ProducerEpoch & { readonly transactionalId: string };

function add(
  exchange: Pick<Exchange<unknown, never>, 'broker' | 'header'>,
  { transactionalId, producerId, producerEpoch }: Producer,
  partitions: readonly TransactionPartition[],
  done: (error: ErrorNumber, begun: BegunTransaction | null) => void,
): void {
  const data = { transactionalId, producerId, producerEpoch, partitions };
  propose(exchange, { type: 'add_to_transaction', data }, (error, begun) => {
    if (begun !== null) exchange.broker.transactionEnds.watch(transactionalId, begun.timeoutMs);
    done(error, begun);
  });
}

/** The offsets themselves follow in another request. */
export function answerAddOffsetsToTxn(exchange: Answered<typeof addOffsetsToTxn>): void {
  add(exchange, exchange.asked, [], (errorCode) => {
    exchange.answer({ errorCode });
  });
}

export function answerTxnOffsetCommit(exchange: Answered<typeof txnOffsetCommit>): void {
  const { asked, answer, broker } = exchange;
  const { transactionalId, producerId, producerEpoch, groupId, memberId, generationId: generation, topics } = asked;
  const named = topics.map((topic) => ({ ...topic, topicId: NO_UUID }));
  const { offsets, resultsOf } = readCommit(broker, named);
  if (offsets.length === 0) {
    answer({ topics: resultsOf(ErrorCode.NONE, []) });
    return;
  }
  const data = { transactionalId, producerId, producerEpoch, groupId, memberId, generation, offsets };
  propose(exchange, { type: 'add_offsets_to_transaction', data }, (error, refused) => {
    // It may have begun the transaction.
    if (error === ErrorCode.NONE) broker.transactionEnds.watchOnce(transactionalId);
    answer({ topics: resultsOf(error, refused ?? []) });
  });
}

/** Since this version, the producer gets its next epoch with each transaction (KIP-890). */
const RAISES_EPOCHS = 5;

/** Answers once all partitions have the outcome, so that a consumer that reads afterwards sees it. */
export function answerEndTxn(exchange: Answered<typeof endTxn>): void {
  const { asked, answer, broker, header } = exchange;
  const { transactionalId, producerId, producerEpoch, committed: commits } = asked;
  const unusedProducerId = broker.takeProducerId();
  if (unusedProducerId === null) {
    answer({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE });
    return;
  }
  const raisesEpoch = header.version >= RAISES_EPOCHS;
  const data = { transactionalId, producerId, producerEpoch, commits, raisesEpoch, unusedProducerId };
  propose(exchange, { type: 'end_transaction', data }, (errorCode, ending) => {
    if (ending === null) answer({ errorCode });
    else {
      const next = { producerId: ending.producerId, producerEpoch: ending.producerEpoch };
      broker.transactionEnds.finish(transactionalId, ending, () => {
        answer({ errorCode, ...next });
      });
    }
  });
}

/** Since this version of Produce, the leader adds the partition to the transaction (KIP-890). */
const LEADER_ADDS = 12;

/**
 * Asks the metadata whether the producer's transaction has this partition, or adds it. `done` receives the number of
 * the transaction.
 */
export function confirmPartition(
  exchange: Pick<Exchange<unknown, never>, 'broker' | 'header'>,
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
    add(exchange, producer, [place], (error, begun) => {
      done(begun ?? error);
    });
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
function readTransaction(
  { broker, header }: Pick<Exchange<unknown, never>, 'broker' | 'header'>,
  transactionalId: string,
  read: TransactionReader,
): void {
  const readers = waitingReaders.get(header) ?? [];
  readers.push(read);
  if (readers.length > 1) return;
  waitingReaders.set(header, readers);
  broker.shell.callStore('query', [{ type: 'get_transaction', transactionalId }], (answer) => {
    waitingReaders.delete(header);
    const found = 'error' in answer ? 'failed' : (answer.value.value as DescribedTransaction | undefined);
    const findPartition = indexByPartition(typeof found === 'object' ? found.partitions : []);
    for (const reader of readers) reader(found, findPartition);
  });
}

/** Under Kafka's names. */
const STATES: Readonly<Record<TransactionState, string>> = {
  Empty: 'Empty',
  Ongoing: 'Ongoing',
  PrepareCommit: 'PrepareCommit',
  PrepareAbort: 'PrepareAbort',
  CompleteCommit: 'CompleteCommit',
  CompleteAbort: 'CompleteAbort',
};

/** Clients ask all brokers, so each lists only those that they would find at it. */
export function answerListTransactions({ broker, asked, answer }: Answered<typeof listTransactions>): void {
  const { stateFilters, producerIdFilters, durationFilter } = asked;
  const [states, producers] = [new Set(stateFilters), new Set(producerIdFilters)];
  const known = new Set(Object.values(STATES));
  const unknownStateFilters = stateFilters.filter((state) => !known.has(state));
  readTransactions(broker, (errorCode, found) => {
    const now = broker.shell.unixMs();
    const own = found.filter(({ transactionalId }) => isListedBy(broker, transactionalId));
    const wanted = own.filter(({ state, producerId, startedAt }) => {
      const isState = stateFilters.length === 0 || states.has(STATES[state]);
      const isProducer = producerIdFilters.length === 0 || producers.has(producerId);
      return isState && isProducer && (durationFilter < 0 || now - startedAt > durationFilter);
    });
    const transactionStates = wanted.map(({ transactionalId, producerId, state }) => {
      return { transactionalId, producerId, transactionState: STATES[state] };
    });
    answer({ errorCode, unknownStateFilters, transactionStates });
  });
}

export function answerDescribeTransactions({ broker, asked, answer }: Answered<typeof describeTransactions>): void {
  readTransactions(broker, (error, found) => {
    const byId = new Map(found.map((each) => [each.transactionalId, each]));
    const transactionStates = [...new Set(asked.transactionalIds)].map((transactionalId) => {
      const transaction = byId.get(transactionalId);
      if (transaction !== undefined) return describe(transaction);
      const errorCode = error === ErrorCode.NONE ? ErrorCode.TRANSACTIONAL_ID_NOT_FOUND : error;
      return { ...NO_TRANSACTION, errorCode, transactionalId };
    });
    answer({ transactionStates });
  });
}

type TransactionAnswer = ResponseOf<typeof describeTransactions>['transactionStates'][number];

const NO_TRANSACTION = {
  transactionState: '',
  transactionTimeoutMs: 0,
  transactionStartTimeMs: 0,
  producerId: 0,
  producerEpoch: 0,
  topics: [],
};

function describe(transaction: DescribedTransaction): TransactionAnswer {
  const { transactionalId, state, timeoutMs, startedAt, producerId, producerEpoch, partitions } = transaction;
  const byTopic = groupBy(partitions, ({ topic }) => topic);
  return {
    errorCode: ErrorCode.NONE,
    transactionalId,
    transactionState: STATES[state],
    transactionTimeoutMs: timeoutMs,
    transactionStartTimeMs: state === 'Ongoing' ? startedAt : -1,
    producerId,
    producerEpoch,
    topics: Array.from(byTopic, ([topic, own]) => ({ topic, partitions: own.map(({ partition }) => partition) })),
  };
}

function readTransactions(
  broker: Broker,
  done: (error: ErrorNumber, found: readonly DescribedTransaction[]) => void,
): void {
  broker.shell.callStore('query', [{ type: 'list_transactions' }], (answer) => {
    if ('error' in answer) done(ErrorCode.COORDINATOR_NOT_AVAILABLE, []);
    else done(ErrorCode.NONE, answer.value.value as DescribedTransaction[]);
  });
}
