/** Shared by the service faults: catching the service while it processes a delivery, and waiting for a successor. */
import { hasSettled } from '../../cluster/kafka/faults/group-faults.ts';
import { Date } from '../../base/time/real-time.ts';
import type { FaultContext } from './fault.ts';
import { createMeter, laterMomentsAt, thresholdOf, type Moment } from '../places/moments.ts';
import type { Instance } from '../service/service.ts';
import { WRITES, type PlaceRequests, type Occurrence } from '../places/request-kinds.ts';
import { memberOf } from '../service/supervisor.ts';
import { COMMIT_APIS, sum, textIn } from '../recording.ts';
import { groupsOf } from './delivery.ts';

export const POLL_INTERVAL_MS = 20;
/** Time for the service to notice SIGTERM before the held request continues. */
export const NOTICE_MS = 100;

export interface Work {
  /** The Fetch with which the work began, or with which it reached the moment. */
  readonly delivery: Occurrence;
  /** The id of the fault that holds a request of the service, or 0 if none is held. */
  readonly faultId: number;
}

/** The steps of the work in a quiet run: what the service wrote after the first delivery, or else the deliveries. */
function stepsOf(placeRequests: PlaceRequests): PlaceRequests {
  const from = placeRequests.occurrences[0]?.request.answeredAt ?? 0;
  const writes = WRITES.occurrences({
    ...placeRequests.recording,
    requests: placeRequests.own.filter(({ at }) => at >= from),
  });
  return writes.length > 0 ? { ...placeRequests, occurrences: writes } : placeRequests;
}

export function momentsOfWork(placeRequests: PlaceRequests): Moment[] {
  return laterMomentsAt(WRITES, stepsOf(placeRequests));
}

/**
 * Calls `act` while the service's next write after a delivery is held. For a service that writes nothing, that is right
 * after the delivery, and at the latest while its commit is held. With `disconnect`, the held request has no effect.
 * With `isWritten`, a write takes effect first, and its response is held.
 */
export async function atWork<Result>(
  context: FaultContext,
  { since = 0, moment = context.moment, disconnect = false, isWritten = false },
  act: (work: Work) => Promise<Result>,
): Promise<Result> {
  const steps = stepsOf(context.placeRequests);
  const isWriter = steps !== context.placeRequests;
  const due = thresholdOf(WRITES, steps, moment);
  const meter = createMeter(WRITES);
  let delivery: Occurrence | undefined;
  const findDelivery = async (): Promise<Occurrence | undefined> => {
    const occurrences =
      delivery === undefined ? (await context.occurrences()).filter(({ request }) => request.at >= since) : [];
    if (isWriter || sum(occurrences.map(({ messages }) => messages)) >= due) delivery ??= occurrences.at(-1);
    return delivery;
  };
  const polling = async (): Promise<number> => {
    while ((await findDelivery()) === undefined) await context.sleep(POLL_INTERVAL_MS);
    return 0;
  };
  let isOver = false;
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const holding = context.intercept({
    api: isWriter ? WRITES.api : COMMIT_APIS,
    hold: () => released,
    ...(disconnect && { disconnect }),
    afterEffect: isWriter && isWritten,
    when: async ({ partitions }) =>
      (await findDelivery()) !== undefined && !isOver && (!isWriter || meter(partitions) >= due),
  });
  try {
    const faultId = await Promise.race([holding.then(({ handle }) => handle.id), ...(isWriter ? [] : [polling()])]);
    isOver = true;
    return await act({ delivery: delivery as Occurrence, faultId });
  } finally {
    release();
  }
}

/** Records this work as the fault's hit, and resolves with the group's id. */
export async function markWork(
  context: FaultContext,
  { delivery: { request, subject }, faultId }: Work,
): Promise<string> {
  const caught = { ...request, subject, partitions: [] };
  const [group = ''] = await groupsOf(context, caught);
  context.mark({ request: caught, handle: { id: faultId } }, group);
  return group;
}

/**
 * Call this before a new instance starts. The returned function resolves once the instance has joined the group, the
 * group is stable, and its partitions are being read again. It returns the last time at which that was not yet true.
 */
export async function expectMember(context: FaultContext, groupId: string): Promise<() => Promise<number>> {
  const { groups } = context.store;
  const before = await groups.describe(groupId);
  const known = before?.members.map(({ memberId }) => memberId);
  const hasJoined = async (): Promise<boolean> => {
    const group = await groups.describe(groupId);
    if (group === undefined || !hasSettled(group, before)) return false;
    const added = group.members.map(({ memberId }) => memberId).filter((id) => known?.includes(id) !== true);
    const requests = added.length === 0 ? [] : await context.supervisor.requests();
    return requests.some((each) => textIn(each, 'groupId') === groupId && added.includes(memberOf(each)));
  };
  return async () => {
    for (let earlier = Date.now(), now = Date.now(); ; earlier = now, now = Date.now()) {
      if (await hasJoined()) return earlier;
      await context.sleep(POLL_INTERVAL_MS);
    }
  };
}

/**
 * Starts a successor once the instance has ended. The fault is over when the successor has joined the affected group.
 */
export async function restart(
  context: FaultContext,
  group: string,
  ended: Instance | Promise<Instance>,
): Promise<void> {
  const joined = await expectMember(context, group);
  await context.supervisor.replace(await ended);
  context.markOver(await joined());
}
