/** A member is removed from its group just before its commit. It exposes repeated work, and consumers that stop. */
import type { Fault } from './fault.ts';
import { hasReadOn } from './recovery.ts';
import { COMMITS } from '../places/request-kinds.ts';
import { textIn } from '../recording.ts';

export const evicted: Fault = {
  name: 'evicted',
  requestKind: COMMITS,
  takesMs: 2_000,
  obstacle: ({ occurrences }) =>
    occurrences.some(({ request }) => textIn(request, 'memberId') !== '')
      ? null
      : 'no commit names a member of its group',
  describe: ({ client, subject }) =>
    `The member of ${client} was removed from ${subject} just before its commit, as after a long pause.`,
  async inject(context) {
    await context.strike({
      when: (request) => textIn(request, 'memberId') !== '',
      hold: (request) => context.cluster.evictMember(request.subject, textIn(request, 'memberId')),
    });
  },
  hasRecovered: hasReadOn,
};
