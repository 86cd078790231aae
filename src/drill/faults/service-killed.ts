/** The service gets SIGKILL at one of four moments, and is restarted. It exposes work that is lost or done twice. */
import type { Fault, Scene, Sprung } from './fault.js';
import { hasAcceptedAgain, hasNothingLeft, hasWorkedOn } from './recovery.js';
import { ACCEPTANCES, COMMITS, GROUP_READS, type Spot } from '../places/request-kinds.js';
import { textIn, writesOf } from '../recording.js';
import { atWork, markWork, momentsOfWork, restart } from './at-work.js';

const KILLED = {
  needsService: true,
  takesMs: 2_000,
  hasRecovered: hasWorkedOn,
} as const;

export const killedAfterDelivery: Fault = {
  ...KILLED,
  name: 'service-killed-after-delivery',
  site: GROUP_READS,
  moments: momentsOfWork,
  describe: ({ client, subject }) =>
    `The service was killed after ${client} had got messages of ${subject}, and was restarted.`,
  async inject(scene) {
    const [group, instance] = await atWork(scene, { disconnect: true }, async (found) => {
      const killed = scene.supervisor.kill();
      return [await markWork(scene, found), killed] as const;
    });
    await restart(scene, group, instance);
  },
};

export const killedBeforeCommit: Fault = {
  ...KILLED,
  name: 'service-killed-before-commit',
  site: COMMITS,
  obstacle: (spot) =>
    writesNothing(spot) || commitsAfterWrite(spot) ? null : 'no commit of the service follows a write',
  describe: ({ client, subject }) =>
    `The service was killed between its work and the commit of ${client} for ${subject}, and was restarted.`,
  async inject(scene) {
    const hasWritten = async (): Promise<boolean> =>
      writesOf({ requests: await scene.supervisor.requests() }).length > 0;
    await killAt(scene, (hold) =>
      scene.watch({ hold, disconnect: true, when: () => writesNothing(scene.spot) || hasWritten() }),
    );
  },
};

export const killedAfterCommit: Fault = {
  ...KILLED,
  name: 'service-killed-after-commit',
  site: COMMITS,
  describe: ({ client, subject }) =>
    `The service was killed just after a commit of ${client} for ${subject} had taken effect, and was restarted.`,
  async inject(scene) {
    const isTransactional = scene.spot.visits.some(({ request }) => request.api === 'TxnOffsetCommit');
    await killAt(scene, async (hold) => {
      const trap = { hold, afterEffect: true, disconnect: true };
      if (!isTransactional) return scene.watch(trap);
      // The offsets of a transaction take effect with its end.
      let id: string | undefined;
      const [{ request }, end] = await Promise.all([
        scene.watch({ hold: (offsets) => Promise.resolve((id = textIn(offsets, 'transactionalId'))) }),
        scene.intercept({
          ...trap,
          api: 'EndTxn',
          when: (each) => textIn(each, 'transactionalId') === id && each.request['committed'] === true,
        }),
      ]);
      return { ...end, request: { ...request, at: end.request.at, broker: end.request.broker } };
    });
  },
  hasRecovered: (aftermath) => hasWorkedOn(aftermath) || hasNothingLeft(aftermath),
};

export const killedBeforeAcceptance: Fault = {
  ...KILLED,
  name: 'service-killed-before-acceptance',
  site: ACCEPTANCES,
  describe: ({ client, subject }) =>
    `The service was killed just before ${client} accepted messages for ${subject}, and was restarted.`,
  inject: (scene) => killAt(scene, (hold) => scene.watch({ hold, disconnect: true })),
  hasRecovered: hasAcceptedAgain,
};

/** `setTrap` resolves with a request about the group, which it must hold with the given function. */
async function killAt(scene: Scene, setTrap: (hold: () => Promise<unknown>) => Promise<Sprung>): Promise<void> {
  let kill = (): void => undefined;
  const killed = new Promise<void>((resolve) => (kill = resolve)).then(() => scene.supervisor.kill());
  const sprung = await setTrap(() => {
    kill();
    return killed;
  });
  scene.mark(sprung, sprung.request.subject);
  await restart(scene, sprung.request.subject, await killed);
}

/** Its work is then outside Kafka. */
function writesNothing({ own }: Spot): boolean {
  return writesOf({ requests: own }).length === 0;
}

function commitsAfterWrite({ own, visits }: Spot): boolean {
  return writesOf({ requests: own }).some(({ request }) => request.at <= (visits.at(-1)?.request.at ?? 0));
}
