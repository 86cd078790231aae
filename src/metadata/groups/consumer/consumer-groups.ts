/**
 * The transitions of a group of the consumer protocol (KIP-848) as functions from one group to the next. Every change
 * of its members, their subscriptions or their topics begins a generation, Kafka's group epoch, with a new target for
 * each member. `reconciliation.ts` then leads each member to its target.
 */
import { has } from '../../../versions/rules.js';
import type { ReadableImage } from '../../image.js';
import { MAX_GENERATION } from '../../limits.js';
import { ASSIGNOR_NAMES, ASSIGNORS, type Assignment, type AssignorName } from '../assignors.js';
import { usesClassicProtocol, type ConsumerMember, type GroupMember } from '../group-member.js';
import type { Group } from '../group-record.js';
import { emptyGroup } from '../group-record.js';
import type { MemberList } from '../member-list.js';
import { toClassicGroup } from '../migration.js';
import { NO_PARTITIONS } from '../partition-sets.js';
import { withoutMembers } from '../classic/rebalance.js';
import { freeFor, hasReachedTarget, reconciled } from './reconciliation.js';
import { areSameTopics, hasSameSubscription, subscribedTopicsOf, topicIdsFor } from './subscriptions.js';
import { mayMigrate } from '../../settings/cluster-settings.js';

/** A member of this protocol. */
export type Consumer = GroupMember & { readonly consumer: ConsumerMember };

/** The initial state of a member. */
export const NEW_CONSUMER: ConsumerMember = {
  clientId: '',
  topics: [],
  memberEpoch: 0,
  previousMemberEpoch: 0,
  assigned: NO_PARTITIONS,
  revoking: NO_PARTITIONS,
  target: NO_PARTITIONS,
};

/** As in Kafka 4.4, the first member is at epoch 2. */
export function emptyConsumerGroup(groupId: string, timestamp: number): Group {
  return Object.freeze({ ...emptyGroup(groupId, timestamp), type: 'consumer', generation: 1, subscribed: [] });
}

export function isConsumer(member: GroupMember): member is Consumer {
  return member.consumer !== undefined;
}

export function nextEpoch({ generation }: Group): number {
  return (generation % MAX_GENERATION) + 1;
}

/** Distributes all partitions among the members again, for the group's generation. */
function withTargets(
  { assignmentEpoch: _, ...group }: Group,
  members: MemberList,
  rules: number,
  timestamp: number,
): Group {
  const { generation, subscribed = [] } = group;
  const consumers = [...members].filter(isConsumer);
  const assignor = assignorOf(members);
  const counts = new Map(subscribed.map(({ topicId, partitions }) => [topicId, partitions]));
  // Kafka's ranges begin with the static members, so that a restart under another id moves no partitions.
  const keyOf = ({ memberId, instanceId }: Consumer): string => {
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
  const next = members.map((member) => {
    if (!isConsumer(member)) return member;
    const consumer = { ...member.consumer, target: targets.get(keyOf(member)) ?? NO_PARTITIONS };
    return { ...member, consumer, ready: hasReachedTarget(consumer, generation) };
  });
  const protocol = members.length === 0 ? '' : assignor;
  return withState({ ...group, protocol, protocolType: 'consumer' }, next, timestamp);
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
  const next = { ...group, generation: nextEpoch(group), subscribed: subscribedTopicsOf(image, members) };
  if (!has(image.rules, 'kafkaReconciliation') || members.length === 0)
    return withTargets(next, members, image.rules, timestamp);
  const waiting = {
    ...next,
    protocol: assignorOf(members),
    assignmentEpoch: group.assignmentEpoch ?? group.generation,
  };
  return withState(
    waiting,
    members.map((member) => ({ ...member, ready: false })),
    timestamp,
  );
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
  if (isChanged(image, { ...group, members }, change) || !areSameTopics(subscribed, group.subscribed ?? [])) {
    return withTargets({ ...group, generation: nextEpoch(group), subscribed }, members, image.rules, timestamp);
  }
  if (group.assignmentEpoch !== undefined) return withTargets(group, members, image.rules, timestamp);
  if (before === undefined) return withConsumer({ ...group, protocolType: 'consumer' }, member, timestamp);
  return member === before ? group : withConsumer(group, member, timestamp, before.memberId);
}

function isChanged(
  { rules }: ReadableImage,
  { members, protocol }: Group,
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
  const moved = { ...member, consumer };
  return { group: withConsumer(group, moved, timestamp), member: moved };
}

/** Adds the member, or replaces the one with the id `replacedId`. */
export function withConsumer(group: Group, member: Consumer, timestamp: number, replacedId = member.memberId): Group {
  const ready = hasReachedTarget(member.consumer, group.generation);
  return withState(group, group.members.with({ ...member, ready }, replacedId), timestamp);
}

function withState(group: Group, members: MemberList, timestamp: number): Group {
  const settled = members.unready === 0 ? 'Stable' : 'Reconciling';
  const state = members.length === 0 ? 'Empty' : settled;
  const stateSince = state === group.state ? group.stateSince : Math.max(group.stateSince, timestamp);
  return Object.freeze({ ...group, state, stateSince, members });
}

/** The assignor that most members prefer. A tie goes to the first in the list. */
function assignorOf(members: Iterable<GroupMember>): AssignorName {
  const consumers = [...members].filter(isConsumer);
  const votes = (name: AssignorName): number => consumers.filter(({ consumer }) => consumer.assignor === name).length;
  return ASSIGNOR_NAMES.reduce((best, name) => (votes(name) > votes(best) ? name : best));
}
