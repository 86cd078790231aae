/**
 * Changes a topic's settings: merged from our own form, or incrementally by Kafka's names. The result is checked as a
 * whole. A change without effect writes nothing.
 */
import type { OperationResult } from '../operation-result.ts';
import { malformed } from '../operation-result.ts';
import type { ImageDraft } from '../image.ts';
import { findTopic } from '../image.ts';
import { replaceTopic } from '../image-draft.ts';
import type { InputReader } from '../input-reader.ts';
import type { TopicConfig } from '../model.ts';
import type { OperationContext } from '../operation-handler.ts';
import { applyConfigChanges, equalConfigs, initialConfig, mergeConfig } from './topic-config.ts';
import { conflictIn } from './topic-config-rules.ts';
import { readTopicName, topicNotFound } from '../topic-operations.ts';
import { nextModifiedAt } from '../topic-time.ts';
import { update } from '../update.ts';

export function updateTopic(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  return changeConfig(draft, input, context, (config) => mergeConfig(config, input.nested('config'), draft.rules));
}

export function alterTopicConfigs(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  return changeConfig(draft, input, context, (config) => applyConfigChanges(config, input, draft.rules));
}

/**
 * Values that no topic allows are refused before the topic is looked up. Conflicts depend on the topic's other
 * settings.
 */
function changeConfig(
  draft: ImageDraft,
  input: InputReader,
  { timestamp }: OperationContext,
  change: (config: TopicConfig) => void,
): OperationResult {
  const name = readTopicName(input, 'name');
  const record = findTopic(draft, name);
  if (record === undefined) {
    change(initialConfig(draft.rules));
    return input.problem === undefined ? topicNotFound(name) : malformed(input.problem);
  }
  const { info } = record;
  const next = update(info, (topic) => {
    change(topic.config);
    topic.modifiedAt = nextModifiedAt(draft.rules, info, timestamp);
  });
  const problem = input.problem ?? conflictIn(next.config, info.config);
  if (problem !== undefined) return malformed(problem);
  if (equalConfigs(next.config, info.config)) return { value: info };
  replaceTopic(draft, record, next);
  return { value: next };
}
