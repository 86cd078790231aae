/** A write takes effect, and its connection closes before the response. It exposes duplicates. */
import type { Fault } from './fault.ts';
import { hasWrittenAgain } from './recovery.ts';
import { acksAt, WRITES } from '../places/request-kinds.ts';

export const ackLost: Fault = {
  name: 'ack-lost',
  requestKind: WRITES,
  choosesPartition: true,
  obstacle: (placeRequests) => (acksAt(placeRequests) === 0 ? 'with acks=0 there is no acknowledgement to lose' : null),
  describe: ({ client, subject }) =>
    `A write of ${client} to ${subject} took effect, but the connection closed before the acknowledgement.`,
  async inject(context) {
    await context.strike({ afterEffect: true, disconnect: true });
  },
  hasRecovered: hasWrittenAgain,
};
