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
import type { TopicConfig, TopicInfo } from '../model.js';
import type { OperationContext } from '../operation-handler.js';
import { alterConfig, equalConfigs, initialConfig, mergeConfig } from './topic-config.js';
import { conflictIn } from './topic-config-rules.js';
import { readTopicName, topicNotFound } from '../topic-operations.js';

export function updateTopic(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  return changeConfig(draft, input, context, (base) => mergeConfig(base, input.nested('config'), draft.rules));
}

export function alterTopicConfigs(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  return changeConfig(draft, input, context, (base) => alterConfig(base, input, draft.rules));
}

/**
 * Values that no topic allows are refused before the topic is looked up. Conflicts depend on the topic's other
 * settings.
 */
function changeConfig(
  draft: ImageDraft,
  input: InputReader,
  { timestamp }: OperationContext,
  change: (base: Readonly<TopicConfig>) => TopicConfig,
): OperationResult {
  const name = readTopicName(input, 'name');
  const record = findTopic(draft, name);
  const config = change(record?.info.config ?? initialConfig(draft.rules));
  if (input.problem !== undefined) return malformed(input.problem);
  if (record === undefined) return topicNotFound(name);
  const conflict = conflictIn(config, record.info.config);
  if (conflict !== undefined) return malformed(conflict);
  if (equalConfigs(config, record.info.config)) return { value: record.info };
  const next: TopicInfo = { ...record.info, config, modifiedAt: Math.max(record.info.modifiedAt, timestamp) };
  replaceTopic(draft, record, next);
  return { value: next };
}
