/** The settings of a broker under Kafka's names: its options, and those that can change while it runs. */
import { must } from '../../../assert.js';
import { settingsKey } from '../../../metadata/model.js';
import type { Broker } from '../../broker.js';
import { addressText, advertisedText, type Endpoint } from '../../endpoints.js';
import type { BrokerSetting } from '../../host-messages.js';
import { findSetting, isRepeated, SETTINGS, settingsWith, type LimitName } from '../../settings/catalog.js';
import { defaultsForTopics, Source, synonymOf, TYPES, type DescribedSetting, type Synonym } from './topic-configs.js';

interface DescribedBrokerSetting extends Omit<DescribedSetting, 'value'> {
  readonly value: string | null;
  readonly synonyms: readonly Synonym[];
}

/** `id`: '' = only what is set for all brokers. Null: there is no such broker. */
export function settingsOfBroker(broker: Broker, id: string): DescribedBrokerSetting[] | null {
  const { image, options } = broker;
  if (id !== '' && !image.brokers.has(Number(id))) return null;
  const setFor = (owner: string, name: string): Synonym[] => {
    const value = image.settings.get(settingsKey({ kind: 'broker', name: owner }))?.values[name];
    return synonymOf(name, value, owner === '' ? Source.cluster : Source.broker);
  };
  const changed = settingsWith('dynamic')
    .map(({ name }) => describe(name, [...(id === '' ? [] : setFor(id, name)), ...setFor('', name)]))
    .filter(({ value }) => value !== null);
  if (id === '') return changed;
  const unchanged = settingsWith('dynamic').filter(({ name }) => !changed.some((each) => each.name === name));
  return [
    ...changed,
    ...settingsWith('limit').map(({ name }) => describe(name, synonymsOfLimit(broker, name as LimitName))),
    ...SETTINGS.filter(isRepeated).map(({ name }) => describe(name, synonymsOf(name, options.givenTexts?.[name]))),
    ...Object.entries(optionsOf(broker, id)).map(([name, value]) =>
      describe(name, synonymsOf(name, String(value) === findSetting(name)?.default ? undefined : value)),
    ),
    ...unchanged.map(({ name }) => describe(name, synonymsOf(name))).filter(({ value }) => value !== null),
    ...defaultsForTopics(options),
  ];
}

const SOURCE_NAMES: Readonly<Partial<Record<number, BrokerSetting['source']>>> = {
  [Source.broker]: 'DYNAMIC_BROKER_CONFIG',
  [Source.cluster]: 'DYNAMIC_DEFAULT_BROKER_CONFIG',
  [Source.option]: 'STATIC_BROKER_CONFIG',
};

/** The same settings for people. */
export function listSettings(broker: Broker, id: number): BrokerSetting[] | null {
  const settings = settingsOfBroker(broker, String(id))?.map(({ name: key, value, configSource }) => {
    const source = SOURCE_NAMES[configSource] ?? 'DEFAULT_CONFIG';
    return { key, value, source, isIgnored: findSetting(key)?.effect === 'none' };
  });
  return settings?.sort((one, other) => (one.key < other.key ? -1 : 1)) ?? null;
}

/** Every broker has the same options, except for its rack, its folder and its listeners. */
function optionsOf({ image, options, endpoints }: Broker, id: string): Record<string, string | number | boolean> {
  const rack = image.brokers.get(Number(id))?.rack ?? '';
  const list = (textOf: (endpoint: Endpoint) => string): string => (endpoints.get(Number(id)) ?? []).map(textOf).join();
  return {
    'node.id': Number(id),
    'broker.id': Number(id),
    ...(rack === '' ? {} : { 'broker.rack': rack }),
    'log.dirs': options.folder.replace(/\d+$/, id),
    'auto.create.topics.enable': options.autoCreateTopics,
    'num.partitions': options.defaultPartitions,
    'default.replication.factor': options.defaultReplicationFactor,
    'group.initial.rebalance.delay.ms': options.initialRebalanceDelayMs,
    listeners: list(({ name, bound }) => `${name}://${addressText(bound)}`),
    'advertised.listeners': list((endpoint) => `${endpoint.name}://${advertisedText(endpoint)}`),
    'listener.security.protocol.map': list(({ name, protocol }) => `${name}:${protocol}`),
  };
}

export function synonymsOfLimit({ options }: Broker, name: LimitName): Synonym[] {
  return synonymsOf(name, options.config?.[name] ?? findSetting(name)?.own);
}

/** The value that overrides Kafka's default, and then that default. */
function synonymsOf(name: string, given?: string | number | boolean): Synonym[] {
  const overridden = synonymOf(name, findSetting(name)?.default, Source.default);
  return [...synonymOf(name, given?.toString(), Source.option), ...overridden];
}

/** The first synonym is in force. */
function describe(name: string, synonyms: readonly Synonym[]): DescribedBrokerSetting {
  const setting = findSetting(name);
  const configType = TYPES[must(setting?.type, 'the type of a setting')];
  const { value = null, source: configSource = Source.default } = synonyms[0] ?? {};
  const readOnly = setting?.effect !== 'dynamic';
  return { name, value, configSource, configType, readOnly, isSensitive: false, synonyms };
}
