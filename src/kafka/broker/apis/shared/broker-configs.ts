/** The settings of a broker under Kafka's names: its options, and those that can change while it runs. */
import { canonicalText, elementsOf } from '../../../../metadata/settings/setting-values.ts';
import type { Broker } from '../../broker.ts';
import { addressText, advertisedText, type Endpoint } from '../../endpoints.ts';
import {
  findBaseSetting,
  findSetting,
  isSecret,
  ruleOf,
  SETTINGS,
  synonymsOfTopic,
  type Setting,
} from '../../settings/catalog.ts';
import { EffectiveSettings, Source, type Synonym } from '../../settings/effective-settings.ts';
import { HEARTBEATS_PER_SESSION } from '../../shell.ts';
import { defaultReplicationFactor, runningBrokers } from './brokers.ts';
import { asInJava, TYPES, type DescribedSetting } from './topic-configs.ts';

export interface BrokerSetting {
  /** Kafka's name. */
  readonly key: string;
  /** The effective value. Null if it is unset or may be a secret. */
  readonly value: string | null;
  /** Kafka's name for the value's source: dynamic for this broker, dynamic for all brokers, static, or the default. */
  readonly source:
    | 'DYNAMIC_BROKER_CONFIG'
    | 'DYNAMIC_DEFAULT_BROKER_CONFIG'
    | 'STATIC_BROKER_CONFIG'
    | 'DEFAULT_CONFIG';
  /** Whether the setting has no effect in Conclave and is only displayed. */
  readonly isIgnored: boolean;
}

interface DescribedBrokerSetting extends Omit<DescribedSetting, 'value'> {
  readonly value: string | null;
  readonly synonyms: readonly (Omit<Synonym, 'value'> & { readonly value: string | null })[];
}

/** Kafka lists these settings only once they are set. */
const UNLISTED =
  /\.throttled\.rate$|^replica\.alter\.log\.dirs\.|\.offload\.enable$|^producer\.id\.expiration\.check\.|^unclean\.leader\.election\.interval\./;
const LISTED = SETTINGS.filter(({ name, type, topic }) => (type ?? topic) !== undefined && !UNLISTED.test(name));
/** The defaults of these settings exceed what a small cluster can provide. */
const FOR_INTERNAL_TOPICS =
  /^(offsets\.topic|transaction\.state\.log|share\.coordinator\.state\.topic)\.(replication\.factor|min\.isr)$/;

/** With an `id` of '', returns only the cluster-wide settings. Null: the broker does not exist. */
export function settingsOfBroker(broker: Broker, id: string): DescribedBrokerSetting[] | null {
  const { image, options } = broker;
  if (id === '') {
    const ofCluster = (name: string): Synonym[] => synonymsOf(broker.settings, name, Source.cluster);
    return broker.settings.names.flatMap((name) =>
      ofCluster(name).length === 0 ? [] : describe(name, ofCluster(name), true),
    );
  }
  if (!image.brokers.has(Number(id))) return null;
  const used = Object.entries(optionsOf(broker, id))
    .map(([name, value]) => [name, String(value)] as const)
    .filter(([name, value]) => value !== findSetting(name)?.default || name in (options.givenTexts ?? {}));
  const givenTexts = { ...options.givenTexts, ...Object.fromEntries(used) };
  const settings = EffectiveSettings.of({ ...options, givenTexts }, image, id);
  const listed = LISTED.filter(({ topic }) => topic === undefined || settings.release.hasTopicSetting(topic));
  const names = new Set([...listed.map(({ name }) => name), ...settings.names]);
  return Array.from(names, (name) => describe(name, synonymsOf(settings, name)));
}

const SOURCE_NAMES: Readonly<Partial<Record<number, BrokerSetting['source']>>> = {
  [Source.broker]: 'DYNAMIC_BROKER_CONFIG',
  [Source.cluster]: 'DYNAMIC_DEFAULT_BROKER_CONFIG',
  [Source.option]: 'STATIC_BROKER_CONFIG',
};

/** Lists a broker's settings in the form that the public API returns. */
export function listSettings(broker: Broker, id: number): BrokerSetting[] | null {
  const settings = settingsOfBroker(broker, String(id))?.map(({ name: key, value, configSource }) => {
    const source = SOURCE_NAMES[configSource] ?? 'DEFAULT_CONFIG';
    return { key, value, source, isIgnored: (findBaseSetting(key)?.effect ?? 'none') === 'none' };
  });
  return settings?.sort((one, other) => (one.key < other.key ? -1 : 1)) ?? null;
}

/**
 * The effective values, regardless of what was configured. They are the same on every broker, except for rack, log
 * directory and listeners.
 */
function optionsOf(broker: Broker, id: string): Record<string, string | number | boolean> {
  const { image, options, endpoints } = broker;
  const rack = image.brokers.get(Number(id))?.rack ?? '';
  const list = (textOf: (endpoint: Endpoint) => string): string => (endpoints.get(Number(id)) ?? []).map(textOf).join();
  const running = Math.max(1, runningBrokers(broker).length);
  const capped = LISTED.filter(({ name }) => FOR_INTERNAL_TOPICS.test(name)).map(
    ({ name }) => [name, Math.min(broker.settings.number(name), running)] as const,
  );
  return {
    ...Object.fromEntries(capped),
    'process.roles': options.givenTexts?.['process.roles'] ?? 'broker',
    'broker.session.timeout.ms': Math.round(options.heartbeatEveryMs * HEARTBEATS_PER_SESSION),
    'broker.heartbeat.interval.ms': Math.round(options.heartbeatEveryMs),
    'node.id': Number(id),
    'broker.id': Number(id),
    ...(rack === '' ? {} : { 'broker.rack': rack }),
    'log.dirs': options.folder.replace(/\d+$/, id),
    'auto.create.topics.enable': options.autoCreateTopics,
    'num.partitions': options.defaultPartitions,
    'default.replication.factor': Math.max(1, defaultReplicationFactor(broker)),
    'group.initial.rebalance.delay.ms': options.initialRebalanceDelayMs,
    listeners: list(({ name, bound }) => `${name}://${addressText(bound)}`),
    'advertised.listeners': list((endpoint) => `${endpoint.name}://${advertisedText(endpoint)}`),
    'listener.security.protocol.map': list(({ name, protocol }) => `${name}:${protocol}`),
  };
}

/** As in Kafka, the list begins with the setting itself. `only`: restricts the list to one source. */
function synonymsOf(settings: EffectiveSettings, name: string, only?: number): Synonym[] {
  const { name: base = name, topic } = findBaseSetting(name) ?? {};
  const names = topic === undefined || base !== name ? [name, base] : synonymsOfTopic(topic).map((each) => each.name);
  const all = settings.find([...new Set(names)]).filter(({ source }) => source === (only ?? source));
  const first = all.findIndex((each) => each.name === name);
  return first === -1 ? [] : all.slice(first);
}

/** The first synonym is the effective one. `asWritten`: Kafka returns cluster-wide settings unparsed. */
function describe(name: string, found: readonly Synonym[], asWritten = false): DescribedBrokerSetting {
  const setting = findBaseSetting(name);
  const isSensitive = isSecret(name);
  const synonyms = isSensitive ? found.map((each) => ({ ...each, value: null })) : found;
  const { value: text = null, source: configSource = Source.default } = synonyms[0] ?? {};
  const value = text === null || setting === undefined || asWritten ? text : parsed(setting, text);
  const readOnly = findSetting(name)?.changes === undefined;
  return { name, value, configSource, configType: numberOfType(setting), readOnly, isSensitive, synonyms };
}

/** Returns Kafka's number for the setting's type, or 0 if it is unknown. */
function numberOfType(setting: Setting | undefined): number {
  const type = setting && (setting.type ?? ruleOf(setting)?.type);
  return type === undefined ? 0 : TYPES[type];
}

function parsed(setting: Setting, text: string): string {
  const rule = ruleOf(setting);
  if (rule === undefined) return setting.type === 'list' ? elementsOf(text).join() : text.trim();
  const value = canonicalText(rule, text);
  return value === undefined ? text : asInJava(rule, value);
}
