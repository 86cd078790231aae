/** The state of a partition in the metadata, with the settings of its topic that concern the log. */
import { MAX_LEADER_EPOCH } from '../../metadata/limits.js';
import type { PartitionInfo, TopicInfo } from '../../metadata/model.js';
import { topicIdOf } from '../../metadata/topic-id.js';
import { TOPIC_SETTINGS } from '../../metadata/topic-settings.js';

/**
 * Identifies a partition. It contains the topic's id, which distinguishes the topic from an earlier one of the same
 * name.
 */
export type PartitionKey = string;

/** Kafka's default of `max.message.bytes`: 1 MiB plus the header of a batch. */
const MAX_MESSAGE_BYTES = 1_048_588;

export interface CompactionSettings {
  /** Compaction begins when more than this part of the log has been written since the last time. */
  readonly minDirtyRatio: number;
  /** Newer messages are not compacted yet. */
  readonly minLagMs: number;
  /** Older messages are compacted whatever the ratio. */
  readonly maxLagMs: number;
  /** How long tombstones and the markers of transactions stay after the first compaction that finds them. */
  readonly deleteRetentionMs: number;
}

export interface PartitionState {
  readonly key: PartitionKey;
  readonly topicId: string;
  readonly topic: string;
  readonly partition: number;
  readonly leader: number;
  /** In the range that Kafka's protocol allows. */
  readonly leaderEpoch: number;
  /** As stored in the metadata. */
  readonly storedLeaderEpoch: number;
  readonly partitionEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /** As in Kafka, never more than the number of replicas. */
  readonly minInsyncReplicas: number;
  readonly maxMessageBytes: number;
  readonly segmentBytes: number;
  readonly segmentMs: number;
  /** Below 0: unlimited. */
  readonly retentionMs: number;
  readonly retentionBytes: number;
  /** Whether old messages may be deleted: `cleanup.policy` contains `delete`. */
  readonly deletes: boolean;
  /** Null: `cleanup.policy` does not contain `compact`. */
  readonly compaction: CompactionSettings | null;
  /** Whether `message.timestamp.type` is `LogAppendTime`. */
  readonly stampsOnAppend: boolean;
}

export function partitionKey(topicId: string, partition: number): PartitionKey {
  return `${topicId}:${partition}`;
}

/**
 * Converts the epoch to an int32. Older rules allowed any number. Stored epochs grow in steps of one, so their lower
 * part grows too.
 */
export function kafkaEpochOf({ leaderEpoch }: Pick<PartitionInfo, 'leaderEpoch'>): number {
  return leaderEpoch % (MAX_LEADER_EPOCH + 1);
}

export function stateOf(topic: Readonly<TopicInfo>, info: Readonly<PartitionInfo>): PartitionState {
  const { config } = topic;
  const topicId = topicIdOf(topic);
  const compaction = compactionOf(topic);
  const deletes = config.extra['cleanup.policy']?.includes('delete') ?? true;
  return {
    key: partitionKey(topicId, info.partition),
    topicId,
    topic: topic.name,
    partition: info.partition,
    leader: info.leader,
    leaderEpoch: kafkaEpochOf(info),
    storedLeaderEpoch: info.leaderEpoch,
    partitionEpoch: info.partitionEpoch,
    replicas: info.replicas,
    isr: info.isr,
    minInsyncReplicas: Math.min(config.minInsyncReplicas, info.replicas.length),
    maxMessageBytes: Number(config.extra['max.message.bytes'] ?? MAX_MESSAGE_BYTES),
    segmentBytes: config.segmentBytes,
    // Messages of the newest segment are never compacted, so it must not outlast their longest wait.
    segmentMs: Math.min(config.segmentMs, compaction?.maxLagMs ?? Infinity),
    retentionMs: deletes ? config.retentionMs : -1,
    retentionBytes: deletes ? config.retentionBytes : -1,
    deletes,
    compaction,
    stampsOnAppend: config.extra['message.timestamp.type'] === 'LogAppendTime',
  };
}

function compactionOf({ config }: Readonly<TopicInfo>): CompactionSettings | null {
  const { extra } = config;
  if (!(extra['cleanup.policy']?.includes('compact') ?? false)) return null;
  const setting = (name: string): number => Number(extra[name] ?? TOPIC_SETTINGS.get(name)?.default);
  return {
    minDirtyRatio: setting('min.cleanable.dirty.ratio'),
    minLagMs: setting('min.compaction.lag.ms'),
    maxLagMs: setting('max.compaction.lag.ms'),
    deleteRetentionMs: setting('delete.retention.ms'),
  };
}
