/**
 * AddPartitionsToTxn: adds all listed partitions to a transaction, or none. The client must be allowed to write to
 * each, or from version 4 on to act as a broker.
 */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { addPartitionsToTxn } from '../../protocol/schemas/transactions.ts';
import type { DescribedTransaction } from '../../../metadata/transactions/queries.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler, type Exchange } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';
import { mergeTopics } from './shared/repeated-entries.ts';
import { addToTransaction, coordinatorErrorOf, readTransactions } from './shared/transactions.ts';

type Addition = RequestOf<typeof addPartitionsToTxn>['transactions'][number];
type Results = ResponseOf<typeof addPartitionsToTxn>['results'];
type ErrorOf = (topic: string, partition: number) => number;

const FOR_BROKERS = 4;

export const addPartitionsToTxnHandler = defineHandler({
  api: addPartitionsToTxn,
  authorize: ({ transactionalId, transactions }, access) =>
    transactions.length > 0
      ? access.cluster(Operation.ClusterAction)
      : access.transactionalId(Operation.Write, transactionalId),
  errorResponse: (request, errorCode) => ({ errorCode, results: resultsWith(request, () => errorCode) }),
  handle(exchange) {
    const { broker, header, request, respond } = exchange;
    if (header.version < FOR_BROKERS) {
      add(exchange, { ...request, verifyOnly: false }, new Map(), (results) => respond({ results }));
      return;
    }
    readTransactions(broker, (errorCode, found) => {
      const known = new Map(found.map((each) => [each.transactionalId, each]));
      const addOne = (
        each: Addition,
        done: (result: { transactionalId: string; topicResults: Results }) => void,
      ): void =>
        add(exchange, each, known, (topicResults) => done({ transactionalId: each.transactionalId, topicResults }));
      mapConcurrently(errorCode === ErrorCode.NONE ? request.transactions : [], addOne, (resultsByTransaction) =>
        respond({ errorCode, resultsByTransaction, results: [] }),
      );
    });
  },
});

/** `known`: the current transactions, for a request that only verifies partitions. */
function add(
  exchange: Exchange<typeof addPartitionsToTxn>,
  addition: Addition,
  known: ReadonlyMap<string, DescribedTransaction>,
  done: (results: Results) => void,
): void {
  const { broker, access, header } = exchange;
  const topics = mergeTopics(addition.topics.map(({ name, partitions }) => ({ name, partitionIndexes: partitions })))
    .map(({ name, partitionIndexes }) => ({ name, partitions: partitionIndexes }))
    .filter(({ partitions }) => partitions.length > 0);
  const partitions = topics.flatMap((each) => each.partitions.map((partition) => ({ topic: each.name, partition })));
  const errorOf = (topic: string, partition: number): ErrorNumber => {
    if (broker.offsetsTopic.isNamed(topic)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    const refusal = header.version < FOR_BROKERS ? access.topic(Operation.Write, topic) : ErrorCode.NONE;
    const isKnown = broker.image.findPartition(topic, partition) !== undefined;
    return refusal || (isKnown ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  };
  if (partitions.some(({ topic, partition }) => errorOf(topic, partition))) {
    done(resultsWith({ topics }, (...partition) => errorOf(...partition) || ErrorCode.OPERATION_NOT_ATTEMPTED));
    return;
  }
  const finish = (error: ErrorNumber): void => done(resultsWith(addition, () => error));
  const refusal = coordinatorErrorOf(exchange, addition.transactionalId);
  if (refusal !== ErrorCode.NONE) finish(refusal);
  else if (addition.verifyOnly) done(resultsWith({ topics }, verifier(addition, known.get(addition.transactionalId))));
  else addToTransaction(exchange, addition, { partitions }, finish);
}

function verifier({ producerId, producerEpoch }: Addition, transaction: DescribedTransaction | undefined): ErrorOf {
  if (transaction?.producerId !== producerId) return () => ErrorCode.INVALID_PRODUCER_ID_MAPPING;
  if (transaction.producerEpoch !== producerEpoch) return () => ErrorCode.PRODUCER_FENCED;
  if (transaction.state.startsWith('Prepare')) return () => ErrorCode.CONCURRENT_TRANSACTIONS;
  const added = new Set(transaction.partitions.map(({ topic, partition }) => `${partition} ${topic}`));
  return (topic, partition) => (added.has(`${partition} ${topic}`) ? ErrorCode.NONE : ErrorCode.TRANSACTION_ABORTABLE);
}

function resultsWith({ topics }: Pick<Addition, 'topics'>, errorOf: ErrorOf): Results {
  return topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((index) => ({
      partitionIndex: index,
      partitionErrorCode: errorOf(name, index),
    })),
  }));
}
