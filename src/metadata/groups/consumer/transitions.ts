/**
 * The transitions of a group of the consumer protocol (KIP-848). Every change of its members, their subscriptions or
 * their topics begins a generation, Kafka's group epoch, with a new target for each member. `reconciliation.ts` then
 * leads each member to its target.
 */
import { has } from '../../../base/versions/rules.ts';
import type { ReadableImage } from '../../image.ts';
import { MAX_GENERATION } from '../../limits.ts';
import { ASSIGNOR_NAMES, ASSIGNORS, type Assignment, type AssignorName } from '../assignors.ts';
import { usesClassicProtocol, type GroupMember } from '../group-member.ts';
import type { Group } from '../group-record.ts';
import type { SubscribedTopic } from '../group-record.ts';
import { emptyGroup, setState } from '../group-changes.ts';
import { withReady, type MemberList } from '../member-list.ts';
import { toClassicGroup } from '../convert-group.ts';
import { NO_PARTITIONS } from '../partition-sets.ts';
import { withoutMembers } from '../classic/rebalance.ts';
import { freeFor, hasReachedTarget, reconciled } from './reconciliation.ts';
import { areSameTopics, hasSameSubscription, subscribedTopicsOf, topicIdsFor } from './subscriptions.ts';
import { mayMigrate } from '../../settings/cluster-settings.ts';
import { update, type Draft } from '../../update.ts';
import { type Consumer, NEW_CONSUMER, isConsumer } from './consumer-groups.ts';

/** As in Kafka 4.4, the first member is at epoch 2. */
export function emptyConsumerGroup(groupId: string, timestamp: number): Group {
  return { ...emptyGroup(groupId, timestamp), type: 'consumer', generation: 1, subscribed: [] };
}

export function nextEpoch({ generation }: Group): number {
  return (generation % MAX_GENERATION) + 1;
}

/** Begins a generation whose targets are computed later. Until then, those of `assignmentEpoch` stay in force. */
export function beginEpochWithoutTargets(group: Draft<Group>): void {
  group.assignmentEpoch ??= group.generation;
  group.generation = nextEpoch(group);
  group.members = group.members.allUnready();
}

/**
 * Gives each member its target for the group's generation. The assignors return a new object for each member, so every
 * member changes. The controller's timers rely on that to notice members that have fallen behind.
 */
export function setTargets(group: Draft<Group>, targetOf: (member: GroupMember) => Assignment | undefined): void {
  const { generation } = group;
  group.members = group.members.updateEach((next, member) => {
    const { consumer } = next;
    if (consumer === undefined) return;
    consumer.target = targetOf(member) ?? NO_PARTITIONS;
    next.ready = hasReachedTarget(consumer, generation);
  });
  delete group.assignmentEpoch;
}

/** Distributes all partitions among the members again. */
function assignTargets(group: Draft<Group>, subscribed: readonly SubscribedTopic[], rules: number): void {
  const { members } = group;
  const consumers = [...members].filter(isConsumer);
  const assignor = assignorOf(members);
  const counts = new Map(subscribed.map(({ topicId, partitions }) => [topicId, partitions]));
  // Kafka's ranges begin with the static members, so that a restart under another id moves no partitions.
  const keyOf = ({ memberId, instanceId }: GroupMember): string => {
    if (!has(rules, 'staticMembersFirst') || assignor !== 'range') return memberId;
    return instanceId === undefined ? `1${memberId}` : `0${instanceId}`;
  };
  const subscribers = consumers.map((member) => {
    return {
      memberId: keyOf(member),
      topics: topicIdsFor(member.consumer, subscribed, rules),
      owned: member.consumer.target,
    };
  });
  const targets = ASSIGNORS[assignor](subscribers, (topic) => counts.get(topic));
  setTargets(group, (member) => targets.get(keyOf(member)));
  group.protocol = members.length === 0 ? '' : assignor;
  group.protocolType = 'consumer';
}

/**
 * Members leave or are removed. As in Kafka, their partitions are distributed at the next heartbeat. If all others
 * still use the classic protocol, the group returns to it.
 */
export function withoutConsumers(
  image: ReadableImage,
  group: Group,
  removed: Iterable<string>,
  timestamp: number,
): Group {
  const members = group.members.without(removed);
  const isClassic = members.length > 0 && [...members].every(usesClassicProtocol);
  if (isClassic && mayMigrate(image, 'downgrade'))
    return withoutMembers(toClassicGroup(group, members, image.rules), [], timestamp);
  const subscribed = subscribedTopicsOf(image, members);
  return update(group, (next) => {
    next.members = members;
    next.subscribed = subscribed;
    next.protocol = assignorOf(members);
    beginEpochWithoutTargets(next);
    if (!has(image.rules, 'kafkaReconciliation') || members.length === 0) assignTargets(next, subscribed, image.rules);
    updateState(next, timestamp);
  });
}

export interface ChangedConsumer {
  /** The member's previous state. Undefined for a new member. */
  readonly before: Consumer | undefined;
  readonly member: Consumer;
}

/** Begins a generation if the member's subscription, or the topics or the assignor of the group have changed. */
export function withSubscription(
  image: ReadableImage,
  group: Group,
  change: ChangedConsumer,
  timestamp: number,
): Group {
  const { before, member } = change;
  const members = member === before ? group.members : group.members.with(member, before?.memberId);
  const subscribed = subscribedTopicsOf(image, members);
  const isNewEpoch = isChanged(image, group, members, change) || !areSameTopics(subscribed, group.subscribed ?? []);
  const needsTargets = isNewEpoch || group.assignmentEpoch !== undefined;
  if (!needsTargets && member === before) return group;
  return update(group, (next) => {
    next.members = members;
    if (isNewEpoch) {
      next.generation = nextEpoch(group);
      next.subscribed = subscribed;
    }
    if (before === undefined) next.protocolType = 'consumer';
    if (needsTargets) assignTargets(next, subscribed, image.rules);
    else putConsumer(next, member);
    updateState(next, timestamp);
  });
}

function isChanged(
  { rules }: ReadableImage,
  { protocol }: Group,
  members: MemberList,
  { before, member }: ChangedConsumer,
): boolean {
  const known = before?.consumer ?? NEW_CONSUMER;
  if (!hasSameSubscription(known, member.consumer)) return true;
  if (!has(rules, 'kafkaReconciliation')) return before === undefined;
  return known.assignor !== member.consumer.assignor && assignorOf(members) !== (protocol || ASSIGNOR_NAMES[0]);
}

export interface Reconciling {
  /** The partitions that the member reports as owned. */
  readonly owned: Assignment | null;
  readonly rules: number;
}

/** Reconciles the member with its target as far as the other members allow. */
export function withReconciled(
  group: Group,
  { before, member: { memberId } }: ChangedConsumer,
  { owned, rules }: Reconciling,
  timestamp: number,
): { readonly group: Group; readonly member: Consumer } {
  const { generation, members, subscribed = [] } = group;
  const member = members.find(memberId) as Consumer;
  const isSame = hasSameSubscription(before?.consumer ?? NEW_CONSUMER, member.consumer);
  const consumer = reconciled(member.consumer, {
    generation,
    owned,
    rules,
    newTopicIds: isSame ? null : topicIdsFor(member.consumer, subscribed, rules),
    isFree: freeFor(members, memberId),
  });
  if (consumer === member.consumer) return { group, member };
  const moved = update(member, (next) => {
    next.consumer = consumer;
  });
  return { group: withConsumer(group, moved, timestamp), member: moved };
}

/** Returns the group with this member replaced. */
export function withConsumer(group: Group, member: Consumer, timestamp: number): Group {
  return update(group, (next) => {
    putConsumer(next, member);
    updateState(next, timestamp);
  });
}

/** Adds the member, or replaces the one with the id `replacedId`. */
export function putConsumer(group: Draft<Group>, member: Consumer, replacedId = member.memberId): void {
  const ready = hasReachedTarget(member.consumer, group.generation);
  group.members = group.members.with(withReady(member, ready), replacedId);
}

function updateState(group: Draft<Group>, timestamp: number): void {
  const { length, unready } = group.members;
  const settled = unready === 0 ? 'Stable' : 'Reconciling';
  setState(group, length === 0 ? 'Empty' : settled, timestamp);
}

/** The assignor that most members prefer. A tie goes to the first in the list. */
function assignorOf(members: Iterable<GroupMember>): AssignorName {
  const consumers = [...members].filter(isConsumer);
  const votes = (name: AssignorName): number => consumers.filter(({ consumer }) => consumer.assignor === name).length;
  return ASSIGNOR_NAMES.reduce((best, name) => (votes(name) > votes(best) ? name : best));
}
