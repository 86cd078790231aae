/**
 * The settings of Kafka's brokers, from 2.x to 4.4, and what each does here. A new setting needs one row. Those without
 * a row have no effect: `ignored-settings.ts` says what follows from that. `other-settings.ts` has what a row leaves
 * out.
 */
import { must } from '../../../base/errors/assert.ts';
import { MAX_OFFSETS_PARTITIONS } from '../../../metadata/limits.ts';
import { CLUSTER_DEFAULTS, CLUSTER_SETTINGS } from '../../../metadata/settings/cluster-settings.ts';
import { MAX_LONG, MIN_LONG, type ValueRule } from '../../../metadata/settings/setting-values.ts';
import { TOPIC_SETTINGS } from '../../../metadata/settings/topic-settings.ts';
import { OTHER_SETTINGS, type SettingType } from './other-settings.ts';

/** The lowest and the highest value. */
export type Range = readonly [number, number];

type Effect =
  | 'limit' // A whole number that brokers read with `brokerSetting`.
  | 'topic' // The default of a topic setting.
  | 'option' // Another name for an option of the brokers. DescribeConfigs shows the value in force.
  | 'read' // `src/cluster/options` reads it by its name.
  | 'fixed' // Any value but the default is refused, since ignoring it would change results.
  | 'cluster' // The metadata reads it with `clusterSetting`.
  | 'dynamic' // It counts only if a client sets it while the cluster runs.
  | 'none'; // It is only shown.

interface Row<Default = string | number | boolean> {
  readonly effect: Effect;
  /** DescribeConfigs shows the settings that have a type or a `topic`. */
  readonly type?: SettingType;
  /** Kafka's default. */
  readonly default?: Default;
  /** The default here, if it differs. */
  readonly own?: number;
  readonly range?: Range;
  /** Clients can change it while the cluster runs: for `all` brokers or one, or only for `one`. */
  readonly changes?: 'all' | 'one';
  /** The corresponding topic setting. Without `unitMs`, this setting shares its type, default and range. */
  readonly topic?: string;
  /** The unit of a duration that can be configured in several units. The smallest configured unit wins. */
  readonly unitMs?: number;
}

export const MAX_RUNNING_BROKERS = 9;
export const MAX_INT = 2 ** 31 - 1;
const HOUR_MS = 3_600_000;
const ANY: Range = [-MAX_INT - 1, MAX_INT];
const POSITIVE: Range = [1, MAX_INT];
const LONG: Range = [-(2 ** 63), 2 ** 63];
const UNSIGNED: Range = [0, 2 ** 63];
const COUNT = { effect: 'limit', type: 'int', default: MAX_INT, range: [0, MAX_INT], changes: 'all' } as const;
const LIMIT = { effect: 'limit', type: 'int', range: POSITIVE } as const;
const PROTOCOL_MAP = 'SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT';
const PRINCIPAL_BUILDER = 'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder';

/** These settings bound the values that a client may set for a group. */
export const ASSIGNMENT_BOUNDS = ['consumer', 'share', 'streams'].flatMap((type) => [
  `group.${type}.min.assignment.interval.ms`,
  `group.${type}.max.assignment.interval.ms`,
]);

const CATALOG = {
  ...withEffect('cluster', ...CLUSTER_SETTINGS),
  'group.min.session.timeout.ms': { effect: 'limit', type: 'int', default: 6_000, range: ANY },
  'group.max.session.timeout.ms': {
    effect: 'limit',
    type: 'int',
    default: CLUSTER_DEFAULTS['group.max.session.timeout.ms'],
    range: ANY,
  },
  'group.consumer.session.timeout.ms': {
    effect: 'limit',
    type: 'int',
    default: CLUSTER_DEFAULTS['group.consumer.session.timeout.ms'],
    range: POSITIVE,
  },
  'group.consumer.min.session.timeout.ms': { effect: 'limit', type: 'int', default: 45_000, range: POSITIVE },
  'group.consumer.max.session.timeout.ms': {
    effect: 'limit',
    type: 'int',
    default: CLUSTER_DEFAULTS['group.consumer.max.session.timeout.ms'],
    range: POSITIVE,
  },
  // Lower than Kafka's default: members receive their assignments through heartbeats, and tests would wait for them.
  'group.consumer.heartbeat.interval.ms': { effect: 'limit', type: 'int', default: 5_000, own: 500, range: POSITIVE },
  'group.consumer.min.heartbeat.interval.ms': { effect: 'limit', type: 'int', default: 5_000, range: POSITIVE },
  'group.consumer.max.heartbeat.interval.ms': { effect: 'limit', type: 'int', default: 15_000, range: POSITIVE },
  'group.share.delivery.count.limit': { ...LIMIT, default: 5 },
  'group.share.heartbeat.interval.ms': { ...LIMIT, default: 5_000, own: 500 },
  'group.share.max.delivery.count.limit': { ...LIMIT, default: 10 },
  'group.share.max.heartbeat.interval.ms': { ...LIMIT, default: 15_000 },
  'group.share.max.partition.max.record.locks': { ...LIMIT, default: 4_000 },
  'group.share.max.record.lock.duration.ms': { ...LIMIT, default: 60_000 },
  'group.share.max.session.timeout.ms': { ...LIMIT, default: CLUSTER_DEFAULTS['group.share.max.session.timeout.ms'] },
  'group.share.max.share.sessions': { ...LIMIT, default: 2_000 },
  'group.share.min.delivery.count.limit': { ...LIMIT, default: 2 },
  'group.share.min.heartbeat.interval.ms': { ...LIMIT, default: 5_000 },
  'group.share.min.partition.max.record.locks': { ...LIMIT, default: 100 },
  'group.share.min.record.lock.duration.ms': { ...LIMIT, default: 15_000 },
  'group.share.min.session.timeout.ms': { ...LIMIT, default: 45_000 },
  'group.share.partition.max.record.locks': { ...LIMIT, default: 2_000 },
  'group.share.record.lock.duration.ms': { ...LIMIT, default: 30_000 },
  'group.share.session.timeout.ms': { ...LIMIT, default: CLUSTER_DEFAULTS['group.share.session.timeout.ms'] },
  // Kafka's DescribeConfigs does not list the next two settings.
  'group.streams.acceptable.recovery.lag': { effect: 'limit', default: 10_000, range: LONG },
  'group.streams.task.offset.interval.ms': { effect: 'limit', default: 60_000, range: ANY },
  ...readByName('group.streams.rack.aware.assignment.tags', ...ASSIGNMENT_BOUNDS),
  'group.streams.heartbeat.interval.ms': { ...LIMIT, default: 5_000, own: 500 },
  'group.streams.initial.rebalance.delay.ms': { ...LIMIT, default: 3_000, range: [0, MAX_INT] },
  'group.streams.max.heartbeat.interval.ms': { ...LIMIT, default: 15_000 },
  'group.streams.max.session.timeout.ms': {
    ...LIMIT,
    default: CLUSTER_DEFAULTS['group.streams.max.session.timeout.ms'],
  },
  'group.streams.max.standby.replicas': { ...LIMIT, default: 2, range: [0, MAX_INT] },
  'group.streams.min.heartbeat.interval.ms': { ...LIMIT, default: 5_000 },
  'group.streams.min.session.timeout.ms': { ...LIMIT, default: 45_000 },
  'group.streams.num.standby.replicas': { ...LIMIT, default: 0, range: [0, MAX_INT] },
  'group.streams.session.timeout.ms': { ...LIMIT, default: CLUSTER_DEFAULTS['group.streams.session.timeout.ms'] },
  ...readByName('errors.deadletterqueue.auto.create.topics.enable', 'errors.deadletterqueue.topic.name.prefix'),
  'transaction.max.timeout.ms': { effect: 'limit', type: 'int', default: 900_000, range: POSITIVE },
  'fetch.max.bytes': { effect: 'limit', type: 'int', default: 57_671_680, range: [1_024, MAX_INT] },
  'socket.request.max.bytes': { effect: 'limit', type: 'int', default: 104_857_600, range: POSITIVE },
  'replica.fetch.max.bytes': { effect: 'limit', type: 'int', default: 1_048_576, range: [0, MAX_INT] },
  'replica.lag.time.max.ms': { effect: 'limit', type: 'long', default: 30_000, range: UNSIGNED },
  // Idle connections are closed only if this setting is given and positive.
  'connections.max.idle.ms': { effect: 'limit', type: 'long', default: 600_000, range: LONG },
  'connection.failed.authentication.delay.ms': { ...LIMIT, default: 100, range: ANY },
  'max.connections': COUNT,
  'max.connections.per.ip': COUNT,
  'max.connections.per.ip.overrides': { effect: 'read', type: 'string', default: '', changes: 'all' },
  'max.connection.creation.rate': COUNT,
  'max.request.partition.size.limit': { effect: 'limit', type: 'int', default: 2_000, range: POSITIVE },
  'offset.metadata.max.bytes': {
    effect: 'limit',
    type: 'int',
    default: CLUSTER_DEFAULTS['offset.metadata.max.bytes'],
    range: ANY,
  },
  // Producers expire only if this setting is given.
  'producer.id.expiration.ms': { effect: 'limit', type: 'int', default: 86_400_000, range: POSITIVE, changes: 'all' },
  'producer.id.expiration.check.interval.ms': { effect: 'limit', type: 'int', default: 600_000, range: POSITIVE },
  'log.retention.check.interval.ms': { effect: 'limit', type: 'long', default: 300_000, range: [1, 2 ** 63] },
  // Kafka's DescribeConfigs does not list this setting.
  'log.initial.task.delay.ms': { effect: 'limit', default: 30_000, range: UNSIGNED },
  ...readByName('log.cleaner.enable', 'group.consumer.assignors', 'group.coordinator.rebalance.protocols'),
  'log.message.timestamp.difference.max.ms': { effect: 'topic', topic: 'message.timestamp.difference.max.ms' },
  'alter.config.policy.class.name': { effect: 'fixed' },
  'authorizer.class.name': { effect: 'read', type: 'string', default: '' },
  'client.quota.callback.class': { effect: 'fixed' },
  'cordoned.log.dirs': { effect: 'fixed' },
  'create.topic.policy.class.name': { effect: 'fixed' },
  'delegation.token.master.key': { effect: 'fixed' },
  'delegation.token.secret.key': { effect: 'fixed' },
  'delete.topic.enable': { effect: 'read', type: 'boolean', default: true },
  'inter.broker.listener.name': { effect: 'read', type: 'string' },
  'log.flush.interval.ms': { effect: 'topic', type: 'long', topic: 'flush.ms', unitMs: 1 },
  'log.retention.hours': { effect: 'topic', type: 'int', default: 168, topic: 'retention.ms', unitMs: HOUR_MS },
  'log.retention.minutes': { effect: 'topic', type: 'int', topic: 'retention.ms', unitMs: 60_000 },
  'log.retention.ms': { effect: 'topic', type: 'long', topic: 'retention.ms', unitMs: 1 },
  'log.roll.hours': { effect: 'topic', type: 'int', default: 168, topic: 'segment.ms', unitMs: HOUR_MS },
  'log.roll.jitter.hours': { effect: 'topic', type: 'int', default: 0, topic: 'segment.jitter.ms', unitMs: HOUR_MS },
  'log.roll.jitter.ms': { effect: 'topic', type: 'long', topic: 'segment.jitter.ms', unitMs: 1 },
  'log.roll.ms': { effect: 'topic', type: 'long', topic: 'segment.ms', unitMs: 1 },
  'offsets.topic.num.partitions': { effect: 'limit', type: 'int', default: 50, range: [1, MAX_OFFSETS_PARTITIONS] },
  'principal.builder.class': { effect: 'fixed', default: PRINCIPAL_BUILDER },
  'process.roles': { effect: 'read', type: 'list' },
  'quota.consumer.default': { effect: 'fixed' },
  'quota.producer.default': { effect: 'fixed' },
  'remote.log.storage.system.enable': { effect: 'fixed', type: 'boolean', default: false },
  'replica.selector.class': { effect: 'read', type: 'string' },
  'sasl.enabled.mechanisms': { effect: 'read', type: 'list', default: 'GSSAPI' },
  'transaction.two.phase.commit.enable': { effect: 'fixed', default: false },
  'log.cleanup.policy': { effect: 'topic', topic: 'cleanup.policy' },
  'compression.gzip.level': { effect: 'topic', topic: 'compression.gzip.level' },
  'compression.lz4.level': { effect: 'topic', topic: 'compression.lz4.level' },
  'compression.type': { effect: 'topic', topic: 'compression.type' },
  'compression.zstd.level': { effect: 'topic', topic: 'compression.zstd.level' },
  'log.cleaner.delete.retention.ms': { effect: 'topic', topic: 'delete.retention.ms' },
  'log.segment.delete.delay.ms': { effect: 'topic', topic: 'file.delete.delay.ms' },
  'log.flush.interval.messages': { effect: 'topic', topic: 'flush.messages' },
  'log.index.interval.bytes': { effect: 'topic', topic: 'index.interval.bytes' },
  'log.local.retention.bytes': { effect: 'topic', topic: 'local.retention.bytes' },
  'log.local.retention.ms': { effect: 'topic', topic: 'local.retention.ms' },
  'log.cleaner.max.compaction.lag.ms': { effect: 'topic', topic: 'max.compaction.lag.ms' },
  'max.decompressed.message.bytes': { effect: 'topic', topic: 'max.decompressed.message.bytes' },
  'message.max.bytes': { effect: 'topic', topic: 'max.message.bytes' },
  'log.message.timestamp.after.max.ms': { effect: 'topic', topic: 'message.timestamp.after.max.ms' },
  'log.message.timestamp.before.max.ms': { effect: 'topic', topic: 'message.timestamp.before.max.ms' },
  'log.message.timestamp.type': { effect: 'topic', topic: 'message.timestamp.type' },
  'log.cleaner.min.cleanable.ratio': { effect: 'topic', topic: 'min.cleanable.dirty.ratio' },
  'log.cleaner.min.compaction.lag.ms': { effect: 'topic', topic: 'min.compaction.lag.ms' },
  'min.insync.replicas': { effect: 'topic', topic: 'min.insync.replicas' },
  'log.preallocate': { effect: 'topic', topic: 'preallocate' },
  'log.remote.copy.lag.bytes': { effect: 'topic', topic: 'remote.copy.lag.bytes' },
  'log.remote.copy.lag.ms': { effect: 'topic', topic: 'remote.copy.lag.ms' },
  'log.retention.bytes': { effect: 'topic', topic: 'retention.bytes' },
  'log.segment.bytes': { effect: 'topic', topic: 'segment.bytes' },
  'log.index.size.max.bytes': { effect: 'topic', topic: 'segment.index.bytes' },
  'unclean.leader.election.enable': { effect: 'topic', topic: 'unclean.leader.election.enable' },
  listeners: { effect: 'option', type: 'list', default: 'PLAINTEXT://:9092' },
  'advertised.listeners': { effect: 'option', type: 'list' },
  'listener.security.protocol.map': { effect: 'option', type: 'string', default: PROTOCOL_MAP },
  ...readByName('controller.listener.names', 'host.name', 'port', 'advertised.host.name', 'advertised.port'),
  'node.id': { effect: 'option', type: 'int' },
  'broker.id': { effect: 'option', type: 'int', default: -1 },
  'broker.rack': { effect: 'option', type: 'string' },
  'cluster.id': { effect: 'read' },
  'log.dirs': { effect: 'option', type: 'list' },
  'log.dir': { effect: 'read' },
  'broker.session.timeout.ms': { effect: 'option', type: 'int', default: 9_000, range: POSITIVE },
  'auto.create.topics.enable': { effect: 'option', type: 'boolean', default: true },
  'num.partitions': { effect: 'option', type: 'int', default: 1, range: [1, 10_000] },
  'default.replication.factor': { effect: 'option', type: 'int', default: 1, own: 3, range: [1, MAX_RUNNING_BROKERS] },
  'group.initial.rebalance.delay.ms': { effect: 'option', type: 'int', default: 3_000, own: 50, range: [0, MAX_INT] },
  ...readByName('super.users', 'allow.everyone.if.no.acl.found', 'sasl.jaas.config', 'connections.max.reauth.ms'),
  ...readByName('sasl.server.callback.handler.class', 'ssl.engine.factory.class', 'sasl.oauthbearer.sub.claim.name'),
  ...readByName('sasl.oauthbearer.jwks.endpoint.url', 'sasl.oauthbearer.jwt.validator.class'),
  ...readByName('sasl.oauthbearer.expected.audience', 'sasl.oauthbearer.expected.issuer'),
  ...readByName('ssl.client.auth', 'ssl.cipher.suites', 'ssl.enabled.protocols', 'ssl.principal.mapping.rules'),
  ...readByName('ssl.key.password', 'ssl.keystore.key', 'ssl.keystore.certificate.chain'),
  ...readByName('ssl.truststore.certificates', 'ssl.keystore.location', 'ssl.keystore.password', 'ssl.keystore.type'),
  ...readByName('ssl.truststore.location', 'ssl.truststore.password', 'ssl.truststore.type'),
  'leader.replication.throttled.rate': { effect: 'dynamic', type: 'long', range: UNSIGNED, changes: 'all' },
  'follower.replication.throttled.rate': { effect: 'dynamic', type: 'long', range: UNSIGNED, changes: 'all' },
  'replica.alter.log.dirs.io.max.bytes.per.second': { effect: 'none', type: 'long', range: UNSIGNED, changes: 'all' },
} as const satisfies Record<string, Row>;

type NameWith<Part> = { [Name in keyof typeof CATALOG]: (typeof CATALOG)[Name] extends Part ? Name : never };
export type SettingName<Part = Row> = NameWith<Part>[keyof typeof CATALOG];
export type LimitName = SettingName<{ effect: 'limit' }>;
/** Only the limits that the user has given. */
export type GivenLimits = Readonly<Partial<Record<LimitName, number>>>;
export type Setting = Pick<Row, 'effect'> & { readonly name: string } & {
  readonly [Member in keyof Row]: Row<string>[Member] | undefined;
};

const BY_NAME = new Map<string, Setting>(OTHER_SETTINGS.map((setting) => [setting.name, setting]));
for (const [name, own] of Object.entries<Row>(CATALOG)) BY_NAME.set(name, settingOf(name, own, BY_NAME.get(name)));
export const SETTINGS: readonly Setting[] = [...BY_NAME.values()];
const BY_TOPIC = new Map<string | undefined, Setting[]>();
for (const setting of SETTINGS.filter(({ topic }) => topic).sort((a, b) => (a.unitMs ?? 1) - (b.unitMs ?? 1)))
  BY_TOPIC.set(setting.topic, [...synonymsOfTopic(setting.topic ?? ''), setting]);

function settingOf(name: string, row: Row, other: Partial<Setting> = {}): Setting {
  const { effect, own, topic, unitMs, type = other.type, range = other.range } = row;
  const usual = row.default?.toString() ?? other.default ?? sharedDefault(name, row);
  // If a duration exists in several units, only the millisecond setting is dynamic.
  const changes = topic !== undefined && (unitMs ?? 1) === 1 ? 'all' : (row.changes ?? other.changes);
  return { name, effect, type, default: usual, range, changes, own, topic, unitMs };
}

/** The default of the corresponding topic setting, or else the metadata's default. */
function sharedDefault(name: string, { topic = '', unitMs }: Row): string | undefined {
  const ofTopic = unitMs === undefined ? TOPIC_SETTINGS.get(topic)?.default : undefined;
  return ofTopic ?? (CLUSTER_DEFAULTS as Record<string, Row['default']>)[name]?.toString();
}

function withEffect(effect: Effect, ...names: readonly string[]): object {
  return Object.fromEntries(names.map((name) => [name, { effect }]));
}

function readByName(...names: readonly string[]): object {
  return withEffect('read', ...names);
}

export function settingsWith(effect: Effect): Setting[] {
  return SETTINGS.filter((setting) => setting.effect === effect);
}

export function findSetting(name: string): Setting | undefined {
  return BY_NAME.get(name);
}

/** Also finds the setting in a name with the prefix of a listener, and of a mechanism. */
export function findBaseSetting(name: string): Setting | undefined {
  const [, ...isIdleAt] = /^listener\.name\.[^.]*\.([^.]*\.(.*))$/.exec(name) ?? [];
  return [name, ...isIdleAt].map(findSetting).find((each) => each !== undefined);
}

/** `_` and `-` count as dots, since the names of environment variables often lose the difference. */
export function isForListener(given: string, listener: string, name: string): boolean {
  const dotted = (text: string): string => text.toLowerCase().replace(/[_-]/g, '.');
  return dotted(given) === dotted(`listener.name.${listener}.${name}`);
}

/** Whether the setting's value must be hidden. As in Kafka, that includes unknown settings. */
export function isSecret(name: string): boolean {
  const { type, topic } = findBaseSetting(name) ?? {};
  return topic === undefined && (type ?? 'password') === 'password';
}

/** The values that Kafka accepts. Undefined: any string. */
export function ruleOf({ type, range, topic = '', unitMs }: Setting): ValueRule | undefined {
  if (type === undefined || unitMs === 1) {
    const rule = TOPIC_SETTINGS.get(topic)?.rule;
    // For brokers, every negative retention is unlimited.
    return topic === 'retention.ms' ? { type: 'long', from: MIN_LONG, to: MAX_LONG } : rule;
  }
  if (type === 'boolean') return { type };
  if (type === 'double') return { type, from: -Number.MAX_VALUE, to: Number.MAX_VALUE, mayHaveSuffix: true };
  return type === 'int' || type === 'short' || type === 'long' ? wholeNumbers(type === 'long', range) : undefined;
}

function wholeNumbers(isLong: boolean, [from, to]: Range = isLong ? LONG : ANY): ValueRule {
  return { type: isLong ? 'long' : 'int', from: BigInt(from), to: to === 2 ** 63 ? MAX_LONG : BigInt(to) };
}

/** The broker settings that provide a topic setting's default, in order of precedence. */
export function synonymsOfTopic(name: string): readonly Setting[] {
  return BY_TOPIC.get(name) ?? [];
}

export function rangeOf(name: string): Range {
  return must(findSetting(name)?.range, 'a setting with a range');
}

/** The value that applies here unless the user gives another. */
export function defaultOf(name: SettingName<{ default: number }>): number {
  const row: { readonly default: number; readonly own?: number } = CATALOG[name];
  return row.own ?? row.default;
}

export function brokerSetting({ config }: { readonly config?: GivenLimits }, name: LimitName): number {
  return config?.[name] ?? defaultOf(name);
}
