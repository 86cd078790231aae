/**
 * The service is killed or stopped at a write, and restarted. That needs no group, so it reaches a service that only
 * writes, such as the relay of an outbox. It exposes what is marked as sent too early, and what is sent twice.
 */
import { hasSignals } from '../../platform/system.js';
import { Date } from '../../time/real-time.js';
import type { Fault, Scene } from './fault.js';
import { hasSuccessorIdled, hasWrittenAgain, hasWrittenSinceEnd } from './recovery.js';
import type { Instance } from '../runs/service.js';
import { acksAt, WRITES } from '../places/request-kinds.js';
import { NOTICE_MS, POLL_INTERVAL_MS } from './at-work.js';

const AT_WRITE = { site: WRITES, isOptional: true, needsService: true, takesMs: 2_000 } as const;

export const killedBeforeWrite: Fault = {
  ...AT_WRITE,
  name: 'service-killed-before-write',
  describe: ({ client, subject }) =>
    `The service was killed at a write of ${client} to ${subject}, which did not take effect, and was restarted.`,
  inject: (scene) => killAtWrite(scene, false),
  hasRecovered: hasWrittenSinceEnd,
};

export const killedAfterWrite: Fault = {
  ...AT_WRITE,
  name: 'service-killed-after-write',
  obstacle: (spot) => (acksAt(spot) === 0 ? 'with acks=0 the service waits for no acknowledgement' : null),
  describe: ({ client, subject }) =>
    `The service was killed between a write of ${client} to ${subject} and its acknowledgement, and was restarted.`,
  inject: (scene) => killAtWrite(scene, true),
  hasRecovered: (aftermath) => hasWrittenSinceEnd(aftermath) || hasSuccessorIdled(aftermath),
};

export const stoppedAtWrite: Fault = {
  ...AT_WRITE,
  name: 'service-stopped-at-write',
  obstacle: () => (hasSignals ? null : 'Windows has no SIGTERM'),
  describe: ({ client, subject }) =>
    `The service got SIGTERM during a write of ${client} to ${subject}, and was restarted.`,
  async inject(scene) {
    let stop = (): void => undefined;
    const ended = new Promise<void>((resolve) => (stop = resolve)).then(() => scene.supervisor.terminate());
    await scene.strike({
      hold() {
        stop();
        return scene.sleep(NOTICE_MS);
      },
    });
    await succeed(scene, await ended);
  },
  hasRecovered: (aftermath) => hasWrittenAgain(aftermath) || hasSuccessorIdled(aftermath),
};

async function killAtWrite(scene: Scene, afterEffect: boolean): Promise<void> {
  let kill = (): void => undefined;
  const killed = new Promise<void>((resolve) => (kill = resolve)).then(() => scene.supervisor.kill());
  await scene.strike({
    afterEffect,
    disconnect: true,
    hold() {
      kill();
      return killed;
    },
  });
  await succeed(scene, await killed);
}

/**
 * The fault is over once the successor has sent a request. One that connects only on demand passes its readiness check.
 */
async function succeed(scene: Scene, instance: Instance): Promise<void> {
  const { supervisor } = scene;
  await supervisor.replace(instance);
  const startedAt = Date.now();
  for (;;) {
    const first = (await supervisor.requests()).find(({ at }) => at > startedAt);
    if (first !== undefined) scene.markOver(first.at);
    if (first !== undefined || (await supervisor.service.answers(scene.wait.signal))) return;
    await scene.sleep(POLL_INTERVAL_MS);
  }
}
