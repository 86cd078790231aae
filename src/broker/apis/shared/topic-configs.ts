/** All settings of a topic in the form that clients expect, with the source of each value. */
import { changedSettingsOf } from '../../../metadata/settings/kafka-settings.js';
import type { TopicConfig } from '../../../metadata/model.js';
import { TOPIC_SETTINGS, type TopicSetting } from '../../../metadata/settings/topic-settings.js';
import type { BrokerOptions } from '../../shell.js';
import { BROKER_NAMES, BROKER_TIMES } from '../../settings/topic-defaults.js';

const SET_FOR_TOPIC = 1;
const SET_FOR_CLUSTER = 3;
const IS_OPTION = 4;
const DEFAULT = 5;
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

export function settingsOf(config: Readonly<TopicConfig>, defaults: Defaults): DescribedSetting[] {
  const changed = changedSettingsOf(config);
  const present = [...TOPIC_SETTINGS].filter(([name, { isFormer }]) => isFormer !== true || name in changed);
  return present.map(([name, setting]) => ({
    name,
    value: asInJava(setting, changed[name] ?? defaults.topicDefaults?.[name] ?? setting.default),
    readOnly: false,
    isSensitive: false,
    configSource: name in changed ? SET_FOR_TOPIC : sourceOfDefault(name, defaults),
    configType: TYPES[setting.rule.type],
  }));
}

function sourceOfDefault(name: string, { topicDefaults = {} }: Defaults): number {
  if (name === IS_SET_FOR_CLUSTER) return SET_FOR_CLUSTER;
  return name in topicDefaults ? IS_OPTION : DEFAULT;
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
  const synonyms = configSource === SET_FOR_TOPIC ? [{ name, value, source: SET_FOR_TOPIC }] : [];
  const [brokerName, setting] = [BROKER_NAMES[name], TOPIC_SETTINGS.get(name)];
  const given = (brokerName === undefined ? Object.keys(BROKER_TIMES[name] ?? {}) : [brokerName]).flatMap((each) => {
    const text = defaults.givenTexts?.[each];
    return text === undefined ? [] : [{ name: each, value: text, source: IS_OPTION }];
  });
  if (brokerName === undefined || setting === undefined) return [...synonyms, ...given];
  const usual = { name: brokerName, value: setting.default, source: DEFAULT };
  if (name === IS_SET_FOR_CLUSTER) synonyms.push({ ...(given[0] ?? usual), source: SET_FOR_CLUSTER });
  return [...synonyms, ...given, usual];
}

/** The topic setting to which each of these settings of brokers gives its default. */
export const TOPIC_NAMES = new Map(Object.entries(BROKER_NAMES).map(([topicName, name]) => [name, topicName]));

/** The defaults of topic settings as settings of a broker. */
export function defaultsForTopics(defaults: Defaults): DescribedSetting[] {
  return [...TOPIC_SETTINGS].flatMap(([topicName, setting]) => {
    const name = BROKER_NAMES[topicName];
    if (name === undefined) return [];
    const configSource = sourceOfDefault(topicName, defaults);
    const value = defaults.topicDefaults?.[topicName] ?? setting.default;
    const described = { value, configType: TYPES[setting.rule.type], configSource };
    return [{ name, ...described, readOnly: true, isSensitive: false }];
  });
}
