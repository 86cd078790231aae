/** The leader is cut off from its followers, takes a write and dies. It exposes `acks=0` and `acks=1`. */
import type { Fault } from './fault.ts';
import { hasWrittenAgain } from './recovery.ts';
import { WRITES } from '../places/request-kinds.ts';
import { withFollowers } from './replicas.ts';

/** Some clients retry an acknowledged write if the connection closes right after it, which would hide the loss. */
const LAST_RESPONSE_MS = 150;

export const leaderLost: Fault = {
  name: 'leader-lost',
  requestKind: WRITES,
  takesMs: 1_000,
  choosesPartition: true,
  needsBrokers: true,
  describe: ({ client, subject }) =>
    `The leader of a partition of ${subject} was cut off from its followers, took a write of ${client}, and died.`,
  async inject(context) {
    const { cluster, wait } = context;
    const linksOf = (broker: number): ReturnType<typeof cluster.brokerLink>[] =>
      cluster.brokerIds.filter((id) => id !== broker).map((id) => cluster.brokerLink(broker, id));
    const { request, handle } = await context.strike({
      async hold(caught) {
        await withFollowers(context, caught);
        await Promise.all(linksOf(caught.broker).map((link) => link.cut()));
      },
    });
    // Wait for the response, unless acks=all: the isolated leader never acknowledges such a write.
    if (request.request['acks'] !== -1) await handle.answered(wait);
    await context.sleep(LAST_RESPONSE_MS);
    const broker = cluster.broker(request.broker);
    await broker.kill();
    context.markKilled();
    await Promise.all(linksOf(broker.id).map((link) => link.heal()));
    await broker.restart();
  },
  hasRecovered: hasWrittenAgain,
};
