/** The records that Kafka would write into `__consumer_offsets` for a change of a group, before they are encoded. */
import type { GroupEntry } from '../../kafka/protocol/schemas/offsets-topic.ts';
import { NEWEST_RULES } from '../../base/versions/rules.ts';
import { textToBytes } from '../groups/bytes-as-text.ts';
import { isConsumer } from '../groups/consumer/consumer-groups.ts';
import { metadataOf, type GroupMember } from '../groups/group-member.ts';
import type { Group, GroupSide } from '../groups/group-record.ts';
import { isEmptySet, listByTopicId } from '../groups/partition-sets.ts';
import type { Image, Replaced } from '../image.ts';
import { topicIdOf } from '../topic-id.ts';
import { findReadTopic } from './state.ts';

/** Kafka's numbers for the states of a member. */
const STABLE = 0;
const UNREVOKED_PARTITIONS = 1;
const UNRELEASED_PARTITIONS = 2;

export function idOfEntry({ type, key }: GroupEntry): string {
  return JSON.stringify([type, ...Object.values(key)]);
}

export function entriesOfChange(image: Image, change: Replaced<GroupSide>): GroupEntry[] {
  // Share groups are omitted: readers would mistake one for a consumer group, and its state for commits.
  const [before, after] = [change.before, change.after].map((each) =>
    each?.group.type === 'share' ? undefined : each,
  );
  const offsets = withTombstones(offsetEntries(image, before), offsetEntries(image, after));
  const group = groupEntries(before?.group, after?.group);
  // As in Kafka, a group is written before its offsets, and deleted after them.
  return after === undefined ? [...offsets, ...group] : [...group, ...offsets];
}

/** Members are deleted before their group. */
function withTombstones(before: readonly GroupEntry[], after: readonly GroupEntry[]): GroupEntry[] {
  const kept = new Set(after.map(idOfEntry));
  const gone = before.filter((entry) => !kept.has(idOfEntry(entry))).reverse();
  return [...gone.map((entry) => ({ ...entry, value: null })), ...after];
}

function offsetEntries(image: Image, side: GroupSide | undefined): GroupEntry[] {
  if (side === undefined) return [];
  const { groupId } = side.group;
  return side.offsets.map((committed) => {
    const { topic, partition, offset, leaderEpoch = -1, metadata, committedAt: commitTimestamp } = committed;
    const info = findReadTopic(image, topic)?.info;
    const value = { offset, leaderEpoch, metadata, commitTimestamp, topicId: info && topicIdOf(info) };
    return { type: 'offset', key: { groupId, topic, partition }, value };
  });
}

function groupEntries(before: Group | undefined, after: Group | undefined): GroupEntry[] {
  if (before === after) return [];
  if (before === undefined || after === undefined || before.type !== after.type) {
    const whole = (group: Group | undefined): GroupEntry[] => (group ? entriesOf(group, group.members) : []);
    // Kafka writes no record for a group that only has offsets, but it does write a tombstone.
    return withTombstones(whole(before), after?.protocolType === '' ? [] : whole(after));
  }
  if (after.type === 'classic') return isStored(before, after) ? entriesOf(after, after.members) : [];
  const { gone, changed } = after.members.changesSince(before.members);
  const former = [...gone, ...changed.map(({ memberId }) => memberId)].flatMap((id) => before.members.find(id) ?? []);
  const known = entriesOf(before, former);
  const same = new Set(known.map((entry) => JSON.stringify(entry)));
  return withTombstones(known, entriesOf(after, changed)).filter((entry) => !same.has(JSON.stringify(entry)));
}

/**
 * Whether Kafka would write a record for this change of a classic group: when a rebalance has ended, or a static member
 * is replaced.
 */
function isStored(before: Group, after: Group): boolean {
  if (after.state !== 'Stable' && after.state !== 'Empty') return false;
  const hasMoved = after.state !== before.state || after.generation !== before.generation;
  return hasMoved || after.members.changesSince(before.members).gone.length > 0;
}

function entriesOf(group: Group, members: Iterable<GroupMember>): GroupEntry[] {
  const { groupId, generation, assignmentEpoch = generation } = group;
  if (group.type === 'classic') return [classicEntry(group)];
  if (group.type !== 'consumer') return [];
  return [
    { type: 'consumerGroup', key: { groupId }, value: { epoch: generation } },
    { type: 'targetEpoch', key: { groupId }, value: { assignmentEpoch } },
    ...[...members].flatMap((member) => memberEntries(groupId, member)),
  ];
}

function classicEntry({ groupId, protocolType, generation, protocol, leader, stateSince, members }: Group): GroupEntry {
  return {
    type: 'classicGroup',
    key: { groupId },
    value: {
      protocolType,
      generation,
      protocol: members.length === 0 ? null : protocol || null,
      leader: leader || null,
      currentStateTimestamp: stateSince,
      members: Array.from(members, (member) => ({
        memberId: member.memberId,
        groupInstanceId: member.instanceId,
        clientId: member.client?.id ?? '',
        clientHost: member.client?.host ?? '',
        rebalanceTimeout: member.rebalanceTimeoutMs,
        sessionTimeout: member.sessionTimeoutMs,
        // Copies, since a small buffer would take its whole pool to the other thread.
        subscription: Uint8Array.from(textToBytes(metadataOf(member, protocol))),
        assignment: Uint8Array.from(textToBytes(member.assignment)),
      })),
    },
  };
}

function memberEntries(groupId: string, member: GroupMember): GroupEntry[] {
  if (!isConsumer(member)) return [];
  const { memberId, instanceId, rebalanceTimeoutMs, client, consumer } = member;
  const { rackId, clientId, memberEpoch, previousMemberEpoch, assigned, revoking, target } = consumer;
  const key = { groupId, memberId };
  const subscription = {
    subscribedTopicNames: consumer.topics,
    subscribedTopicRegex: consumer.pattern,
    serverAssignor: consumer.assignor,
  };
  const clientHost = client?.host ?? '';
  const waiting = member.ready ? STABLE : UNRELEASED_PARTITIONS;
  const current = {
    state: isEmptySet(revoking) ? waiting : UNREVOKED_PARTITIONS,
    assignedPartitions: listByTopicId(assigned, NEWEST_RULES),
    partitionsPendingRevocation: listByTopicId(revoking, NEWEST_RULES),
  };
  return [
    { type: 'member', key, value: { instanceId, rackId, clientId, clientHost, rebalanceTimeoutMs, ...subscription } },
    { type: 'target', key, value: { topicPartitions: listByTopicId(target, NEWEST_RULES) } },
    { type: 'assignment', key, value: { memberEpoch, previousMemberEpoch, ...current } },
  ];
}
