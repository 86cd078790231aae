/**
 * The metadata's state for `__consumer_offsets`. It is not a topic in the metadata: one broker generates its records
 * from the groups, and only while clients read it. That broker first reserves the records' offsets here, so that its
 * successor never assigns a lower one.
 */
import { has } from '../../base/versions/rules.ts';
import { findTopic, TopicRecord, PARTITIONS_PER_CHUNK, type ReadableImage } from '../image.ts';
import { defaultTopicConfig, settingsKey, type ResourceSettings } from '../model.ts';
import { newPartition } from '../partitions/partition.ts';
import { findSettings } from '../settings/resource-settings.ts';
import { makeTopicId } from '../topic-id.ts';

export const OFFSETS_TOPIC = '__consumer_offsets';
export const OFFSETS_TOPIC_ID = makeTopicId(OFFSETS_TOPIC, 0);
/** Kafka's default of `offsets.topic.num.partitions`. */
const DEFAULT_OFFSETS_PARTITIONS = 50;
export const OFFSETS_TOPIC_KEY = settingsKey({ kind: 'offsetsTopic', name: '' });
/** A marker resource that exists from the first group until a reset. */
export const OFFSETS_TOPIC_USE = { kind: 'offsetsTopic', name: 'used' } as const;
export const OFFSETS_TOPIC_USE_KEY = settingsKey(OFFSETS_TOPIC_USE);

/** Only closed segments are compacted, and the log may be in memory. */
const SEGMENT_BYTES = 1024 * 1024;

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
