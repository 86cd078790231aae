/** The two operations of `cluster.age()`. Messages come second, so that the markers of aborted transactions age too. */
import { agesIn, agesKey, MAX_AGE_MS, withMark, type AgedMetadata, type AgeMark } from './ages.js';
import { malformed, type OperationAnswer } from './answer.js';
import { listGroups } from './groups/group-image.js';
import { expireGroup } from './groups/retention.js';
import { eachTopicRecord, findPartition, type ImageDraft } from './image.js';
import type { InputReader } from './input-reader.js';
import { MAX_PARTITIONS_PER_TOPIC } from './limits.js';
import type { OperationContext } from './operation-handler.js';
import { findSettings, putSettings, removeSettings } from './settings/resource-settings.js';
import { topicIdOf } from './topic-id.js';
import { forgetExpiredIds } from './transactions/expiry.js';
import { abortLateTransactions } from './transactions/transaction-handlers.js';

export function ageMetadata(draft: ImageDraft, input: InputReader, { timestamp }: OperationContext): OperationAnswer {
  const ms = input.integer('ms', 1, MAX_AGE_MS);
  if (input.problem !== undefined) return malformed(input.problem);
  const before = timestamp + 1;
  mark(draft, '', { before, ms });
  forgetExpiredIds(draft, timestamp);
  const transactionalIds = abortLateTransactions(draft, timestamp);
  for (const record of listGroups(draft)) expireGroup(draft, record, timestamp);
  return { value: { before, transactionalIds } satisfies AgedMetadata };
}

export function ageMessages(draft: ImageDraft, input: InputReader): OperationAnswer {
  const ms = input.integer('ms', 1, MAX_AGE_MS);
  const topics = input.readers('topics', Infinity).map((topic) => ({
    topicId: topic.text('topicId', 'a text', () => true),
    ends: topic.integers('ends', { from: -1, to: Number.MAX_SAFE_INTEGER }, MAX_PARTITIONS_PER_TOPIC),
  }));
  if (input.problem !== undefined) return malformed(input.problem);
  const records = new Map(Array.from(eachTopicRecord(draft), (record) => [topicIdOf(record.info), record]));
  removeSettings(draft, ({ kind, name }) => kind === 'age' && name !== '' && !records.has(name.split(':')[0] ?? ''));
  for (const { topicId, ends } of topics) {
    const record = records.get(topicId);
    for (const [partition, end] of ends.entries()) {
      const info = record && findPartition(record, partition);
      if (info === undefined || end === 0) continue;
      // A leader that was elected meanwhile has an epoch of its own.
      const before =
        end > 0 ? { before: end } : { before: info.leaderEpoch + Number(info.leader === 0), isEpoch: true as const };
      mark(draft, `${topicId}:${partition}`, { ...before, ms });
    }
  }
  return { value: null };
}

function mark(draft: ImageDraft, name: string, added: AgeMark): void {
  putSettings(draft, withMark(agesIn(findSettings(draft, agesKey(name))), name, added));
}
