/** AddOffsetsToTxn: adds a group to a transaction. Its offsets follow in TxnOffsetCommit. */
import { addOffsetsToTxn } from '../../kafka/protocol/schemas/transactions.js';
import { Operation } from '../security/access-rules.js';
import { defineHandler, topLevelError } from './shared/handler.js';
import { addToTransaction } from './shared/transactions.js';

export const addOffsetsToTxnHandler = defineHandler({
  api: addOffsetsToTxn,
  authorize: ({ transactionalId, groupId }, access) =>
    access.transactionalId(Operation.Write, transactionalId) || access.group(Operation.Read, groupId),
  errorResponse: topLevelError,
  handle(exchange) {
    addToTransaction(exchange, exchange.request, [], (errorCode) => exchange.respond({ errorCode }));
  },
});
