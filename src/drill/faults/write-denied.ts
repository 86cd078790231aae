/**
 * One write gets an error that clients do not retry. It stands in for an outage that outlasts the delivery timeout,
 * which is minutes by default. It is optional, since a service may rightly stop at such an error.
 */
import type { Fault } from './fault.ts';
import { hasWrittenAgain } from './recovery.ts';
import { acksAt, WRITES } from '../places/request-kinds.ts';

export const writeDenied: Fault = {
  name: 'write-denied',
  requestKind: WRITES,
  isOptional: true,
  choosesPartition: true,
  obstacle: (placeRequests) => (acksAt(placeRequests) === 0 ? 'with acks=0 the producer learns of no error' : null),
  describe: ({ client, subject }) =>
    `One write of ${client} to ${subject} got TOPIC_AUTHORIZATION_FAILED, which clients do not retry.`,
  async inject(context) {
    // The error can end a test at once, so the write is held until the hit is recorded.
    await context.strike({ error: 'TOPIC_AUTHORIZATION_FAILED', hold: () => Promise.resolve() });
  },
  hasRecovered: hasWrittenAgain,
};
