/**
 * Delivery pauses after the first message until the group has rebalanced. It exposes the handling of revoked
 * partitions. Without the pause, a small test gets all messages at once and has finished before the rebalance.
 */
import type { Caught, Fault, Scene, Sprung } from '../fault.js';
import { LATER_MOMENTS, type Moment } from '../moments.js';
import { hasReadOn } from '../recovery.js';
import { GROUP_READS, type Spot } from '../sites.js';

/** In this time the consumer passes the first message on to the service. */
const HANDING_MS = 50;

export const rebalance: Fault = {
  name: 'rebalance',
  site: GROUP_READS,
  takesMs: 5_000,
  moments: (spot) =>
    LATER_MOMENTS.filter((moment, at) => countBefore(spot, moment) > countBefore(spot, at === 0 ? 'first' : 'middle')),
  obstacle: ({ messages }) =>
    Math.max(...messages.values()) > 1
      ? null
      : 'no partition has two messages, between which the group could rebalance',
  describe: ({ client, subject }) => `The group of ${client} rebalanced between two messages of ${subject}.`,
  remedy:
    'When partitions are revoked, finish or discard what is buffered for them, and commit exactly what is finished. When they are assigned, go on from the committed offset.',
  async inject(scene) {
    const { cluster, wait } = scene;
    let pausing: Promise<Sprung['handle']> | undefined;
    const { request, handle } = await scene.watch({
      count: Infinity,
      when: async (fetch) => (await groupsOf(scene, fetch)).length > 0,
      hold: (fetch) => (pausing ??= pauseAfterFirst(scene, fetch)),
    });
    const pause = await (pausing ??= pauseAfterFirst(scene, request));
    handle.end();
    try {
      const paused = await pause.fired(wait);
      const groups = await groupsOf(scene, request);
      scene.mark({ request: { ...paused, subject: request.subject }, handle: pause }, groups[0] ?? null);
      await scene.sleep(HANDING_MS);
      await Promise.all(groups.map((group) => cluster.rebalanceGroup(group, wait)));
    } finally {
      pause.end();
    }
  },
  hasRecovered: hasReadOn,
};

/** How many messages of a partition are delivered before the pause. */
function countBefore({ messages }: Spot, moment: Moment): number {
  const most = Math.max(...messages.values());
  return { first: 1, middle: Math.floor(most / 2), last: most - 1 }[moment];
}

function pauseAfterFirst(
  { cluster, spot, moment }: Scene,
  { clientId, subject, partitions }: Caught,
): Promise<Sprung['handle']> {
  const first = Math.min(...partitions.filter(({ topic }) => topic === subject).map(({ offset }) => offset ?? 0));
  const client = clientId === null ? {} : { clientId };
  return cluster.disturbRequests({
    ...client,
    topic: subject,
    endFetchAt: first + countBefore(spot, moment),
    count: Infinity,
  });
}

/** A Fetch names no group. These are the groups that read the topic and have a member with its client id. */
async function groupsOf({ store: { groups } }: Scene, { clientId, subject }: Caught): Promise<string[]> {
  const found = (await groups.list()).map(async ({ groupId }) => {
    const [group, topics] = await Promise.all([groups.describe(groupId), groups.listTopics(groupId)]);
    const hasClient = group?.members.some(({ client }) => client?.id === (clientId ?? '')) === true;
    return hasClient && topics.some(({ name }) => name === subject) ? [groupId] : [];
  });
  return (await Promise.all(found)).flat();
}
