/**
 * Changes a topic's settings: merged from our own form, or incrementally by Kafka's names. The result is checked as a
 * whole. A change without effect writes nothing.
 */
import type { OperationResult } from '../operation-result.js';
import { malformed } from '../operation-result.js';
import type { ImageDraft } from '../image.js';
import { findTopic } from '../image.js';
import { replaceTopic } from '../image-draft.js';
import type { InputReader } from '../input-reader.js';
import type { TopicConfig } from '../model.js';
import type { OperationContext } from '../operation-handler.js';
import { applyConfigChanges, equalConfigs, initialConfig, mergeConfig } from './topic-config.js';
import { conflictIn } from './topic-config-rules.js';
import { readTopicName, topicNotFound } from '../topic-operations.js';
import { nextModifiedAt } from '../topic-time.js';
import { update } from '../update.js';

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
