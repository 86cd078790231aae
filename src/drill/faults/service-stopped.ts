/**
 * The service gets SIGTERM while it is at work, and is restarted. It exposes a shutdown that commits unfinished work.
 */
import { hasSignals } from '../../base/platform/system.ts';
import type { Fault } from './fault.ts';
import { hasWorkedOn } from './recovery.ts';
import { GROUP_READS } from '../places/request-kinds.ts';
import { atWork, markWork, momentsOfWork, NOTICE_MS, restart } from './at-work.ts';

export const serviceStopped: Fault = {
  name: 'service-stopped',
  requestKind: GROUP_READS,
  needsService: true,
  takesMs: 2_000,
  obstacle: () => (hasSignals ? null : 'Windows has no SIGTERM'),
  moments: momentsOfWork,
  describe: ({ client, subject }) =>
    `The service got SIGTERM while ${client} was at work on messages of ${subject}, and was restarted.`,
  async inject(context) {
    const { group, ended } = await atWork(context, {}, async (work) => {
      const stopping = { ended: context.supervisor.terminate(), group: await markWork(context, work) };
      await context.sleep(NOTICE_MS);
      return stopping;
    });
    await restart(context, group, ended);
  },
  hasRecovered: hasWorkedOn,
};
