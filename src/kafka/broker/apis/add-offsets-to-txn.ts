/** AddOffsetsToTxn: adds a group to a transaction. Its offsets follow in TxnOffsetCommit. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { addOffsetsToTxn } from '../../protocol/schemas/transactions.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler, topLevelError } from './shared/handler.ts';
import { addToTransaction, coordinatorErrorOf } from './shared/transactions.ts';

export const addOffsetsToTxnHandler = defineHandler({
  api: addOffsetsToTxn,
  authorize: ({ transactionalId, groupId }, access) =>
    access.transactionalId(Operation.Write, transactionalId) || access.group(Operation.Read, groupId),
  errorResponse: topLevelError,
  handle(exchange) {
    const { request, respond } = exchange;
    const refusal = coordinatorErrorOf(exchange, request.transactionalId);
    // Kafka does not validate the group id until TxnOffsetCommit.
    const added = { partitions: [], ...(request.groupId === '' ? {} : { groupId: request.groupId }) };
    if (refusal !== ErrorCode.NONE) respond({ errorCode: refusal });
    else addToTransaction(exchange, request, added, (errorCode) => respond({ errorCode }));
  },
});
