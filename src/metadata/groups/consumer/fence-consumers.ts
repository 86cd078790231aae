/**
 * `fence_consumers`: removes timed-out members from a group with member epochs. A member whose epoch has changed since
 * the controller's check stays.
 */
import type { OperationResult } from '../../operation-result.js';
import { malformed } from '../../operation-result.js';
import type { ImageDraft } from '../../image.js';
import type { InputReader } from '../../input-reader.js';
import { MAX_GENERATION, MAX_GROUP_MEMBERS } from '../../limits.js';
import type { OperationContext } from '../../operation-handler.js';
import { LEAVES_TEMPORARILY } from './consumer-input.js';
import { findGroup, putGroup } from '../group-image.js';
import { groupNotFound, readGroupId, readMemberId } from '../group-input.js';
import { withoutLeavers } from '../group-types.js';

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
