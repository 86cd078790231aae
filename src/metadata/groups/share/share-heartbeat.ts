/** A heartbeat of a member of a share group, by the rules of Kafka's ShareGroupHeartbeat. */
import { has } from '../../../base/versions/rules.ts';
import { rejected, type OperationResult } from '../../operation-result.ts';
import type { ReadableImage } from '../../image.ts';
import type { Refusal } from '../../partitions/assignment.ts';
import type { Consumer } from '../consumer/consumer-groups.ts';
import { changed, type HeartbeatResult } from '../consumer/consumer-heartbeat.ts';
import { LEAVES, type ParsedHeartbeat } from '../consumer/consumer-input.ts';
import { groupNotFound, refuseFull, staleMemberEpoch, unknownMember } from '../group-input.ts';
import type { Group } from '../group-record.ts';
import { refuseType } from '../group-types.ts';
import { areSameSets, listByTopicId, NO_PARTITIONS } from '../partition-sets.ts';
import { emptyShareGroup, withoutShareMembers, withShareMember } from './share-groups.ts';

export function applyShareHeartbeat(
  image: ReadableImage,
  known: Group | undefined,
  beat: ParsedHeartbeat,
  timestamp: number,
): OperationResult<HeartbeatResult> {
  const { groupId, memberId, memberEpoch, isDelayed } = beat;
  const refusal = refuseGroup(image, known, beat);
  if (refusal !== undefined) return refusal;
  const group = known ?? emptyShareGroup(groupId, timestamp);
  const before = group.members.find(memberId) as Consumer | undefined;
  const wrong = refuseMember(image, group, beat, before);
  if (wrong !== undefined) return wrong;
  if (memberEpoch === LEAVES) {
    const result = { memberId, memberEpoch, assignment: null };
    return { value: { group: withoutShareMembers(image, group, [memberId], timestamp), answer: result } };
  }
  const next = withShareMember(
    image,
    group,
    { before, member: changed(beat, before, image.rules), isDelayed },
    timestamp,
  );
  const { consumer } = next.members.find(memberId) as Consumer;
  // After a lost response, a client names its topics again.
  const isFull = memberEpoch === 0 || beat.changes.topics !== undefined;
  const isChanged = !areSameSets(consumer.assigned, before?.consumer.assigned ?? NO_PARTITIONS);
  const assignment = isFull || isChanged ? listByTopicId(consumer.assigned, image.rules) : null;
  return { value: { group: next, answer: { memberId, memberEpoch: consumer.memberEpoch, assignment } } };
}

function refuseGroup({ rules }: ReadableImage, known: Group | undefined, beat: ParsedHeartbeat): Refusal {
  const { groupId, memberId, memberEpoch } = beat;
  if (!has(rules, 'shareGroups'))
    return rejected('UnsupportedVersion', 'Share groups are not available under the current metadata rules.');
  if (known !== undefined || memberEpoch === 0) return refuseType(known, 'share');
  // A reset deletes groups that have members. Clients join again after this error, but give up after GroupNotFound.
  return memberEpoch === LEAVES ? groupNotFound(groupId) : unknownMember(groupId, memberId);
}

function refuseMember(
  image: ReadableImage,
  group: Group,
  beat: ParsedHeartbeat,
  member: Consumer | undefined,
): Refusal {
  const { groupId, memberId, memberEpoch } = beat;
  if (member === undefined) return memberEpoch === 0 ? refuseFull(image, group) : unknownMember(groupId, memberId);
  const { memberEpoch: current, previousMemberEpoch } = member.consumer;
  const isKnown = [0, LEAVES, current, previousMemberEpoch].includes(memberEpoch);
  return isKnown ? undefined : staleMemberEpoch(memberId, current, memberEpoch);
}
