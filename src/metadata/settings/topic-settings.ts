/**
 * Every topic setting of Kafka 3.9 to 4.4 (LogConfig, TopicConfig), with its allowed values and its default. If
 * releases differ, the wider range and the newest default apply, so that anything valid in one of them is accepted. Six
 * settings are typed fields of our `TopicConfig`. `topic-config-rules.ts` contains the rules between settings.
 */
import { has } from '../../base/versions/rules.ts';
import { MAX_REPLICATION_FACTOR } from '../limits.ts';
import { nearestName } from '../../base/input/known-names.ts';
import type { CompressionType, TypedField } from '../model.ts';
import { defaultTopicConfig } from '../model.ts';
import type { ValueRule } from './setting-values.ts';
import { MAX_INT, MAX_LONG, MIN_LONG } from './setting-values.ts';

export interface TopicSetting {
  readonly rule: ValueRule;
  readonly default: string;
  /** Kafka 4 no longer has the setting, so it is shown only for topics on which it was set. */
  readonly isFormer?: true;
  /** An internal setting for Kafka's own tests. It is shown only where it was set, and its default has no effect. */
  readonly isInternal?: true;
}

/** Keyed by Kafka's name. */
export const TYPED_FIELDS: ReadonlyMap<string, TypedField> = new Map<string, TypedField>([
  ['retention.ms', 'retentionMs'],
  ['retention.bytes', 'retentionBytes'],
  ['segment.ms', 'segmentMs'],
  ['segment.bytes', 'segmentBytes'],
  ['min.insync.replicas', 'minInsyncReplicas'],
  ['compression.type', 'compressionType'],
]);

const COMPRESSION_TYPES = ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'] as const;

/** The records of topics contain 'none' if no compression type was set. */
export const STORED_COMPRESSION_TYPES: readonly CompressionType[] = ['none', ...COMPRESSION_TYPES];

const defaults = defaultTopicConfig();
/** The JVM's maximum array length. */
const MAX_ARRAY_LENGTH = 2_147_483_639;

export const TOPIC_SETTINGS: ReadonlyMap<string, TopicSetting> = new Map<string, TopicSetting>([
  // Typed fields.
  ['retention.ms', long(defaults.retentionMs, -1)],
  ['retention.bytes', long(defaults.retentionBytes, MIN_LONG)],
  ['segment.ms', long(defaults.segmentMs, 1)],
  ['segment.bytes', int(defaults.segmentBytes, 14)], // 4.0: from 1 MiB
  ['min.insync.replicas', int(defaults.minInsyncReplicas, 1)],
  ['compression.type', oneOf(defaults.compressionType, COMPRESSION_TYPES)],
  // Compaction and deletion.
  ['cleanup.policy', { rule: { type: 'list', choices: ['compact', 'delete'] }, default: 'delete' }],
  ['delete.retention.ms', long(86_400_000, 0)],
  ['file.delete.delay.ms', long(60_000, 0)],
  ['max.compaction.lag.ms', long(MAX_LONG, 1)],
  ['min.compaction.lag.ms', long(0, 0)],
  ['min.cleanable.dirty.ratio', { rule: { type: 'double', from: 0, to: 1, mayHaveSuffix: true }, default: '0.5' }],
  // Segments, indexes, flushing.
  ['flush.messages', long(MAX_LONG, 1)],
  ['flush.ms', long(MAX_LONG, 0)],
  ['index.interval.bytes', int(4_096, 0)],
  ['internal.segment.bytes', { ...int(defaults.segmentBytes, 14), isInternal: true }],
  ['preallocate', flag('false')],
  ['segment.index.bytes', int(10_485_760, 4)],
  ['segment.jitter.ms', long(0, 0)],
  // Messages.
  ['compression.gzip.level', { rule: { type: 'int', from: 1n, to: 9n, also: -1n }, default: '-1' }],
  ['compression.lz4.level', int(9, 1, 17)],
  ['compression.zstd.level', int(3, -131_072, 22)],
  ['max.message.bytes', int(1_048_588, 0)],
  ['max.decompressed.message.bytes', int(MAX_ARRAY_LENGTH, 1, MAX_ARRAY_LENGTH)],
  ['message.timestamp.after.max.ms', long(3_600_000, 0)], // 3.9: without limit
  ['message.timestamp.before.max.ms', long(MAX_LONG, 0)],
  ['message.timestamp.type', oneOf('CreateTime', ['CreateTime', 'LogAppendTime'])],
  ['message.downconversion.enable', { ...flag('true'), isFormer: true }],
  ['message.format.version', { rule: { type: 'version' }, default: '3.0-IV1', isFormer: true }],
  ['message.timestamp.difference.max.ms', { ...long(MAX_LONG, 0), isFormer: true }],
  ['errors.deadletterqueue.group.enable', flag('false')],
  // Replication.
  ['follower.replication.throttled.replicas', { rule: { type: 'replicas', mayBeEmpty: true }, default: '' }],
  ['leader.replication.throttled.replicas', { rule: { type: 'replicas', mayBeEmpty: true }, default: '' }],
  ['unclean.leader.election.enable', flag('false')],
  // Tiered storage. A local retention of -2 means the same as the topic's.
  ['local.retention.bytes', long(-2, -2)],
  ['local.retention.ms', long(-2, -2)],
  ['remote.copy.lag.bytes', long(-1, -1)],
  ['remote.copy.lag.ms', long(0, -1)],
  ['remote.log.copy.disable', flag('false')],
  ['remote.log.delete.on.disable', flag('false')],
  ['remote.storage.enable', flag('false')],
]);

function int(defaultValue: number, from: number, to = Number(MAX_INT)): TopicSetting {
  return { rule: { type: 'int', from: BigInt(from), to: BigInt(to) }, default: String(defaultValue) };
}

function long(defaultValue: number | bigint, from: number | bigint): TopicSetting {
  return { rule: { type: 'long', from: BigInt(from), to: MAX_LONG }, default: String(defaultValue) };
}

function flag(defaultValue: 'true' | 'false'): TopicSetting {
  return { rule: { type: 'boolean' }, default: defaultValue };
}

function oneOf(defaultValue: string, choices: readonly string[]): TopicSetting {
  return { rule: { type: 'enum', choices }, default: defaultValue };
}

/** Earlier rules refuse these names. */
const SINCE_KAFKA_4_1: ReadonlySet<string> = new Set([
  'errors.deadletterqueue.group.enable',
  'max.decompressed.message.bytes',
  'remote.copy.lag.bytes',
  'remote.copy.lag.ms',
]);
const EARLIER_SETTINGS: ReadonlyMap<string, TopicSetting> = new Map([
  ['retention.bytes', long(defaults.retentionBytes, -1)],
  ['min.insync.replicas', int(defaults.minInsyncReplicas, 1, MAX_REPLICATION_FACTOR)],
  ['compression.type', oneOf('none', STORED_COMPRESSION_TYPES)],
]);

/** Finds a setting by Kafka's name under this version of the metadata's rules. */
export function findSetting(name: string, rules: number): TopicSetting | undefined {
  if (name === 'internal.segment.bytes' && !has(rules, 'internalSegmentBytes')) return undefined;
  const newest = TOPIC_SETTINGS.get(name);
  if (!has(rules, 'kafkaSettingValues') && newest?.rule.type === 'replicas')
    return { ...newest, rule: { type: 'replicas' } };
  if (!has(rules, 'kafkaSettingValues') && newest?.rule.type === 'double')
    return { ...newest, rule: { type: 'double', from: 0, to: 1 } };
  if (has(rules, 'kafkaTopicSettings')) return newest;
  return SINCE_KAFKA_4_1.has(name) ? undefined : (EARLIER_SETTINGS.get(name) ?? newest);
}

/** Whether a topic shows the setting even if it has no value of its own. */
export function isAlwaysShown({ isFormer, isInternal }: TopicSetting): boolean {
  return isFormer !== true && isInternal !== true;
}

const MAX_SHOWN_NAME = 40;
const NAMES = [...TOPIC_SETTINGS.keys()];

/** The error message for an unknown setting name. */
export function unknownSetting(name: string): string {
  const shown = JSON.stringify(name.slice(0, MAX_SHOWN_NAME));
  const nearest = nearestName(name, NAMES);
  return `Unknown topic setting ${shown}. Did you mean "${nearest}"?`;
}
