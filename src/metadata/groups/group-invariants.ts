/**
 * The conditions that every group must meet, and that must hold between two of its states. Used by the invariant
 * checks, and to validate snapshots.
 */
import type { ReadableImage } from '../image.ts';
import { findPartition, findTopic } from '../image.ts';
import { partitionId } from '../model.ts';
import type { GroupMember } from './group-member.ts';
import type { Condition, Group, GroupRecord } from './group-record.ts';
import { listOffsets } from './offsets.ts';
import { hasGeneration } from './classic/conditions.ts';
import { EXCLUSIVE_PARTITIONS } from './consumer/conditions.ts';
import { GROUP_TYPES } from './group-types.ts';
import { OFFSETS_TOPIC } from '../offsets-topic/state.ts';

/** Returns the first broken rule as a sentence. */
export function findRecordProblem(
  image: ReadableImage,
  { group, offsets }: GroupRecord,
  skipped: readonly Condition[] = [],
): string | undefined {
  for (const { topic, partition } of listOffsets(offsets)) {
    if (topic === OFFSETS_TOPIC) continue;
    const record = findTopic(image, topic);
    if (record === undefined || findPartition(record, partition) === undefined) {
      return `its offset is of ${partitionId(topic, partition)}, which exists`;
    }
  }
  const conditions = [...CONDITIONS, ...GROUP_TYPES[group.type].conditions].filter((each) => !skipped.includes(each));
  return conditions.find(([holds]) => !holds(group))?.[1];
}

/**
 * Compares two states of the same group, which a common member proves them to be. A group that was deleted and
 * recreated has other members.
 */
export function findGenerationProblem(before: Group, after: Group): string | undefined {
  if (![...after.members].some(({ memberId }) => before.members.find(memberId) !== undefined)) return undefined;
  const rebalanced = before.state === 'PreparingRebalance' || !haveSameMembers(before, after);
  const least = before.generation + (hasGeneration(after) && rebalanced && !hasIdleNewcomer(before, after) ? 1 : 0);
  return after.generation < least ? `generation ${after.generation} follows ${before.generation}` : undefined;
}

/** Whether a consumer without subscriptions has joined, which as in Kafka begins no new generation. */
function hasIdleNewcomer({ members }: Group, after: Group): boolean {
  return [...after.members].some(
    ({ memberId, consumer }) =>
      members.find(memberId) === undefined && consumer?.topics.length === 0 && !consumer.pattern,
  );
}

/** Whether both states have the same members. A static member counts as the same under another id. */
function haveSameMembers({ members }: Group, after: Group): boolean {
  const identify = ({ memberId, instanceId }: GroupMember): string =>
    instanceId === undefined ? `member ${memberId}` : `instance ${instanceId}`;
  const known = new Set(Array.from(members, identify));
  return members.length === after.members.length && [...after.members].every((member) => known.has(identify(member)));
}

const DISTINCT_MEMBERS: readonly Condition[] = [
  [
    ({ members }) => new Set(Array.from(members, ({ memberId }) => memberId)).size === members.length,
    'its members differ',
  ],
  [
    ({ members }) => {
      const instances = [...members].flatMap(({ instanceId }) => instanceId ?? []);
      return new Set(instances).size === instances.length;
    },
    'no two members are of one instance',
  ],
];

const CONDITIONS: readonly Condition[] = [
  [
    ({ state, members }) => (state === 'Empty') === (members.length === 0),
    'it is Empty without members, and only then',
  ],
  ...DISTINCT_MEMBERS,
];

/**
 * The conditions that a snapshot need not meet. Before rules version 11, a static member could return with the id of
 * another member, and both then got the same partitions. Such a group outlasts a change of the rules.
 */
export const BROKEN_BY_EARLIER_RULES: readonly Condition[] = [...DISTINCT_MEMBERS, EXCLUSIVE_PARTITIONS];
