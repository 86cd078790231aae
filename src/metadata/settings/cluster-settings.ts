/**
 * The settings of Kafka's brokers on which operations and the controller depend. Every node must see the same values,
 * so those that the brokers were started with are in the metadata too. What a client has set for all brokers counts
 * first.
 */
import { has } from '../../base/versions/rules.ts';
import type { ReadableImage } from '../image.ts';
import {
  LONGEST_OFFSET_METADATA,
  LONGEST_SESSION_MS,
  MAX_GROUP_MEMBERS,
  MAX_OFFSET_METADATA_LENGTH,
  MAX_SESSION_TIMEOUT_MS,
  OFFSETS_RETENTION_MS,
  TRANSACTION_RETENTION_MS,
} from '../limits.ts';
import { settingsKey } from '../model.ts';
import { findSettings, STATIC_SETTINGS } from './resource-settings.ts';
import type { GroupType } from '../groups/group-record.ts';

/** Kafka's defaults, except that groups have our limit. The log is replayed with them, so none may change. */
export const CLUSTER_DEFAULTS = {
  'auto.leader.rebalance.enable': true,
  'group.consumer.max.size': MAX_GROUP_MEMBERS,
  'group.consumer.migration.policy': 'bidirectional',
  'group.consumer.max.session.timeout.ms': 60_000,
  'group.consumer.session.timeout.ms': 45_000,
  'group.max.session.timeout.ms': MAX_SESSION_TIMEOUT_MS,
  'group.max.size': MAX_GROUP_MEMBERS,
  'group.share.max.session.timeout.ms': 60_000,
  'group.share.max.size': 200,
  'group.share.session.timeout.ms': 45_000,
  'group.streams.max.session.timeout.ms': 60_000,
  'group.streams.max.size': MAX_GROUP_MEMBERS,
  'group.streams.session.timeout.ms': 45_000,
  'leader.imbalance.check.interval.seconds': 300,
  'offset.metadata.max.bytes': MAX_OFFSET_METADATA_LENGTH,
  'offsets.retention.check.interval.ms': 600_000,
  'offsets.retention.minutes': OFFSETS_RETENTION_MS / 60_000,
  'transaction.remove.expired.transaction.cleanup.interval.ms': 3_600_000,
  'transactional.id.expiration.ms': TRANSACTION_RETENTION_MS,
  'unclean.leader.election.enable': false,
  'unclean.leader.election.interval.ms': 300_000,
};

type Name = keyof typeof CLUSTER_DEFAULTS;

export const CLUSTER_SETTINGS = Object.keys(CLUSTER_DEFAULTS) as readonly Name[];

const SESSION_SETTINGS = CLUSTER_SETTINGS.filter((name) => name.endsWith('.session.timeout.ms'));
const CHANGED_KEY = settingsKey({ kind: 'broker', name: '' });
const GIVEN_KEY = settingsKey(STATIC_SETTINGS);
/** The shortest interval between expiry checks, since each one scans everything that can expire. */
const MIN_CHECK_INTERVAL_MS = 100;
const CHECKS_PER_LIFETIME = 10;

const WIDEST_VALUES = {
  'group.max.session.timeout.ms': String(LONGEST_SESSION_MS),
  'offset.metadata.max.bytes': String(LONGEST_OFFSET_METADATA),
};
/** The most permissive settings: an image with them accepts every value that any cluster accepts. */
export const WIDEST_SETTINGS = new Map([[settingsKey(STATIC_SETTINGS), { ...STATIC_SETTINGS, values: WIDEST_VALUES }]]);

/** Reads a cluster setting. The metadata accepts any string, so an invalid value gives the default. */
export function clusterSetting<Which extends Name>(
  image: ReadableImage,
  name: Which,
): (typeof CLUSTER_DEFAULTS)[Which] {
  const usual = CLUSTER_DEFAULTS[name];
  const given = findSettings(image, CHANGED_KEY)?.values[name] ?? findSettings(image, GIVEN_KEY)?.values[name];
  const text = given?.trim().toLowerCase();
  if (text === undefined || !has(image.rules, 'brokerSettings')) return usual;
  if (typeof usual === 'number') return Number(text) >= 1 ? (Number(text) as typeof usual) : usual;
  return (typeof usual === 'boolean' ? text === 'true' : text) as typeof usual;
}

export function offsetsRetentionMs(image: ReadableImage): number {
  return clusterSetting(image, 'offsets.retention.minutes') * 60_000;
}

/**
 * The maximum session timeout. Settings can only raise this limit and the next one; brokers enforce lower limits
 * themselves.
 */
export function maxSessionMs(image: ReadableImage): number {
  return Math.min(
    Math.max(MAX_SESSION_TIMEOUT_MS, ...SESSION_SETTINGS.map((name) => Number(clusterSetting(image, name)))),
    LONGEST_SESSION_MS,
  );
}

export function maxOffsetMetadataLength(image: ReadableImage): number {
  const given = clusterSetting(image, 'offset.metadata.max.bytes');
  return Math.min(Math.max(MAX_OFFSET_METADATA_LENGTH, given), LONGEST_OFFSET_METADATA);
}

export function maxMembers(image: ReadableImage, type: GroupType): number {
  return Math.min(
    clusterSetting(image, type === 'classic' ? 'group.max.size' : `group.${type}.max.size`),
    MAX_GROUP_MEMBERS,
  );
}

/** Whether a group with members may move to the consumer protocol, or back. */
export function mayMigrate(image: ReadableImage, direction: 'upgrade' | 'downgrade'): boolean {
  return ['bidirectional', direction].includes(clusterSetting(image, 'group.consumer.migration.policy'));
}

/**
 * How often to look for what has expired. A short lifetime is checked sooner than Kafka would, so that tests need not
 * wait.
 */
export function checkIntervalMs(givenMs: number, lifetimeMs: number): number {
  return Math.max(MIN_CHECK_INTERVAL_MS, Math.min(givenMs, lifetimeMs / CHECKS_PER_LIFETIME));
}
