/**
 * The service is killed or stopped at a write, and restarted. That needs no group, so it reaches a service that only
 * writes, such as the relay of an outbox. It exposes what is marked as sent too early, and what is sent twice.
 */
import { hasSignals } from '../../base/platform/system.ts';
import { Date } from '../../base/time/real-time.ts';
import type { Fault, FaultContext } from './fault.ts';
import { hasSuccessorIdled, hasWrittenAgain, hasWrittenSinceEnd } from './recovery.ts';
import type { Instance } from '../service/service.ts';
import { acksAt, WRITES } from '../places/request-kinds.ts';
import { NOTICE_MS, POLL_INTERVAL_MS } from './at-work.ts';

const AT_WRITE = { requestKind: WRITES, isOptional: true, needsService: true, takesMs: 2_000 } as const;

export const killedBeforeWrite: Fault = {
  ...AT_WRITE,
  name: 'service-killed-before-write',
  describe: ({ client, subject }) =>
    `The service was killed at a write of ${client} to ${subject}, which did not take effect, and was restarted.`,
  inject: (context) => killAtWrite(context, false),
  hasRecovered: hasWrittenSinceEnd,
};

export const killedAfterWrite: Fault = {
  ...AT_WRITE,
  name: 'service-killed-after-write',
  obstacle: (placeRequests) =>
    acksAt(placeRequests) === 0 ? 'with acks=0 the service waits for no acknowledgement' : null,
  describe: ({ client, subject }) =>
    `The service was killed between a write of ${client} to ${subject} and its acknowledgement, and was restarted.`,
  inject: (context) => killAtWrite(context, true),
  hasRecovered: (aftermath) => hasWrittenSinceEnd(aftermath) || hasSuccessorIdled(aftermath),
};

export const stoppedAtWrite: Fault = {
  ...AT_WRITE,
  name: 'service-stopped-at-write',
  obstacle: () => (hasSignals ? null : 'Windows has no SIGTERM'),
  describe: ({ client, subject }) =>
    `The service got SIGTERM during a write of ${client} to ${subject}, and was restarted.`,
  async inject(context) {
    const { promise: struck, resolve: stop } = Promise.withResolvers<void>();
    const ended = struck.then(() => context.supervisor.terminate());
    await context.strike({
      hold() {
        stop();
        return context.sleep(NOTICE_MS);
      },
    });
    await startSuccessor(context, await ended);
  },
  hasRecovered: (aftermath) => hasWrittenAgain(aftermath) || hasSuccessorIdled(aftermath),
};

async function killAtWrite(context: FaultContext, afterEffect: boolean): Promise<void> {
  const { promise: struck, resolve: kill } = Promise.withResolvers<void>();
  const killed = struck.then(() => context.supervisor.kill());
  await context.strike({
    afterEffect,
    disconnect: true,
    hold() {
      kill();
      return killed;
    },
  });
  await startSuccessor(context, await killed);
}

/**
 * Starts a new instance. The fault is over once the instance has sent a request or, if it connects on demand, passed
 * its readiness check.
 */
async function startSuccessor(context: FaultContext, instance: Instance): Promise<void> {
  const { supervisor } = context;
  await supervisor.replace(instance);
  const startedAt = Date.now();
  for (;;) {
    const first = (await supervisor.requests()).find(({ at }) => at > startedAt);
    if (first !== undefined) context.markOver(first.at);
    if (first !== undefined || (await supervisor.service.answers(context.wait.signal))) return;
    await context.sleep(POLL_INTERVAL_MS);
  }
}
