/**
 * Removes groups and offsets: `delete_group`, `expire_offsets` (KIP-211), and the offsets of a deleted topic. A group
 * without members and offsets is removed at the next check.
 */
import type { OperationResult } from '../operation-result.ts';
import { counted } from '../../base/text/words.ts';
import { malformed, rejected } from '../operation-result.ts';
import type { ImageDraft, ReadableImage } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import type { TopicInfo } from '../model.ts';
import type { OperationContext } from '../operation-handler.ts';
import { offsetsRetentionMs } from '../settings/cluster-settings.ts';
import { dropPending } from '../transactions/pending-commits.ts';
import { findGroup, putOffsets, removeGroup } from './group-image.ts';
import { groupNotFound, readGroupId } from './group-input.ts';
import type { GroupRecord } from './group-record.ts';
import type { CommittedOffset } from './offsets.ts';
import { offsetsOfTopic } from './offsets.ts';
import { subscribedTopics } from './classic/server-assignment.ts';
import { ageAt } from '../ages.ts';

export function deleteGroup(draft: ImageDraft, input: InputReader): OperationResult {
  const groupId = readGroupId(input);
  if (input.problem !== undefined) return malformed(input.problem);
  const record = findGroup(draft, groupId);
  if (record === undefined) return groupNotFound(groupId);
  const { state, members } = record.group;
  if (state !== 'Empty')
    return rejected(
      'GroupNotEmpty',
      `Group "${groupId}" still has ${counted(members.length, 'member')}. Stop its consumers first.`,
    );
  removeGroup(draft, record);
  dropPending(draft, groupId, null);
  return { value: null };
}

export function expireOffsets(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationResult {
  const groupId = readGroupId(input);
  if (input.problem !== undefined) return malformed(input.problem);
  const record = findGroup(draft, groupId);
  if (record === undefined) return groupNotFound(groupId);
  return { value: expireGroup(draft, record, timestamp) };
}

/** Returns the number of offsets that have expired. */
export function expireGroup(draft: ImageDraft, record: GroupRecord, timestamp: number): number {
  const { expired, groupEnds } = expiry(record, timestamp, draft);
  if (groupEnds) removeGroup(draft, record);
  else putOffsets(draft, record.group, [], expired);
  return expired.length;
}

/** The result that `expire_offsets` would have at this time. */
export function expiry(
  record: GroupRecord,
  timestamp: number,
  image: ReadableImage,
): { expired: CommittedOffset[]; groupEnds: boolean } {
  const isEmpty = record.group.state === 'Empty';
  const base = retentionBase(record, image.rules);
  const retentionMs = offsetsRetentionMs(image);
  if (base === null) return { expired: [], groupEnds: false };
  const expired: CommittedOffset[] = [];
  let kept = 0;
  for (const bucket of record.offsets.buckets) {
    for (const offset of bucket) {
      if (ageAt(image, base(offset), timestamp) >= retentionMs) expired.push(offset);
      else kept += 1;
    }
  }
  return { expired, groupEnds: isEmpty && kept === 0 };
}

/**
 * When the retention time of an offset begins. Null: no offset expires, and the group stays. Kafka counts from the time
 * when the group became empty, even for offsets committed later, which the next check could then delete at once.
 */
function retentionBase({ group }: GroupRecord, rules: number): ((offset: CommittedOffset) => number) | null {
  if (group.type === 'share') return null;
  if (group.state === 'Empty') return ({ committedAt }) => Math.max(group.stateSince, committedAt);
  const topics = group.state === 'Stable' ? subscribedTopics(group, rules) : null;
  if (topics === null) return null;
  return ({ topic, committedAt }) => (topics.has(topic) ? Number.POSITIVE_INFINITY : committedAt);
}

/** Removes the offsets of a deleted topic, so that a later topic of the same name starts without any. */
export function removeOffsetsOfTopic(draft: ImageDraft, topic: TopicInfo, { indexes }: OperationContext): void {
  for (const groupId of indexes.offsets.groupsOf(topic.name)) {
    // The same operation may have removed the group.
    const record = findGroup(draft, groupId);
    if (record !== undefined)
      putOffsets(draft, record.group, [], offsetsOfTopic(record.offsets, topic.name, topic.numPartitions));
  }
}
