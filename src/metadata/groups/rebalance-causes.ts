/** Tells why a group rebalances, from the group before and after an operation. */
import type { ReadableImage } from '../image.ts';
import { readAssignment, readSubscription } from './consumer-data.ts';
import { metadataOf, type GroupMember } from './group-member.ts';
import { hasEpochs, type Group } from './group-record.ts';
import { isEmptySet, isSubset } from './partition-sets.ts';
import type { RebalanceCause } from './recorded-rebalance.ts';
import { findReadTopic } from '../offsets-topic/state.ts';

/** The client id of the temporary members that `rebalanceGroup()` adds. */
export const GUEST_CLIENT_ID = 'conclave-guest';
const MAX_NAMED_TOPICS = 3;

/** The numbers of partitions of the existing topics that a group subscribes to. */
export type TopicSizes = ReadonlyMap<string, number>;

export interface GroupStep {
  readonly image: ReadableImage;
  /** The type of the operation. */
  readonly type: string;
  /** The member that the operation names, or ''. */
  readonly memberId: string;
  readonly at: number;
  readonly before: Group;
  readonly after: Group;
}

type Why = readonly [kind: RebalanceCause['kind'], predicate: string];

/** The members that have come or gone, at most `limit`. */
export function findMemberCauses(step: GroupStep, limit: number): RebalanceCause[] {
  const { before, after } = step;
  const known = new Set(Array.from(before.members, ({ memberId }) => memberId));
  const joined = [...after.members].filter(({ memberId }) => !known.has(memberId));
  const gone = [...before.members].filter(({ memberId }) => after.members.find(memberId) === undefined);
  // An operation that adds a member can remove only the previous incarnation of that static member.
  const why: Why = ['joined', gone.length > 0 ? 'restarted and joined again' : 'joined the group'];
  if (joined.length > 0) return joined.slice(0, limit).map((member) => causeOf(step, member, why));
  return gone.slice(0, limit).map((member) => causeOf(step, member, whyGone(step, member)));
}

function whyGone({ type, before, at }: GroupStep, member: GroupMember): Why {
  const { sessionTimeoutMs, rebalanceTimeoutMs, consumer, client } = member;
  if (type === 'complete_rebalance') {
    const missed = before.state === 'PreparingRebalance' ? 'join again' : 'ask for its assignment';
    return [
      'rebalance-timeout',
      `did not ${missed} within the rebalance timeout of ${before.members.rebalanceTimeoutMs} ms`,
    ];
  }
  // The log does not say which timeout expired, so the member's state decides.
  const isLate =
    consumer !== undefined && !isEmptySet(consumer.revoking) && at - before.stateSince >= rebalanceTimeoutMs;
  if (type === 'fence_consumers' && isLate) {
    return ['rebalance-timeout', `did not give up partitions within its rebalance timeout of ${rebalanceTimeoutMs} ms`];
  }
  if (type === 'fence_consumers' || type === 'expire_group_members') {
    return ['session-timeout', `sent no heartbeat within its session timeout of ${sessionTimeoutMs} ms`];
  }
  // Kafka clients leave by other operations.
  return type === 'leave_group' && client !== undefined
    ? ['evicted', 'was evicted by a test']
    : ['left', 'left the group'];
}

/**
 * Finds the cause of a rebalance without a membership change. `sizes`: the partition counts when the last generation
 * began, or null if unknown.
 */
export function findOtherCause(step: GroupStep, sizes: TopicSizes | null): RebalanceCause {
  const { before, after, memberId, at } = step;
  const [known, member] = [before, after].map(({ members }) => [...members].find((each) => each.memberId === memberId));
  const nobody = { at, memberId: null, instanceId: null, clientId: null };
  if (known === undefined || member === undefined)
    return { kind: 'member-rejoined', message: 'A member joined again.', ...nobody };
  const old = subscriptionOf(before, known);
  const now = subscriptionOf(before, member);
  if (old.join() !== now.join()) {
    return causeOf(step, member, [
      'subscription-changed',
      `changed its subscription from ${named(old)} to ${named(now)}`,
    ]);
  }
  const changes = sizes === null ? [] : describeChanges(sizes, topicSizesOf(step.image, after, before.protocol));
  if (changes.length > 0) return { kind: 'topics-changed', message: `Topic ${named(changes, '; topic ')}.`, ...nobody };
  return causeOf(step, member, whyRejoined(before, known));
}

function whyRejoined(group: Group, member: GroupMember): Why {
  if (hasEpochs(group)) return ['member-rejoined', 'joined again, or asked for another assignor'];
  const owned = readSubscription(metadataOf(member, group.protocol))?.owned ?? {};
  const assigned = readAssignment(member.assignment, { ignoresUserData: true });
  if (group.state === 'Stable' && assigned !== null && !isSubset(owned, assigned)) {
    return ['partitions-revoked', 'gave up partitions, which the second round of a cooperative rebalance assigns'];
  }
  if (member.memberId === group.leader)
    return ['leader-rejoined', 'joined again as the leader, to assign partitions again'];
  return ['member-rejoined', 'joined again with other data for its assignor'];
}

/** `protocol`: the one whose data is read. */
export function topicSizesOf(image: ReadableImage, group: Group, protocol = group.protocol): TopicSizes {
  if (hasEpochs(group)) return new Map(group.subscribed.map(({ name, partitions }) => [name, partitions]));
  const sizes = new Map<string, number>();
  for (const metadata of new Set(Array.from(group.members, (member) => metadataOf(member, protocol)))) {
    for (const name of readSubscription(metadata)?.topics ?? []) {
      const info = findReadTopic(image, name)?.info;
      if (info !== undefined) sizes.set(info.name, info.numPartitions);
    }
  }
  return sizes;
}

function describeChanges(before: TopicSizes, after: TopicSizes): string[] {
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((name) => {
    const old = before.get(name);
    const now = after.get(name);
    if (old === now) return [];
    if (old === undefined || now === undefined) return `${name} was ${old === undefined ? 'created' : 'deleted'}`;
    return `${name} went from ${old} to ${now} partitions`;
  });
}

function subscriptionOf({ protocol }: Group, member: GroupMember): string[] {
  const { consumer, protocols } = member;
  const metadata = metadataOf(member, protocol) || (protocols[0]?.metadata ?? '');
  const topics = consumer?.topics ?? readSubscription(metadata)?.topics ?? [];
  return [...[...topics].sort(), ...(consumer?.pattern ? [`/${consumer.pattern}/`] : [])];
}

function named(names: readonly string[], separator = ', '): string {
  const more = names.length > MAX_NAMED_TOPICS ? ` (and ${names.length - MAX_NAMED_TOPICS} more)` : '';
  return `${names.slice(0, MAX_NAMED_TOPICS).join(separator) || 'nothing'}${more}`;
}

function clientIdOf({ client, consumer }: GroupMember): string | null {
  return (client?.id ?? consumer?.clientId ?? '') || null;
}

function causeOf({ at }: GroupStep, member: GroupMember, [kind, predicate]: Why): RebalanceCause {
  const { memberId, instanceId = null } = member;
  const clientId = clientIdOf(member);
  const who = { at, memberId, instanceId, clientId };
  const name = instanceId ?? memberId;
  // Under the classic protocol, the id of a member begins with that of its client.
  const subject = name.startsWith(clientId ?? '') ? name : `${name} (client ${clientId ?? ''})`;
  if (clientId !== GUEST_CLIENT_ID) return { kind, message: `Member ${subject} ${predicate}.`, ...who };
  return {
    kind: 'forced',
    message: `A test forced it: a guest member ${kind === 'joined' ? 'joined' : 'left'}.`,
    ...who,
  };
}
