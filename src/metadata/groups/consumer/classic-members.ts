/**
 * Members that still use the classic protocol in a consumer protocol group. They join and sync as before, but there is
 * no leader and no response waits for other members: the server assigns, and each member rejoins for every
 * reconciliation step.
 */
import { has } from '../../../base/versions/rules.ts';
import type { OperationResult } from '../../operation-result.ts';
import { rejected } from '../../operation-result.ts';
import type { Refusal } from '../../partitions/assignment.ts';
import type { ReadableImage } from '../../image.ts';
import { topicIdOf } from '../../topic-id.ts';
import { isConsumer, NEW_CONSUMER, type Consumer } from './consumer-groups.ts';
import { withReconciled, withSubscription } from './transitions.ts';
import type { Subscription } from '../consumer-data.ts';
import { illegalGeneration, rebalanceInProgress } from '../group-input.ts';
import { usesClassicProtocol, type ConsumerMember, type GroupMember, type GroupProtocol } from '../group-member.ts';
import type { Group } from '../group-record.ts';
import { assignmentFor, CONSUMER_TYPE, consumerOf, subscriptionOf, withIds } from '../migration.ts';
import { toClassicGroup } from '../convert-group.ts';
import { isEmptySet, lookUpIn, selectFrom } from '../partition-sets.ts';
import type { JoinedGroup } from '../queries.ts';
import { sameProtocols, withoutMembers } from '../classic/rebalance.ts';
import { freeFor, hasReachedTarget } from './reconciliation.ts';
import { findReadTopic } from '../../offsets-topic/state.ts';
import { mayMigrate } from '../../settings/cluster-settings.ts';

export interface Joining {
  /** The member as it was, or the one that it replaces. */
  readonly before: GroupMember | undefined;
  readonly member: Omit<GroupMember, 'ready'>;
  readonly protocolType: string;
  /** The instance id in the request. */
  readonly instanceId: string | undefined;
}

/** Applies a join, or a rejoin by which the member reports the partitions that it has revoked. */
export function withClassicMember(
  image: ReadableImage,
  group: Group,
  joining: Joining,
  timestamp: number,
): OperationResult<Group> {
  const { before, member, protocolType } = joining;
  const others = [...group.members].filter((each) => each !== before);
  const subscription = subscriptionOf(member.protocols, image.rules);
  if (subscription === null || !supportsClassicProtocols({ members: others }, protocolType, member.protocols)) {
    return rejected(
      'InvalidArgument',
      `Group "${group.groupId}" has members that support none of the given protocols. Use a protocol type and an assignor that all members support.`,
    );
  }
  const known = before !== undefined && isConsumer(before) ? before : undefined;
  const joined = joinedMember(known, member, subscription, image.rules);
  const change = { before: known, member: joined };
  const subscribed = withSubscription(image, group, change, timestamp);
  const circumstances = { owned: withIds(image, subscription.owned), rules: image.rules };
  const reconciled = withReconciled(subscribed, change, circumstances, timestamp).group;
  if (!mayReturn(image) || !replacesConsumer(joining) || !others.every(usesClassicProtocol))
    return { value: reconciled };
  // The member may have replaced the last consumer protocol member. If the target assignment is stale, it must rejoin
  // too.
  const isCurrent =
    reconciled.state === 'Stable' && subscribed.generation === (group.assignmentEpoch ?? group.generation);
  if (isCurrent) return { value: toClassicGroup(reconciled, reconciled.members, image.rules) };
  const classic = toClassicGroup(group, group.members.with(joined, known?.memberId), image.rules);
  return { value: withoutMembers(classic, [], timestamp) };
}

function mayReturn(image: ReadableImage): boolean {
  return has(image.rules, 'kafkaProtocolChanges') && mayMigrate(image, 'downgrade');
}

function replacesConsumer({ before, instanceId }: Joining): boolean {
  return instanceId !== undefined && before !== undefined && !usesClassicProtocol(before);
}

/** Whether a joining member shares a protocol with the other members that use the classic protocol. */
export function supportsClassicProtocols(
  { members }: { readonly members: Iterable<GroupMember> },
  protocolType: string,
  protocols: readonly GroupProtocol[],
): boolean {
  const classic = [...members].filter(usesClassicProtocol);
  const isCommon = ({ name }: GroupProtocol): boolean =>
    classic.every((member) => member.protocols.some((each) => each.name === name));
  return protocolType === CONSUMER_TYPE && protocols.some(isCommon);
}

/**
 * Returns the same member if nothing has changed. A member that replaces another inherits its partitions, but has no
 * epoch yet.
 */
function joinedMember(
  known: Consumer | undefined,
  member: Joining['member'],
  subscription: Subscription,
  rules: number,
): Consumer {
  const { memberEpoch, previousMemberEpoch, assigned, revoking, target, received } = known?.consumer ?? NEW_CONSUMER;
  const isSame = known?.memberId === member.memberId && memberEpoch >= 0;
  if (isSame && isSameJoin(known, member)) return known;
  const epochs = isSame ? { memberEpoch, previousMemberEpoch } : { memberEpoch: 0, previousMemberEpoch: 0 };
  const partitions = { assigned, revoking, target, ...(received === undefined ? {} : { received }) };
  const kept = has(rules, 'kafkaProtocolChanges') ? choicesOf(known?.consumer ?? NEW_CONSUMER) : {};
  const consumer = { ...kept, ...consumerOf(subscription, rules), ...epochs, ...partitions };
  return { ...member, ready: false, consumer };
}

/** As in Kafka, the assignor and rack are kept until the member names new ones. */
function choicesOf({ assignor, rackId }: ConsumerMember): Pick<ConsumerMember, 'assignor' | 'rackId'> {
  return { ...(assignor === undefined ? {} : { assignor }), ...(rackId === undefined ? {} : { rackId }) };
}

function isSameJoin(known: GroupMember, { protocols, ...member }: Joining['member']): boolean {
  const hasSameTimes =
    known.sessionTimeoutMs === member.sessionTimeoutMs && known.rebalanceTimeoutMs === member.rebalanceTimeoutMs;
  return hasSameTimes && sameProtocols(known.protocols, protocols);
}

/**
 * Refuses a request of another generation, and one of a member that must join again first. A member that has to give up
 * partitions joins again by itself once it has its new assignment.
 */
export function refuseClassicMember(group: Group, { consumer }: Consumer, generation: number): Refusal {
  const { memberEpoch, revoking } = consumer;
  if (generation !== memberEpoch) return illegalGeneration({ ...group, generation: memberEpoch }, generation);
  const isBehind = memberEpoch < (group.assignmentEpoch ?? group.generation) && isEmptySet(revoking);
  return isBehind ? { error: { ...rebalanceInProgress(group).error, details: { type: 'consumer' } } } : undefined;
}

/** Whether the member can take a step towards its partitions by joining again. */
export function shouldJoinAgain(group: Group, { memberId, consumer }: Consumer): boolean {
  const { members, assignmentEpoch: generation = group.generation } = group;
  const { memberEpoch, revoking, assigned, target } = consumer;
  if (hasReachedTarget(consumer, generation)) return false;
  if (memberEpoch < generation || !isEmptySet(revoking)) return true;
  const hasAlready = lookUpIn(assigned);
  const isFree = freeFor(members, memberId);
  return isEmptySet(
    selectFrom(target, (topic, partition) => !hasAlready(topic, partition) && !isFree(topic, partition)),
  );
}

export function joinedClassicMember({ memberId, protocols, consumer }: Consumer): JoinedGroup {
  return { memberId, generation: consumer.memberEpoch, protocol: protocols[0]?.name ?? '', leader: '', members: [] };
}

/** The encoded assignment of a classic member, without topics that were deleted since it joined. */
export function assignmentOfClassicMember(image: ReadableImage, { subscribed = [] }: Group, member: Consumer): string {
  const existing = subscribed.filter(({ name, topicId }) => {
    const info = findReadTopic(image, name)?.info;
    return info !== undefined && topicIdOf(info) === topicId;
  });
  return assignmentFor(existing, member, member.consumer.assigned);
}
