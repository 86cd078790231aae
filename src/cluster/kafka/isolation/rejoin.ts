/**
 * The option `rejoinTimeoutMs` of `cluster.reset()`: waits for the consumers that were reading. Loaded by the first
 * call.
 */
import { clientOf } from '../../../kafka/broker/apis/shared/member-ids.ts';
import type { GroupDescription } from '../../../metadata/groups/queries.ts';
import { readersOf, subscriptionOf } from '../../../metadata/groups/readers.ts';
import { partitionId } from '../../../metadata/model.ts';
import { deadlineIn, type Deadline } from '../../../consensus/client/waiting.ts';
import { fits } from '../../../base/text/wildcards.ts';
import { watchFetches } from '../waits/consumer-positions.ts';
import type { Consumers } from '../waits/consumers.ts';
import { getConsumers, repeatUntil, watch, type ClusterParts, type WatchedCluster } from '../waits/cluster-snapshot.ts';
import { createMemberSweep } from './vanished-members.ts';
import { ABSENCE_MS, LOOKUP_TIMEOUT_MS, POLLED_MS } from '../../../kafka/broker/wait-durations.ts';

export async function resetAndRejoin(
  parts: ClusterParts,
  reset: () => Promise<void>,
  timeoutMs: number,
): Promise<void> {
  const cluster = watch(parts);
  // A paused broker could not report its consumers.
  cluster.brokers.resume();
  const reading = await findReadingGroups(cluster, deadlineIn(LOOKUP_TIMEOUT_MS, null, 'groups', cluster.clock));
  await reset();
  await waitForRejoin(cluster, reading, deadlineIn(timeoutMs, null, 'consumers', cluster.clock));
}

export interface ReadingGroup {
  readonly groupId: string;
  /**
   * Whether one of the group's members has no known connection. Another client with the same id may hide that it was
   * cut off.
   */
  readonly hasUnheard: boolean;
}

/** The groups that are consuming, or are about to. `slow`: patterns of groups whose handlers may take any time. */
export async function findReadingGroups(
  cluster: WatchedCluster,
  deadline: Deadline,
  isWanted?: (group: GroupDescription) => boolean,
  slow: readonly string[] = [],
): Promise<ReadingGroup[]> {
  let reading: ReadingGroup[] = [];
  if (!cluster.brokers.clientUses().hasClients) return reading;
  await repeatUntil(cluster, deadline, async () => {
    const consumers = await getConsumers(cluster);
    const { unixMs } = consumers.facts;
    const groups = consumers.facts.groups.filter(isWanted ?? (() => true));
    const cutOff = isWanted === undefined ? findCutOffGroups(cluster, consumers) : [];
    const unsettled = consumers.findUnsettled();
    // Whether the client keeps fetching without any position, as a consumer does after its topics were deleted.
    const asksInVain = (clientId: string): boolean =>
      consumers.facts.activity.connections.some(
        ({ lastFetch, ...each }) =>
          each.clientId === clientId && lastFetch?.positions.length === 0 && unixMs - lastFetch.at < POLLED_MS,
      );
    const reads = (clientId: string): boolean =>
      asksInVain(clientId) ||
      unixMs - consumers.lastFetchOf(clientId) < POLLED_MS ||
      cluster.brokers.clientUses().lostBy(clientId).topic.size > 0;
    const active = groups.filter((group) =>
      consumers.presentIn(group).some((member) => needsNoFetch(group, slow) || reads(clientOf(member).id)),
    );
    const unheard = new Set(groups.flatMap((group) => (consumers.unheardIn(group).length > 0 ? group.groupId : [])));
    const ids = new Set([...unsettled.keys(), ...active.map(({ groupId }) => groupId), ...cutOff]);
    reading = Array.from(ids, (groupId) => ({ groupId, hasUnheard: unheard.has(groupId) }));
    return true;
  });
  return reading;
}

/** Whether the group counts as consuming without a recent fetch. */
function needsNoFetch(group: GroupDescription, slow: readonly string[]): boolean {
  return group.type === 'share' || readersOf(group).size === 0 || slow.some((pattern) => fits(pattern, group.groupId));
}

/**
 * Finds groups whose member was removed while it was cut off. Such a member appears in no group and on no connection.
 */
export function findCutOffGroups({ brokers }: WatchedCluster, consumers: Consumers): string[] {
  const cutOff = brokers.clientUses().cutOffGroups();
  if (cutOff.length === 0) return [];
  const attended = consumers.facts.groups.filter((group) => consumers.presentIn(group).length > 0);
  const ids = new Set(attended.map(({ groupId }) => groupId));
  return cutOff.filter((id) => !ids.has(id));
}

/**
 * Waits until the consumers have their positions again. Creates no topics, and does not wait for a client that
 * disconnects or does not react. Resolves with null, or at the deadline with the id of a group that is not ready.
 */
export async function waitForRejoin(
  cluster: WatchedCluster,
  reading: readonly ReadingGroup[],
  deadline: Deadline,
): Promise<string | null> {
  const { store, brokers, state, clock } = cluster;
  const watches = reading.map((each) => ({
    ...each,
    findMissing: watchFetches({ brokers, state, groups: store.groups, clock }, each.groupId),
  }));
  let awaited = watches[0]?.groupId;
  if (awaited === undefined) return null;
  const reconnectedAt = clock.now() + ABSENCE_MS;
  const mayReturn = (consumers: Consumers, groupId: string, hasUnheard: boolean): boolean =>
    clock.now() < reconnectedAt && (hasUnheard || seeksCoordinator(cluster, consumers, groupId));
  const sweep = createMemberSweep(cluster);
  const isInTime = await repeatUntil(cluster, deadline, async () => {
    const consumers = await getConsumers(cluster);
    await sweep(consumers);
    const unsettled = consumers.findUnsettled();
    for (const { groupId, hasUnheard, findMissing } of watches) {
      awaited = groupId;
      if (unsettled.has(groupId)) return false;
      const group = consumers.facts.groups.find((each) => each.groupId === groupId);
      const isAbsent = group === undefined || consumers.presentIn(group).length === 0;
      if (isAbsent && mayReturn(consumers, groupId, hasUnheard)) return false;
      if (isAbsent) continue;
      const partitions = await listPartitions(cluster, subscriptionOf(group));
      if ((await findMissing(group.members.length, partitions)) === null) continue;
      cluster.onBusy?.([`group ${groupId} has not fetched all its partitions`]);
      return false;
    }
    return true;
  });
  return isInTime ? null : awaited;
}

/**
 * Whether a client is still looking for its coordinator. A share group's fetches also name the group, so using the
 * group does not prove that the client has found it.
 */
function seeksCoordinator({ brokers }: WatchedCluster, { facts }: Consumers, groupId: string): boolean {
  const uses = brokers.clientUses();
  const memberships = facts.activity.connections.flatMap((each) => each.memberships);
  return (
    uses.isGroupCutOff(groupId) ||
    (uses.all().group.has(groupId) && !memberships.some((each) => each.groupId === groupId))
  );
}

async function listPartitions({ store }: WatchedCluster, topics: ReadonlySet<string>): Promise<string[]> {
  const existing = (await store.listTopics()).filter(({ name }) => topics.has(name));
  return existing.flatMap(({ name, numPartitions: length }) =>
    Array.from({ length }, (_, partition) => partitionId(name, partition)),
  );
}
