/** What the service adds to the record of a topic, which has only the topic's own settings. */
import { effectiveSettingsOf, type EffectiveSetting, type TopicDefaults, type TopicInfo } from '../../index.ts';

export interface ServedTopic extends TopicInfo {
  /** The settings that the topic or the brokers set. All others have Kafka's defaults. */
  settings: EffectiveSetting[];
}

export interface ServedSetting extends EffectiveSetting {
  /** Whether the topic itself sets it. */
  isSet: boolean;
}

export function withSettings(topic: TopicInfo, defaults: TopicDefaults | undefined): ServedTopic {
  return { ...topic, settings: effectiveSettingsOf(topic.config, defaults, { onlyGiven: true }) };
}
