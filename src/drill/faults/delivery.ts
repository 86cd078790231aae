/**
 * Pauses the delivery between two messages. Otherwise a small test gets all at once, and has finished before the fault.
 */
import type { Caught, FaultContext, FiredFault } from './fault.ts';
import { LATER_MOMENTS, type Moment } from '../places/moments.ts';
import type { PlaceRequests } from '../places/request-kinds.ts';
import { isJoinOrHeartbeat, textIn } from '../recording.ts';

/** Time for the consumer to pass the first message on to the service. */
const HANDING_MS = 50;

export function momentsOfPause(placeRequests: PlaceRequests): Moment[] {
  return LATER_MOMENTS.filter(
    (moment, at) => countBefore(placeRequests, moment) > countBefore(placeRequests, at === 0 ? 'first' : 'middle'),
  );
}

/** Pauses delivery, which counts as the hit, until `act` has settled. `act` receives the client's groups. */
export async function whilePaused(context: FaultContext, act: (groups: string[]) => Promise<unknown>): Promise<void> {
  let pausing: Promise<FiredFault['handle']> | undefined;
  const { request, handle } = await context.watch({
    count: Infinity,
    when: async (fetch) => (await groupsOf(context, fetch)).length > 0,
    hold: (fetch) => (pausing ??= pauseAfterFirst(context, fetch)),
  });
  const pause = await (pausing ??= pauseAfterFirst(context, request));
  handle.end();
  try {
    const paused = await pause.fired(context.wait).catch((error: unknown) => {
      if (context.wait.signal.aborted || pause.left > 0) throw error;
    });
    // The pause may end without a hit: a service fetches before the test begins, and a reset by the test ends the
    // pause.
    if (paused === undefined) {
      await whilePaused(context, act);
      return;
    }
    const groups = await groupsOf(context, request);
    context.mark({ request: { ...paused, subject: request.subject }, handle: pause }, groups[0] ?? null);
    await context.sleep(HANDING_MS);
    await act(groups);
  } finally {
    pause.end();
  }
}

/** How many messages of a partition are delivered before the pause. */
function countBefore({ messages }: PlaceRequests, moment: Moment): number {
  const most = Math.max(...messages.values());
  return { first: Math.min(1, most - 1), middle: Math.floor(most / 2), last: most - 1 }[moment];
}

function pauseAfterFirst(
  context: FaultContext,
  { clientId, subject, partitions }: Caught,
): Promise<FiredFault['handle']> {
  const first = Math.min(...partitions.filter(({ topic }) => topic === subject).map(({ offset }) => offset ?? 0));
  return context.cluster.disturbRequests({
    // The instances of a service may have different client ids.
    ...(context.owns === null ? clientId !== null && { clientId } : { when: context.owns }),
    topic: subject,
    endFetchAt: first + countBefore(context.placeRequests, context.moment),
    count: Infinity,
  });
}

/**
 * A Fetch names no group, so this returns the groups that read the topic and have a member with its client id and
 * listener.
 */
export async function groupsOf({ store: { groups }, record }: FaultContext, fetch: Caught): Promise<string[]> {
  const joined = (await record.requests())
    .filter((each) => isJoinOrHeartbeat(each) && each.clientId === fetch.clientId && each.listener === fetch.listener)
    .map((each) => textIn(each, 'groupId'));
  const found = (await groups.list()).map(async ({ groupId }) => {
    const topics = joined.includes(groupId) ? await groups.listTopics(groupId) : [];
    return topics.some(({ name }) => name === fetch.subject) ? [groupId] : [];
  });
  return (await Promise.all(found)).flat();
}
