/** The settings of Kafka's brokers that are limits and times, and that the option `brokers.config` changes. */
import { MAX_SESSION_TIMEOUT_MS, MIN_SESSION_TIMEOUT_MS } from '../../metadata/limits.js';

const SESSION = [MIN_SESSION_TIMEOUT_MS, MAX_SESSION_TIMEOUT_MS] as const;
const MAX_INT = 2 ** 31 - 1;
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
  'transaction.max.timeout.ms': { default: 900_000, range: [1, MAX_INT] },
  'fetch.max.bytes': { default: 57_671_680, range: [1_024, MAX_INT] },
  'socket.request.max.bytes': { default: 104_857_600, range: [1, MAX_INT] },
  'replica.lag.time.max.ms': { default: 30_000, range: [1_000, MAX_INT], isLong: true },
  // Idle connections are closed only if it is given, and positive.
  'connections.max.idle.ms': { default: 600_000, range: [-1, Number.MAX_SAFE_INTEGER], isLong: true },
} as const;

export type BrokerSettingName = keyof typeof BROKER_SETTINGS;

/** Only the settings that the user has given. */
export type GivenBrokerSettings = Readonly<Partial<Record<BrokerSettingName, number>>>;

/** Members learn by heartbeats which partitions they get, and tests would wait for that. */
export const OWN_DEFAULTS: GivenBrokerSettings = { 'group.consumer.heartbeat.interval.ms': 500 };

export function brokerSetting({ config }: { readonly config?: GivenBrokerSettings }, name: BrokerSettingName): number {
  return config?.[name] ?? OWN_DEFAULTS[name] ?? BROKER_SETTINGS[name].default;
}
