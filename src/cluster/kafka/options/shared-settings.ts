/** Reads the Kafka settings that all brokers of a cluster share. */
import { must } from '../../../base/errors/assert.ts';
import type { AuthorizationConfig } from '../../../kafka/broker/security/access-rules.ts';
import {
  ASSIGNMENT_BOUNDS,
  findSetting,
  isSecret,
  rangeOf,
  ruleOf,
  MAX_INT,
  settingsWith,
  synonymsOfTopic,
  type GivenLimits,
} from '../../../kafka/broker/settings/catalog.ts';
import { assignorsIn } from '../../../kafka/broker/settings/consumer-protocol.ts';
import { problemOfAddressLimits } from '../../../kafka/broker/settings/address-limits.ts';
import { CLUSTER_SETTINGS } from '../../../metadata/settings/cluster-settings.ts';
import { ASSIGNOR_NAMES } from '../../../metadata/groups/assignors.ts';
import type { GivenTopicDefaults } from '../../../kafka/broker/settings/topic-defaults.ts';
import { allowedValues, canonicalText } from '../../../metadata/settings/setting-values.ts';
import { TOPIC_SETTINGS } from '../../../metadata/settings/topic-settings.ts';
import { listIn, wrongSetting, type SettingReader } from './setting-reader.ts';

export const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
/** The authorizers of ZooKeeper clusters follow the same rules. */
const AUTHORIZERS = [
  STANDARD_AUTHORIZER,
  'kafka.security.authorizer.AclAuthorizer',
  'kafka.security.auth.SimpleAclAuthorizer',
];

/** Idle followers report twice a second. */
const MIN_LAG_MS = 1_000;
const MIGRATION_POLICY = { type: 'enum', choices: ['bidirectional', 'upgrade', 'downgrade', 'disabled'] } as const;
/** Before Kafka 3.6, one setting limited both directions. */
const FORMER_TIMESTAMP_LIMIT = 'log.message.timestamp.difference.max.ms';

export function readLimits(settings: SettingReader): GivenLimits {
  const values = settingsWith('limit').map(({ name }) => [name, settings.integer(name)] as const);
  const limits: GivenLimits = Object.fromEntries(values.filter(([, value]) => value !== undefined));
  const lagMs = limits['replica.lag.time.max.ms'];
  return { ...limits, ...(lagMs !== undefined && { 'replica.lag.time.max.ms': Math.max(MIN_LAG_MS, lagMs) }) };
}

/** Validates the settings that brokers parse from their raw strings. */
export function checkTexts(settings: SettingReader): void {
  for (const name of settings.left) {
    const limit = /^listener\.name\..+\.(max\.connections|max\.connection\.creation\.rate)$/.exec(name)?.[1];
    if (limit !== undefined) settings.integer(name, rangeOf(limit));
  }
  const overrides = 'max.connections.per.ip.overrides';
  const problem = problemOfAddressLimits(settings.integer('max.connections.per.ip'), settings.text(overrides));
  if (problem !== null) throw wrongSetting(overrides, problem);
  settings.flag('log.cleaner.enable');
  settings.flag('errors.deadletterqueue.auto.create.topics.enable');
  settings.markRead('errors.deadletterqueue.topic.name.prefix');
  settings.markRead('group.coordinator.rebalance.protocols');
  settings.markRead('group.streams.rack.aware.assignment.tags');
  for (const name of ASSIGNMENT_BOUNDS) settings.markRead(name);
  const known: readonly string[] = ASSIGNOR_NAMES;
  if (!assignorsIn(settings.text('group.consumer.assignors')).every((name) => known.includes(name))) {
    throw wrongSetting(
      'group.consumer.assignors',
      `must be one or more of ${known.join(', ')}, since Conclave cannot load Java classes`,
    );
  }
}

/** The settings that the metadata needs. */
export function readClusterSettings(settings: SettingReader): Record<string, string> {
  const given = CLUSTER_SETTINGS.filter((name) => settings.texts.has(name)).map((name) => {
    const rule = ruleOf(must(findSetting(name), 'a setting')) ?? MIGRATION_POLICY;
    const value = canonicalText(rule, settings.text(name)?.toLowerCase() ?? '');
    if (value === undefined) throw wrongSetting(name, `must be ${allowedValues(rule)}`);
    return [name, value] as const;
  });
  return Object.fromEntries(given);
}

export function readTopicDefaults(settings: SettingReader): GivenTopicDefaults {
  const defaults: Record<string, string> = {};
  for (const [topicName, { rule }] of TOPIC_SETTINGS) {
    const former = /^message\.timestamp\.(before|after)/.test(topicName)
      ? [{ name: FORMER_TIMESTAMP_LIMIT, unitMs: 1 }]
      : [];
    const given = [...synonymsOfTopic(topicName), ...former].find(({ name }) => settings.texts.has(name));
    if (given === undefined) continue;
    const { name, unitMs = 1 } = given;
    const text = readInUnit(settings, name, unitMs);
    // For brokers, every negative retention is unlimited.
    const value = canonicalText(rule, topicName === 'retention.ms' && Number(text) < 0 ? '-1' : text);
    if (value === undefined) throw wrongSetting(name, `must be ${allowedValues(rule)}`);
    defaults[topicName] = value;
  }
  return defaults;
}

function readInUnit(settings: SettingReader, name: string, unitMs: number): string {
  if (unitMs === 1) return settings.text(name) ?? '';
  return String((settings.integer(name, [-MAX_INT, MAX_INT]) ?? 0) * unitMs);
}

/** `given`: from the option `authorization`. */
export function readAuthorization(
  settings: SettingReader,
  given: AuthorizationConfig | null,
): AuthorizationConfig | null {
  const authorizer = settings.text('authorizer.class.name');
  if (authorizer === undefined && given === null) return null;
  if (authorizer !== undefined && !AUTHORIZERS.includes(authorizer)) {
    throw wrongSetting(
      'authorizer.class.name',
      `must be ${STANDARD_AUTHORIZER}, since Conclave cannot load Java classes`,
    );
  }
  return {
    superUsers: [...(given?.superUsers ?? []), ...listIn(settings.text('super.users'), ';')],
    isOpen: settings.flag('allow.everyone.if.no.acl.found') ?? (authorizer === undefined && given?.isOpen === true),
  };
}

/** Throws for a setting that cannot take effect, if clients could see the difference. */
export function refuseFixed(settings: SettingReader): void {
  for (const name of settings.left) {
    const fixed = settingsWith('fixed').find(
      (each) => name === each.name || (name.startsWith('listener.name.') && name.endsWith(`.${each.name}`)),
    );
    const only = fixed?.default;
    if (fixed === undefined || listIn(settings.text(name)?.toLowerCase()).join() === only?.toLowerCase()) continue;
    const problem = only === undefined || only === '' ? 'is not supported' : `is always ${only} in Conclave`;
    throw wrongSetting(name, `${problem}, and ignoring it would change results. Remove it`);
  }
  if (!listIn(settings.texts.get('process.roles')?.toLowerCase() ?? 'broker').includes('broker')) {
    throw wrongSetting(
      'process.roles',
      'does not include the broker role. Conclave needs no controller, so pass the settings of a broker',
    );
  }
  refuseProvided(settings);
}

function refuseProvided(settings: SettingReader): void {
  const providers = listIn(settings.texts.get('config.providers'));
  for (const [name, text] of settings.texts) {
    if (!providers.some((provider) => text.includes(`\${${provider}:`))) continue;
    throw wrongSetting(
      name,
      'takes its value from config.providers, but Conclave cannot load Java classes. Set the value directly',
    );
  }
}

/** The settings as they were given, without the secrets. */
export function shownTexts({ texts }: SettingReader): Record<string, string> {
  const shown = [...texts].filter(([name]) => findSetting(name)?.effect !== 'dynamic');
  return Object.fromEntries(shown.map(([name, text]) => [name, withoutSecret(name, text)]));
}

/** A URL may carry a password or a token, before its host or in its query. */
function withoutSecret(name: string, text: string): string {
  if (isSecret(name)) return '';
  return name.endsWith('.url') ? text.replace(/\/\/[^/]*@/, '//[hidden]@').replace(/\?.*/s, '?[hidden]') : text;
}
