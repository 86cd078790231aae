/** The options for the brokers of a new cluster, with their defaults and checks. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { must } from '../../../base/errors/assert.ts';
import { findRelease, RELEASE_FORM } from '../../../kafka/protocol/releases.ts';
import {
  defaultOf,
  findSetting,
  MAX_RUNNING_BROKERS,
  rangeOf,
  type SettingName,
} from '../../../kafka/broker/settings/catalog.ts';
import type { BrokerOptions as RunningOptions } from '../../../kafka/broker/shell.ts';
import { invalid } from '../../../base/errors/errors.ts';
import { warn } from '../../../base/errors/warn.ts';
import { refuseUnknown } from '../../../base/input/known-names.ts';
import { integer, MAX_DELAY_MS } from '../../../consensus/client/start-options.ts';
import { SKIPS_NONCE_CHECK } from '../../../base/input/drop-in-options.ts';
import { BrokerPlans, type BrokerPlan } from './broker-plans.ts';
import {
  authorizationOption,
  type BrokerAuthorizationOptions,
  type BrokerSaslOptions,
  type BrokerTlsOptions,
} from './broker-security.ts';
import { MAX_PORT } from './listener-options.ts';
import { listIn, SettingReader, wrongSetting } from './setting-reader.ts';
import {
  checkTexts,
  readAuthorization,
  readClusterSettings,
  readLimits,
  readTopicDefaults,
  refuseFixed,
  STANDARD_AUTHORIZER,
} from './shared-settings.ts';
import { warningsOfUnread } from './unread-settings.ts';
import { createInitialIds } from './initial-ids.ts';

/** Settings of a Kafka broker under their own names, as in `server.properties`. */
type KafkaSettings = Readonly<Record<string, number | string | boolean | undefined>>;

export interface BrokerOptions {
  /** Up to 9. Default: 3, or the brokers to which `config` gives an id or listeners. */
  count?: number;
  /**
   * The id under which Kafka clients see broker 1. With 0, clients see every id lowered by 1, and `node.id` uses the
   * clients' numbering. Everywhere else, ids still start at 1. Default: 1.
   */
  firstId?: 0 | 1;
  /** One port for each broker, beginning with the first. 0 or missing: any free port. */
  ports?: readonly number[];
  /**
   * Default: 127.0.0.1. Without `sasl`, anyone who can reach another address may do everything. With 0.0.0.0, a
   * broker advertises to each client the address to which that client has connected.
   */
  host?: string;
  /**
   * Clients connect with TLS. `true`: with a certificate that is made for this cluster. Clients must then trust
   * `cluster.caCertificate`. Default: false.
   */
  tls?: boolean | BrokerTlsOptions;
  /** The users that may connect. Default: clients need no password. */
  sasl?: BrokerSaslOptions;
  /**
   * Whether clients need permission from ACLs, which Kafka's tools manage. With `true`, only resources that have an ACL
   * are restricted. With `superUsers`, everything is restricted, except for those users. Default: all clients may do
   * everything.
   */
  authorization?: boolean | BrokerAuthorizationOptions;
  /** One rack for each broker, beginning with the first. */
  racks?: readonly string[];
  /** Creates a topic when a client asks for it. Default: true. */
  autoCreateTopics?: boolean;
  /** The number of partitions of an auto-created topic. Default: 1. */
  defaultPartitions?: number;
  /** The replication factor of an auto-created topic. Default: 3, or the number of brokers if there are fewer. */
  defaultReplicationFactor?: number;
  /**
   * How long the first members of a consumer group wait for others, so that the very first does not receive all
   * partitions. Default: 50, and 0 with `eager`, but up to Kafka's 3,000 while one of their topics is missing.
   */
  initialRebalanceDelayMs?: number;
  /**
   * Refuses what Apache Kafka refuses by default, with the same error. Default: true. Old clients may need false.
   * Either way, `cluster.findings()` lists what Kafka refuses. Checks of access do not depend on this option.
   */
  strict?: boolean;
  /**
   * Skips waits that only slow a test down: empty fetches end early, a new group forms at once, and members learn of
   * changes sooner. Default: false.
   */
  eager?: boolean;
  /**
   * Offers clients only the APIs, versions and features of this release of Apache Kafka, such as `'3.6'` or `'3.6.2'`.
   * From 2.0. Default: 4.4.
   */
  kafkaVersion?: string;
  /**
   * Makes `cluster.findings()` also list what Kafka allows but is harmful in production: one key in several partitions,
   * mixed subscriptions in a group, a producer for each message, repeated rebalances, and weak acknowledgements.
   * Default: false.
   */
  advice?: boolean;
  /**
   * Kafka broker settings under their own names, such as `{ 'log.retention.hours': 1 }`, or an array with the settings
   * of each broker. Each setting takes effect, is named in a warning, or is refused. A limit that is given here is
   * enforced even without `strict`.
   */
  config?: KafkaSettings | readonly KafkaSettings[];
  /** Receives each warning about these options at the start. Default: `process.emitWarning`. */
  onWarning?: (message: string) => void;
}

type GivenOptions = Record<keyof BrokerOptions, unknown>;
type OwnToBroker = 'id' | 'clusterId' | 'folder' | 'incarnationId' | 'heartbeatEveryMs' | 'maxLogBytes';

export interface ResolvedBrokerOptions {
  /** The brokers with which the cluster starts. */
  readonly initial: readonly BrokerPlan[];
  readonly initialIds: Uint32Array;
  readonly plans: BrokerPlans;
  /** Every broker receives them unchanged. */
  readonly settings: Omit<RunningOptions, OwnToBroker> & { readonly clusterId?: string };
  /** The default partition count and replication factor, only where the user has set them. */
  readonly givenCounts: { readonly partitions?: number; readonly replicationFactor?: number };
  /** The given settings on which the metadata depends. */
  readonly forMetadata: Readonly<Record<string, string>>;
  /** The defaults that Kafka's settings give to these options of the cluster. */
  readonly dataDir: string | undefined;
  readonly sessionTimeoutMs: number | undefined;
  /** Emits the collected warnings. */
  readonly warn: () => void;
  readonly onWarning: (message: string) => void;
}

const MIN_SESSION_MS = 50;
/** A set of settings that contains one of these names describes a single broker. */
const OWN_SETTINGS = /^(node\.id|broker\.id|(advertised\.)?(listeners|host\.name|port))$/;
const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';
const NAMES = Object.keys({
  count: true,
  firstId: true,
  ports: true,
  host: true,
  tls: true,
  sasl: true,
  authorization: true,
  racks: true,
  autoCreateTopics: true,
  defaultPartitions: true,
  defaultReplicationFactor: true,
  initialRebalanceDelayMs: true,
  strict: true,
  eager: true,
  kafkaVersion: true,
  advice: true,
  config: true,
  onWarning: true,
} satisfies Record<keyof BrokerOptions, true>);

/** Without options, no broker runs until one is added. `dataDir`: the option of the cluster. */
export function brokerOptions(given: unknown = 0, dataDir?: unknown): ResolvedBrokerOptions {
  const isObject = typeof given === 'object' && given !== null;
  const options = (isObject ? { ...given } : { count: given }) as GivenOptions;
  refuseUnknown(options, NAMES, 'brokers option');
  const { host, tls, sasl, onWarning = warn } = options;
  if (host !== undefined && (typeof host !== 'string' || host === '')) {
    throw invalid('brokers.host must be a host name or an address.');
  }
  if (typeof onWarning !== 'function') throw invalid('brokers.onWarning must be a function.');
  const configs = configsOf(options.config);
  const first = must(configs[0], 'settings');
  const idShift = 1 - integer(options.firstId, 'brokers: firstId', 1, [0, 1]);
  const plans = new BrokerPlans(configs, { host: host?.replace(/^\[(.*)\]$/, '$1'), tls, sasl }, idShift);
  const initial = initialBrokers(options, configs, plans);
  const shared = configs.map((settings) => sharedOptions(options, settings));
  const { settings, sessionTimeoutMs, forMetadata } = must(shared[0], 'settings');
  if (!shared.every((each) => isDeepStrictEqual(each, shared[0]))) throw differenceOf(configs);
  const givenTexts = securityTexts(settings.authorization !== null, plans.at(0));
  const folder = folderOf(first, dataDir);
  const abortDelayMs = Math.min(...configs.map(readAbortDelay));
  const warnings = [...warningsOfUnread(configs), ...plans.warnings];
  return {
    initial,
    plans,
    settings: { ...settings, givenTexts, idShift, abortDelayMs },
    initialIds: createInitialIds(initial.map(({ id }) => id)),
    givenCounts: givenCountsOf(options, configs, settings),
    forMetadata,
    dataDir: folder,
    sessionTimeoutMs,
    onWarning: onWarning as (message: string) => void,
    warn() {
      for (const warning of warnings) (onWarning as (message: string) => void)(warning);
    },
  };
}

function readAbortDelay(settings: SettingReader): number {
  const name = 'transaction.abort.timed.out.transaction.cleanup.interval.ms';
  return settings.integer(name, [0, MAX_DELAY_MS]) ?? Number(findSetting(name)?.default);
}

function givenCountsOf(
  options: GivenOptions,
  configs: readonly SettingReader[],
  { defaultPartitions: partitions, defaultReplicationFactor: replicationFactor }: ResolvedBrokerOptions['settings'],
): ResolvedBrokerOptions['givenCounts'] {
  const isGiven = (option: keyof BrokerOptions, name: string): boolean =>
    options[option] !== undefined || configs.some(({ texts }) => texts.has(name));
  return {
    ...(isGiven('defaultPartitions', 'num.partitions') && { partitions }),
    ...(isGiven('defaultReplicationFactor', 'default.replication.factor') && { replicationFactor }),
  };
}

/** The security settings for DescribeConfigs, which shows them even if they come from options. */
function securityTexts(hasAuthorizer: boolean, { listeners }: BrokerPlan): Record<string, string> {
  const mechanisms = new Set(listeners.flatMap(({ sasl }) => sasl?.mechanisms ?? []));
  return {
    ...(hasAuthorizer && { 'authorizer.class.name': STANDARD_AUTHORIZER }),
    ...(mechanisms.size > 0 && { 'sasl.enabled.mechanisms': [...mechanisms].join() }),
  };
}

function configsOf(given: unknown = {}): SettingReader[] {
  const list: unknown[] = Array.isArray(given) ? given : [given];
  if (list.length === 0 || list.length > MAX_RUNNING_BROKERS) {
    throw invalid(`brokers.config must have the settings of 1 to ${MAX_RUNNING_BROKERS} brokers.`);
  }
  return list.map((each) => new SettingReader(each));
}

function initialBrokers(options: GivenOptions, configs: readonly SettingReader[], plans: BrokerPlans): BrokerPlan[] {
  const areDescribed =
    Array.isArray(options.config) || configs.some(({ texts }) => texts.keys().some((name) => OWN_SETTINGS.test(name)));
  const count = integer(options.count, 'brokers: count', areDescribed ? configs.length : 3, [0, MAX_RUNNING_BROKERS]);
  const ports = listOf('ports', options.ports, count).map((port) =>
    integer(port, 'Each broker port', 0, [0, MAX_PORT]),
  );
  const racks = listOf('racks', options.racks, count).map(String);
  const initial = Array.from({ length: count }, (_, index) => {
    const plan = plans.at(index, ports[index]);
    return { ...plan, rack: racks[index] ?? plan.rack };
  });
  plans.check(initial);
  return initial;
}

function sharedOptions(
  options: GivenOptions,
  given: SettingReader,
): Pick<ResolvedBrokerOptions, 'settings' | 'sessionTimeoutMs' | 'forMetadata'> {
  const agreed = <Value>(option: keyof BrokerOptions, own: Value, name: string, set: Value | undefined): Value => {
    if (options[option] === undefined || (set ?? own) === own) return set ?? own;
    throw wrongSetting(name, `differs from the ${option} option. Remove one of them`);
  };
  const number = (
    option: keyof BrokerOptions,
    name: SettingName<{ default: number }>,
    absent = defaultOf(name),
  ): number => {
    const own = integer(options[option], `brokers.${option}`, absent, rangeOf(name));
    return agreed(option, own, name, given.integer(name));
  };
  const flag = (name: keyof BrokerOptions, absent: boolean): boolean => {
    const { [name]: value = absent } = options;
    if (typeof value !== 'boolean') throw invalid(`brokers.${name} must be true or false.`);
    return value;
  };
  const creates = 'auto.create.topics.enable';
  const clusterId = given.text('cluster.id');
  if (clusterId !== undefined && !/^[!-~]{1,255}$/.test(clusterId))
    throw wrongSetting('cluster.id', 'must be one word');
  const byDefault = findSetting(creates)?.default === 'true';
  const eager = flag('eager', false);
  const delay = 'group.initial.rebalance.delay.ms';
  const hasOwnDelay = options.initialRebalanceDelayMs !== undefined || given.texts.has(delay);
  const settings = {
    ...(clusterId !== undefined && { clusterId }),
    config: readLimits(given),
    topicDefaults: readTopicDefaults(given),
    authorization: readAuthorization(given, authorizationOption(options.authorization)),
    autoCreateTopics: agreed('autoCreateTopics', flag('autoCreateTopics', byDefault), creates, given.flag(creates)),
    keepsTopics: given.flag('delete.topic.enable') === false,
    selectsByRack: selectsByRack(given),
    strict: flag('strict', true),
    ...(SKIPS_NONCE_CHECK in options && { skipsNonceCheck: true }),
    eager,
    ...releaseOption(options.kafkaVersion),
    advice: flag('advice', false),
    defaultPartitions: number('defaultPartitions', 'num.partitions'),
    defaultReplicationFactor: number('defaultReplicationFactor', 'default.replication.factor'),
    initialRebalanceDelayMs: number('initialRebalanceDelayMs', delay, eager ? 0 : undefined),
    missingTopicWaitMs: hasOwnDelay ? 0 : Number(findSetting(delay)?.default),
  };
  const sessionMs = given.integer('broker.session.timeout.ms');
  refuseFixed(given);
  checkTexts(given);
  return {
    settings,
    sessionTimeoutMs: sessionMs && Math.max(MIN_SESSION_MS, sessionMs),
    forMetadata: readClusterSettings(given),
  };
}

/**
 * Any other selector class is left unread, so that a warning names it. Consumers then get the same messages from the
 * leader.
 */
function selectsByRack(given: SettingReader): boolean {
  const name = 'replica.selector.class';
  if (given.texts.get(name) !== RACK_AWARE_SELECTOR) return false;
  given.markRead(name);
  return true;
}

function releaseOption(given: unknown): { readonly kafkaVersion?: string } {
  if (given === undefined) return {};
  const kafkaVersion = typeof given === 'string' ? findRelease(given) : undefined;
  if (kafkaVersion === undefined) throw invalid(`brokers.kafkaVersion must be a string with ${RELEASE_FORM}.`);
  return { kafkaVersion };
}

function differenceOf(configs: readonly SettingReader[]): Error {
  const isOwn = (name: string): boolean =>
    OWN_SETTINGS.test(name) || /^(broker\.rack$|listener\.|ssl\.|sasl\.)/.test(name);
  const names = configs.flatMap(({ texts, left }) =>
    [...texts.keys()].filter((name) => !isOwn(name) && !left.includes(name)),
  );
  const differing = names.find((name) => new Set(configs.map(({ texts }) => texts.get(name))).size > 1);
  return wrongSetting(differing ?? 'config', 'must be the same for all brokers');
}

/**
 * The first folder of `log.dirs` is the data folder of the whole cluster, unless the option `dataDir` names another.
 */
function folderOf(settings: SettingReader, dataDir: unknown): string | undefined {
  const name = settings.texts.has('log.dirs') ? 'log.dirs' : 'log.dir';
  const [folder] = listIn(settings.texts.get(name));
  if (folder === undefined || (dataDir ?? folder) !== folder) return undefined;
  settings.markRead(name);
  if (!existsSync(join(folder, 'meta.properties'))) return folder;
  throw wrongSetting(
    name,
    `points to ${folder}, which holds Apache Kafka's files. Conclave cannot read them, so choose another folder`,
  );
}

function listOf(name: string, given: unknown, count: number): readonly unknown[] {
  if (given === undefined) return [];
  if (!Array.isArray(given)) throw invalid(`brokers.${name} must be an array with one entry for each broker.`);
  if (given.length > count) throw invalid(`brokers.${name} has length ${given.length}, but count is ${count}.`);
  return given;
}
