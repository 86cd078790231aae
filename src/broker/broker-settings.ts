/** The settings of Kafka's brokers that the option `brokers.config` takes, and that DescribeConfigs shows. */
import { MAX_SESSION_TIMEOUT_MS, MIN_SESSION_TIMEOUT_MS } from '../metadata/limits.js';

const SESSION = [MIN_SESSION_TIMEOUT_MS, MAX_SESSION_TIMEOUT_MS] as const;
const INTERVAL = [1, MAX_SESSION_TIMEOUT_MS] as const;

/** `range`: the lowest and the highest value. The defaults are Kafka's. */
export const BROKER_SETTINGS = {
  'group.min.session.timeout.ms': { default: 6_000, range: SESSION },
  'group.max.session.timeout.ms': { default: 1_800_000, range: SESSION },
  'group.consumer.session.timeout.ms': { default: 45_000, range: SESSION },
  'group.consumer.min.session.timeout.ms': { default: 45_000, range: SESSION },
  'group.consumer.max.session.timeout.ms': { default: 60_000, range: SESSION },
  'group.consumer.heartbeat.interval.ms': { default: 5_000, range: INTERVAL },
  'group.consumer.min.heartbeat.interval.ms': { default: 5_000, range: INTERVAL },
  'group.consumer.max.heartbeat.interval.ms': { default: 15_000, range: INTERVAL },
  'transaction.max.timeout.ms': { default: 900_000, range: [1, 2 ** 31 - 1] },
} as const;

export type BrokerSettingName = keyof typeof BROKER_SETTINGS;

/** Only the settings that the user has given. */
export type GivenBrokerSettings = Readonly<Partial<Record<BrokerSettingName, number>>>;

/** Members learn by heartbeats which partitions they get, and tests would wait for that. */
export const OWN_DEFAULTS: GivenBrokerSettings = { 'group.consumer.heartbeat.interval.ms': 500 };

export function brokerSetting({ config }: { readonly config?: GivenBrokerSettings }, name: BrokerSettingName): number {
  return config?.[name] ?? OWN_DEFAULTS[name] ?? BROKER_SETTINGS[name].default;
}
