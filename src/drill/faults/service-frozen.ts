/** The service stands still until a second instance has its partitions, and then goes on. It exposes missing fences. */
import { hasSignals } from '../../base/platform/system.ts';
import { Date } from '../../base/time/real-time.ts';
import type { Fault, FaultContext } from './fault.ts';
import { hasWorkedOn } from './recovery.ts';
import type { Instance } from '../service/service.ts';
import { GROUP_READS } from '../places/request-kinds.ts';
import { atWork, markWork, momentsOfWork } from './at-work.ts';
import { joinSecond } from './second-instance.ts';

/** How long to wait for work from the second instance, which may find nothing to do. */
const IDLE_MS = 1_500;
/** The second instance is held for this time, so that the test cannot end before the zombie has acted. */
const ZOMBIE_MS = 500;

export const serviceFrozen: Fault = {
  name: 'service-frozen',
  requestKind: GROUP_READS,
  needsService: true,
  takesMs: 4_000,
  obstacle: () => (hasSignals ? null : 'Windows has no SIGSTOP'),
  moments: momentsOfWork,
  describe: ({ client, subject }) =>
    `The service stood still while ${client} was at work on ${subject}, until a second instance had its partitions. Then it went on.`,
  async inject(context) {
    const { supervisor } = context;
    const { zombie, group } = await atWork(context, {}, async (work) => ({
      zombie: supervisor.freeze(),
      group: await markWork(context, work),
    }));
    // The zombie keeps its partitions until it is clear that a second instance can run.
    const joining = joinSecond(context, group, { admit: () => supervisor.evict(zombie).then(() => null) });
    let waking: Promise<void> | undefined;
    const wake = (): Promise<void> => (waking ??= joining.then((joinedAt) => thaw(context, zombie, joinedAt)));
    await Promise.race([
      atWork(context, { since: Date.now(), moment: 'first', isWritten: true }, wake),
      joining.then((joinedAt) => context.sleep(joinedAt === null ? 0 : IDLE_MS)).then(wake),
    ]);
  },
  hasRecovered: hasWorkedOn,
};

/**
 * Resumes the zombie. `joinedAt` is null if no second instance runs; otherwise a zombie that exits needs no successor.
 */
async function thaw(context: FaultContext, zombie: Instance, joinedAt: number | null): Promise<void> {
  if (zombie.state !== 'frozen') return;
  zombie.state = joinedAt === null ? 'needed' : 'spare';
  zombie.process.signal('SIGCONT');
  if (joinedAt === null) return;
  context.markOver(joinedAt);
  await context.sleep(ZOMBIE_MS);
}
