/** The options for the brokers of a new cluster, with their defaults and checks. */
import { BROKER_SETTINGS, type BrokerSettingName, type GivenBrokerSettings } from '../broker/broker-settings.js';
import type { AuthorizationConfig } from '../broker/security/access-rules.js';
import type { SaslConfig } from '../broker/security/sasl-users.js';
import { invalid } from '../errors.js';
import { refuseUnknown } from '../known-names.js';
import { integer } from '../store/start-options.js';
import {
  authorizationOption,
  saslOption,
  tlsOption,
  type BrokerAuthorizationOptions,
  type BrokerSaslOptions,
  type BrokerTlsOptions,
  type ResolvedTls,
} from './broker-security.js';

export interface BrokerOptions {
  /** Up to 9. Default: 3. */
  count?: number;
  /** One port for each broker, beginning with the first. 0 or missing: any free port. */
  ports?: readonly number[];
  /** Default: 127.0.0.1. Without `sasl`, anyone who can reach another address may do everything. */
  host?: string;
  /**
   * Clients connect with TLS. `true`: with a certificate that is made for this cluster. Clients must then trust
   * `cluster.caCertificate`. Default: false.
   */
  tls?: boolean | BrokerTlsOptions;
  /** The users that may connect. Default: clients need no password. */
  sasl?: BrokerSaslOptions;
  /**
   * Whether clients need permission from access control lists, which Kafka's tools change. `true`: only for what a list
   * mentions. With `superUsers`: for everything, except for these users. Default: all clients may do everything.
   */
  authorization?: boolean | BrokerAuthorizationOptions;
  /** One rack for each broker, beginning with the first. */
  racks?: readonly string[];
  /** Creates a topic when a client asks for it. Default: true. */
  autoCreateTopics?: boolean;
  /** The number of partitions of such a topic. Default: 1. */
  defaultPartitions?: number;
  /** The replication factor of such a topic. Default: 3, or the number of brokers if there are fewer. */
  defaultReplicationFactor?: number;
  /**
   * How long the first members of a consumer group wait for others, so that the very first does not receive all
   * partitions. Default: 50. Kafka's default is 3,000.
   */
  initialRebalanceDelayMs?: number;
  /**
   * Refuses what Apache Kafka refuses by default, with the same error. Default: false, and `cluster.findings()` lists
   * what would have been refused.
   */
  strict?: boolean;
  /**
   * Settings of Kafka's brokers under their own names, such as `{ 'group.min.session.timeout.ms': 100 }`. A limit that
   * is given here is enforced even without `strict`.
   */
  config?: Readonly<Partial<Record<BrokerSettingName, number | string>>>;
}

type Placement = 'count' | 'ports' | 'host' | 'racks';

export interface ResolvedBrokerOptions extends Required<Readonly<Pick<BrokerOptions, Placement>>> {
  readonly tls: ResolvedTls | null;
  readonly sasl: SaslConfig | null;
  /** All other options. Every broker receives them unchanged. */
  readonly settings: Required<
    Readonly<Omit<BrokerOptions, Placement | 'tls' | 'sasl' | 'authorization' | 'config'>>
  > & {
    readonly initialCount: number;
    readonly config: GivenBrokerSettings;
    readonly authorization: AuthorizationConfig | null;
  };
}

export const MAX_RUNNING_BROKERS = 9;
export const MAX_PORT = 65_535;
const MAX_PARTITIONS = 10_000;
const MAX_REBALANCE_DELAY_MS = 60_000;
const NAMES = Object.keys({
  count: true,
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
  config: true,
} satisfies Record<keyof BrokerOptions, true>);

/** Without options, no broker runs until one is added. */
export function brokerOptions(given: unknown = 0): ResolvedBrokerOptions {
  const isObject = typeof given === 'object' && given !== null;
  const options = (isObject ? { ...given } : { count: given }) as Record<keyof BrokerOptions, unknown>;
  refuseUnknown(options, NAMES, 'option of brokers');
  const number = (name: keyof BrokerOptions, absent: number, range: readonly [number, number]): number =>
    integer(options[name], `brokers: ${name}`, absent, range);
  const flag = (name: keyof BrokerOptions, absent: boolean): boolean => {
    const { [name]: value = absent } = options;
    if (typeof value !== 'boolean') throw invalid(`brokers: ${name} must be true or false`);
    return value;
  };
  const { host = '127.0.0.1' } = options;
  if (typeof host !== 'string' || host === '') throw invalid('brokers: host must be a host name or an address');
  const count = number('count', 3, [0, MAX_RUNNING_BROKERS]);
  return {
    count,
    ports: listOf('ports', options.ports, count).map((port) => integer(port, 'brokers: a port', 0, [0, MAX_PORT])),
    host,
    tls: tlsOption(options.tls, host),
    sasl: saslOption(options.sasl),
    racks: listOf('racks', options.racks, count).map(String),
    settings: {
      initialCount: count,
      config: configOption(options.config),
      authorization: authorizationOption(options.authorization),
      autoCreateTopics: flag('autoCreateTopics', true),
      strict: flag('strict', false),
      defaultPartitions: number('defaultPartitions', 1, [1, MAX_PARTITIONS]),
      defaultReplicationFactor: number('defaultReplicationFactor', 3, [1, MAX_RUNNING_BROKERS]),
      initialRebalanceDelayMs: number('initialRebalanceDelayMs', 50, [0, MAX_REBALANCE_DELAY_MS]),
    },
  };
}

function configOption(given: unknown = {}): GivenBrokerSettings {
  if (typeof given !== 'object' || given === null) throw invalid('brokers: config must be an object with settings');
  refuseUnknown(given, Object.keys(BROKER_SETTINGS), 'setting of brokers');
  const settings = Object.entries(given as Record<string, unknown>).flatMap(([name, value]) => {
    if (value === undefined) return [];
    const number = typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value;
    return [[name, integer(number, `brokers: ${name}`, 0, BROKER_SETTINGS[name as BrokerSettingName].range)] as const];
  });
  return Object.fromEntries(settings);
}

function listOf(name: string, given: unknown, count: number): readonly unknown[] {
  if (given === undefined) return [];
  if (!Array.isArray(given)) throw invalid(`brokers: ${name} must be a list with one for each broker`);
  if (given.length > count) throw invalid(`brokers: ${name} names ${given.length}, and count is ${count}`);
  return given;
}
