/**
 * Pauses the delivery between two messages. Otherwise a small test gets all at once, and has finished before the fault.
 */
import type { Caught, Scene, Sprung } from './fault.js';
import { LATER_MOMENTS, type Moment } from '../places/moments.js';
import type { Spot } from '../places/request-kinds.js';
import { isSignOfLife, textIn } from '../recording.js';

/** In this time the consumer passes the first message on to the service. */
const HANDING_MS = 50;

export function momentsOfPause(spot: Spot): Moment[] {
  return LATER_MOMENTS.filter(
    (moment, at) => countBefore(spot, moment) > countBefore(spot, at === 0 ? 'first' : 'middle'),
  );
}

/** The pause is the hit, and lasts until `act` has settled. That gets the groups of the client. */
export async function whilePaused(scene: Scene, act: (groups: string[]) => Promise<unknown>): Promise<void> {
  let pausing: Promise<Sprung['handle']> | undefined;
  const { request, handle } = await scene.watch({
    count: Infinity,
    when: async (fetch) => (await groupsOf(scene, fetch)).length > 0,
    hold: (fetch) => (pausing ??= pauseAfterFirst(scene, fetch)),
  });
  const pause = await (pausing ??= pauseAfterFirst(scene, request));
  handle.end();
  try {
    const paused = await pause.fired(scene.wait).catch((error: unknown) => {
      if (scene.wait.signal.aborted || pause.left > 0) throw error;
    });
    // A service fetches before the test begins, and a reset by the test ends the pause.
    if (paused === undefined) {
      await whilePaused(scene, act);
      return;
    }
    const groups = await groupsOf(scene, request);
    scene.mark({ request: { ...paused, subject: request.subject }, handle: pause }, groups[0] ?? null);
    await scene.sleep(HANDING_MS);
    await act(groups);
  } finally {
    pause.end();
  }
}

/** How many messages of a partition are delivered before the pause. */
function countBefore({ messages }: Spot, moment: Moment): number {
  const most = Math.max(...messages.values());
  return { first: Math.min(1, most - 1), middle: Math.floor(most / 2), last: most - 1 }[moment];
}

function pauseAfterFirst(scene: Scene, { clientId, subject, partitions }: Caught): Promise<Sprung['handle']> {
  const first = Math.min(...partitions.filter(({ topic }) => topic === subject).map(({ offset }) => offset ?? 0));
  return scene.cluster.disturbRequests({
    // The instances of a service may have different client ids.
    ...(scene.owns === null ? clientId !== null && { clientId } : { when: scene.owns }),
    topic: subject,
    endFetchAt: first + countBefore(scene.spot, scene.moment),
    count: Infinity,
  });
}

/**
 * A Fetch names no group. These are the groups that read the topic and have a member with its client id and listener.
 */
export async function groupsOf({ store: { groups }, record }: Scene, fetch: Caught): Promise<string[]> {
  const joined = (await record.requests())
    .filter((each) => isSignOfLife(each) && each.clientId === fetch.clientId && each.listener === fetch.listener)
    .map((each) => textIn(each, 'groupId'));
  const found = (await groups.list()).map(async ({ groupId }) => {
    const topics = joined.includes(groupId) ? await groups.listTopics(groupId) : [];
    return topics.some(({ name }) => name === fetch.subject) ? [groupId] : [];
  });
  return (await Promise.all(found)).flat();
}
