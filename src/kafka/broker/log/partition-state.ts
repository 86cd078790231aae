/** The state of a partition in the metadata, with the settings of its topic that concern the log. */
import { CODECS } from '../../protocol/compression.ts';
import { MAX_LEADER_EPOCH } from '../../../metadata/limits.ts';
import type { PartitionInfo, TopicInfo } from '../../../metadata/model.ts';
import { topicIdOf } from '../../../metadata/topic-id.ts';
import { TOPIC_SETTINGS } from '../../../metadata/settings/topic-settings.ts';
import type { FlushSettings } from './flushing.ts';
import type { RollSettings } from './rolling.ts';

export interface NamedPartition {
  readonly topic: string;
  readonly partition: number;
}

/**
 * Identifies a partition. It contains the topic's id, which distinguishes the topic from an earlier one of the same
 * name.
 */
export type PartitionKey = string;

export interface CompactionSettings {
  /** Compaction starts when the log's dirty ratio exceeds this value. */
  readonly minDirtyRatio: number;
  /** Newer messages are not compacted yet. */
  readonly minLagMs: number;
  /** Older messages are compacted whatever the ratio. */
  readonly maxLagMs: number;
  /** How long tombstones and the markers of transactions stay after the first compaction that finds them. */
  readonly deleteRetentionMs: number;
}

/** The settings for which a broker must read the records of a new batch. */
export interface ValidationSettings {
  /** How far a timestamp may lie before and after the broker's clock. */
  readonly beforeMaxMs: number;
  readonly afterMaxMs: number;
  /** The limit for one record of a compressed batch. */
  readonly maxDecompressedBytes: number;
  /** The number of the codec with which batches are stored. Null keeps the producer's codec. */
  readonly compression: number | null;
  readonly gzipLevel: number;
}

export interface PartitionState extends RollSettings, FlushSettings {
  readonly key: PartitionKey;
  readonly topicId: string;
  readonly topic: string;
  readonly partition: number;
  readonly leader: number;
  /** The leader epoch, converted to the range that Kafka's protocol allows. */
  readonly leaderEpoch: number;
  /** The leader epoch as stored in the metadata. */
  readonly storedLeaderEpoch: number;
  readonly partitionEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /** The broker's `replica.lag.time.max.ms`, if it was given. */
  readonly replicaLagMs?: number | undefined;
  /** As in Kafka, never more than the number of replicas. */
  readonly minInsyncReplicas: number;
  readonly maxMessageBytes: number;
  readonly validation: ValidationSettings;
  /** Below 0: unlimited. */
  readonly retentionMs: number;
  readonly retentionBytes: number;
  /** Whether old messages may be deleted: `cleanup.policy` contains `delete`. */
  readonly deletes: boolean;
  /** Null: `cleanup.policy` does not contain `compact`. */
  readonly compaction: CompactionSettings | null;
  /** Whether `message.timestamp.type` is `LogAppendTime`. */
  readonly stampsOnAppend: boolean;
  /** `unclean.leader.election.enable`. */
  readonly allowsLoss?: boolean;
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

/** Built field by field, since object spread is slow, and a failover changes the states of many partitions at once. */
export function stateOf(
  topic: Readonly<TopicInfo>,
  info: Readonly<PartitionInfo>,
  replicaLagMs?: number,
): Required<PartitionState> {
  const { config } = topic;
  const topicId = topicIdOf(topic);
  const settings = settingsOf(config);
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
    replicaLagMs,
    minInsyncReplicas: Math.min(config.minInsyncReplicas, info.replicas.length),
    maxMessageBytes: settings.maxMessageBytes,
    validation: settings.validation,
    segmentBytes: settings.segmentBytes,
    segmentMs: settings.segmentMs,
    segmentJitterMs: settings.segmentJitterMs,
    index: settings.index,
    flushMessages: settings.flushMessages,
    flushMs: settings.flushMs,
    retentionMs: settings.retentionMs,
    retentionBytes: settings.retentionBytes,
    deletes: settings.deletes,
    compaction: settings.compaction,
    stampsOnAppend: settings.stampsOnAppend,
    allowsLoss: settings.allowsLoss,
  };
}

type Config = TopicInfo['config'];

/** A topic may have thousands of partitions, which share its settings. */
const knownSettings = new WeakMap<Config, ReturnType<typeof readSettings>>();

function settingsOf(config: Config): ReturnType<typeof readSettings> {
  return knownSettings.getOrInsertComputed(config, () => readSettings(config));
}

function readSettings(config: Config) {
  const { extra } = config;
  const setting = (name: string): number => Number(extra[name] ?? TOPIC_SETTINGS.get(name)?.default);
  const policy = extra['cleanup.policy'] ?? 'delete';
  const deletes = policy.includes('delete');
  const compaction = policy.includes('compact') ? compactionOf(setting) : null;
  const compression = CODECS.findIndex(({ name }) => name === config.compressionType);
  return {
    maxMessageBytes: setting('max.message.bytes'),
    validation: {
      beforeMaxMs: setting('message.timestamp.before.max.ms'),
      afterMaxMs: setting('message.timestamp.after.max.ms'),
      maxDecompressedBytes: setting('max.decompressed.message.bytes'),
      compression: compression === -1 ? null : compression,
      gzipLevel: setting('compression.gzip.level'),
    },
    segmentBytes: Number(extra['internal.segment.bytes'] ?? config.segmentBytes),
    // The active segment is never compacted, so it must roll within `max.compaction.lag.ms`.
    segmentMs: Math.min(config.segmentMs, compaction?.maxLagMs ?? Infinity),
    segmentJitterMs: setting('segment.jitter.ms'),
    index: { bytes: setting('segment.index.bytes'), intervalBytes: setting('index.interval.bytes') },
    flushMessages: setting('flush.messages'),
    flushMs: setting('flush.ms'),
    retentionMs: deletes ? config.retentionMs : -1,
    retentionBytes: deletes ? config.retentionBytes : -1,
    deletes,
    compaction,
    stampsOnAppend: extra['message.timestamp.type'] === 'LogAppendTime',
    allowsLoss: extra['unclean.leader.election.enable']?.toLowerCase() === 'true',
  };
}

function compactionOf(setting: (name: string) => number): CompactionSettings {
  return {
    minDirtyRatio: setting('min.cleanable.dirty.ratio'),
    minLagMs: setting('min.compaction.lag.ms'),
    maxLagMs: setting('max.compaction.lag.ms'),
    deleteRetentionMs: setting('delete.retention.ms'),
  };
}
