/**
 * `fence_consumers`: removes timed-out members from a group with member epochs. A member whose epoch has changed since
 * the controller's check stays.
 */
import type { OperationResult } from '../../operation-result.ts';
import { malformed } from '../../operation-result.ts';
import type { ImageDraft } from '../../image.ts';
import type { InputReader } from '../../input-reader.ts';
import { MAX_GENERATION, MAX_GROUP_MEMBERS } from '../../limits.ts';
import type { OperationContext } from '../../operation-handler.ts';
import { LEAVES_TEMPORARILY } from './consumer-input.ts';
import { findGroup, putGroup } from '../group-image.ts';
import { groupNotFound, readGroupId, readMemberId } from '../group-input.ts';
import { withoutLeavers } from '../group-types.ts';

export function fenceConsumers(
  draft: ImageDraft,
  input: InputReader,
  { timestamp }: OperationContext,
): OperationResult {
  const groupId = readGroupId(input);
  const fenced = input.readers('members', MAX_GROUP_MEMBERS).map((each) => ({
    memberId: readMemberId(each),
    memberEpoch: each.integer('memberEpoch', LEAVES_TEMPORARILY, MAX_GENERATION),
  }));
  if (input.problem !== undefined) return malformed(input.problem);
  const record = findGroup(draft, groupId);
  if (record === undefined) return groupNotFound(groupId);
  const { group } = record;
  const isStill = ({ memberId, memberEpoch }: (typeof fenced)[number]): boolean =>
    group.members.find(memberId)?.consumer?.memberEpoch === memberEpoch;
  const removed = [...new Set(fenced.filter(isStill).map(({ memberId }) => memberId))];
  if (removed.length === 0) return { value: [] };
  putGroup(draft, withoutLeavers(draft, group, removed, timestamp));
  return { value: removed };
}
