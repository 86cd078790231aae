/**
 * `join_group`, by the rules of Kafka's JoinGroup. The result contains only the member's id. `await_join` returns the
 * rest once the generation is complete.
 */
import { has } from '../../../base/versions/rules.ts';
import type { OperationResult } from '../../operation-result.ts';
import { malformed, rejected } from '../../operation-result.ts';
import type { Refusal } from '../../partitions/assignment.ts';
import type { ImageDraft } from '../../image.ts';
import type { InputReader } from '../../input-reader.ts';
import { MAX_GROUP_MEMBERS, MAX_REBALANCE_TIMEOUT_MS } from '../../limits.ts';
import type { OperationContext } from '../../operation-handler.ts';
import { maxSessionMs, mayMigrate } from '../../settings/cluster-settings.ts';
import { readClaims, refuseInstance } from '../claims.ts';
import { supportsClassicProtocols, withClassicMember, type Joining } from '../consumer/classic-members.ts';
import { withoutConsumers } from '../consumer/transitions.ts';
import { findGroup, putGroup, putMembers } from '../group-image.ts';
import {
  limitOf,
  readClient,
  readGroupId,
  readInstanceId,
  readMemberId,
  readName,
  readSessionTimeout,
  refuseFull,
  unknownMember,
} from '../group-input.ts';
import { usesClassicProtocol, type GroupMember, type GroupProtocol } from '../group-member.ts';
import type { Group } from '../group-record.ts';
import { isReserved } from '../group-record.ts';
import { emptyGroup, withoutReserved } from '../group-changes.ts';
import { joinMember, replaceMember, sameProtocols, supportsProtocols } from './rebalance.ts';
import { refuseType } from '../group-types.ts';
import { update } from '../../update.ts';

interface JoinRequest extends Omit<GroupMember, 'assignment' | 'ready'> {
  readonly groupId: string;
  readonly protocolType: string;
  /** The member brings its own id, which the group may not know yet. */
  readonly isNew: boolean;
}

export function joinGroup(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const request = readJoin(input, draft);
  const claims = readClaims(input);
  if (input.problem !== undefined) return malformed(input.problem);
  const { groupId, protocolType } = request;
  const group = groupToJoin(draft, findGroup(draft, groupId)?.group, request, context.timestamp);
  const before = findKnown(group, request);
  const refusal = refuseJoin(draft, group, request, before) ?? (before && refuseInstance(claims, before));
  if (refusal !== undefined) return refusal;
  const memberId = request.memberId === '' ? newMemberId(group, protocolType, context) : request.memberId;
  if (before?.memberId === memberId && !hasChanged(draft, group, before, request)) return { value: { memberId } };
  const member = joinedMember(memberId, request, before);
  const joining = { before, member, protocolType, instanceId: request.instanceId };
  const joined = withMember(draft, withoutReserved(group, [memberId]), joining, context.timestamp);
  if ('error' in joined) return joined;
  if (joined.value !== group) putMembers(draft, joined.value);
  return { value: { memberId, ...formerLeaderOf(draft, group, joined.value) } };
}

/**
 * Finds the former leader if a static member has replaced the leader without a rebalance, or has replaced the last
 * KIP-848 member.
 */
function formerLeaderOf({ rules }: ImageDraft, before: Group, after: Group): { formerLeader?: string } {
  const isReplaced =
    has(rules, 'kafkaProtocolChanges') &&
    (after.state === 'Stable' || before.type === 'consumer') &&
    after.leader !== before.leader;
  return isReplaced ? { formerLeader: before.leader } : {};
}

/** `reserve_member`. A group of the consumer protocol accepts every id, so it records none. */
export function reserveMember(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationResult {
  if (!input.has('protocols')) return openGroup(draft, input, timestamp);
  const request = { ...readJoin(input, draft), isNew: true };
  if (input.problem !== undefined) return malformed(input.problem);
  const { groupId, memberId, sessionTimeoutMs } = request;
  const record = findGroup(draft, groupId);
  const group = groupToJoin(draft, record?.group, request, timestamp);
  const refusal = refuseJoin(draft, group, request, undefined);
  if (refusal !== undefined || group.type === 'consumer') return refusal ?? { value: null };
  const others = (group.reserved ?? []).filter(({ until }) => until > timestamp).slice(1 - MAX_GROUP_MEMBERS);
  const until = Math.min(timestamp + sessionTimeoutMs, Number.MAX_SAFE_INTEGER);
  const reserving = update(group, (next) => {
    next.reserved = [...others, { memberId, until }];
  });
  putGroup(draft, reserving);
  return { value: null };
}

/**
 * Handles a join without protocols. Kafka looks for the group before it refuses such a join, and a new member creates
 * it.
 */
function openGroup(draft: ImageDraft, input: InputReader, timestamp: number): OperationResult {
  const groupId = readGroupId(input, { isJoined: true });
  const memberId = readMemberId(input);
  if (input.problem !== undefined) return malformed(input.problem);
  const group = findGroup(draft, groupId)?.group;
  if (group !== undefined && !isTakenOver(group)) return { value: null };
  if (memberId !== '') return unknownMember(groupId, memberId);
  putMembers(draft, emptyGroup(groupId, timestamp));
  return { value: null };
}

/**
 * A group of the consumer protocol becomes a classic one if it is empty. Before rules version 11 it also did so here if
 * this member replaced the last one of that protocol. Its offsets stay.
 */
function groupToJoin(draft: ImageDraft, known: Group | undefined, request: JoinRequest, timestamp: number): Group {
  const { groupId } = request;
  if (known === undefined) return emptyGroup(groupId, timestamp);
  if (known.type === 'classic' || refuseType(known, 'classic') !== undefined) return known;
  if (has(draft.rules, 'kafkaProtocolChanges')) return known.state === 'Empty' ? emptyGroup(groupId, timestamp) : known;
  const before = findKnown(known, request);
  const isLast = [...known.members].every((member) => (member === before) !== usesClassicProtocol(member));
  const left =
    has(draft.rules, 'mixedGroups') && before !== undefined && isLast
      ? withoutConsumers(draft, known, [before.memberId], timestamp)
      : known;
  return left.type === 'consumer' && left.state === 'Empty' ? emptyGroup(groupId, timestamp) : left;
}

function isTakenOver(group: Group): boolean {
  return group.type !== 'classic' && group.state === 'Empty' && refuseType(group, 'classic') === undefined;
}

function findKnown(group: Group, request: JoinRequest): GroupMember | undefined {
  return group.members.find(request.memberId) ?? findReplaced(group, request);
}

function withMember(image: ImageDraft, known: Group, joining: Joining, timestamp: number): OperationResult<Group> {
  if (known.type === 'consumer') return withClassicMember(image, known, joining, timestamp);
  const { before, member, protocolType } = joining;
  const value = update(known, (group) => {
    group.protocolType = protocolType;
    if (before === undefined || before.memberId === member.memberId) joinMember(group, member, timestamp);
    else replaceMember(group, before, member, timestamp);
  });
  return { value };
}

/** Finds the member that a restarted static member replaces. */
function findReplaced({ members }: Group, { memberId, isNew, instanceId }: JoinRequest): GroupMember | undefined {
  if (instanceId === undefined || (memberId !== '' && !isNew)) return undefined;
  return members.findInstance(instanceId);
}

function joinedMember(
  memberId: string,
  { sessionTimeoutMs, rebalanceTimeoutMs, protocols, ...request }: JoinRequest,
  before: GroupMember | undefined,
): Omit<GroupMember, 'ready'> {
  const instanceId = before === undefined ? request.instanceId : before.instanceId;
  const { client = before?.client } = request;
  return {
    memberId,
    sessionTimeoutMs,
    rebalanceTimeoutMs,
    protocols,
    assignment: before?.assignment ?? '',
    ...(instanceId === undefined ? {} : { instanceId }),
    ...(client === undefined ? {} : { client }),
  };
}

function readJoin(input: InputReader, draft: ImageDraft): JoinRequest {
  const knowsStatic = has(input.rules, 'staticMembers');
  const request = {
    groupId: readGroupId(input, { isJoined: true }),
    memberId: readMemberId(input),
    sessionTimeoutMs: readSessionTimeout(input, maxSessionMs(draft)),
    rebalanceTimeoutMs: input.integer('rebalanceTimeoutMs', 1, MAX_REBALANCE_TIMEOUT_MS),
    protocolType: readName(input, 'protocolType', 1),
    protocols: readProtocols(input),
    isNew: knowsStatic && input.flag('isNew'),
    ...(knowsStatic ? readInstanceId(input) : {}),
    ...readClient(input),
  };
  const names = new Set(request.protocols.map(({ name }) => name));
  if (names.size === 0 || names.size < request.protocols.length) {
    input.report('protocols', 'at least one protocol, of distinct names', input.value('protocols'));
  }
  return request;
}

export function readProtocols(input: InputReader): GroupProtocol[] {
  const most = limitOf(input.rules, 'metadata');
  return input.readers('protocols', limitOf(input.rules, 'protocols')).map((each) => ({
    name: readName(each, 'name', has(input.rules, 'kafkaGroupLimits') ? 0 : 1),
    metadata: each.text('metadata', 'a string', ({ length }) => length <= most),
  }));
}

function refuseJoin(image: ImageDraft, group: Group, request: JoinRequest, known: GroupMember | undefined): Refusal {
  const { groupId, memberId, protocolType, protocols, isNew, instanceId } = request;
  const early = refuseOtherKind(image, group) ?? (known === undefined ? refuseFull(image, group) : undefined);
  if (early !== undefined) return early;
  const isMixed = group.type === 'consumer' && has(image.rules, 'mixedGroups');
  // As in Kafka, a member that was removed from a group of the consumer protocol may join again with its id.
  const mayBeNew = memberId === '' || isNew || (instanceId === undefined && (isMixed || isReserved(group, memberId)));
  if (!supports(image, group, { protocolType, protocols })) {
    return rejected(
      'InvalidArgument',
      `Group "${groupId}" has members that support none of the given protocols. Use a protocol type and an assignor that all members support.`,
    );
  }
  return known === undefined && !mayBeNew ? unknownMember(groupId, memberId) : undefined;
}

function refuseOtherKind(image: ImageDraft, group: Group): Refusal {
  if (group.type !== 'consumer' || mayMigrate(image, 'upgrade') || mayMigrate(image, 'downgrade'))
    return refuseType(group, 'classic');
  return rejected(
    'InvalidArgument',
    `A classic member cannot join group "${group.groupId}": it uses the consumer protocol, and group.consumer.migration.policy is disabled.`,
  );
}

function supports(
  { rules }: ImageDraft,
  group: Group,
  { protocolType, protocols }: Pick<JoinRequest, 'protocolType' | 'protocols'>,
): boolean {
  if (group.type !== 'consumer') return supportsProtocols(group, protocolType, protocols);
  return has(rules, 'kafkaProtocolChanges')
    ? supportsClassicProtocols(group, protocolType, protocols)
    : has(rules, 'mixedGroups');
}

/**
 * Whether the join causes a rebalance. A member that rejoins unchanged has merely missed a response. If the leader
 * rejoins, the input for its assignment has changed. In a consumer protocol group, every join checks for changed
 * topics.
 */
function hasChanged({ rules }: ImageDraft, group: Group, known: GroupMember, request: JoinRequest): boolean {
  if (has(rules, 'kafkaProtocolChanges') && group.type === 'consumer') return true;
  switch (group.state) {
    case 'CompletingRebalance':
      return !sameProtocols(known.protocols, request.protocols);
    case 'Stable':
      return known.memberId === group.leader || !sameProtocols(known.protocols, request.protocols);
    case 'PreparingRebalance':
      return !known.ready || !sameProtocols(known.protocols, request.protocols) || !sameTimes(known, request);
    case 'Empty':
    case 'Reconciling':
    case 'NotReady':
      return true;
  }
}

function sameTimes(one: JoinRequest | GroupMember, other: JoinRequest): boolean {
  return one.sessionTimeoutMs === other.sessionTimeoutMs && one.rebalanceTimeoutMs === other.rebalanceTimeoutMs;
}

/**
 * Generates a member id from the log index and the time, where Kafka uses a UUID: every node must derive the same id,
 * and no other write has this index.
 */
function newMemberId(group: Group, protocolType: string, { index, timestamp }: OperationContext): string {
  const first = `${protocolType}-${timestamp}-${index}`;
  let memberId = first;
  // A state that was restored into another log may already contain the id.
  for (let count = 2; group.members.find(memberId) !== undefined; count += 1) memberId = `${first}-${count}`;
  return memberId;
}
