/**
 * `commit_offsets` and `delete_offsets` by the rules of Kafka's OffsetCommit and OffsetDelete. A member commits at its
 * generation. Anyone else can commit only while the group has no members.
 */
import { has, NEWEST_RULES } from '../../base/versions/rules.ts';
import { malformed, rejected, type OperationResult } from '../operation-result.ts';
import type { Refusal } from '../partitions/assignment.ts';
import { findPartition, type ImageDraft, type ReadableImage } from '../image.ts';
import { maxOffsetMetadataLength } from '../settings/cluster-settings.ts';
import type { InputReader } from '../input-reader.ts';
import { MAX_LEADER_EPOCH, LONGEST_OFFSET_METADATA, MAX_OFFSETS_PER_COMMIT } from '../limits.ts';
import { partitionId } from '../model.ts';
import type { OperationContext } from '../operation-handler.ts';
import { readTopicPartition, type TopicPartition } from '../partitions/partition-operations.ts';
import { topicIdOf } from '../topic-id.ts';
import { topicNotFound } from '../topic-operations.ts';
import { dropPending } from '../transactions/pending-commits.ts';
import { readClaims, refuseGeneration, refuseInstance, refuseVersion } from './claims.ts';
import { findGroup, putGroup, putOffsets } from './group-image.ts';
import {
  groupNotFound,
  illegalGeneration,
  NO_GENERATION,
  readGeneration,
  readGroupId,
  readMemberId,
  rebalanceInProgress,
  staleMemberEpoch,
  unknownMember,
} from './group-input.ts';
import { usesClassicProtocol, type GroupMember } from './group-member.ts';
import { readerKeyOf } from './streams/tasks.ts';
import { hasEpochs, type GroupRecord, type Group } from './group-record.ts';
import { emptyGroup } from './group-changes.ts';
import { refuseType } from './group-types.ts';
import type { CommittedOffset } from './offsets.ts';
import type { Claims, RefusedOffset } from './operations.ts';
import { lookUpIn } from './partition-sets.ts';
import { heldSince } from './consumer/reconciliation.ts';
import { subscribedTopics } from './classic/server-assignment.ts';
import { findReadTopic } from '../offsets-topic/state.ts';

interface Committer {
  readonly memberId: string;
  readonly generation: number;
  readonly claims: Claims;
  readonly image: ReadableImage;
}

export function commitOffsets(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationResult {
  const groupId = readGroupId(input);
  const committer = readCommitter(draft, input);
  const offsets = readOffsets(input, draft, timestamp);
  const record = findGroup(draft, groupId);
  const isNew = createsGroup(input, record);
  if (input.problem !== undefined) return malformed(input.problem);
  if (record === undefined && committer.generation >= 0) return groupNotFound(groupId);
  const group = record?.group ?? emptyGroup(groupId, timestamp);
  const refusal = refuseCommitter(group, committer, offsets);
  if (refusal !== undefined) return refusal;
  const { known, refused } = sortOut(draft, offsets);
  const [first] = refused;
  if (first !== undefined && (!has(draft.rules, 'partialCommits') || known.length === 0)) return { error: first.error };
  store(draft, group, known, isNew);
  const { memberId, generation } = committer;
  if (generation !== NO_GENERATION) draft.committers.push({ groupId, memberId, generation });
  return { value: refused.length === 0 ? null : refused };
}

function store(draft: ImageDraft, group: Group, offsets: readonly CommittedOffset[], isNew: boolean): void {
  if (!putOffsets(draft, group, offsets) && isNew) putGroup(draft, group);
}

function createsGroup(input: InputReader, known: GroupRecord | undefined): boolean {
  return has(input.rules, 'commitCreatesGroup') && input.flag('createsGroup') && known === undefined;
}

/** The offsets that a group gets if the transaction commits, or the reason for refusing them. */
export interface PendingCommit {
  readonly groupId: string;
  readonly offsets: readonly CommittedOffset[];
  readonly refused: readonly RefusedOffset[];
}

/** Reads a commit that belongs to a transaction. As in Kafka, older clients make it without naming a member. */
export function readPendingCommit(
  draft: ImageDraft,
  input: InputReader,
  timestamp: number,
): PendingCommit | NonNullable<Refusal> {
  const groupId = readGroupId(input);
  const committer = readCommitter(draft, input);
  const offsets = readOffsets(input, draft, timestamp);
  if (input.problem !== undefined) return malformed(input.problem);
  const refusal =
    refuseShareGroup(findGroup(draft, groupId)?.group) ?? refusePendingCommitter(groupId, committer, offsets);
  if (refusal !== undefined) return refusal;
  const { known, refused } = sortOut(draft, offsets);
  const [first] = refused;
  return first !== undefined && known.length === 0 ? { error: first.error } : { groupId, offsets: known, refused };
}

function refusePendingCommitter(groupId: string, committer: Committer, offsets: readonly CommittedOffset[]): Refusal {
  const { memberId, generation, claims, image } = committer;
  const group = findGroup(image, groupId)?.group;
  if (memberId === '' && generation === NO_GENERATION) return refuseNameless(group, claims);
  if (group === undefined)
    return has(image.rules, 'kafkaPendingOffsets') && generation === NO_GENERATION ? undefined : groupNotFound(groupId);
  const refusal = refuseCommitter(group, committer, offsets);
  // A producer cannot wait for a rebalance to end. Instead, the partition's next consumer waits for the transaction.
  return has(image.rules, 'kafkaPendingOffsets') && refusal?.error.code === 'RebalanceInProgress' ? undefined : refusal;
}

function refuseNameless(group: Group | undefined, claims: Claims): Refusal {
  if (group === undefined || group.state === 'Empty') return undefined;
  return refuseInstance(claims, {}) ?? refuseGeneration(claims, group);
}

/** Applies the offsets of a committed transaction, except for partitions that were deleted in the meantime. */
export function commitPending(
  draft: ImageDraft,
  groupId: string,
  offsets: readonly CommittedOffset[],
  committedAt: number,
): void {
  const group = findGroup(draft, groupId)?.group ?? emptyGroup(groupId, committedAt);
  // A share group has taken the id since the offsets were sent.
  if (group.type === 'share') return;
  const { known } = sortOut(draft, offsets);
  putOffsets(
    draft,
    group,
    known.map((each) => ({ ...each, committedAt })),
  );
}

function readOffsets(input: InputReader, draft: ImageDraft, committedAt: number): CommittedOffset[] {
  const most = maxOffsetMetadataLength(draft);
  return input.readers('offsets', MAX_OFFSETS_PER_COMMIT).map((each) => {
    const { topic, partition, offset, metadata } = readOffset(each, draft.rules, most);
    const { leaderEpoch } = has(draft.rules, 'offsetLeaderEpochs') ? readLeaderEpoch(each) : {};
    // Built field by field, since a spread would take longer than the rest of a commit.
    return leaderEpoch === undefined
      ? { topic, partition, offset, metadata, committedAt }
      : { topic, partition, offset, metadata, leaderEpoch, committedAt };
  });
}

function readCommitter(image: ReadableImage, input: InputReader): Committer {
  return {
    memberId: input.has('memberId') ? readMemberId(input) : '',
    generation: input.has('generation') ? readGeneration(input) : NO_GENERATION,
    claims: readClaims(input),
    image,
  };
}

/**
 * The result is invalid if the input has a problem. Negative offsets are meaningful to clients: kafkajs commits -2 for
 * "earliest".
 */
export function readOffset(
  input: InputReader,
  rules = NEWEST_RULES,
  most = LONGEST_OFFSET_METADATA,
): Omit<CommittedOffset, 'committedAt' | 'leaderEpoch'> {
  const wanted = (): string => `a string of at most ${most} characters`;
  const { topic, partition } = readTopicPartition(input);
  return {
    topic,
    partition,
    offset: input.integer(
      'offset',
      has(rules, 'negativeOffsets') ? Number.MIN_SAFE_INTEGER : 0,
      Number.MAX_SAFE_INTEGER,
    ),
    metadata: input.has('metadata') ? input.text('metadata', wanted, (text) => text.length <= most) : '',
  };
}

export function readLeaderEpoch(input: InputReader): Pick<CommittedOffset, 'leaderEpoch'> {
  return input.has('leaderEpoch') ? { leaderEpoch: input.integer('leaderEpoch', 0, MAX_LEADER_EPOCH) } : {};
}

/**
 * As in Kafka's OffsetDelete, a topic that members are reading is refused, since they would commit its offsets again.
 */
export function deleteOffsets(draft: ImageDraft, input: InputReader): OperationResult {
  const groupId = readGroupId(input);
  const removed = input.readers('offsets', MAX_OFFSETS_PER_COMMIT).map(readTopicPartition);
  const byGeneration = has(draft.rules, 'offsetDeletionByGeneration') && input.flag('byGeneration');
  if (input.problem !== undefined) return malformed(input.problem);
  const record = findGroup(draft, groupId);
  if (record === undefined) return groupNotFound(groupId);
  const refusal = refuseShareGroup(record.group);
  if (refusal !== undefined) return refusal;
  const earlier = byGeneration && record.group.type === 'classic' ? record.group.generationTopics : undefined;
  const subscribed = earlier === undefined ? subscribedTopics(record.group, draft.rules) : new Set(earlier);
  const read = removed.find(({ topic }) => subscribed === null || subscribed.has(topic));
  if (read !== undefined)
    return rejected(
      'GroupNotEmpty',
      `Members of group "${groupId}" are subscribed to topic "${read.topic}". Stop them before deleting its offsets.`,
    );
  putOffsets(draft, record.group, [], removed);
  dropPending(draft, groupId, removed);
  return { value: null };
}

/** A share group takes no commits, since its offsets follow from its members' acknowledgements. */
function refuseShareGroup(group: Group | undefined): Refusal {
  return group?.type === 'share' ? refuseType(group, 'consumer') : undefined;
}

function refuseCommitter(group: Group, committer: Committer, offsets: readonly CommittedOffset[]): Refusal {
  const { memberId, generation, claims } = committer;
  if (group.type === 'share') return refuseShareGroup(group);
  if (generation === NO_GENERATION && group.state === 'Empty') return undefined;
  const member = group.members.find(memberId);
  if (member === undefined) return unknownMember(group.groupId, memberId);
  if (hasEpochs(group)) return refuseVersion(claims, member) ?? refuseConsumer(group, member, committer, offsets);
  const refusal = refuseInstance(claims, member);
  if (refusal !== undefined) return refusal;
  if (generation !== group.generation) return illegalGeneration(group, generation);
  // The member has joined, and does not know yet whether it keeps its partitions.
  return group.state === 'CompletingRebalance' ? rebalanceInProgress(group) : undefined;
}

/**
 * Checks a commit under the consumer protocol. A member may not know yet that its epoch has advanced, and may still
 * commit partitions that it has owned continuously.
 */
function refuseConsumer(
  group: Group,
  member: GroupMember,
  { generation: epoch, image }: Committer,
  offsets: readonly CommittedOffset[],
): Refusal {
  const { rules } = image;
  const { memberId, consumer } = member;
  if (consumer === undefined || consumer.memberEpoch === epoch) return undefined;
  const subscribed = new Map((group.subscribed ?? []).map(({ name, topicId }) => [name, topicId]));
  const idOf = (name: string): string => {
    if (group.streams !== undefined) return readerKeyOf(group.streams.topology, name);
    const record = has(rules, 'lateCommits') ? findReadTopic(image, name) : undefined;
    return record === undefined ? (subscribed.get(name) ?? '') : topicIdOf(record.info);
  };
  const reads = has(rules, 'lateCommits') ? heldSince(consumer, epoch) : lookUpIn(consumer.assigned);
  const isLate = !has(rules, 'lateCommits')
    ? epoch === consumer.previousMemberEpoch && epoch > 0
    : epoch < consumer.memberEpoch;
  if (isLate && offsets.every(({ topic, partition }) => reads(idOf(topic), partition))) return undefined;
  return usesClassicProtocol(member)
    ? illegalGeneration({ ...group, generation: consumer.memberEpoch }, epoch)
    : staleMemberEpoch(memberId, consumer.memberEpoch, epoch);
}

/**
 * Separates the offsets that are refused individually. Kafka's brokers check this before the coordinator receives the
 * commit.
 */
function sortOut(
  image: ReadableImage,
  offsets: readonly CommittedOffset[],
): { known: CommittedOffset[]; refused: RefusedOffset[] } {
  const known: CommittedOffset[] = [];
  const refused: RefusedOffset[] = [];
  for (const offset of offsets) {
    const { topic, partition } = offset;
    const refusal = refusePartition(image, offset);
    if (refusal === undefined) known.push(offset);
    else refused.push({ topic, partition, error: refusal.error });
  }
  return { known, refused };
}

export function refusePartition(image: ReadableImage, { topic, partition }: TopicPartition): Refusal {
  const record = findReadTopic(image, topic);
  if (record === undefined) return topicNotFound(topic);
  if (findPartition(record, partition) !== undefined) return undefined;
  return rejected('PartitionNotFound', `Partition ${partitionId(topic, partition)} does not exist.`);
}
