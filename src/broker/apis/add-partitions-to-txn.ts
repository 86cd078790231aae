/** AddPartitionsToTxn: adds all listed partitions to a transaction, or none. The client must be allowed to write to each. */
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { addPartitionsToTxn } from '../../kafka/protocol/schemas/transactions.js';
import { Operation } from '../security/access-rules.js';
import { defineHandler } from './shared/handler.js';
import { mergeTopics } from './shared/repeated-entries.js';
import { addToTransaction, coordinatorErrorOf } from './shared/transactions.js';

export const addPartitionsToTxnHandler = defineHandler({
  api: addPartitionsToTxn,
  authorize: ({ transactionalId }, access) => access.transactionalId(Operation.Write, transactionalId),
  errorResponse: (request, errorCode) => responseWith(request, () => errorCode),
  handle(exchange) {
    const { broker, access, request, respond } = exchange;
    const topics = mergeTopics(request.topics.map(({ name, partitions }) => ({ name, partitionIndexes: partitions })))
      .map(({ name, partitionIndexes }) => ({ name, partitions: partitionIndexes }))
      .filter(({ partitions }) => partitions.length > 0);
    const partitions = topics.flatMap((each) => each.partitions.map((partition) => ({ topic: each.name, partition })));
    const errorOf = (topic: string, partition: number): ErrorNumber => {
      if (broker.offsetsTopic.isNamed(topic)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      const isKnown = broker.image.findPartition(topic, partition) !== undefined;
      return access.topic(Operation.Write, topic) || (isKnown ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    };
    if (partitions.some(({ topic, partition }) => errorOf(topic, partition))) {
      respond(responseWith({ topics }, (...partition) => errorOf(...partition) || ErrorCode.OPERATION_NOT_ATTEMPTED));
      return;
    }
    const finish = (error: ErrorNumber): void => respond(responseWith(request, () => error));
    const refusal = coordinatorErrorOf(exchange, request.transactionalId);
    if (refusal !== ErrorCode.NONE) finish(refusal);
    else addToTransaction(exchange, request, { partitions }, finish);
  },
});

function responseWith(
  { topics }: Pick<RequestOf<typeof addPartitionsToTxn>, 'topics'>,
  errorOf: (topic: string, partition: number) => number,
): ResponseOf<typeof addPartitionsToTxn> {
  const results = topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((index) => ({
      partitionIndex: index,
      partitionErrorCode: errorOf(name, index),
    })),
  }));
  return { results };
}
