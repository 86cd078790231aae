/** Reads those of Kafka's settings that all brokers of a cluster have in common. */
import type { AuthorizationConfig } from '../../broker/security/access-rules.js';
import {
  findSetting,
  isRepeated,
  MAX_INT,
  settingsWith,
  synonymsOfTopic,
  type GivenLimits,
} from '../../broker/settings/catalog.js';
import type { GivenTopicDefaults } from '../../broker/settings/topic-defaults.js';
import { allowedValues, canonicalText } from '../../metadata/settings/setting-values.js';
import { TOPIC_SETTINGS } from '../../metadata/settings/topic-settings.js';
import { listIn, wrongSetting, type SettingReader } from './setting-reader.js';

export const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
/** Those of clusters with ZooKeeper have the same rules. */
const AUTHORIZERS = [
  STANDARD_AUTHORIZER,
  'kafka.security.authorizer.AclAuthorizer',
  'kafka.security.auth.SimpleAclAuthorizer',
];

export function readLimits(settings: SettingReader): GivenLimits {
  const values = settingsWith('limit').map(({ name }) => [name, settings.integer(name)] as const);
  return Object.fromEntries(values.filter(([, value]) => value !== undefined));
}

export function readTopicDefaults(settings: SettingReader): GivenTopicDefaults {
  const defaults: Record<string, string> = {};
  for (const [topicName, { rule }] of TOPIC_SETTINGS) {
    const given = synonymsOfTopic(topicName).find(({ name }) => settings.texts.has(name));
    if (given?.effect !== 'topic') continue;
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
    throw wrongSetting('authorizer.class.name', `must be ${STANDARD_AUTHORIZER}, since no Java class runs here`);
  }
  return {
    superUsers: [...(given?.superUsers ?? []), ...listIn(settings.text('super.users'), ';')],
    isOpen: settings.flag('allow.everyone.if.no.acl.found') ?? (authorizer === undefined && given?.isOpen === true),
    namesSubjects: authorizer !== undefined,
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
    const problem = only === undefined ? 'cannot take effect here' : `is always ${only} here`;
    throw wrongSetting(name, `${problem}, and ignoring it would change results: remove it`);
  }
  const lacks = (name: string, needed: string): boolean =>
    !listIn(settings.texts.get(name)?.toLowerCase() ?? needed).includes(needed);
  if (lacks('process.roles', 'broker')) {
    throw wrongSetting(
      'process.roles',
      'describes no broker; Conclave needs no controller, so give it the settings of a broker',
    );
  }
  if (lacks('group.coordinator.rebalance.protocols', 'consumer')) {
    throw wrongSetting(
      'group.coordinator.rebalance.protocols',
      'cannot switch the consumer protocol off here: remove it',
    );
  }
}

/** The settings that DescribeConfigs repeats as they were given. */
export function shownTexts({ texts }: SettingReader): Record<string, string> {
  const shown = [...texts].filter(([name]) => {
    const setting = findSetting(name);
    return setting !== undefined && (isRepeated(setting) || setting.effect === 'topic');
  });
  return Object.fromEntries(
    shown.map(([name, text]) => [name, /^(true|false)$/i.test(text) ? text.toLowerCase() : text]),
  );
}
