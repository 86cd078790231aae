/** All settings of a topic in the form that clients expect, with the source of each value. */
import { must } from '../../../../base/errors/assert.ts';
import { releaseOf, type Release } from '../../../protocol/releases.ts';
import { changedSettingsOf } from '../../../../metadata/settings/kafka-settings.ts';
import type { TopicConfig } from '../../../../metadata/model.ts';
import type { ValueRule } from '../../../../metadata/settings/setting-values.ts';
import { TOPIC_SETTINGS } from '../../../../metadata/settings/topic-settings.ts';
import { SETTINGS, synonymsOfTopic } from '../../settings/catalog.ts';
import { Source, SET_FOR_CLUSTER, type EffectiveSettings, type Synonym } from '../../settings/effective-settings.ts';

type Defaults = Pick<EffectiveSettings, 'topicDefaults' | 'topicSources'> & { readonly release?: Release };

export interface DescribedSetting {
  readonly name: string;
  readonly value: string;
  readonly readOnly: boolean;
  readonly isSensitive: boolean;
  readonly configSource: number;
  readonly configType: number;
}

/** Kafka's number for each type of setting. */
export const TYPES = {
  boolean: 1,
  string: 2,
  enum: 2,
  version: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  replicas: 7,
  class: 8,
  password: 9,
} as const;

/** Maps a broker setting to the topic setting whose only synonym it is. */
export const TOPIC_NAMES = new Map(
  SETTINGS.flatMap(({ name, topic, unitMs }) => (topic === undefined || unitMs !== undefined ? [] : [[name, topic]])),
);
const BROKER_SYNONYMS = new Map(
  Array.from(TOPIC_SETTINGS.keys(), (name) => [name, synonymsOfTopic(name).map((each) => each.name)]),
);

/** `onlyGiven`: lists only the settings that are set on the topic or through a broker setting. */
export function settingsOf(config: Readonly<TopicConfig>, defaults: Defaults, onlyGiven = false): DescribedSetting[] {
  const changed = changedSettingsOf(config);
  const { release = releaseOf({}) } = defaults;
  const present = onlyGiven
    ? Object.keys({ ...changed, ...defaults.topicDefaults }).map(
        (name) => [name, must(TOPIC_SETTINGS.get(name), 'a setting')] as const,
      )
    : [...TOPIC_SETTINGS].filter(
        ([name, setting]) => (release.hasTopicSetting(name) && !setting.isInternal) || name in changed,
      );
  return present.map(([name, setting]) => ({
    name,
    value: asInJava(
      setting.rule,
      changed[name] ?? defaults.topicDefaults[name] ?? release.formerDefaultOf(name) ?? setting.default,
    ),
    readOnly: false,
    isSensitive: false,
    configSource: name in changed ? Source.topic : sourceOfDefault(name, defaults, release),
    configType: TYPES[setting.rule.type],
  }));
}

function sourceOfDefault(name: string, { topicDefaults, topicSources }: Defaults, release: Release): number {
  if (name in topicSources) return must(topicSources[name], 'a source');
  if (name === SET_FOR_CLUSTER && release.has('eligibleLeaders')) return Source.cluster;
  return name in topicDefaults ? Source.option : Source.default;
}

/** Kafka prints a ratio as Java prints a double: `1.0`, and `1.0E-4` below a thousandth or from ten million on. */
export function asInJava(rule: ValueRule, text: string): string {
  if (rule.type !== 'double') return text;
  const value = Number(text);
  const size = Math.abs(Number(text));
  const digits = size === 0 || (size >= 1e-3 && size < 1e7) ? text : value.toExponential().replace(/e\+?/, 'E');
  return digits.replace(/^-?\d+(?=E|$)/, '$&.0');
}

/** Lists the source of a topic setting's value, followed by the values that it overrides. */
export function synonymsOf({ name, value, configSource }: DescribedSetting, settings: EffectiveSettings): Synonym[] {
  const own = configSource === Source.topic ? [{ name, value, source: Source.topic }] : [];
  const names = TOPIC_SETTINGS.get(name)?.isFormer ? [`log.${name}`] : (BROKER_SYNONYMS.get(name) ?? []);
  const inherited = settings.find(names);
  // Kafka leaves out a default in hours, unless something overrides it.
  const isOnlyInHours = inherited[0]?.source === Source.default && inherited[0].name !== names[0];
  return isOnlyInHours ? own : [...own, ...inherited];
}
