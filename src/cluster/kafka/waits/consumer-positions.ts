/**
 * Proves that the consumers of this process's brokers have their positions. A stable group is not enough: a consumer
 * looks up its offsets after it has received its assignment, and with `auto.offset.reset=latest` it misses what is sent
 * before that. Its next Fetch is the proof.
 */
import type { GroupDescription } from '../../../metadata/groups/queries.ts';
import { readersOf } from '../../../metadata/groups/readers.ts';
import { partitionId } from '../../../metadata/model.ts';
import type { GroupApi } from '../../../metadata/store/group-calls.ts';
import type { Consumers } from './consumers.ts';
import { consumersOf, type ClusterParts } from './cluster-snapshot.ts';
import { Readers } from './readers.ts';
import { ASSIGNMENT_TIMEOUT_MS } from '../../../kafka/broker/wait-durations.ts';

/** The positions that are proven within one generation of a group. */
interface Positions {
  readonly group: GroupDescription;
  /** The members had their assignments by this time at the latest. */
  readonly seenAt: number;
  /** The ids of the partitions that were fetched. A single Fetch need not name all partitions of its consumer. */
  readonly taken: Set<string>;
}

/** The returned function takes the member count and the partition ids, and returns what is still missing, or null. */
export function watchFetches(
  { brokers, state, groups, clock }: Pick<ClusterParts, 'brokers' | 'state' | 'clock'> & { groups: GroupApi },
  groupId: string,
  rebalance = createRebalancer(groups),
): (members: number, partitions: readonly string[]) => Promise<string | null> {
  let positions: Positions | null = null;
  return async (members, partitions) => {
    const group = await groups.describe(groupId);
    if (group?.state !== 'Stable' || group.members.length !== members) return 'the group is rebalancing';
    if (group.type === 'share') return findUnstarted(groups, group, partitions);
    if (positions === null || !isSameGeneration(positions.group, group))
      positions = { group, seenAt: clock.unixMs(), taken: new Set() };
    const { seenAt, taken } = positions;
    const readers = readersOf(group);
    const isOverdue = clock.unixMs() - seenAt > ASSIGNMENT_TIMEOUT_MS && partitions.some((id) => !readers.has(id));
    if (isOverdue) await rebalance(group);
    // The groups are read last, so that every member whose fetch was seen is counted.
    const activity = await brokers.activity();
    const consumers = consumersOf(brokers, await state.readMetadata(), activity, clock.unixMs());
    if (!consumers.facts.groups.some((each) => isSameGeneration(group, each))) return 'the group is rebalancing';
    addProvenPositions(positions, consumers);
    const missing = partitions.find((id) => !taken.has(id));
    return missing === undefined ? null : whyMissing(missing, readers);
  };
}

/**
 * Finds the partitions that a share group has not fetched yet. Its first fetch fixes the start offset, and it gets
 * every message from there on.
 */
async function findUnstarted(
  groups: GroupApi,
  group: GroupDescription,
  partitions: readonly string[],
): Promise<string | null> {
  const offsets = await groups.fetchOffsets(group.groupId);
  const started = new Set(
    offsets.filter(({ offset }) => offset >= 0).map(({ topic, partition }) => partitionId(topic, partition)),
  );
  const readers = readersOf(group);
  const missing = partitions.find((id) => !readers.has(id) || !started.has(id));
  return missing === undefined ? null : whyMissing(missing, readers);
}

function whyMissing(id: string, readers: ReadonlyMap<string, string>): string {
  return `partition ${id} ${readers.has(id) ? 'has not been fetched yet' : 'is not assigned to a member'}`;
}

/**
 * A group leader that joined while a topic was missing may notice it only minutes later. The returned function removes
 * the leader, so that it rejoins and assigns again. It acts only once, since an assignor may leave partitions out on
 * purpose.
 */
export function createRebalancer(groups: GroupApi): (group: GroupDescription) => Promise<void> {
  let isUsed = false;
  return async ({ groupId, leader, type }) => {
    // Only classic groups (no `type`) have a leader that assigns; in all other groups the server does.
    if (isUsed || type !== undefined) return;
    isUsed = true;
    // If the leader has left meanwhile, the group rebalances anyway.
    await groups.leave({ groupId, memberId: leader }).catch(() => undefined);
  };
}

function isSameGeneration(known: GroupDescription, { groupId, state, generation, leader }: GroupDescription): boolean {
  return groupId === known.groupId && state === 'Stable' && generation === known.generation && leader === known.leader;
}

function addProvenPositions({ group: { groupId, generation }, seenAt, taken }: Positions, consumers: Consumers): void {
  const { connections } = consumers.facts.activity;
  const syncs = connections.flatMap(({ lastSync }) => (lastSync?.generation === generation ? lastSync : []));
  const assignedAt = new Map(syncs.map(({ memberId, at }) => [memberId, at]));
  const readers = new Readers(consumers);
  for (const member of readers.members.filter(({ group }) => group.groupId === groupId)) {
    const since = assignedAt.get(member.memberId) ?? seenAt;
    if (readers.provenFor(member, ({ validAt }) => validAt) >= since)
      taken.add(partitionId(member.topic, member.partition));
  }
}
