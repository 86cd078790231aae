/**
 * The settings of brokers that are the defaults of topics. As in Kafka, they are not stored with a topic, so they also
 * hold for topics that existed before they were given.
 */
import { InputReader } from '../../metadata/input-reader.js';
import { changedSettingsOf } from '../../metadata/settings/kafka-settings.js';
import type { TopicConfig } from '../../metadata/model.js';
import { setByName } from '../../metadata/settings/topic-config.js';

/** The name for brokers of each topic setting, if they have only one. */
export const BROKER_NAMES: Readonly<Record<string, string>> = {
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

const HOUR_MS = 3_600_000;

/** Times that brokers take in several units: each name with its milliseconds. The first that is given counts. */
export const BROKER_TIMES: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'retention.ms': { 'log.retention.ms': 1, 'log.retention.minutes': 60_000, 'log.retention.hours': HOUR_MS },
  'segment.ms': { 'log.roll.ms': 1, 'log.roll.hours': HOUR_MS },
  'segment.jitter.ms': { 'log.roll.jitter.ms': 1, 'log.roll.jitter.hours': HOUR_MS },
  'flush.ms': { 'log.flush.interval.ms': 1 },
};

/** Checked values under the names that topics have for them. */
export type GivenTopicDefaults = Readonly<Record<string, string>>;

export class TopicDefaults {
  readonly #given: GivenTopicDefaults;
  readonly #applied = new WeakMap<Readonly<TopicConfig>, Readonly<TopicConfig>>();

  constructor(given: GivenTopicDefaults = {}) {
    this.#given = given;
  }

  /** Returns the settings in force for a topic. The same `config` gives the same object. */
  apply(config: Readonly<TopicConfig>): Readonly<TopicConfig> {
    if (Object.keys(this.#given).length === 0) return config;
    const known = this.#applied.get(config);
    if (known !== undefined) return known;
    const own = changedSettingsOf(config);
    const unset = Object.entries(this.#given).filter(([name]) => !(name in own));
    const applied = setByName(config, new InputReader(Object.fromEntries(unset)));
    this.#applied.set(config, applied);
    return applied;
  }
}
