/**
 * The transitions of a share group (KIP-932). As under the consumer protocol, every change begins a generation with a
 * new target for each member. But no partition is exclusive, so a member gets its target at its next heartbeat, and the
 * group is Stable whenever it has members.
 */
import type { ReadableImage } from '../../image.ts';
import { findReadTopic } from '../../offsets-topic/state.ts';
import { topicIdOf } from '../../topic-id.ts';
import { NO_MEMBER_AHEAD } from '../consumer/conditions.ts';
import { isConsumer, type Consumer } from '../consumer/consumer-groups.ts';
import { beginEpochWithoutTargets, nextEpoch, type ChangedConsumer } from '../consumer/transitions.ts';
import { areSameTopics, hasSameSubscription, subscribedTopicsOf, topicIdsFor } from '../consumer/subscriptions.ts';
import type { Condition, Group, SubscribedTopic } from '../group-record.ts';
import { emptyGroup, setState } from '../group-changes.ts';
import { NO_PARTITIONS } from '../partition-sets.ts';
import { assignShares } from './simple-assignor.ts';
import { update, type Draft } from '../../update.ts';

const SHARE_ASSIGNOR = 'simple';

export const SHARE_CONDITIONS: readonly Condition[] = [
  [({ leader }) => leader === '', 'it has no leader'],
  [({ state }) => state === 'Empty' || state === 'Stable', 'it is Empty or Stable'],
  NO_MEMBER_AHEAD,
];

export function emptyShareGroup(groupId: string, timestamp: number): Group {
  const share = { type: 'share', protocolType: 'share', protocol: SHARE_ASSIGNOR } as const;
  return { ...emptyGroup(groupId, timestamp), ...share, generation: 1, subscribed: [] };
}

/** Members leave or are removed. As in Kafka, their partitions are distributed at the next heartbeat. */
export function withoutShareMembers(
  image: ReadableImage,
  group: Group,
  ids: Iterable<string>,
  timestamp: number,
): Group {
  return update(group, (next) => {
    next.members = group.members.without(ids);
    next.subscribed = subscribedTopicsOf(image, next.members);
    beginEpochWithoutTargets(next);
    if (next.members.length > 0) return;
    delete next.assignmentEpoch;
    setState(next, 'Empty', timestamp);
  });
}

interface Beat extends ChangedConsumer {
  /** Partitions that are new to the group are assigned only at a later heartbeat. */
  readonly isDelayed: boolean;
}

/**
 * Applies a member's heartbeat, which gives it its target assignment. Returns the same group if nothing has changed.
 */
export function withShareMember(image: ReadableImage, known: Group, beat: Beat, timestamp: number): Group {
  const { before, member, isDelayed } = beat;
  const members = member === before ? known.members : known.members.with(member);
  const subscribed = subscribedTopicsOf(image, members);
  const assignable = isDelayed ? preparedOf(subscribed, known) : subscribed;
  const isChanged = hasNewTopics(known, beat, subscribed) || hasUnassigned(known, assignable);
  return update(known, (group) => {
    group.members = members;
    if (isChanged) {
      group.generation = nextEpoch(known);
      group.subscribed = subscribed;
      if (isDelayed) group.prepared = withPrepared(image, known, subscribed);
    }
    if (isChanged || known.assignmentEpoch !== undefined) assignTargets(group, assignable, image.rules);
    moveToTarget(group, member.memberId);
    setState(group, 'Stable', timestamp);
  });
}

function hasNewTopics(known: Group, { before, member }: Beat, subscribed: readonly SubscribedTopic[]): boolean {
  const isSame = before !== undefined && hasSameSubscription(before.consumer, member.consumer);
  return !isSame || !areSameTopics(subscribed, known.subscribed ?? []);
}

/** The topics with only those partitions that the group has seen at an earlier heartbeat. */
function preparedOf(subscribed: readonly SubscribedTopic[], { prepared = [] }: Group): SubscribedTopic[] {
  const counts = new Map(prepared.map(({ topicId, partitions }) => [topicId, partitions]));
  return subscribed.map((topic) => ({
    ...topic,
    partitions: Math.min(topic.partitions, counts.get(topic.topicId) ?? 0),
  }));
}

function withPrepared(image: ReadableImage, { prepared = [] }: Group, added: SubscribedTopic[]): SubscribedTopic[] {
  const existing = prepared.filter(({ name, topicId }) => {
    const info = findReadTopic(image, name)?.info;
    return info !== undefined && topicIdOf(info) === topicId;
  });
  return [...new Map([...existing, ...added].map((topic) => [topic.topicId, topic])).values()];
}

/**
 * Whether some partitions are not assigned yet. Partitions are only ever added, so it is enough to check the last one.
 */
function hasUnassigned({ prepared, assignmentEpoch, members }: Group, topics: readonly SubscribedTopic[]): boolean {
  if (prepared === undefined || assignmentEpoch !== undefined) return false;
  const targets = Array.from(members, ({ consumer }) => consumer?.target ?? NO_PARTITIONS);
  return !topics.every(
    ({ topicId, partitions }) => partitions === 0 || targets.some((each) => each[topicId]?.at(-1) === partitions - 1),
  );
}

function assignTargets(group: Draft<Group>, topics: readonly SubscribedTopic[], rules: number): void {
  const subscribers = [...group.members].filter(isConsumer).map(({ memberId, consumer }) => {
    return { memberId, topics: topicIdsFor(consumer, topics, rules), owned: consumer.target };
  });
  const targets = assignShares(subscribers, new Map(topics.map(({ topicId, partitions }) => [topicId, partitions])));
  group.members = group.members.updateEach((member, { memberId }) => {
    if (member.consumer !== undefined) member.consumer.target = targets.get(memberId) ?? NO_PARTITIONS;
    member.ready = false;
  });
  delete group.assignmentEpoch;
}

function moveToTarget(group: Draft<Group>, memberId: string): void {
  const member = group.members.find(memberId) as Consumer;
  if (member.ready) return;
  const moved = update(member, (next) => {
    next.consumer.previousMemberEpoch = member.consumer.memberEpoch;
    next.consumer.memberEpoch = group.generation;
    next.consumer.assigned = member.consumer.target;
    next.ready = true;
  });
  group.members = group.members.with(moved);
}
