/**
 * The settings that can change while the cluster runs, and have an effect: limits for the bytes that clients write and
 * read, and for those that are copied while partitions move, and the times of the consumer protocol.
 */
import { settingsKey, type ResourceKind } from '../../metadata/model.js';
import type { ViewImage } from '../../metadata/watching/view-image.js';

export const LEADER_RATE = 'leader.replication.throttled.rate';
export const FOLLOWER_RATE = 'follower.replication.throttled.rate';
export const WRITE_RATE = 'producer_byte_rate';
export const READ_RATE = 'consumer_byte_rate';
export const CLEANER_BACKOFF = 'log.cleaner.backoff.ms';
export const SESSION_TIMEOUT = 'consumer.session.timeout.ms';
export const HEARTBEAT_INTERVAL = 'consumer.heartbeat.interval.ms';

/** The lowest and the highest value. */
export type Range = readonly [number, number];

/** In bytes per second. */
const RATE: Range = [0, 2 ** 63];

export const CHANGING_SETTINGS = {
  broker: {
    [LEADER_RATE]: RATE,
    [FOLLOWER_RATE]: RATE,
    // Like Kafka's brokers without Kerberos, those here take it, and it changes nothing. librdkafka's tests set it.
    'sasl.kerberos.min.time.before.relogin': [0, 2 ** 63],
    // The cleaner here looks twice a second, whatever the value.
    [CLEANER_BACKOFF]: [0, 2 ** 63],
  },
} as const satisfies Readonly<Partial<Record<ResourceKind, Readonly<Record<string, Range>>>>>;

/** The limits for groups are settings of the brokers. */
export type ChangingKind = keyof typeof CHANGING_SETTINGS | 'group';

/** In bytes per second. Null: there is no limit. */
export function rateOf({ settings }: ViewImage, kind: ResourceKind, name: string, setting: string): number | null {
  const valueFor = (each: string): string | undefined =>
    settings.get(settingsKey({ kind, name: each }))?.values[setting];
  const value = valueFor(name) ?? valueFor('');
  return value === undefined ? null : Number(value);
}
