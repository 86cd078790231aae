/** A transaction is committed, and the connection closes before the response. It exposes work that is done twice. */
import type { Fault } from './fault.ts';
import { hasResumedTransactions } from './recovery.ts';
import { TRANSACTION_COMMITS } from '../places/request-kinds.ts';

export const endTxnLost: Fault = {
  name: 'end-txn-lost',
  requestKind: TRANSACTION_COMMITS,
  describe: ({ client, subject }) =>
    `A transaction of ${client} with the ${subject} was committed, but the connection closed before the response to EndTxn.`,
  async inject(context) {
    await context.strike({ afterEffect: true, disconnect: true });
  },
  hasRecovered: hasResumedTransactions,
};
