/** AddPartitionsToTxn: adds all listed partitions to a transaction, or none. The client must be allowed to write to each. */
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { addPartitionsToTxn } from '../../kafka/protocol/schemas/transactions.js';
import { Operation } from '../security/access-rules.js';
import { defineHandler } from './shared/handler.js';
import { addToTransaction } from './shared/transactions.js';

export const addPartitionsToTxnHandler = defineHandler({
  api: addPartitionsToTxn,
  authorize: ({ transactionalId }, access) => access.transactionalId(Operation.Write, transactionalId),
  errorResponse: (request, errorCode) => responseWith(request, () => errorCode),
  handle(exchange) {
    const { broker, access, request, respond } = exchange;
    const partitions = request.topics.flatMap((each) =>
      [...new Set(each.partitions)].map((partition) => ({ topic: each.name, partition })),
    );
    const errorOf = (topic: string, partition: number): ErrorNumber =>
      access.topic(Operation.Write, topic) ||
      (broker.image.findPartition(topic, partition) ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    if (partitions.some(({ topic, partition }) => errorOf(topic, partition))) {
      respond(
        responseWith(request, (topic, partition) => errorOf(topic, partition) || ErrorCode.OPERATION_NOT_ATTEMPTED),
      );
    } else addToTransaction(exchange, request, partitions, (error) => respond(responseWith(request, () => error)));
  },
});

function responseWith(
  { topics }: RequestOf<typeof addPartitionsToTxn>,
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
