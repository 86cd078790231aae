/** The settings of a broker under Kafka's names: its options, and those that can change while it runs. */
import { settingsKey } from '../../../metadata/model.js';
import type { Broker } from '../../broker.js';
import {
  BROKER_SETTINGS,
  brokerSetting,
  OWN_DEFAULTS,
  type BrokerSettingName,
} from '../../settings/broker-settings.js';
import { CHANGING_SETTINGS, CLEANER_BACKOFF } from '../../settings/changing-settings.js';
import { addressText, advertisedText, type Endpoint } from '../../endpoints.js';
import { SettingType, SHOWN_SETTINGS } from '../../settings/shown-settings.js';
import { defaultsForTopics, type DescribedSetting, type Synonym } from './topic-configs.js';

/** Kafka's numbers for where a value comes from. */
const SET_FOR_BROKER = 2;
const SET_FOR_CLUSTER = 3;
const IS_OPTION = 4;
const DEFAULT = 5;
const TYPES = { boolean: SettingType.boolean, string: SettingType.string, number: SettingType.int } as const;
const LONG = SettingType.long;

const DEFAULTS_OF_KAFKA = new Map([
  ['auto.create.topics.enable', 'true'],
  ['num.partitions', '1'],
  ['default.replication.factor', '1'],
  ['group.initial.rebalance.delay.ms', '3000'],
]);

const BACKOFF: DescribedSetting = {
  name: CLEANER_BACKOFF,
  value: '15000',
  configSource: DEFAULT,
  configType: LONG,
  readOnly: false,
  isSensitive: false,
};

interface BrokerSetting extends Omit<DescribedSetting, 'value'> {
  readonly value: string | null;
  readonly synonyms: readonly Synonym[];
}

/** `id`: '' = only what is set for all brokers. Null: there is no such broker. */
export function settingsOfBroker(broker: Broker, id: string): BrokerSetting[] | null {
  if (id !== '' && !broker.image.brokers.has(Number(id))) return null;
  const changed = changedSettings(broker, id);
  const names = new Set(changed.map(({ name }) => name));
  const fixed =
    id === ''
      ? []
      : [...optionsOf(broker, id), ...listenersOf(broker, id), BACKOFF, ...defaultsForTopics(broker.options)];
  const config = id === '' ? [] : [...configOf(broker), ...shownOf(broker)];
  return [...changed, ...config, ...fixed.filter(({ name }) => !names.has(name)).map(withSynonym)];
}

function changedSettings({ image }: Broker, id: string): BrokerSetting[] {
  return Object.keys(CHANGING_SETTINGS.broker).flatMap((name) => {
    const synonyms = (id === '' ? [''] : [id, '']).flatMap((each) => {
      const value = image.settings.get(settingsKey({ kind: 'broker', name: each }))?.values[name];
      return value === undefined ? [] : [{ name, value, source: each === '' ? SET_FOR_CLUSTER : SET_FOR_BROKER }];
    });
    const [first] = synonyms;
    if (first === undefined) return [];
    const { value, source: configSource } = first;
    return [{ name, value, configSource, configType: LONG, readOnly: false, isSensitive: false, synonyms }];
  });
}

/** Every broker has the same options, except for its rack and its folder. */
function optionsOf({ image, options }: Broker, id: string): DescribedSetting[] {
  const rack = image.brokers.get(Number(id))?.rack ?? '';
  const values = {
    'node.id': Number(id),
    'broker.id': Number(id),
    ...(rack === '' ? {} : { 'broker.rack': rack }),
    'log.dirs': options.folder.replace(/\d+$/, id),
    'auto.create.topics.enable': options.autoCreateTopics,
    'num.partitions': options.defaultPartitions,
    'default.replication.factor': options.defaultReplicationFactor,
    'group.initial.rebalance.delay.ms': options.initialRebalanceDelayMs,
  };
  return Object.entries(values).map(([name, value]) => ({
    name,
    value: String(value),
    configSource: String(value) === DEFAULTS_OF_KAFKA.get(name) ? DEFAULT : IS_OPTION,
    configType: TYPES[typeof value as keyof typeof TYPES],
    readOnly: true,
    isSensitive: false,
  }));
}

function listenersOf({ endpoints }: Broker, id: string): DescribedSetting[] {
  const describe = (name: string, configType: number, textOf: (endpoint: Endpoint) => string): DescribedSetting => {
    const value = (endpoints.get(Number(id)) ?? []).map(textOf).join();
    return { name, value, configSource: IS_OPTION, configType, readOnly: true, isSensitive: false };
  };
  return [
    describe('listeners', SettingType.list, ({ name, bound }) => `${name}://${addressText(bound)}`),
    describe('advertised.listeners', SettingType.list, (endpoint) => `${endpoint.name}://${advertisedText(endpoint)}`),
    describe('listener.security.protocol.map', SettingType.string, ({ name, protocol }) => `${name}:${protocol}`),
  ];
}

function shownOf({ options }: Broker): BrokerSetting[] {
  return Object.entries(SHOWN_SETTINGS).map(([name, [configType, usual]]) => {
    const given = options.givenTexts?.[name];
    const synonyms = [
      ...(given === undefined ? [] : [{ name, value: given, source: IS_OPTION }]),
      ...(usual === null ? [] : [{ name, value: usual, source: DEFAULT }]),
    ];
    const configSource = given === undefined ? DEFAULT : IS_OPTION;
    return { name, value: given ?? usual, configSource, configType, readOnly: true, isSensitive: false, synonyms };
  });
}

function configOf(broker: Broker): BrokerSetting[] {
  return (Object.keys(BROKER_SETTINGS) as BrokerSettingName[]).map((name) => {
    const synonyms = synonymsOf(broker, name);
    const [{ value, source: configSource }] = synonyms;
    const configType = 'isLong' in BROKER_SETTINGS[name] ? LONG : TYPES.number;
    return { name, value, configSource, configType, readOnly: true, isSensitive: false, synonyms };
  });
}

/** The value in force, and then Kafka's default if the value has another source. */
export function synonymsOf({ options }: Broker, name: BrokerSettingName): [Synonym, ...Synonym[]] {
  const usual = { name, value: String(BROKER_SETTINGS[name].default), source: DEFAULT };
  if (options.config?.[name] === undefined && !(name in OWN_DEFAULTS)) return [usual];
  return [{ name, value: String(brokerSetting(options, name)), source: IS_OPTION }, usual];
}

function withSynonym(setting: DescribedSetting): BrokerSetting {
  const { name, value, configSource: source } = setting;
  const usual = source === SET_FOR_CLUSTER ? value : DEFAULTS_OF_KAFKA.get(name);
  const defaults = source === DEFAULT || usual === undefined ? [] : [{ name, value: usual, source: DEFAULT }];
  return { ...setting, synonyms: [{ name, value, source }, ...defaults] };
}
