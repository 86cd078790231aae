/**
 * The two operations of `cluster.age()`. Messages are aged after the metadata, so that the markers of aborted
 * transactions age too.
 */
import { has } from '../base/versions/rules.ts';
import { agesIn, agesKey, MAX_AGE_MS, withMark, type AgedMetadata, type AgeMark } from './ages.ts';
import { malformed, type OperationResult } from './operation-result.ts';
import { listGroups } from './groups/group-image.ts';
import { expireGroup } from './groups/retention.ts';
import { eachTopicRecord, findPartition, type ImageDraft, type TopicRecord } from './image.ts';
import type { InputReader } from './input-reader.ts';
import { MAX_LEADER_EPOCH, MAX_PARTITIONS_PER_TOPIC } from './limits.ts';
import {
  isOfOlderRules,
  messageAgesIn,
  storedAges,
  UNBOUNDED,
  withMessageMark,
  type MessageMark,
} from './message-ages.ts';
import type { PartitionInfo, ResourceSettings } from './model.ts';
import type { OperationContext, OperationHandler } from './operation-handler.ts';
import { findSettings, listSettings } from './settings/resource-settings.ts';
import { putSettings, removeSettings } from './settings/settings-operations.ts';
import { topicIdOf } from './topic-id.ts';
import { forgetExpiredIds } from './transactions/expiry.ts';
import { abortLateTransactions } from './transactions/transaction-handlers.ts';

export function ageMetadata(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationResult {
  const ms = input.integer('ms', 1, MAX_AGE_MS);
  if (input.problem !== undefined) return malformed(input.problem);
  const before = timestamp + 1;
  mark(draft, '', { before, ms });
  forgetExpiredIds(draft, timestamp);
  const transactionalIds = abortLateTransactions(draft, timestamp);
  for (const record of listGroups(draft)) expireGroup(draft, record, timestamp);
  return { value: { before, transactionalIds } satisfies AgedMetadata };
}

export function ageMessages(draft: ImageDraft, input: InputReader): OperationResult {
  const ms = input.integer('ms', 1, MAX_AGE_MS);
  const namesEpochs = has(draft.rules, 'agesOfEpochs');
  const readOptional = (topic: InputReader, name: string): number[] =>
    namesEpochs && topic.has(name) ? topic.integers(name, { from: 0, to: UNBOUNDED }, MAX_PARTITIONS_PER_TOPIC) : [];
  const topics = input.readers('topics', Infinity).map((topic) => ({
    topicId: topic.text('topicId', 'a string', () => true),
    ends: topic.integers('ends', { from: -1, to: UNBOUNDED }, MAX_PARTITIONS_PER_TOPIC),
    starts: readOptional(topic, 'starts'),
    leaderEpochs: readOptional(topic, 'leaderEpochs'),
  }));
  if (input.problem !== undefined) return malformed(input.problem);
  const records = recordsById(draft);
  removeSettings(draft, ({ kind, name }) => kind === 'age' && name !== '' && !records.has(name.split(':')[0] ?? ''));
  for (const { topicId, ends, starts, leaderEpochs } of topics) {
    const record = records.get(topicId);
    for (const [partition, end] of ends.entries()) {
      const info = record && findPartition(record, partition);
      if (info === undefined || end === 0) continue;
      const name = `${topicId}:${partition}`;
      const log = { end, start: starts[partition] ?? 0, leaderEpoch: leaderEpochs[partition] ?? epochOf(info) };
      if (namesEpochs) markMessages(draft, name, { info, log, ms });
      else mark(draft, name, olderMark(info, end, ms));
    }
  }
  return { value: null };
}

interface AgedPartition {
  readonly info: PartitionInfo;
  readonly log: { readonly start: number; readonly end: number; readonly leaderEpoch: number };
  readonly ms: number;
}

/**
 * Adds age marks to a topic's partitions. If a leader has not reported an end offset, the mark covers all earlier
 * leader epochs, since a leader elected in the meantime writes under a later epoch.
 */
function markMessages(draft: ImageDraft, name: string, { info, log, ms }: AgedPartition): void {
  const epoch = epochOf(info);
  const isCurrent = log.end > 0 && log.leaderEpoch === epoch;
  const added: MessageMark = isCurrent ? [log.end, epoch, ms] : [UNBOUNDED, epoch - Number(info.leader !== 0), ms];
  const known = messageAgesIn(findSettings(draft, agesKey(name)));
  putSettings(draft, storedAges(name, withMessageMark(known, added, isCurrent ? log.start : 0)));
}

function olderMark({ leader, leaderEpoch }: PartitionInfo, end: number, ms: number): AgeMark {
  return end > 0 ? { before: end, ms } : { before: leaderEpoch + Number(leader === 0), isEpoch: true, ms };
}

/**
 * Wraps broker registration. It binds the age marks of rules version 13 to their partitions' current leader epochs,
 * since by then all messages that the marks cover exist, and no others have been written.
 */
export function bindingOlderAges(register: OperationHandler): OperationHandler {
  return (draft, input, context) => {
    const bound = has(draft.rules, 'agesOfEpochs') ? bindOlderAges(draft) : [];
    const result = register(draft, input, context);
    if ('value' in result) for (const stored of bound) putSettings(draft, stored);
    return result;
  };
}

function bindOlderAges(draft: ImageDraft): ResourceSettings[] {
  const older = listSettings(draft).filter((each) => each.kind === 'age' && each.name !== '' && isOfOlderRules(each));
  if (older.length === 0) return [];
  const records = recordsById(draft);
  return older.map((stored) => {
    const [topicId = '', partition] = stored.name.split(':');
    const record = records.get(topicId);
    const info = record && findPartition(record, Number(partition));
    if (info === undefined) return storedAges(stored.name, []);
    const bind = ([before, lastEpoch, ms]: MessageMark): MessageMark => [
      before,
      Math.min(lastEpoch, epochOf(info)),
      ms,
    ];
    return storedAges(stored.name, messageAgesIn(stored).map(bind));
  });
}

function recordsById(draft: ImageDraft): Map<string, TopicRecord> {
  return new Map(Array.from(eachTopicRecord(draft), (record) => [topicIdOf(record.info), record]));
}

/** The leader epoch in the form that record batches carry. */
function epochOf({ leaderEpoch }: PartitionInfo): number {
  return leaderEpoch % (MAX_LEADER_EPOCH + 1);
}

function mark(draft: ImageDraft, name: string, added: AgeMark): void {
  putSettings(draft, withMark(agesIn(findSettings(draft, agesKey(name))), name, added));
}
