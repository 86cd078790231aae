/**
 * The transitions of a share group (KIP-932) as functions from one group to the next. As under the consumer protocol,
 * every change begins a generation with a new target for each member. But no partition is exclusive, so a member gets
 * its target at its next heartbeat, and the group is Stable whenever it has members.
 */
import type { ReadableImage } from '../../image.js';
import { findReadTopic } from '../../offsets-topic/state.js';
import { topicIdOf } from '../../topic-id.js';
import { isConsumer, nextEpoch, type ChangedConsumer, type Consumer } from '../consumer/consumer-groups.js';
import { areSameTopics, hasSameSubscription, subscribedTopicsOf, topicIdsFor } from '../consumer/subscriptions.js';
import { emptyGroup, type Condition, type Group, type SubscribedTopic } from '../group-record.js';
import type { MemberList } from '../member-list.js';
import { NO_PARTITIONS } from '../partition-sets.js';
import { assignShares } from './simple-assignor.js';

const SHARE_ASSIGNOR = 'simple';

export const SHARE_CONDITIONS: readonly Condition[] = [
  [({ leader }) => leader === '', 'it has no leader'],
  [({ state }) => state === 'Empty' || state === 'Stable', 'it is Empty or Stable'],
  [
    ({ members, generation }) =>
      [...members].every(({ consumer }) => (consumer?.memberEpoch ?? Infinity) <= generation),
    'no member is ahead of it',
  ],
];

export function emptyShareGroup(groupId: string, timestamp: number): Group {
  const share = { type: 'share', protocolType: 'share', protocol: SHARE_ASSIGNOR } as const;
  return Object.freeze({ ...emptyGroup(groupId, timestamp), ...share, generation: 1, subscribed: [] });
}

/** Members leave or are removed. As in Kafka, their partitions are distributed at the next heartbeat. */
export function withoutShareMembers(
  image: ReadableImage,
  group: Group,
  ids: Iterable<string>,
  timestamp: number,
): Group {
  const { assignmentEpoch = group.generation, ...rest } = group;
  const members = group.members.without(ids).map((member) => ({ ...member, ready: false }));
  const next = { ...rest, generation: nextEpoch(group), subscribed: subscribedTopicsOf(image, members) };
  return withMembers(members.length === 0 ? next : { ...next, assignmentEpoch }, members, timestamp);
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
  let group = members === known.members ? known : { ...known, members };
  if (isChanged) group = { ...group, generation: nextEpoch(group), subscribed };
  if (isChanged || group.assignmentEpoch !== undefined) group = withTargets(group, assignable, image.rules);
  if (isChanged && isDelayed) group = { ...group, prepared: withPrepared(image, known, subscribed) };
  group = withArrived(group, member.memberId);
  return group === known ? known : withMembers(group, group.members, timestamp);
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

function withTargets(
  { assignmentEpoch: _, ...group }: Group,
  topics: readonly SubscribedTopic[],
  rules: number,
): Group {
  const subscribers = [...group.members].filter(isConsumer).map(({ memberId, consumer }) => {
    return { memberId, topics: topicIdsFor(consumer, topics, rules), owned: consumer.target };
  });
  const targets = assignShares(subscribers, new Map(topics.map(({ topicId, partitions }) => [topicId, partitions])));
  const members = group.members.map((member) => {
    const consumer = { ...(member as Consumer).consumer, target: targets.get(member.memberId) ?? NO_PARTITIONS };
    return { ...member, consumer, ready: false };
  });
  return { ...group, members };
}

function withArrived(group: Group, memberId: string): Group {
  const member = group.members.find(memberId) as Consumer;
  if (member.ready) return group;
  const { memberEpoch: previousMemberEpoch, target: assigned } = member.consumer;
  const consumer = { ...member.consumer, memberEpoch: group.generation, previousMemberEpoch, assigned };
  return { ...group, members: group.members.with({ ...member, consumer, ready: true }) };
}

function withMembers(group: Group, members: MemberList, timestamp: number): Group {
  const state = members.length === 0 ? 'Empty' : 'Stable';
  const stateSince = state === group.state ? group.stateSince : Math.max(group.stateSince, timestamp);
  return Object.freeze({ ...group, state, stateSince, members });
}
