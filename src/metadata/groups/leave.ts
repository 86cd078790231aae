/**
 * Removes members: on request (`leave_group`, `remove_members`), after a session timeout (`expire_group_members`), or
 * after a rebalance timeout (`complete_rebalance`). The controller proposes the last two.
 */
import { has } from '../../base/versions/rules.ts';
import type { OperationResult } from '../operation-result.ts';
import { malformed } from '../operation-result.ts';
import type { ImageDraft } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import { MAX_GROUP_MEMBERS } from '../limits.ts';
import type { OperationContext } from '../operation-handler.ts';
import { findGroup, putMembers } from './group-image.ts';
import {
  groupNotFound,
  illegalGeneration,
  readGeneration,
  readGroupId,
  readInstanceId,
  readMemberId,
  unknownMember,
} from './group-input.ts';
import type { GroupMember } from './group-member.ts';
import type { Group } from './group-record.ts';
import { hasEpochs, isReserved } from './group-record.ts';
import { withoutReserved } from './group-changes.ts';
import type { Removal } from './operations.ts';
import { withoutLate, withoutMembers } from './classic/rebalance.ts';
import { withoutLeavers } from './group-types.ts';

export function leaveGroup(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationResult {
  const groupId = readGroupId(input);
  const memberId = readMemberId(input);
  if (input.problem !== undefined) return malformed(input.problem);
  const group = findGroup(draft, groupId)?.group;
  if (group?.members.find(memberId) === undefined) return unknownMember(groupId, memberId);
  putMembers(draft, withoutLeavers(draft, group, [memberId], timestamp));
  return { value: null };
}

/** `remove_members`. The members leave together, so the group rebalances only once. */
export function removeNamedMembers(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const groupId = readGroupId(input);
  const named = input
    .readers('members', Number.MAX_SAFE_INTEGER)
    .map((each) => ({ memberId: readMemberId(each), ...readInstanceId(each) }));
  if (input.problem !== undefined) return malformed(input.problem);
  const group = findGroup(draft, groupId)?.group;
  if (group === undefined || group.type === 'share') return { value: named.map((): Removal => 'unknown') };
  const removed = new Set<string>();
  const value = named.map(({ memberId, instanceId }): Removal => {
    if (isReserved(group, memberId)) return 'removed';
    const found = instanceId === undefined ? group.members.find(memberId) : group.members.findInstance(instanceId);
    if (found === undefined || (removed.has(found.memberId) && group.type === 'classic')) return 'unknown';
    if (memberId !== '' && memberId !== found.memberId) return 'fenced';
    removed.add(found.memberId);
    return 'removed';
  });
  const left = withoutReserved(
    group,
    named.map(({ memberId }) => memberId),
  );
  const next = removed.size === 0 ? left : withoutLeavers(draft, left, removed, context.timestamp);
  if (next !== group) putMembers(draft, next);
  return { value };
}

/**
 * Removes expired members. As in Kafka, one that waits for others does not expire, since it sends nothing until they
 * have joined.
 */
export function expireGroupMembers(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const silent = readMemberIds(input);
  return removeMembers(draft, input, context, {
    goes: ({ state }, { memberId, ready }) => silent.has(memberId) && (state === 'Stable' || !ready),
  });
}

/**
 * Phase 'join': the generation begins without the dynamic members that have not joined. 'sync': members that have not
 * synced are removed.
 */
export function completeRebalance(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const phase = input.choice('phase', ['join', 'sync']);
  const keepsStatic = phase === 'join' && has(draft.rules, 'keepLateStaticMembers');
  return removeMembers(draft, input, context, {
    goes: ({ state }, { ready, instanceId }) =>
      !ready && (state === 'PreparingRebalance') === (phase === 'join') && !(keepsStatic && instanceId !== undefined),
    endsJoining: keepsStatic,
  });
}

function readMemberIds(input: InputReader): ReadonlySet<unknown> {
  const ids = input.list('memberIds', MAX_GROUP_MEMBERS);
  for (const id of ids) if (typeof id !== 'string') input.report('memberIds', 'an array of strings', id);
  return new Set(ids);
}

function removeMembers(
  draft: ImageDraft,
  input: InputReader,
  { timestamp }: OperationContext,
  { goes, endsJoining = false }: { goes: (group: Group, member: GroupMember) => boolean; endsJoining?: boolean },
): OperationResult {
  const groupId = readGroupId(input);
  const generation = readGeneration(input);
  if (input.problem !== undefined) return malformed(input.problem);
  const record = findGroup(draft, groupId);
  if (record === undefined) return groupNotFound(groupId);
  const { group } = record;
  if (generation !== group.generation) return illegalGeneration(group, generation);
  if (hasEpochs(group)) return { value: [] };
  const removed = [...group.members].filter((member) => goes(group, member)).map(({ memberId }) => memberId);
  if (removed.length === 0 && !endsJoining) return { value: [] };
  const next = (endsJoining ? withoutLate : withoutMembers)(group, removed, timestamp);
  if (next !== group) putMembers(draft, next);
  return { value: removed };
}
