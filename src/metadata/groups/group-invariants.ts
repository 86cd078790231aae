/**
 * The conditions that every group must meet, and that must hold between two of its states. Used by the invariants, and
 * to check snapshots.
 */
import type { ReadableImage } from '../image.js';
import { findPartition, findTopic } from '../image.js';
import { partitionId } from '../model.js';
import type { GroupMember } from './group-member.js';
import { isConsumerGroup, type Group, type GroupRecord } from './group-record.js';
import { listOffsets } from './offsets.js';
import { hasArrived } from './consumer/reconciliation.js';
import { OFFSETS_TOPIC } from '../offsets-topic/state.js';

/** Returns the first broken rule as a sentence. */
export function findRecordProblem(image: ReadableImage, { group, offsets }: GroupRecord): string | undefined {
  for (const { topic, partition } of listOffsets(offsets)) {
    if (topic === OFFSETS_TOPIC) continue;
    const record = findTopic(image, topic);
    if (record === undefined || findPartition(record, partition) === undefined) {
      return `its offset is of ${partitionId(topic, partition)}, which exists`;
    }
  }
  return findGroupProblem(group);
}

function findGroupProblem(group: Group): string | undefined {
  const rules = isConsumerGroup(group) ? CONSUMER_RULES : CLASSIC_RULES;
  return [...RULES, ...rules].find(([holds]) => !holds(group))?.[1];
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

/** As in Kafka, a consumer that subscribes to nothing joins without a new generation. */
function hasIdleNewcomer({ members }: Group, after: Group): boolean {
  return [...after.members].some(
    ({ memberId, consumer }) =>
      members.find(memberId) === undefined && consumer?.topics.length === 0 && !consumer.pattern,
  );
}

/** A static member counts as the same under another id. */
function haveSameMembers({ members }: Group, after: Group): boolean {
  const identify = ({ memberId, instanceId }: GroupMember): string =>
    instanceId === undefined ? `member ${memberId}` : `instance ${instanceId}`;
  const known = new Set(Array.from(members, identify));
  return members.length === after.members.length && [...after.members].every((member) => known.has(identify(member)));
}

type Rule = readonly [holds: (group: Group) => boolean, sentence: string];

const RULES: readonly Rule[] = [
  [
    ({ state, members }) => (state === 'Empty') === (members.length === 0),
    'it is Empty without members, and only then',
  ],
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

const CLASSIC_RULES: readonly Rule[] = [
  [
    ({ members }) => [...members].every(({ consumer }) => consumer === undefined),
    'its members are of the classic protocol',
  ],
  [
    (group) => (group.members.length === 0 ? group.leader === '' : group.members.find(group.leader) !== undefined),
    'its leader is a member',
  ],
  [
    ({ protocolType, generation }) => (protocolType === '') === (generation === 0),
    'it has a protocol type from its first generation on',
  ],
  [
    ({ members, state }) => state !== 'PreparingRebalance' || members.unready > 0,
    'it prepares while some have not joined',
  ],
  [
    (group) => !hasGeneration(group) || group.members.find(group.leader)?.ready === (group.state === 'Stable'),
    'it is Stable from when its leader syncs',
  ],
  [
    ({ members, protocol, state }) =>
      state === 'Empty' ? protocol === '' : state === 'PreparingRebalance' || members.allKnow(protocol),
    'all its members know its protocol',
  ],
  [
    ({ members }) => {
      const [first] = members;
      return first === undefined || first.protocols.some(({ name }) => members.allKnow(name));
    },
    'its members have a protocol in common',
  ],
];

const CONSUMER_RULES: readonly Rule[] = [
  [({ leader }) => leader === '', 'it has no leader'],
  [
    ({ state, members }) => members.length === 0 || state === (members.unready === 0 ? 'Stable' : 'Reconciling'),
    'it is Stable once all members have their partitions',
  ],
  [
    ({ members, generation }) =>
      [...members].every(({ consumer, ready }) => consumer !== undefined && ready === hasArrived(consumer, generation)),
    'a member is ready once it has its partitions',
  ],
  [({ members }) => !sharePartitions(members), 'no two members have the same partition'],
  [
    ({ members, generation }) => [...members].every(({ consumer }) => (consumer?.memberEpoch ?? 0) <= generation),
    'no member is ahead of it',
  ],
];

function sharePartitions(members: Iterable<GroupMember>): boolean {
  const owned = new Set<string>();
  let count = 0;
  for (const { consumer } of members) {
    for (const held of [consumer?.assigned ?? {}, consumer?.revoking ?? {}]) {
      for (const [topic, partitions] of Object.entries(held)) {
        for (const partition of partitions) owned.add(partitionId(topic, partition));
        count += partitions.length;
      }
    }
  }
  return owned.size < count;
}

function hasGeneration({ state }: Group): boolean {
  return state === 'CompletingRebalance' || state === 'Stable';
}
