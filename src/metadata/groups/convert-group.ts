/**
 * Moves a group with members from the classic protocol to the consumer protocol and back, as Kafka does with
 * `group.consumer.migration.policy=bidirectional`. In between, members of both protocols share one group of the
 * consumer protocol. A member that still uses the classic one is known by its `protocols`.
 */
import { has } from '../../base/versions/rules.ts';
import type { ReadableImage } from '../image.ts';
import { mayMigrate } from '../settings/cluster-settings.ts';
import { readAssignment } from './consumer-data.ts';
import type { GroupMember } from './group-member.ts';
import type { Group } from './group-record.ts';
import { MemberList } from './member-list.ts';
import { NO_PARTITIONS } from './partition-sets.ts';
import { selectProtocol } from './classic/rebalance.ts';
import { subscribedTopicsOf } from './consumer/subscriptions.ts';
import { update } from '../update.ts';
import { CONSUMER_TYPE, subscriptionOf, consumerOf, withIds, assignmentFor } from './migration.ts';

/**
 * Converts a classic group. Every member keeps its partitions and generation. Returns null if the members are not
 * consumers, or their data cannot be parsed.
 */
export function toConsumerGroup(image: ReadableImage, group: Group): Group | null {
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
    const converted = update(member, (next) => {
      next.assignment = '';
      next.ready = true;
      next.consumer = consumer;
    });
    members.push(converted);
  }
  return update(group, (next) => {
    next.type = 'consumer';
    next.state = 'Stable';
    next.protocol = '';
    next.leader = '';
    next.members = MemberList.of(members);
    next.subscribed = has(image.rules, 'kafkaProtocolChanges') ? subscribedTopicsOf(image, next.members) : [];
    delete next.reserved;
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
  const classic = members.updateEach((next, member) => {
    next.ready = true;
    next.assignment = assignmentFor(subscribed, member, member.consumer?.assigned ?? NO_PARTITIONS);
    delete next.consumer;
  });
  const [first] = classic;
  const chosen = !has(rules, 'kafkaProtocolChanges')
    ? { protocol: '', leader: '' }
    : { protocol: selectProtocol(classic), leader: first?.memberId ?? '' };
  const settled = { groupId, stateSince, generation, protocolType: CONSUMER_TYPE, ...chosen };
  return { ...settled, type: 'classic', state: 'Stable', members: classic };
}
