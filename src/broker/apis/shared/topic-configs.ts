/** All settings of a topic in the form that clients expect, with the source of each value. */
import { changedSettingsOf, kafkaSettingsOf } from '../../../metadata/kafka-settings.js';
import type { TopicConfig } from '../../../metadata/model.js';
import { TOPIC_SETTINGS, type TopicSetting } from '../../../metadata/topic-settings.js';

const SET_FOR_TOPIC = 1;
const SET_FOR_CLUSTER = 3;
const DEFAULT = 5;
/** A new Kafka 4 cluster sets this one for all its topics. */
const IS_SET_FOR_CLUSTER = 'min.insync.replicas';

/** The settings of brokers that give topics their defaults. Topic settings with other units have none. */
const BROKER_NAMES: Readonly<Record<string, string>> = {
  'cleanup.policy': 'log.cleanup.policy',
  'compression.gzip.level': 'compression.gzip.level',
  'compression.lz4.level': 'compression.lz4.level',
  'compression.type': 'compression.type',
  'compression.zstd.level': 'compression.zstd.level',
  'delete.retention.ms': 'log.cleaner.delete.retention.ms',
  'file.delete.delay.ms': 'log.segment.delete.delay.ms',
  'flush.messages': 'log.flush.interval.messages',
  'index.interval.bytes': 'log.index.interval.bytes',
  'local.retention.bytes': 'log.local.retention.bytes',
  'local.retention.ms': 'log.local.retention.ms',
  'max.compaction.lag.ms': 'log.cleaner.max.compaction.lag.ms',
  'max.decompressed.message.bytes': 'max.decompressed.message.bytes',
  'max.message.bytes': 'message.max.bytes',
  'message.timestamp.after.max.ms': 'log.message.timestamp.after.max.ms',
  'message.timestamp.before.max.ms': 'log.message.timestamp.before.max.ms',
  'message.timestamp.type': 'log.message.timestamp.type',
  'min.cleanable.dirty.ratio': 'log.cleaner.min.cleanable.ratio',
  'min.compaction.lag.ms': 'log.cleaner.min.compaction.lag.ms',
  'min.insync.replicas': 'min.insync.replicas',
  preallocate: 'log.preallocate',
  'remote.copy.lag.bytes': 'log.remote.copy.lag.bytes',
  'remote.copy.lag.ms': 'log.remote.copy.lag.ms',
  'retention.bytes': 'log.retention.bytes',
  'segment.bytes': 'log.segment.bytes',
  'segment.index.bytes': 'log.index.size.max.bytes',
  'unclean.leader.election.enable': 'unclean.leader.election.enable',
};

export interface Synonym {
  readonly name: string;
  readonly value: string;
  readonly source: number;
}

export interface DescribedSetting {
  readonly name: string;
  readonly value: string;
  readonly readOnly: boolean;
  readonly isSensitive: boolean;
  readonly configSource: number;
  readonly configType: number;
}

/** Kafka's number for each type of setting. */
const TYPES: Readonly<Record<TopicSetting['rule']['type'], number>> = {
  boolean: 1,
  enum: 2,
  version: 2,
  int: 3,
  long: 5,
  double: 6,
  list: 7,
  replicas: 7,
};

export function settingsOf(config: Readonly<TopicConfig>): DescribedSetting[] {
  const values = kafkaSettingsOf(config);
  const changed = changedSettingsOf(config);
  const present = [...TOPIC_SETTINGS].filter(([name, { isFormer }]) => isFormer !== true || name in changed);
  return present.map(([name, setting]) => ({
    name,
    value: asInJava(setting, values[name] ?? setting.default),
    readOnly: false,
    isSensitive: false,
    configSource: name in changed ? SET_FOR_TOPIC : name === IS_SET_FOR_CLUSTER ? SET_FOR_CLUSTER : DEFAULT,
    configType: TYPES[setting.rule.type],
  }));
}

/** Kafka prints a ratio as Java prints a double: `1.0`, and `1.0E-4` below a thousandth. */
function asInJava({ rule }: TopicSetting, text: string): string {
  if (rule.type !== 'double') return text;
  const value = Number(text);
  const digits = value === 0 || value >= 1e-3 ? text : value.toExponential().replace('e', 'E');
  return digits.replace(/^\d(?=E|$)/, '$&.0');
}

/** Where the value of a topic setting comes from, and what it would be without that. */
export function synonymsOf({ name, value, configSource }: DescribedSetting): Synonym[] {
  const synonyms = configSource === SET_FOR_TOPIC ? [{ name, value, source: SET_FOR_TOPIC }] : [];
  const [brokerName, setting] = [BROKER_NAMES[name], TOPIC_SETTINGS.get(name)];
  if (brokerName === undefined || setting === undefined) return synonyms;
  const usual = { name: brokerName, value: setting.default };
  if (name === IS_SET_FOR_CLUSTER) synonyms.push({ ...usual, source: SET_FOR_CLUSTER });
  return [...synonyms, { ...usual, source: DEFAULT }];
}

/** The topic setting to which each of these settings of brokers gives its default. */
export const TOPIC_NAMES = new Map(Object.entries(BROKER_NAMES).map(([topicName, name]) => [name, topicName]));

/** The defaults of topic settings as settings of a broker. */
export function defaultsForTopics(): DescribedSetting[] {
  return [...TOPIC_SETTINGS].flatMap(([topicName, setting]) => {
    const name = BROKER_NAMES[topicName];
    if (name === undefined) return [];
    const configSource = topicName === IS_SET_FOR_CLUSTER ? SET_FOR_CLUSTER : DEFAULT;
    const described = { value: setting.default, configType: TYPES[setting.rule.type], configSource };
    return [{ name, ...described, readOnly: true, isSensitive: false }];
  });
}
