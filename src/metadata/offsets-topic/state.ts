/**
 * The metadata's state for `__consumer_offsets`. It is not a topic in the metadata: one broker generates its records
 * from the groups, and only while clients read it. That broker first reserves the records' offsets here, so that its
 * successor never assigns a lower one.
 */
import { has } from '../../versions/rules.js';
import { malformed, type OperationResult } from '../operation-result.js';
import { findTopic, TopicRecord, PARTITIONS_PER_CHUNK, type ImageDraft, type ReadableImage } from '../image.js';
import type { InputReader } from '../input-reader.js';
import { MAX_OFFSETS_PARTITIONS } from '../limits.js';
import { defaultTopicConfig, settingsKey, type ResourceSettings } from '../model.js';
import { newPartition } from '../partitions/partition.js';
import { findSettings, putSettings } from '../settings/resource-settings.js';
import { makeTopicId } from '../topic-id.js';

export const OFFSETS_TOPIC = '__consumer_offsets';
export const OFFSETS_TOPIC_ID = makeTopicId(OFFSETS_TOPIC, 0);
/** Kafka's default of `offsets.topic.num.partitions`. */
const DEFAULT_OFFSETS_PARTITIONS = 50;
export const OFFSETS_TOPIC_KEY = settingsKey({ kind: 'offsetsTopic', name: '' });
/** A marker resource that exists from the first group until a reset. */
const USE = { kind: 'offsetsTopic', name: 'used' } as const;
export const OFFSETS_TOPIC_USE_KEY = settingsKey(USE);

/** Only closed segments are compacted, and the log may be in memory. */
const SEGMENT_BYTES = 1024 * 1024;
const MAX_RESERVED = 2 ** 31;

export interface OffsetsTopicState {
  /** The number of resets that have emptied the topic. */
  readonly resets: number;
  /** For each partition: its start offset, and its first unreserved offset. Empty before the first read. */
  readonly starts: readonly number[];
  readonly ends: readonly number[];
}

/** Result: the `OffsetsTopicState` afterwards. */
export interface ReserveRecords {
  /** The number of offsets to reserve in each partition. The first operation fixes the partition count. */
  counts: readonly number[];
}

export function offsetsTopicState(stored: ResourceSettings | undefined): OffsetsTopicState {
  const { resets = '0', starts = '', ends = '' } = stored?.values ?? {};
  const numbersIn = (text: string): number[] => (text === '' ? [] : text.split(',').map(Number));
  return { resets: Number(resets), starts: numbersIn(starts), ends: numbersIn(ends) };
}

export function offsetsTopicIn(image: ReadableImage): OffsetsTopicState {
  return offsetsTopicState(findSettings(image, OFFSETS_TOPIC_KEY));
}

function put(draft: ImageDraft, { resets, starts, ends }: OffsetsTopicState): void {
  const values = { resets: String(resets), starts: starts.join(), ends: ends.join() };
  putSettings(draft, { kind: 'offsetsTopic', name: '', values });
}

export function reserveRecords(draft: ImageDraft, input: InputReader): OperationResult {
  const counts = input.integers('counts', { from: 0, to: MAX_RESERVED }, MAX_OFFSETS_PARTITIONS);
  if (input.problem !== undefined) return malformed(input.problem);
  const { resets, ...known } = offsetsTopicIn(draft);
  const { starts, ends } = known.ends.length > 0 ? known : { starts: counts.map(() => 0), ends: counts.map(() => 0) };
  const state = { resets, starts, ends: ends.map((end, partition) => end + (counts[partition] ?? 0)) };
  if (state.ends.join() !== known.ends.join()) put(draft, state);
  return { value: state };
}

/** Records that a group exists. Kafka creates the topic for the first group, so topic lists omit it until then. */
export function noteGroups(draft: ImageDraft): void {
  if (!draft.changes.some((change) => change.kind === 'group' && change.after !== undefined)) return;
  if (has(draft.rules, 'offsetsTopic') && findSettings(draft, OFFSETS_TOPIC_USE_KEY) === undefined)
    putSettings(draft, { ...USE, values: { groups: 'true' } });
}

/** Empties the topic for a reset. Its offsets continue where they were. */
export function emptyOffsetsTopic(draft: ImageDraft, hadGroups: boolean): void {
  const { resets, starts, ends } = offsetsTopicIn(draft);
  const hadRecords = hadGroups || starts.join() !== ends.join();
  if (!has(draft.rules, 'offsetsTopic') || !hadRecords) return;
  put(draft, { resets: resets + 1, starts: ends, ends });
  // Before the first read, there is no state to keep. The change still marks the reset in the change history.
  if (ends.length === 0) putSettings(draft, { kind: 'offsetsTopic', name: '', values: {} });
}

/** The topic as clients see it. `leader`: its only replica. */
export function offsetsTopicRecord(numPartitions: number, leader: number): TopicRecord {
  const replicas = leader === 0 ? [] : [leader];
  const partitions = Array.from({ length: numPartitions }, (_, partition) =>
    newPartition({ topic: OFFSETS_TOPIC, partition, replicas, isr: replicas, offlineReplicas: [] }, 0, 0),
  );
  const config = { ...defaultTopicConfig(), segmentBytes: SEGMENT_BYTES, extra: { 'cleanup.policy': 'compact' } };
  const names = { name: OFFSETS_TOPIC, id: OFFSETS_TOPIC_ID };
  return new TopicRecord(
    { ...names, numPartitions, replicationFactor: 1, config, createdAt: 0, modifiedAt: 0 },
    Array.from({ length: Math.ceil(numPartitions / PARTITIONS_PER_CHUNK) }, (_, chunk) =>
      partitions.slice(chunk * PARTITIONS_PER_CHUNK, (chunk + 1) * PARTITIONS_PER_CHUNK),
    ),
  );
}

/** A topic that groups can subscribe to and commit offsets for. */
export function findReadTopic(image: ReadableImage, name: string): TopicRecord | undefined {
  const stored = findTopic(image, name);
  if (stored !== undefined || name !== OFFSETS_TOPIC || !has(image.rules, 'offsetsTopic')) return stored;
  return offsetsTopicRecord(offsetsTopicIn(image).ends.length || DEFAULT_OFFSETS_PARTITIONS, 0);
}

/** Kafka chooses the partition of a group by Java's hash of its id. */
export function partitionOfGroup(groupId: string, partitions: number): number {
  let hash = 0;
  for (let index = 0; index < groupId.length; index += 1) hash = (Math.imul(hash, 31) + groupId.charCodeAt(index)) | 0;
  // Java's `Integer.MIN_VALUE` has no absolute value, and counts as 0.
  return (Math.abs(hash) % 2 ** 31) % partitions;
}
