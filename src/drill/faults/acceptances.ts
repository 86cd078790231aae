/**
 * Faults in which a share group member has done its work, but its acknowledgement has no effect. They expose duplicate
 * work.
 */
import type { Fault } from './fault.ts';
import { hasAcceptedAgain } from './recovery.ts';
import { ACCEPTANCES } from '../places/request-kinds.ts';
import { succeeded, textIn } from '../recording.ts';

export const acceptanceLost: Fault = {
  name: 'acceptance-lost',
  requestKind: ACCEPTANCES,
  describe: ({ client, subject }) =>
    `The connection of ${client} closed before it could accept messages for ${subject}, which released them.`,
  async inject(context) {
    await context.strike({ disconnect: true });
  },
  hasRecovered: hasAcceptedAgain,
};

export const lockExpired: Fault = {
  name: 'lock-expired',
  requestKind: ACCEPTANCES,
  describe: ({ client, subject }) =>
    `The locks of ${client} in ${subject} expired just before it accepted their messages, as after slow work.`,
  async inject(context) {
    await context.strike({
      async hold({ subject }) {
        const fetches = await context.record.requests('ShareFetch');
        const { answer } = fetches.findLast((each) => textIn(each, 'groupId') === subject && succeeded(each)) ?? {};
        await context.cluster.age(Number(answer?.['acquisitionLockTimeoutMs'] ?? 0), context.wait);
      },
    });
  },
  hasRecovered: hasAcceptedAgain,
};
