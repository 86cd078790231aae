/**
 * Stores the state of share partitions. An offset names the leader epoch that has claimed it, and only that leader can
 * replace it. So neither a former leader nor one that has missed an administrator's change overwrites newer state.
 */
import { malformed, rejected, type OperationResult } from '../../operation-result.ts';
import { counted } from '../../../base/text/words.ts';
import { findPartition, findTopic, type ImageDraft } from '../../image.ts';
import type { InputReader } from '../../input-reader.ts';
import { LONGEST_OFFSET_METADATA, MAX_LEADER_EPOCH, MAX_OFFSETS_PER_COMMIT } from '../../limits.ts';
import type { OperationContext } from '../../operation-handler.ts';
import { readTopicPartition } from '../../partitions/partition-operations.ts';
import { topicIdOf } from '../../topic-id.ts';
import { findGroup, putGroup, putOffsets } from '../group-image.ts';
import { readGroupId } from '../group-input.ts';
import type { GroupRecord } from '../group-record.ts';
import { refuseType } from '../group-types.ts';
import { findOffset, offsetsOfTopic } from '../offsets.ts';
import { emptyShareGroup } from './share-groups.ts';
import type { ShareWrite, ShareWritten } from './state-operations.ts';
import { decodeDeliveries, encodeDeliveries, STORED_RUNS, type StoredDeliveries } from './stored-deliveries.ts';

/** Leaves room for the two sequence numbers that precede the runs. */
const LONGEST_RUNS = LONGEST_OFFSET_METADATA - 40;

export function writeShareState(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const writes = input.readers('writes', MAX_OFFSETS_PER_COMMIT).map(readWrite);
  if (input.problem !== undefined) return malformed(input.problem);
  return { value: writes.map((write) => store(draft, write, context.timestamp)) };
}

function readWrite(input: InputReader): ShareWrite {
  const isRuns = (text: string): boolean => text.length <= LONGEST_RUNS && STORED_RUNS.test(text);
  return {
    groupId: readGroupId(input),
    ...readTopicPartition(input),
    topicId: input.text('topicId', 'a string', () => true),
    leaderEpoch: input.integer('leaderEpoch', 0, MAX_LEADER_EPOCH),
    offset: input.integer('offset', 0, Number.MAX_SAFE_INTEGER),
    sequence: input.integer('sequence', 1, Number.MAX_SAFE_INTEGER),
    ...(input.has('claim') && {
      claim: input.integer('claim', 1, Number.MAX_SAFE_INTEGER),
      runs: input.text('runs', 'runs of deliveries', isRuns),
    }),
  };
}

function store(draft: ImageDraft, write: ShareWrite, timestamp: number): ShareWritten {
  const { topic, partition, leaderEpoch, sequence, claim } = write;
  const record = findGroup(draft, write.groupId);
  const createdAt = creationOf(draft, write);
  if (record?.group.type !== 'share' || createdAt === null) return null;
  const known = findOffset(record.offsets, write);
  const isClaimed = known?.leaderEpoch === leaderEpoch;
  // The time stays that of the first claim, for `isAdded`.
  const { offset, metadata, committedAt } = known ?? {
    offset: isAdded(draft, record, topic, createdAt) ? 0 : write.offset,
    metadata: '',
    committedAt: timestamp,
  };
  const stored = decodeDeliveries(metadata);
  const put = (start: number, next: StoredDeliveries): void => {
    const changed = { topic, partition, leaderEpoch, committedAt, offset: start, metadata: encodeDeliveries(next) };
    putOffsets(draft, record.group, [changed]);
  };
  if (claim === undefined) {
    if (isClaimed) return { offset, runs: stored.runs, claim: stored.claim };
    put(offset, { claim: sequence, sequence, runs: stored.runs });
    return { offset, runs: stored.runs, claim: sequence };
  }
  if (!isClaimed || isOutdated(write, stored)) return null;
  put(write.offset, { claim, sequence, runs: write.runs ?? '' });
  return { offset: write.offset, runs: '', claim };
}

function isOutdated({ claim, sequence }: ShareWrite, stored: StoredDeliveries): boolean {
  return claim !== stored.claim || sequence <= stored.sequence;
}

/** The partition's creation time. Null if it no longer exists, or has another leader epoch. */
function creationOf(draft: ImageDraft, { topic, topicId, partition, leaderEpoch }: ShareWrite): number | null {
  const record = findTopic(draft, topic);
  const info =
    record !== undefined && topicIdOf(record.info) === topicId ? findPartition(record, partition) : undefined;
  return info !== undefined && info.leaderEpoch % (MAX_LEADER_EPOCH + 1) === leaderEpoch ? info.createdAt : null;
}

/**
 * Whether the partition was added after the group began to read its topic. As in Kafka, it is then read from the start.
 */
function isAdded(draft: ImageDraft, { offsets }: GroupRecord, topic: string, createdAt: number): boolean {
  const info = findTopic(draft, topic)?.info;
  if (info === undefined || createdAt <= info.createdAt) return false;
  return offsetsOfTopic(offsets, topic, info.numPartitions).some(({ committedAt }) => committedAt < createdAt);
}

export function alterShareOffsets(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const groupId = readGroupId(input);
  const given = input
    .readers('offsets', MAX_OFFSETS_PER_COMMIT)
    .map((each) => ({ ...readTopicPartition(each), offset: each.integer('offset', -1, Number.MAX_SAFE_INTEGER) }));
  if (input.problem !== undefined) return malformed(input.problem);
  const record = findGroup(draft, groupId);
  const group = record?.group ?? emptyShareGroup(groupId, context.timestamp);
  const refusal = refuseType(group, 'share');
  if (refusal !== undefined) return refusal;
  if (group.state !== 'Empty')
    return rejected(
      'GroupNotEmpty',
      `Group "${groupId}" still has ${counted(group.members.length, 'member')}. Stop its consumers first.`,
    );
  const kept = given.filter(({ topic, partition, offset }) => {
    const found = findTopic(draft, topic);
    return offset >= 0 && found !== undefined && findPartition(found, partition) !== undefined;
  });
  const removed = given.filter(({ offset }) => offset < 0);
  const committed = kept.map((each) => ({ ...each, metadata: '', committedAt: context.timestamp }));
  if (!putOffsets(draft, group, committed, removed) && record === undefined) putGroup(draft, group);
  return { value: null };
}
