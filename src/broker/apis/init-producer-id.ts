/** InitProducerId: gives each idempotent producer its own number. */
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { initProducerId } from '../../kafka/protocol/schemas/records.js';
import { MAX_TRANSACTION_TIMEOUT_MS } from '../../metadata/limits.js';
import { Operation } from '../security/access-rules.js';
import { defineHandler, topLevelError, type Exchange } from './shared/handler.js';
import { proposeToTransaction } from './shared/transactions.js';

export const initProducerIdHandler = defineHandler({
  api: initProducerId,
  authorize: ({ transactionalId }, access) =>
    transactionalId === null ? access.produceAnything() : access.transactionalId(Operation.Write, transactionalId),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const none = { producerId: -1, producerEpoch: -1 };
    const isHalf = (request.producerId === -1) !== (request.producerEpoch === -1);
    if (isHalf) {
      respond({ ...none, errorCode: ErrorCode.INVALID_REQUEST });
      return;
    }
    if (request.transactionalId !== null) {
      initTransactions(exchange);
      return;
    }
    const producerId = broker.takeProducerId();
    if (producerId === null) respond({ ...none, errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE });
    else respond({ errorCode: ErrorCode.NONE, producerId, producerEpoch: 0 });
  },
});

/** A producer with a transactional id begins: its earlier lives are fenced, and what they left open is aborted. */
function initTransactions(exchange: Exchange<typeof initProducerId>): void {
  const { broker, request, respond } = exchange;
  const { transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch } = request;
  const refuse = (errorCode: ErrorNumber): void => respond({ errorCode, producerId: -1, producerEpoch: -1 });
  const unusedProducerId = broker.takeProducerId();
  if (transactionalId === null || transactionalId === '') refuse(ErrorCode.INVALID_REQUEST);
  else if (timeoutMs <= 0 || timeoutMs > MAX_TRANSACTION_TIMEOUT_MS) refuse(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
  else if (unusedProducerId === null) refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  else {
    const current = producerId === -1 ? {} : { current: { producerId, producerEpoch } };
    const data = { transactionalId, timeoutMs, unusedProducerId, ...current };
    proposeToTransaction(exchange, { type: 'init_producer', data }, (errorCode, next) => {
      if (next === null) refuse(errorCode);
      else if ('producerId' in next) respond({ errorCode, ...next });
      else {
        broker.transactionEnds.take(transactionalId);
        refuse(ErrorCode.CONCURRENT_TRANSACTIONS);
      }
    });
  }
}
