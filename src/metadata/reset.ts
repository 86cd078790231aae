/**
 * `reset_metadata`: removes all topics, groups, transactions and settings. It is one operation, so that no client can
 * join or commit in the middle. Members and producers from before are unknown afterwards, which fences them.
 */
import { has } from '../base/versions/rules.ts';
import { malformed, type OperationResult } from './operation-result.ts';
import { readBaseline, type MetadataBaseline } from './baseline.ts';
import { compareCodeUnits } from './code-units.ts';
import { listGroups, removeGroup } from './groups/group-image.ts';
import { removeBroker, removeTopic } from './image-draft.ts';
import { eachTopicRecord, listBrokers, listPartitionsOf, type ImageDraft, type TopicRecord } from './image.ts';
import type { InputReader } from './input-reader.ts';
import { MAX_BROKER_ID, MAX_BROKERS_PER_OPERATION } from './limits.ts';
import type { OperationContext } from './operation-handler.ts';
import { settingsKey } from './model.ts';
import { OFFSETS_TOPIC_KEY } from './offsets-topic/state.ts';
import { emptyOffsetsTopic } from './offsets-topic/state-operations.ts';
import { removeSettings } from './settings/settings-operations.ts';
import { eachTransaction } from './transactions/transaction-image.ts';

/** Result: null. */
export interface ResetMetadata {
  /** The brokers that stay registered. Default: all. */
  brokers?: readonly { brokerId: number }[];
  /** What exists afterwards, as the query `baseline` returns it. No client sees a state without it. */
  baseline?: MetadataBaseline;
}

export function resetMetadata(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const readId = (broker: InputReader): number => broker.integer('brokerId', 1, MAX_BROKER_ID);
  const kept = input.has('brokers') ? new Set(input.readers('brokers', MAX_BROKERS_PER_OPERATION).map(readId)) : null;
  const hasBaseline = has(draft.rules, 'resetBaseline') && input.has('baseline');
  const baseline = hasBaseline ? readBaseline(input.nested('baseline'), draft, context) : null;
  if (input.problem !== undefined) return malformed(input.problem);
  empty(draft, kept);
  baseline?.restore();
  return { value: null };
}

function empty(draft: ImageDraft, kept: ReadonlySet<number> | null): void {
  for (const { transactionalId } of [...eachTransaction(draft)]) draft.changedTransactions.set(transactionalId, null);
  const groups = listGroups(draft);
  for (const group of groups) removeGroup(draft, group);
  removeTopics(draft, [...eachTopicRecord(draft)]);
  for (const broker of listBrokers(draft)) if (kept?.has(broker.id) === false) removeBroker(draft, broker);
  removeSettings(draft, (resource) => settingsKey(resource) !== OFFSETS_TOPIC_KEY);
  emptyOffsetsTopic(draft, groups.length > 0);
}

/** Returns the removed topics sorted by name, since watchers must see the same order on every node. */
export function removeTopics(draft: ImageDraft, topics: readonly TopicRecord[]): TopicRecord[] {
  const sorted = [...topics].sort((one, other) => compareCodeUnits(one.info.name, other.info.name));
  for (const topic of sorted) {
    if (has(draft.rules, 'resetKeepsEpochs')) keepEpochs(draft, topic);
    removeTopic(draft, topic);
  }
  return sorted;
}

/**
 * Makes later partitions start above this topic's leader epochs. librdkafka ignores a partition whose epoch has fallen,
 * even in a new topic of the same name.
 */
function keepEpochs(draft: ImageDraft, topic: TopicRecord): void {
  for (const { leaderEpoch } of listPartitionsOf(topic)) draft.resetEpoch = Math.max(draft.resetEpoch, leaderEpoch);
}
