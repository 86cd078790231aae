/**
 * Checks the settings that a client gives a topic: by the rules of the metadata, and then by the narrower ones of the
 * release.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { Release } from '../../../protocol/releases.ts';
import { InputReader } from '../../../../metadata/input-reader.ts';
import { defaultTopicConfig, type ConfigChange, type TopicConfig } from '../../../../metadata/model.ts';
import { canonicalText, type ValueRule } from '../../../../metadata/settings/setting-values.ts';
import { conflictIn } from '../../../../metadata/settings/topic-config-rules.ts';
import { alterConfig, settingText } from '../../../../metadata/settings/topic-config.ts';
import { TOPIC_SETTINGS } from '../../../../metadata/settings/topic-settings.ts';
import { NEWEST_RULES } from '../../../../base/versions/rules.ts';
import { withHint } from '../../findings/error-hints.ts';
import { refusesLikeKafka } from '../../findings/findings.ts';
import type { RequestContext } from './handler.ts';
import { invalidRequest, type Outcome } from './outcome.ts';
import { onceEach } from './repeated-entries.ts';
import { invalidValue } from './setting-messages.ts';

const MIN_SEGMENT_BYTES = 1024n * 1024n;
const MAX_SHOWN_NAME = 200;

/** Validates the settings of a new topic. Returns null if they are valid. */
export function refuseSettings(
  context: RequestContext,
  settings: readonly { readonly name: string; readonly value: string | null }[],
): Outcome | null {
  const missing = settings.flatMap(({ name, value }) => (value === null ? name : [])).join();
  if (settings.some(({ value }) => value === null)) {
    return context.broker.settings.release.has('kraft')
      ? invalidConfig(`Null value not supported for topic configs: ${missing}`)
      : invalidRequest(`Null value not supported for topic configs : ${missing}`);
  }
  const changes = onceEach(settings, ({ name }) => name).map(({ name, value }) => ({
    key: name,
    op: 'set' as const,
    value: value ?? '',
  }));
  return refuseChanges(context, undefined, changes);
}

/** `before`: the topic's settings, if it exists. */
export function refuseChanges(
  context: RequestContext,
  before: Readonly<TopicConfig> | undefined,
  changes: readonly ConfigChange[],
): Outcome | null {
  if (changes.length === 0) return null;
  const { release } = context.broker.settings;
  const input = new InputReader({ changes });
  const config = alterConfig(before ?? defaultTopicConfig(), input, NEWEST_RULES);
  if (input.problem !== undefined) {
    const message = changes.map((change) => problemOfValue(change, release)).find((each) => each !== null);
    return invalidConfig(message === undefined ? input.problem : withHint(context, message, input.problem));
  }
  for (const change of changes) {
    const { key, op } = change;
    const reason = op === 'delete' ? null : reasonOfKafka(change, settingText(config, key), release);
    if (reason === null) continue;
    const describe = (): string => `set ${key}; Apache Kafka responds with INVALID_CONFIG: ${reason.advice}`;
    if (refusesLikeKafka(context, `setting-${key}`, describe))
      return invalidConfig(withHint(context, reason.message, reason.advice));
  }
  // The store decides about an existing topic, whose settings may have changed since this broker learned them.
  const conflict = before === undefined ? conflictIn(config) : undefined;
  return conflict === undefined ? null : refuseConflict(context, conflict);
}

/** The metadata's message about the compaction lags is Kafka's, followed by a hint. */
export function refuseConflict(context: RequestContext, problem: string): Outcome {
  const [, message, hint] = /^(conflict topic config setting .*?): (.*)$/.exec(problem) ?? [];
  return invalidConfig(message === undefined || hint === undefined ? problem : withHint(context, message, hint));
}

/** The values that a release takes for a topic setting, or for its synonym among the settings of brokers. */
export function ruleIn(release: Release, topicSetting: string | undefined, rule: ValueRule): ValueRule {
  const isNarrower = topicSetting === 'segment.bytes' && release.has('largeSegments');
  return isNarrower && rule.type === 'int' ? { ...rule, from: MIN_SEGMENT_BYTES } : rule;
}

/** Returns Kafka's error message, or null if Kafka accepts the value. */
function problemOfValue({ key, op, value = '' }: ConfigChange, release: Release): string | null {
  const setting = TOPIC_SETTINGS.get(key);
  if (op === 'delete') return null;
  if (setting === undefined || !release.hasTopicSetting(key))
    return `Unknown topic config name: ${key.slice(0, MAX_SHOWN_NAME)}`;
  const rule = ruleIn(release, key, setting.rule);
  return op === 'subtract' || canonicalText(rule, value) !== undefined ? null : invalidValue(key, rule, value, release);
}

interface Reason {
  /** Kafka's error message. */
  readonly message: string;
  readonly advice: string;
}

/** Returns why Kafka refuses a change that the metadata accepts. `value`: the setting's value after the change. */
function reasonOfKafka({ key, op, value: given }: ConfigChange, value: string, release: Release): Reason | null {
  if (key === 'cleanup.policy' && op === 'append' && given === '' && value !== '')
    return { message: `Configuration '${key}' values must not be empty.`, advice: `${key} has an empty element` };
  const message = problemOfValue({ key, op: 'set', value }, release);
  if (message !== null) {
    const advice = release.hasTopicSetting(key)
      ? `${key} must be at least ${MIN_SEGMENT_BYTES}`
      : `Kafka ${release.name} has no setting ${key}`;
    return { message, advice };
  }
  if (key !== 'remote.storage.enable' || value !== 'true') return null;
  return {
    message:
      'Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage.',
    advice: 'the brokers have no tiered storage',
  };
}

function invalidConfig(errorMessage: string): Outcome {
  return { errorCode: ErrorCode.INVALID_CONFIG, errorMessage };
}
