/** A heartbeat of a member of the consumer protocol, by the rules of Kafka's ConsumerGroupHeartbeat (KIP-848). */
import { has } from '../../../base/versions/rules.ts';
import type { OperationResult } from '../../operation-result.ts';
import { malformed, rejected } from '../../operation-result.ts';
import type { Refusal } from '../../partitions/assignment.ts';
import type { ReadableImage } from '../../image.ts';
import { MAX_REBALANCE_TIMEOUT_MS } from '../../limits.ts';
import { refuseSecond, refuseUpgrade } from '../claims.ts';
import { isConsumer, NEW_CONSUMER, type Consumer } from './consumer-groups.ts';
import { emptyConsumerGroup, withConsumer, withoutConsumers, withReconciled, withSubscription } from './transitions.ts';
import { LEAVES, LEAVES_TEMPORARILY, type ParsedHeartbeat } from './consumer-input.ts';
import { groupNotFound, refuseFull, staleMemberEpoch, unknownMember } from '../group-input.ts';
import { usesClassicProtocol } from '../group-member.ts';
import type { Group } from '../group-record.ts';
import { toConsumerGroup, whyNotMovable } from '../convert-group.ts';
import type { ConsumerHeartbeatAnswer } from '../operations.ts';
import { areSameSets, isSubset, listByTopicId, NO_PARTITIONS } from '../partition-sets.ts';
import { areSameNames } from './subscriptions.ts';
import { mayMigrate } from '../../settings/cluster-settings.ts';
import { refuseType } from '../group-types.ts';
import { update } from '../../update.ts';

/** Kafka's group.consumer.session.timeout.ms. */
const DEFAULT_SESSION_TIMEOUT_MS = 45_000;

export interface HeartbeatResult {
  readonly group: Group;
  readonly answer: ConsumerHeartbeatAnswer;
}

export function applyHeartbeat(
  image: ReadableImage,
  known: Group | undefined,
  beat: ParsedHeartbeat,
  timestamp: number,
): OperationResult<HeartbeatResult> {
  const group = beat.memberEpoch === 0 ? groupToJoin(image, known, beat.groupId, timestamp) : known;
  // A reset deletes groups that have members. Clients join again after this error, but give up after GroupNotFound.
  if (group === undefined && beat.memberEpoch > 0 && has(image.rules, 'resetOperation'))
    return unknownMember(beat.groupId, beat.memberId);
  if (group === undefined) return groupNotFound(beat.groupId);
  if (group.type !== 'consumer') return refuseOtherGroup(image, group, beat);
  const before = findMember(group, beat, image.rules);
  const refusal =
    refuseUpgrade(beat.claims, known) ??
    refuseTakenId(image, group, beat, before) ??
    refuseBeat(image, group, beat, before) ??
    askForPermitted(beat, before);
  if (refusal !== undefined) return refusal;
  const context = { image, group, beat, before, timestamp };
  return { value: beat.memberEpoch < 0 ? left(context) : stayed(context) };
}

/**
 * Refuses a group of another type. Kafka uses the same code as for a missing group, so the message, which clients show,
 * names the real cause.
 */
function refuseOtherGroup(
  image: ReadableImage,
  group: Group,
  { groupId, memberEpoch }: ParsedHeartbeat,
): NonNullable<Refusal> {
  const problem =
    memberEpoch === 0
      ? `Group "${groupId}" cannot be upgraded to the consumer protocol, since ${whyNotMovable(image, group)}.`
      : `Group "${groupId}" uses the classic protocol, so it has no such member of the consumer protocol.`;
  return refuseType(group, 'consumer') ?? rejected('GroupNotFound', problem);
}

/** The group to join. The first consumer converts a classic group to this protocol, and its offsets stay. */
function groupToJoin(
  image: ReadableImage,
  known: Group | undefined,
  groupId: string,
  timestamp: number,
): Group | undefined {
  if (known !== undefined && (known.type === 'consumer' || refuseType(known, 'consumer') !== undefined)) return known;
  if (known === undefined || known.state === 'Empty') return emptyConsumerGroup(groupId, timestamp);
  return has(image.rules, 'mixedGroups') && mayMigrate(image, 'upgrade')
    ? (toConsumerGroup(image, known) ?? known)
    : known;
}

interface HeartbeatContext {
  readonly image: ReadableImage;
  readonly group: Group;
  readonly beat: ParsedHeartbeat;
  /** The member's previous state. Undefined for a new member. */
  readonly before: Consumer | undefined;
  readonly timestamp: number;
}

function stayed(context: HeartbeatContext): HeartbeatResult {
  const { image, beat, before, timestamp } = context;
  const change = { before, member: changed(beat, before, image.rules) };
  const subscribed = withSubscription(image, context.group, change, timestamp);
  const { group, member } = withReconciled(subscribed, change, { owned: beat.owned, rules: image.rules }, timestamp);
  const { memberId, consumer } = member;
  const isFull = beat.rebalanceTimeoutMs !== undefined && beat.owned !== null && subscribes(beat);
  const isChanged = !areSameSets(consumer.assigned, before?.consumer.assigned ?? NO_PARTITIONS);
  const assignment =
    beat.memberEpoch === 0 || isFull || isChanged ? listByTopicId(consumer.assigned, image.rules) : null;
  return { group, answer: { memberId, memberEpoch: consumer.memberEpoch, assignment } };
}

function subscribes({ changes }: ParsedHeartbeat): boolean {
  return changes.topics !== undefined || changes.pattern !== undefined;
}

export function findMember({ members }: Group, beat: ParsedHeartbeat, rules: number): Consumer | undefined {
  const { memberId, instanceId, memberEpoch } = beat;
  const mayBecomeStatic = has(rules, 'kafkaStaticConsumers') && memberEpoch === 0;
  const ofInstance = instanceId === undefined ? undefined : members.findInstance(instanceId);
  const found = ofInstance ?? (instanceId === undefined || mayBecomeStatic ? members.find(memberId) : undefined);
  return found !== undefined && isConsumer(found) ? found : undefined;
}

export function refuseBeat(
  image: ReadableImage,
  group: Group,
  beat: ParsedHeartbeat,
  member: Consumer | undefined,
): Refusal {
  const { groupId, memberId, memberEpoch, instanceId } = beat;
  if (memberEpoch === 0) {
    if (member === undefined) return refuseFull(image, group);
    if (member.instanceId !== instanceId || isReplaceable(member)) return undefined;
    if (member.memberId === memberId) return refuseSecond(beat.claims, member);
    return rejected(
      'MemberExists',
      `Member "${member.memberId}" of group "${groupId}" still has the instance id "${instanceId ?? ''}". Stop that member, or use another instance id.`,
    );
  }
  if (member?.memberId !== memberId) return unknownMember(groupId, memberId);
  return memberEpoch < 0 ? undefined : refuseEpoch(member, beat);
}

/**
 * Refuses a member id that is already in use: a member that replaced another by instance id would otherwise be in the
 * group twice.
 */
export function refuseTakenId(
  { rules }: ReadableImage,
  { groupId, members }: Group,
  beat: ParsedHeartbeat,
  replaced: Consumer | undefined,
): Refusal {
  const own = members.find(beat.memberId);
  if (
    !has(rules, 'kafkaStaticConsumers') ||
    beat.memberEpoch !== 0 ||
    replaced === undefined ||
    (own ?? replaced) === replaced
  )
    return undefined;
  return rejected(
    'MemberExists',
    `Member "${beat.memberId}" is already in group "${groupId}", with another instance id or none.`,
  );
}

/**
 * Asks the broker for the permitted topics: only the first heartbeat carries the regex, and only a broker can evaluate
 * ACLs.
 */
function askForPermitted(
  { lacksPermitted, memberEpoch, changes }: ParsedHeartbeat,
  member: Consumer | undefined,
): Refusal {
  const { pattern = member?.consumer.pattern ?? '' } = changes;
  if (!lacksPermitted || pattern === '' || memberEpoch < 0) return undefined;
  return {
    error: {
      ...malformed('permitted must list the topics that match the subscribed pattern.').error,
      details: { pattern },
    },
  };
}

/**
 * Whether a static member can be replaced. Under the classic protocol, it does not leave before its next incarnation
 * joins.
 */
function isReplaceable(member: Consumer): boolean {
  return member.consumer.memberEpoch === LEAVES_TEMPORARILY || usesClassicProtocol(member);
}

/** Checks the member epoch, allowing for a member that has missed the response with its newest epoch. */
function refuseEpoch({ memberId, consumer }: Consumer, { memberEpoch, owned }: ParsedHeartbeat): Refusal {
  const isPrevious = memberEpoch < consumer.memberEpoch && memberEpoch === consumer.previousMemberEpoch;
  if (memberEpoch === consumer.memberEpoch) return undefined;
  if (isPrevious && owned !== null && isSubset(owned, consumer.assigned)) return undefined;
  return staleMemberEpoch(memberId, consumer.memberEpoch, memberEpoch);
}

function left({ image, group, beat, before, timestamp }: HeartbeatContext): HeartbeatResult {
  const { memberId, memberEpoch } = beat;
  const result = { memberId, memberEpoch, assignment: null };
  if (memberEpoch === LEAVES || before === undefined) {
    return { group: withoutConsumers(image, group, [memberId], timestamp), answer: result };
  }
  return { group: withConsumer(group, pausedMember(before, image.rules), timestamp), answer: result };
}

/** The state of a static member that has left temporarily. */
export function pausedMember(member: Consumer, rules: number): Consumer {
  return update(member, ({ consumer }) => {
    consumer.memberEpoch = LEAVES_TEMPORARILY;
    consumer.revoking = NO_PARTITIONS;
    if (has(rules, 'lateCommits')) consumer.received = [];
  });
}

/** Returns the same member if the heartbeat changes nothing. */
export function changed(beat: ParsedHeartbeat, before: Consumer | undefined, rules: number): Consumer {
  const { memberId, instanceId, client, changes } = beat;
  const known = knownConsumer(beat, before);
  const isReplaced =
    known.memberId !== memberId ||
    (has(rules, 'kafkaStaticConsumers') && known.consumer.memberEpoch === LEAVES_TEMPORARILY);
  if (!isReplaced && bringsNothing(beat, known)) return known;
  return update(known, (member) => {
    member.memberId = memberId;
    if (instanceId !== undefined) member.instanceId = instanceId;
    if (client !== undefined) member.client = client;
    member.sessionTimeoutMs = beat.sessionTimeoutMs ?? known.sessionTimeoutMs;
    member.rebalanceTimeoutMs = beat.rebalanceTimeoutMs ?? known.rebalanceTimeoutMs;
    const consumer = Object.assign(member.consumer, changes);
    if (isReplaced) {
      consumer.memberEpoch = 0;
      consumer.previousMemberEpoch = 0;
    }
    // An empty regex removes the pattern subscription.
    if ((consumer.pattern ?? '') === '') {
      delete consumer.pattern;
      delete consumer.permitted;
    }
  });
}

function bringsNothing(beat: ParsedHeartbeat, known: Consumer): boolean {
  const { changes, instanceId = known.instanceId, client = known.client } = beat;
  const { sessionTimeoutMs = known.sessionTimeoutMs, rebalanceTimeoutMs = known.rebalanceTimeoutMs } = beat;
  const given = [instanceId, client?.id, client?.host, sessionTimeoutMs, rebalanceTimeoutMs];
  const stored = [
    known.instanceId,
    known.client?.id,
    known.client?.host,
    known.sessionTimeoutMs,
    known.rebalanceTimeoutMs,
  ];
  return (
    given.every((value, index) => value === stored[index]) &&
    Object.entries(changes).every(([name, value]) => isSameValue(known.consumer[name as keyof typeof changes], value))
  );
}

/** A member that migrates from the classic protocol keeps only its partitions. */
function knownConsumer(beat: ParsedHeartbeat, before: Consumer | undefined): Consumer {
  if (before !== undefined && !usesClassicProtocol(before)) return before;
  const { memberId, instanceId, sessionTimeoutMs, rebalanceTimeoutMs } = beat;
  return {
    memberId: before?.memberId ?? memberId,
    ...(instanceId === undefined ? {} : { instanceId }),
    sessionTimeoutMs: sessionTimeoutMs ?? DEFAULT_SESSION_TIMEOUT_MS,
    rebalanceTimeoutMs: rebalanceTimeoutMs ?? MAX_REBALANCE_TIMEOUT_MS,
    protocols: [],
    assignment: '',
    ready: false,
    consumer: before?.consumer ?? NEW_CONSUMER,
  };
}

function isSameValue(known: string | readonly string[] | undefined, given: string | readonly string[]): boolean {
  return typeof given === 'string' || typeof known === 'string' ? (known ?? '') === given : areSameNames(known, given);
}
