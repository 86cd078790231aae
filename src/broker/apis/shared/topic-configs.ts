/** All settings of a topic in the form that clients expect, with the source of each value. */
import { must } from '../../../assert.js';
import { changedSettingsOf } from '../../../metadata/settings/kafka-settings.js';
import type { TopicConfig } from '../../../metadata/model.js';
import { TOPIC_SETTINGS, type TopicSetting } from '../../../metadata/settings/topic-settings.js';
import type { BrokerOptions } from '../../shell.js';
import { SETTINGS, synonymsOfTopic } from '../../settings/catalog.js';

/** Kafka's numbers for where a value comes from. */
export const Source = { topic: 1, broker: 2, cluster: 3, option: 4, default: 5, group: 8 } as const;
/** A new Kafka 4 cluster sets this one for all its topics. */
const IS_SET_FOR_CLUSTER = 'min.insync.replicas';

type Defaults = Pick<BrokerOptions, 'topicDefaults' | 'givenTexts'>;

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
} as const;

/** The topic setting of each setting of brokers that is its only synonym. */
export const TOPIC_NAMES = new Map(
  SETTINGS.flatMap(({ name, topic, unitMs }) => (topic === undefined || unitMs !== undefined ? [] : [[name, topic]])),
);
const BROKER_SYNONYMS = new Map(Array.from(TOPIC_SETTINGS.keys(), (name) => [name, synonymsOfTopic(name)]));

/** `onlyGiven`: only those that the topic or a setting of the brokers gives a value. */
export function settingsOf(config: Readonly<TopicConfig>, defaults: Defaults, onlyGiven = false): DescribedSetting[] {
  const changed = changedSettingsOf(config);
  const present = onlyGiven
    ? Object.keys({ ...changed, ...defaults.topicDefaults }).map(
        (name) => [name, must(TOPIC_SETTINGS.get(name), 'a setting')] as const,
      )
    : [...TOPIC_SETTINGS].filter(([name, { isFormer }]) => isFormer !== true || name in changed);
  return present.map(([name, setting]) => ({
    name,
    value: asInJava(setting, changed[name] ?? defaults.topicDefaults?.[name] ?? setting.default),
    readOnly: false,
    isSensitive: false,
    configSource: name in changed ? Source.topic : sourceOfDefault(name, defaults),
    configType: TYPES[setting.rule.type],
  }));
}

function sourceOfDefault(name: string, { topicDefaults = {} }: Defaults): number {
  if (name === IS_SET_FOR_CLUSTER) return Source.cluster;
  return name in topicDefaults ? Source.option : Source.default;
}

/** Kafka prints a ratio as Java prints a double: `1.0`, and `1.0E-4` below a thousandth. */
function asInJava({ rule }: TopicSetting, text: string): string {
  if (rule.type !== 'double') return text;
  const value = Number(text);
  const digits = value === 0 || value >= 1e-3 ? text : value.toExponential().replace('e', 'E');
  return digits.replace(/^\d(?=E|$)/, '$&.0');
}

/** Where the value of a topic setting comes from, and what it would be without that. */
export function synonymsOf({ name, value, configSource }: DescribedSetting, defaults: Defaults): Synonym[] {
  const synonyms = configSource === Source.topic ? synonymOf(name, value, Source.topic) : [];
  const ofBrokers = BROKER_SYNONYMS.get(name) ?? [];
  const given = ofBrokers.flatMap((each) => synonymOf(each.name, defaults.givenTexts?.[each.name], Source.option));
  const inherited = ofBrokers.flatMap((each) =>
    TOPIC_NAMES.has(each.name) ? synonymOf(each.name, each.default, Source.default) : [],
  );
  const [first] = name === IS_SET_FOR_CLUSTER ? [...given, ...inherited] : [];
  if (first !== undefined) synonyms.push({ ...first, source: Source.cluster });
  return [...synonyms, ...given, ...inherited];
}

/** Empty if the source has no value. */
export function synonymOf(name: string, value: string | undefined, source: number): Synonym[] {
  return value === undefined ? [] : [{ name, value, source }];
}

/** The defaults of topic settings as settings of a broker. */
export function defaultsForTopics(defaults: Defaults): (DescribedSetting & { readonly synonyms: Synonym[] })[] {
  return [...TOPIC_SETTINGS].flatMap(([topicName, setting]) => {
    const name = BROKER_SYNONYMS.get(topicName)?.[0]?.name ?? '';
    if (!TOPIC_NAMES.has(name)) return [];
    const configSource = sourceOfDefault(topicName, defaults);
    const value = defaults.topicDefaults?.[topicName] ?? setting.default;
    const sources = configSource === Source.cluster ? [configSource, Source.default] : [configSource];
    const synonyms = sources.map((source) => ({ name, value, source }));
    const described = { value, configType: TYPES[setting.rule.type], configSource, synonyms };
    return [{ name, ...described, readOnly: true, isSensitive: false }];
  });
}
