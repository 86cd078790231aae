/**
 * Converts topic settings between Kafka's names, as its tools and files use them, and our `TopicConfig`. These
 * functions are public, and throw errors instead of returning them.
 */
import { invalid } from '../../base/errors/errors.ts';
import { InputReader } from '../input-reader.ts';
import { defaultTopicConfig, type TopicConfig } from '../model.ts';
import { isWholeConfig, setByName, settingText } from './topic-config.ts';
import { isAlwaysShown, TOPIC_SETTINGS, TYPED_FIELDS } from './topic-settings.ts';

/**
 * Converts settings to a config for `createTopic`. Six of them become typed fields, and all others go to `extra` in
 * canonical form. Integers that a double cannot hold exactly are also put in `exactValues`. Throws InvalidArgument for
 * a value that the setting does not allow, and for a name that is not a topic setting of Kafka 3.9 to 4.4, in which
 * case it suggests the closest name.
 */
export function topicConfigOf(settings: Iterable<readonly [name: string, value: string]>): Partial<TopicConfig> {
  const given = new Map(settings);
  const input = new InputReader(Object.fromEntries(given));
  const { extra, setToDefault, exactValues, ...typed } = setByName(defaultTopicConfig(), input);
  if (input.problem !== undefined) throw invalid(input.problem);
  const config: Partial<TopicConfig> = {};
  for (const [name, field] of TYPED_FIELDS) if (given.has(name)) Object.assign(config, { [field]: typed[field] });
  if (Object.keys(extra).length > 0) config.extra = extra;
  if (exactValues !== undefined) config.exactValues = exactValues;
  if (setToDefault !== undefined && isWholeConfig((field) => field in config)) config.setToDefault = setToDefault;
  return config;
}

/** Returns the settings under Kafka's names: the six typed fields, followed by all other settings that were set. */
export function kafkaSettingsOf(config: Readonly<TopicConfig>): Record<string, string> {
  const typed = Array.from(TYPED_FIELDS.keys(), (name) => [name, settingText(config, name)] as const);
  return { ...Object.fromEntries(typed), ...config.extra };
}

/** Only settings that were explicitly set, even to their default. */
export function changedSettingsOf(config: Readonly<TopicConfig>): Record<string, string> {
  const defaults = defaultTopicConfig();
  const wasSet = (name: string): boolean => {
    const field = TYPED_FIELDS.get(name);
    if (field === undefined || config.setToDefault?.includes(field) === true) return true;
    return settingText(config, name) !== settingText(defaults, name);
  };
  return Object.fromEntries(Object.entries(kafkaSettingsOf(config)).filter(([name]) => wasSet(name)));
}

/** Every setting with its value or its default. Former and internal ones are listed only if they were set. */
export function allSettingsOf(config: Readonly<TopicConfig>): Record<string, string> {
  const present = [...TOPIC_SETTINGS].filter(([name, setting]) => isAlwaysShown(setting) || name in config.extra);
  return Object.fromEntries(present.map(([name]) => [name, settingText(config, name)]));
}
