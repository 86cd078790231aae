/**
 * Moves a group with members from the classic protocol to the consumer protocol and back, as Kafka does with
 * `group.consumer.migration.policy=bidirectional`. In between, members of both protocols share one group of the
 * consumer protocol. A member that still uses the classic one is known by its `protocols`.
 */
import { has } from '../../versions/rules.js';
import type { ReadableImage } from '../image.js';
import { mayMigrate } from '../settings/cluster-settings.js';
import { topicIdOf } from '../topic-id.js';
import type { Assignment } from './assignors.js';
import { readAssignment, readSubscription, writeAssignment, type Subscription } from './consumer-data.js';
import { limitOf } from './group-input.js';
import type { ConsumerMember, GroupMember, GroupProtocol } from './group-member.js';
import type { Group, SubscribedTopic } from './group-record.js';
import { MemberList } from './member-list.js';
import { NO_PARTITIONS } from './partition-sets.js';
import { selectProtocol } from './classic/rebalance.js';
import { subscribedTopicsOf } from './consumer/subscriptions.js';
import { findReadTopic } from '../offsets-topic/state.js';

/** Only groups with this type of protocol consist of consumers. */
export const CONSUMER_TYPE = 'consumer';

/**
 * Converts a classic group. Every member keeps its partitions and generation. Returns null if the members are not
 * consumers, or their data cannot be parsed.
 */
export function toConsumerGroup(image: ReadableImage, { reserved: _, ...group }: Group): Group | null {
  if (group.protocolType !== CONSUMER_TYPE) return null;
  const { generation } = group;
  const isTaken = new Set<string>();
  const members: GroupMember[] = [];
  for (const member of group.members) {
    const subscription = subscriptionOf(member.protocols, image.rules);
    const held = readAssignment(member.assignment);
    if (subscription === null || held === null) return null;
    // The clients made this assignment, so a partition may be assigned to two members.
    const assigned = withIds(image, held, (id) => !isTaken.has(id));
    for (const [topicId, partitions] of Object.entries(assigned)) {
      for (const partition of partitions) isTaken.add(`${topicId}-${partition}`);
    }
    const epochs = { memberEpoch: generation, previousMemberEpoch: generation };
    const partitions = { assigned, revoking: NO_PARTITIONS, target: assigned };
    const received = has(image.rules, 'lateCommits')
      ? { received: [{ memberEpoch: generation, partitions: assigned }] }
      : {};
    const consumer = { ...consumerOf(subscription, image.rules), ...epochs, ...partitions, ...received };
    members.push({ ...member, assignment: '', ready: true, consumer });
  }
  const list = MemberList.of(members);
  const subscribed = has(image.rules, 'kafkaProtocolChanges') ? subscribedTopicsOf(image, list) : [];
  return Object.freeze({
    ...group,
    type: 'consumer',
    state: 'Stable',
    protocol: '',
    leader: '',
    subscribed,
    members: list,
  });
}

/** Says why a classic group cannot move to the consumer protocol. */
export function whyNotMovable(image: ReadableImage, { protocolType, members }: Group): string {
  if (!mayMigrate(image, 'upgrade')) return 'group.consumer.migration.policy disables that for a group with members';
  if (protocolType !== CONSUMER_TYPE) return `its members are not consumers: their protocol type is ${protocolType}`;
  const cause = [...members].some(({ protocols }) => subscriptionOf(protocols, image.rules) === null)
    ? 'the subscription of a member cannot be read or is too large'
    : 'its members use a custom assignor that sends data with the assignments';
  return `${cause}; stop all its members first, or switch them to one of Kafka's own assignors`;
}

/**
 * All remaining members use the classic protocol. The result is Stable, and the caller begins a rebalance if needed.
 */
export function toClassicGroup(group: Group, members: MemberList, rules: number): Group {
  const { groupId, stateSince, generation, subscribed = [] } = group;
  const classic = members.map(({ consumer, ...member }) => {
    const partitions = consumer?.assigned ?? NO_PARTITIONS;
    return { ...member, ready: true, assignment: assignmentFor(subscribed, member, partitions) };
  });
  const [first] = classic;
  const chosen = !has(rules, 'kafkaProtocolChanges')
    ? { protocol: '', leader: '' }
    : { protocol: selectProtocol(classic), leader: first?.memberId ?? '' };
  const settled = { groupId, stateSince, generation, protocolType: CONSUMER_TYPE, ...chosen };
  return Object.freeze({ ...settled, type: 'classic', state: 'Stable', members: classic });
}

/**
 * Reads a member's subscription from its first protocol, since all have the same. Null if it cannot be read, or is too
 * large.
 */
export function subscriptionOf([first]: readonly GroupProtocol[], rules: number): Subscription | null {
  const subscription = readSubscription(first?.metadata ?? '');
  if (subscription === null) return null;
  const { topics, rackId = '' } = subscription;
  const fits =
    topics.length <= limitOf(rules, 'topics') && topics.every(({ length }) => length <= limitOf(rules, 'topic'));
  return fits && rackId.length <= limitOf(rules, 'name') ? subscription : null;
}

/** The part of a member's state that its subscription determines. */
export function consumerOf(
  { topics, rackId }: Subscription,
  rules: number,
): Pick<ConsumerMember, 'clientId' | 'rackId' | 'topics'> {
  const names = [...new Set(topics)].sort();
  const hasRack = rackId !== undefined && (rackId !== '' || !has(rules, 'kafkaProtocolChanges'));
  return { clientId: '', topics: names, ...(hasRack ? { rackId } : {}) };
}

/** Groups partitions by the ids of their topics, without those that do not exist. */
export function withIds(
  image: ReadableImage,
  byName: Assignment,
  isWanted: (partitionId: string) => boolean = () => true,
): Assignment {
  const topics = Object.entries(byName).flatMap(([name, numbers]) => {
    const info = findReadTopic(image, name)?.info;
    if (info === undefined) return [];
    const topicId = topicIdOf(info);
    const known = [...new Set(numbers)].filter((number) => number >= 0 && number < info.numPartitions);
    const wanted = known.filter((number) => isWanted(`${topicId}-${number}`)).sort((a, b) => a - b);
    return wanted.length === 0 ? [] : [[topicId, wanted] as const];
  });
  return Object.fromEntries(topics);
}

/** The encoded assignment for a classic protocol member. */
export function assignmentFor(
  subscribed: readonly SubscribedTopic[],
  { protocols }: Pick<GroupMember, 'protocols'>,
  partitions: Assignment,
): string {
  const byName = subscribed.flatMap(({ name, topicId }) => {
    const numbers = partitions[topicId];
    return numbers === undefined ? [] : [[name, numbers] as const];
  });
  return writeAssignment(Object.fromEntries(byName), protocols[0]?.metadata ?? '');
}
