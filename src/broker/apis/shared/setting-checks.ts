/** Checks the settings that a client gives a topic: by the rules of the metadata, and then by Kafka 4.4's narrower ones. */
import { ErrorCode } from '../../../kafka/protocol/error-codes.js';
import { InputReader } from '../../../metadata/input-reader.js';
import { defaultTopicConfig, type ConfigChange, type TopicConfig } from '../../../metadata/model.js';
import { conflictIn } from '../../../metadata/settings/topic-config-rules.js';
import { alterConfig, settingText } from '../../../metadata/settings/topic-config.js';
import { TOPIC_SETTINGS } from '../../../metadata/settings/topic-settings.js';
import { NEWEST_RULES } from '../../../rules.js';
import { refusesLikeKafka } from '../../findings.js';
import type { RequestContext } from './handler.js';
import type { Outcome } from './outcome.js';
import { onceEach } from './repeated-entries.js';

export const MIN_SEGMENT_BYTES = 1024 * 1024;

/** For a new topic. Null: the settings are valid. */
export function refuseSettings(
  context: RequestContext,
  settings: readonly { readonly name: string; readonly value: string | null }[],
): Outcome | null {
  if (settings.some(({ value }) => value === null)) return invalidConfig('the value of a setting must not be null');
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
  const input = new InputReader({ changes });
  const config = alterConfig(before ?? defaultTopicConfig(), input, NEWEST_RULES);
  // The store decides about an existing topic, whose settings may have changed since this broker learned them.
  const problem = input.problem ?? (before === undefined ? conflictIn(config) : undefined);
  if (problem !== undefined) return invalidConfig(problem);
  for (const change of changes) {
    const { key, op } = change;
    const reason = op === 'delete' ? null : reasonOfKafka(change, settingText(config, key));
    const describe = (): string => `set ${key}; Apache Kafka responds with INVALID_CONFIG: ${reason ?? ''}`;
    if (reason !== null && refusesLikeKafka(context, `setting-${key}`, describe)) return invalidConfig(reason);
  }
  return null;
}

/** `value`: that of the setting after the change. */
function reasonOfKafka({ key: name, op, value: given }: ConfigChange, value: string): string | null {
  if (name === 'cleanup.policy' && op === 'append' && given === '' && value !== '')
    return `${name} has an empty element`;
  if (TOPIC_SETTINGS.get(name)?.isFormer === true) return `Kafka 4 has no setting ${name}`;
  if (name === 'segment.bytes' && Number(value) < MIN_SEGMENT_BYTES)
    return `${name} must be at least ${MIN_SEGMENT_BYTES}`;
  return name === 'remote.storage.enable' && value === 'true' ? 'the brokers have no tiered storage' : null;
}

function invalidConfig(errorMessage: string): Outcome {
  return { errorCode: ErrorCode.INVALID_CONFIG, errorMessage };
}
