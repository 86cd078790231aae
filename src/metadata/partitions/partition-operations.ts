/**
 * Creates one partition or many (all or none), and has the four operations that update a partition, all by the rules of
 * `change-as-asked.ts`.
 */
import { must } from '../../base/errors/assert.ts';
import type { ErrorValue } from '../../base/errors/errors.ts';
import { has } from '../../base/versions/rules.ts';
import { malformed, rejected, type OperationResult } from '../operation-result.ts';
import { checkCount } from './assignment.ts';
import { beginAsGiven, readGivenPlace, readLeader, readReplicas } from './given-partition.ts';
import { putPartitions, replacePartition } from '../image-draft.ts';
import { findPartition, findTopic, type ImageDraft, type ReadableImage, type TopicRecord } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import { MAX_PARTITIONS_PER_TOPIC, MAX_REQUESTED_EPOCH } from '../limits.ts';
import { partitionId, type NewPartition, type PartitionInfo, type TopicInfo } from '../model.ts';
import type { OperationContext } from '../operation-handler.ts';
import { newPartition, type BeginningPartition } from './partition.ts';
import { changeAsAsked, type WantedChange } from './change-as-asked.ts';
import { readTopicName, topicNotFound } from '../topic-operations.ts';

export function createPartition(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const wanted = readNewPartition(input);
  if (input.problem !== undefined) return malformed(input.problem);
  const created = createAll(draft, [wanted], context);
  return 'error' in created ? created : { value: must(created.value[0], 'the partition created') };
}

export function createPartitions(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const wanted = input.readers('partitions', MAX_PARTITIONS_PER_TOPIC).map(readNewPartition);
  if (input.problem !== undefined) return malformed(input.problem);
  return createAll(draft, wanted, context);
}

export function updatePartition(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const change = input.nested('change');
  const wanted: WantedChange = {};
  if (change.has('leader')) wanted.leader = readLeader(change);
  if (change.has('leaderEpoch')) wanted.leaderEpoch = readEpoch(change);
  if (change.has('replicas')) wanted.replicas = readReplicas(change, 'replicas');
  if (change.has('isr')) wanted.isr = readReplicas(change, 'isr');
  if (change.has('offlineReplicas')) wanted.offlineReplicas = readReplicas(change, 'offlineReplicas');
  return changeOne(draft, input, wanted, context);
}

export function updateLeader(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const wanted = { leader: readLeader(input), leaderEpoch: readEpoch(input), epochMustGrow: true };
  return changeOne(draft, input, wanted, context);
}

export function updateIsr(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  return changeOne(draft, input, { isr: readReplicas(input, 'isr') }, context);
}

export function updateReplicas(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  return changeOne(draft, input, { replicas: readReplicas(input, 'replicas') }, context);
}

function changeOne(
  draft: ImageDraft,
  input: InputReader,
  wanted: WantedChange,
  { timestamp }: OperationContext,
): OperationResult {
  const topicPartition = readTopicPartition(input);
  if (input.problem !== undefined) return malformed(input.problem);
  const found = findNamedPartition(draft, topicPartition);
  if ('error' in found) return found;
  const { record, partition: current } = found.value;
  const next = changeAsAsked(draft, current, wanted, timestamp);
  if ('error' in next) return next;
  const partition = next.value;
  if (partition === current) return { value: current };
  replacePartition(draft, record, partition);
  return { value: partition };
}

/** Validates all partitions before creating any. */
function createAll(
  draft: ImageDraft,
  wanted: readonly NewPartition[],
  { timestamp }: OperationContext,
): OperationResult<PartitionInfo[]> {
  const seen = new Set<string>();
  const created: PartitionInfo[] = [];
  for (const one of wanted) {
    const id = partitionId(one.topic, one.partition);
    const beginning = seen.has(id) ? partitionExists(id) : beginningOf(draft, one);
    if ('error' in beginning) return beginning;
    seen.add(id);
    created.push(newPartition(beginning.value, timestamp, Math.max(1, draft.resetEpoch)));
  }
  writePartitions(draft, created);
  return { value: created };
}

const WITH_TOPIC = " createTopic creates all partitions of a topic, unless you give it assignment: 'none'.";

/** Returns the initial partition, or why it cannot be created. */
function beginningOf(image: ReadableImage, wanted: NewPartition): OperationResult<BeginningPartition> {
  const record = findTopic(image, wanted.topic);
  if (record === undefined) return topicNotFound(wanted.topic);
  const { numPartitions, replicationFactor } = record.info;
  if (wanted.partition >= numPartitions) return beyondCount(record.info, wanted.partition);
  const existing = findPartition(record, wanted.partition);
  if (existing !== undefined) {
    const cameWithTopic = existing.createdAt === record.info.createdAt;
    return partitionExists(partitionId(wanted.topic, wanted.partition), cameWithTopic ? WITH_TOPIC : '');
  }
  return checkCount(wanted.replicas, replicationFactor) ?? beginAsGiven(image, wanted);
}

function partitionExists(id: string, advice = ''): { readonly error: ErrorValue } {
  return rejected('PartitionExists', `Partition ${id} already exists.${advice}`);
}

function readNewPartition(input: InputReader): NewPartition {
  return { ...readTopicPartition(input), ...readGivenPlace(input) };
}

function readEpoch(input: InputReader): number {
  return input.integer('leaderEpoch', 0, MAX_REQUESTED_EPOCH);
}

/**
 * Adds or replaces partitions of existing topics. They are written together, so that shared data is copied only once.
 */
export function writePartitions(draft: ImageDraft, partitions: readonly PartitionInfo[]): void {
  const byTopic = new Map<string, PartitionInfo[]>();
  for (const partition of partitions) {
    const siblings = byTopic.get(partition.topic);
    if (siblings === undefined) byTopic.set(partition.topic, [partition]);
    else siblings.push(partition);
  }
  for (const [topic, siblings] of byTopic) putPartitions(draft, topic, siblings);
}

/** The partitions named by an operation: read from its data, and looked up in the image. */
export type TopicPartition = Pick<PartitionInfo, 'topic' | 'partition'>;

export interface FoundPartition {
  readonly record: TopicRecord;
  readonly partition: PartitionInfo;
}

export function readTopicPartition(input: InputReader): TopicPartition {
  return {
    topic: readTopicName(input, 'topic'),
    partition: input.integer('partition', 0, MAX_PARTITIONS_PER_TOPIC - 1),
  };
}

/** Errors: TopicNotFound, PartitionNotFound. */
export function findNamedPartition(
  image: ReadableImage,
  topicPartition: TopicPartition,
): OperationResult<FoundPartition> {
  const record = findTopic(image, topicPartition.topic);
  if (record === undefined) return topicNotFound(topicPartition.topic);
  const isBeyond = !has(image.rules, 'missingPartitionErrors') && topicPartition.partition >= record.info.numPartitions;
  if (isBeyond) return beyondCount(record.info, topicPartition.partition);
  const partition = findPartition(record, topicPartition.partition);
  if (partition === undefined) {
    return rejected(
      'PartitionNotFound',
      `Partition ${partitionId(topicPartition.topic, topicPartition.partition)} does not exist.`,
    );
  }
  return { value: { record, partition } };
}

/** Finds the partitions in the given order. A duplicate or missing partition refuses the whole list. */
export function findNamedPartitions(
  image: ReadableImage,
  partitions: readonly TopicPartition[],
): OperationResult<FoundPartition[]> {
  const all: FoundPartition[] = [];
  const seen = new Set<PartitionInfo>();
  for (const topicPartition of partitions) {
    const found = findNamedPartition(image, topicPartition);
    if ('error' in found) return found;
    const { partition } = found.value;
    if (seen.has(partition))
      return malformed(`Partition ${partitionId(topicPartition.topic, topicPartition.partition)} is listed twice.`);
    seen.add(partition);
    all.push(found.value);
  }
  return { value: all };
}

function beyondCount({ name, numPartitions }: TopicInfo, number: number): { readonly error: ErrorValue } {
  return malformed(`Partition ${number} is out of range for topic "${name}". The partition count is ${numPartitions}.`);
}
