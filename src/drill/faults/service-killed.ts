/** The service gets SIGKILL at one of four moments, and is restarted. It exposes work that is lost or done twice. */
import type { Fault, FaultContext, FiredFault } from './fault.ts';
import { hasAcceptedAgain, hasNothingLeft, hasWorkedOn } from './recovery.ts';
import { ACCEPTANCES, COMMITS, GROUP_READS, type PlaceRequests } from '../places/request-kinds.ts';
import { textIn, writesOf } from '../recording.ts';
import { atWork, markWork, momentsOfWork, restart } from './at-work.ts';

const KILLED = {
  needsService: true,
  takesMs: 2_000,
  hasRecovered: hasWorkedOn,
} as const;

export const killedAfterDelivery: Fault = {
  ...KILLED,
  name: 'service-killed-after-delivery',
  requestKind: GROUP_READS,
  moments: momentsOfWork,
  describe: ({ client, subject }) =>
    `The service was killed after ${client} had got messages of ${subject}, and was restarted.`,
  async inject(context) {
    const [group, instance] = await atWork(context, { disconnect: true }, async (found) => {
      const killed = context.supervisor.kill();
      return [await markWork(context, found), killed] as const;
    });
    await restart(context, group, instance);
  },
};

export const killedBeforeCommit: Fault = {
  ...KILLED,
  name: 'service-killed-before-commit',
  requestKind: COMMITS,
  obstacle: (placeRequests) =>
    writesNothing(placeRequests) || commitsAfterWrite(placeRequests)
      ? null
      : 'no commit of the service follows a write',
  describe: ({ client, subject }) =>
    `The service was killed between its work and the commit of ${client} for ${subject}, and was restarted.`,
  async inject(context) {
    const hasWritten = async (): Promise<boolean> =>
      writesOf({ requests: await context.supervisor.requests() }).length > 0;
    await killAt(context, (hold) =>
      context.watch({ hold, disconnect: true, when: () => writesNothing(context.placeRequests) || hasWritten() }),
    );
  },
};

export const killedAfterCommit: Fault = {
  ...KILLED,
  name: 'service-killed-after-commit',
  requestKind: COMMITS,
  describe: ({ client, subject }) =>
    `The service was killed just after a commit of ${client} for ${subject} had taken effect, and was restarted.`,
  async inject(context) {
    const isTransactional = context.placeRequests.occurrences.some(({ request }) => request.api === 'TxnOffsetCommit');
    await killAt(context, async (hold) => {
      const disturbance = { hold, afterEffect: true, disconnect: true };
      if (!isTransactional) return context.watch(disturbance);
      // Offsets that are committed in a transaction take effect only at EndTxn, so that request is held.
      let id: string | undefined;
      const [{ request }, end] = await Promise.all([
        context.watch({ hold: (offsets) => Promise.resolve((id = textIn(offsets, 'transactionalId'))) }),
        context.intercept({
          ...disturbance,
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
  requestKind: ACCEPTANCES,
  describe: ({ client, subject }) =>
    `The service was killed just before ${client} accepted messages for ${subject}, and was restarted.`,
  inject: (context) => killAt(context, (hold) => context.watch({ hold, disconnect: true })),
  hasRecovered: hasAcceptedAgain,
};

/**
 * Kills the service while a request about its group is held. `disturb` must hold that request with the given function,
 * and resolves with it.
 */
async function killAt(
  context: FaultContext,
  disturb: (hold: () => Promise<unknown>) => Promise<FiredFault>,
): Promise<void> {
  const { promise: struck, resolve: kill } = Promise.withResolvers<void>();
  const killed = struck.then(() => context.supervisor.kill());
  const fired = await disturb(() => {
    kill();
    return killed;
  });
  context.mark(fired, fired.request.subject);
  await restart(context, fired.request.subject, await killed);
}

/** Whether the service writes nothing, which means that its work happens outside Kafka. */
function writesNothing({ own }: PlaceRequests): boolean {
  return writesOf({ requests: own }).length === 0;
}

function commitsAfterWrite({ own, occurrences }: PlaceRequests): boolean {
  return writesOf({ requests: own }).some(({ request }) => request.at <= (occurrences.at(-1)?.request.at ?? 0));
}
