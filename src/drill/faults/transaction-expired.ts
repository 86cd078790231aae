/** A transaction outlasts its timeout and is aborted just before its commit. It exposes input that is skipped. */
import type { Fault } from './fault.ts';
import { hasResumedTransactions } from './recovery.ts';
import { TRANSACTION_COMMITS } from '../places/request-kinds.ts';

export const transactionExpired: Fault = {
  name: 'transaction-expired',
  requestKind: TRANSACTION_COMMITS,
  describe: ({ client, subject }) =>
    `A transaction of ${client} with the ${subject} expired just before its commit, and was aborted.`,
  async inject(context) {
    await context.strike({ hold: ({ subject }) => context.cluster.expireTransaction(subject) });
  },
  hasRecovered: hasResumedTransactions,
};
