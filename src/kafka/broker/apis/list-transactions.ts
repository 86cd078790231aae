/** ListTransactions: the transactions that this broker coordinates, as far as the client may describe them. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { listTransactions } from '../../protocol/schemas/transactions.ts';
import { isTopicPattern, topicPattern } from '../../../metadata/groups/consumer/topic-pattern.ts';
import { isListedBy } from './shared/brokers.ts';
import { allowEveryone, defineHandler, topLevelError } from './shared/handler.ts';
import { readTransactions } from './shared/transactions.ts';

const STATES = new Set([
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'PrepareEpochFence',
  'Dead',
]);

export const listTransactionsHandler = defineHandler({
  api: listTransactions,
  authorize: allowEveryone,
  errorResponse: topLevelError,
  handle({ broker, access, request, respond }) {
    const { stateFilters, producerIdFilters, durationFilter } = request;
    const pattern = request.transactionalIdPattern ?? '';
    if (pattern !== '' && !isTopicPattern(pattern)) {
      respond({ errorCode: ErrorCode.INVALID_REGULAR_EXPRESSION, unknownStateFilters: [], transactionStates: [] });
      return;
    }
    const named = pattern === '' ? null : topicPattern(pattern);
    const states = new Set(stateFilters);
    const producers = new Set(producerIdFilters);
    const unknownStateFilters = [...states.difference(STATES)];
    readTransactions(broker, (errorCode, found) => {
      const now = broker.shell.unixMs();
      const own = found.filter(
        ({ transactionalId: id }) =>
          isListedBy(broker, id, 'transactionalId') &&
          access.mayDescribe('TransactionalId', id) &&
          named?.matches(id) !== false,
      );
      const wanted = own.filter(({ state, producerId, startedAt }) => {
        const isState = stateFilters.length === 0 || states.has(state);
        const isProducer = producerIdFilters.length === 0 || producers.has(producerId);
        return isState && isProducer && (durationFilter < 0 || state === 'Empty' || now - startedAt > durationFilter);
      });
      const transactionStates = wanted.map(({ transactionalId, producerId, state }) => {
        return { transactionalId, producerId, transactionState: state };
      });
      respond({ errorCode, unknownStateFilters, transactionStates });
    });
  },
});
