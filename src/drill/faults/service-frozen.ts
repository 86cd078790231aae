/** The service stands still until a second instance has its partitions, and then goes on. It exposes missing fences. */
import { Date } from '../../real-time.js';
import type { Fault, Scene } from '../fault.js';
import { hasWorkedOn } from '../recovery.js';
import { GROUP_READS } from '../sites.js';
import { atWork, markWork, momentsOfWork } from './at-work.js';
import { joinSecond } from './second-instance.js';

/** The second instance may find nothing to do. */
const IDLE_MS = 1_500;
/** The second instance waits for this time, so that the test cannot end before the zombie has acted. */
const ZOMBIE_MS = 500;

export const serviceFrozen: Fault = {
  name: 'service-frozen',
  site: GROUP_READS,
  needsService: true,
  takesMs: 4_000,
  moments: momentsOfWork,
  describe: ({ client, subject }) =>
    `The service stood still while ${client} was at work on ${subject}, until a second instance had its partitions. Then it went on.`,
  remedy:
    "Commit a message only when its output is acknowledged. An instance that has lost its partitions must not finish its work: fence it with a transaction that includes the consumer's group metadata, or make the work idempotent.",
  async inject(scene) {
    const { supervisor } = scene;
    const { zombie, group } = await atWork(scene, {}, async (work) => ({
      zombie: supervisor.freeze(),
      group: await markWork(scene, work),
    }));
    const thaw = (state: 'spare' | 'needed'): void => {
      if (zombie.state === 'frozen') zombie.state = state;
      zombie.process.signal('SIGCONT');
    };
    // It keeps its partitions until it is clear that a second instance can run.
    const joining = joinSecond(scene, group, { admit: () => supervisor.evict(zombie).then(() => null) });
    const since = Date.now();
    const waking = wakerOf(scene, joining, thaw);
    const atWorkAgain = atWork(scene, { since, moment: 'first' }, waking);
    await Promise.race([atWorkAgain, joining.then((at) => scene.sleep(at === null ? 0 : IDLE_MS)).then(waking)]);
    void zombie.process.ended.then((how) => {
      if (!scene.wait.signal.aborted && scene.unmet === null) supervisor.remarks.push(`The zombie ${how} by itself.`);
    });
  },
  hasRecovered: hasWorkedOn,
};

/** The returned function lets the zombie go on, once only. A zombie that ends needs no successor, since it has one. */
function wakerOf(
  scene: Scene,
  joining: Promise<number | null>,
  thaw: (state: 'spare' | 'needed') => void,
): () => Promise<void> {
  let waking: Promise<void> | undefined;
  return () =>
    (waking ??= joining.then(async (joinedAt) => {
      thaw(joinedAt === null ? 'needed' : 'spare');
      if (joinedAt !== null) scene.markOver(joinedAt);
      await scene.sleep(ZOMBIE_MS);
    }));
}
