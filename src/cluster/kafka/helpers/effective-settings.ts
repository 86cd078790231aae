/** The settings that are in force for a topic, as the brokers apply them and as DescribeConfigs reports them. */
import { settingsOf } from '../../../kafka/broker/apis/shared/topic-configs.ts';
import { Source } from '../../../kafka/broker/settings/effective-settings.ts';
import type { TopicConfig } from '../../../metadata/model.ts';
import { readFlag, readOptions } from '../../../consensus/client/options.ts';

/** What the user has set on the brokers for all topics. */
export interface TopicDefaults {
  /** `num.partitions`. */
  readonly partitions?: number;
  /** `default.replication.factor`, limited by the number of brokers that serve. */
  readonly replicationFactor?: number;
  /** Keyed by topic-level setting name, such as `retention.ms`. */
  readonly settings: Readonly<Record<string, string>>;
  /** The names of the settings that a client has changed for all brokers at runtime. Absent if there are none. */
  readonly changed?: readonly string[];
}

export interface EffectiveSetting {
  key: string;
  value: string;
  /** Kafka's name of its origin: the topic, the whole cluster, a setting of the brokers, or Kafka's default. */
  source: 'DYNAMIC_TOPIC_CONFIG' | 'DYNAMIC_DEFAULT_BROKER_CONFIG' | 'STATIC_BROKER_CONFIG' | 'DEFAULT_CONFIG';
}

const SOURCES: Readonly<Record<number, EffectiveSetting['source']>> = {
  [Source.topic]: 'DYNAMIC_TOPIC_CONFIG',
  [Source.cluster]: 'DYNAMIC_DEFAULT_BROKER_CONFIG',
  [Source.option]: 'STATIC_BROKER_CONFIG',
};

/** `defaults`: `cluster.topicDefaults`. `onlyGiven`: leaves out the settings that nobody has set. */
export function effectiveSettingsOf(
  config: Readonly<TopicConfig>,
  defaults?: TopicDefaults,
  options?: { onlyGiven?: boolean },
): EffectiveSetting[] {
  const onlyGiven = readFlag(readOptions(options, ['onlyGiven']), 'onlyGiven');
  const topicSources = Object.fromEntries((defaults?.changed ?? []).map((name) => [name, Source.cluster]));
  return settingsOf(config, { topicDefaults: defaults?.settings ?? {}, topicSources }, onlyGiven).map(
    ({ name: key, value, configSource }) => ({ key, value, source: SOURCES[configSource] ?? 'DEFAULT_CONFIG' }),
  );
}
