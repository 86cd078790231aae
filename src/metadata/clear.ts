/** The two operations of `cluster.clear()`. They do what a reset does, but keep what connected clients depend on. */
import { has } from '../base/versions/rules.ts';
import { malformed, type OperationResult } from './operation-result.ts';
import { readBaseline } from './baseline.ts';
import { refusePartition } from './groups/commit.ts';
import { findGroup, listGroups, putGroup, putOffsets, removeGroup } from './groups/group-image.ts';
import { readGroupId } from './groups/group-input.ts';
import { findOffset, type CommittedOffset } from './groups/offsets.ts';
import { removeOffsetsOfTopic } from './groups/retention.ts';
import { eachTopicRecord, type ImageDraft } from './image.ts';
import type { InputReader } from './input-reader.ts';
import { MAX_OFFSETS_PER_COMMIT } from './limits.ts';
import type { OperationContext } from './operation-handler.ts';
import { readTopicPartition } from './partitions/partition-operations.ts';
import { removeTopics } from './reset.ts';
import { removeSettings } from './settings/settings-operations.ts';
import { eachTransaction } from './transactions/transaction-image.ts';
import { decodeDeliveries, decodeRuns } from './groups/share/stored-deliveries.ts';
import { dropPending } from './transactions/pending-commits.ts';

export function clearMetadata(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const topics = readNames(input, 'topics');
  const groups = readNames(input, 'groups');
  const transactionalIds = readNames(input, 'transactionalIds');
  const renewed = readNames(input, 'renewedTopics');
  const baseline = input.has('baseline') ? readBaseline(input.nested('baseline'), draft, context) : null;
  if (input.problem !== undefined) return malformed(input.problem);
  for (const { transactionalId } of [...eachTransaction(draft)]) {
    if (!transactionalIds.has(transactionalId)) draft.changedTransactions.set(transactionalId, null);
  }
  for (const record of listGroups(draft)) {
    const { groupId, members } = record.group;
    if (members.length === 0 && !groups.has(groupId)) removeGroup(draft, record);
  }
  const removed = [...eachTopicRecord(draft)].filter(({ info: { name, numPartitions } }) => {
    const stays = topics.has(name) || baseline?.partitionCounts.get(name) === numPartitions;
    return !stays || renewed.has(name);
  });
  for (const { info } of removeTopics(draft, removed)) removeOffsetsOfTopic(draft, info, context);
  removeSettings(draft, ({ kind }) => kind !== 'offsetsTopic');
  baseline?.restore();
  return { value: null };
}

function readNames(input: InputReader, member: string): ReadonlySet<unknown> {
  const names = input.list(member, Infinity);
  for (const name of names) if (typeof name !== 'string') input.report(member, 'an array of strings', name);
  return new Set(names);
}

export function advanceOffsets(draft: ImageDraft, input: InputReader, context: OperationContext): OperationResult {
  const groupId = readGroupId(input);
  const restores = has(draft.rules, 'clearRestores');
  const given = input.readers('offsets', MAX_OFFSETS_PER_COMMIT).map((each) => ({
    ...readTopicPartition(each),
    offset: each.integer('offset', 0, Number.MAX_SAFE_INTEGER),
    former: restores && each.has('former') ? each.integer('former', 0, Number.MAX_SAFE_INTEGER) : null,
  }));
  if (input.problem !== undefined) return malformed(input.problem);
  const record = findGroup(draft, groupId);
  if (record === undefined) return { value: null };
  const { group, offsets } = record;
  const isShared = group.type === 'share';
  const moved = given.filter((each) => {
    const known = findOffset(offsets, each);
    const isBehind = known === undefined || (!isShared && known.offset < each.offset);
    const isBeyond = known?.offset === each.former && reachOf(known, isShared) > each.offset;
    return (isBehind || isBeyond) && refusePartition(draft, each) === undefined;
  });
  const committed = moved.map(({ former: _, ...each }) => ({ ...each, metadata: '', committedAt: context.timestamp }));
  // This counts as a change even if the offsets are the same, because stored logs must replay with the same result.
  if (committed.length > 0 && !putOffsets(draft, group, committed)) putGroup(draft, group);
  // Drop the pending transactional offsets, which would keep a joining member from reading its offsets.
  if (restores) dropPending(draft, groupId, given);
  return { value: null };
}

/** How far a group has read. A share group also stores which messages beyond its start offset have been delivered. */
function reachOf({ offset, metadata }: CommittedOffset, isShared: boolean): number {
  const runs = isShared ? decodeRuns(decodeDeliveries(metadata).runs) : [];
  return runs.reduce((reach, { length }) => reach + length, offset);
}
