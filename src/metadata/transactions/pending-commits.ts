/**
 * The offsets of open transactions. Kafka writes them to the group's log at once, so their order among other commits
 * and deletions is that of TxnOffsetCommit, not that of the transaction's end. Rules before version 11 do not follow
 * this.
 */
import { has } from '../../base/versions/rules.ts';
import { findGroup, putGroup, putOffsets } from '../groups/group-image.ts';
import { emptyGroup } from '../groups/group-changes.ts';
import { findOffset, NO_OFFSETS, type CommittedOffset } from '../groups/offsets.ts';
import type { ImageDraft } from '../image.ts';
import { changeTransaction, listWithOffsets } from './transaction-image.ts';
import type { PendingOffsets, TransactionPartition } from './transaction.ts';
import { idOf } from './pending-offsets.ts';

/** Creates the group. The offsets are never dated before those that they replace, even if the clock has gone back. */
export function beginPending(draft: ImageDraft, added: PendingOffsets, timestamp: number): PendingOffsets {
  const { groupId } = added;
  const committed = findGroup(draft, groupId)?.offsets;
  if (committed === undefined) putGroup(draft, emptyGroup(groupId, timestamp));
  const offsets = added.offsets.map((each) => {
    return { ...each, committedAt: Math.max(timestamp, findOffset(committed ?? NO_OFFSETS, each)?.committedAt ?? 0) };
  });
  return { groupId, offsets };
}

/** Leaves out the offsets that a later commit has overtaken. */
export function commitNewest(draft: ImageDraft, { groupId, offsets }: PendingOffsets, timestamp: number): void {
  const record = findGroup(draft, groupId);
  const before = record?.offsets ?? NO_OFFSETS;
  const newest = offsets.filter((each) => (findOffset(before, each)?.committedAt ?? 0) <= each.committedAt);
  putOffsets(draft, record?.group ?? emptyGroup(groupId, timestamp), newest);
}

/**
 * Drops pending offsets when a group or some of its offsets are deleted. If `places` is null, drops all of the group's.
 */
export function dropPending(
  draft: ImageDraft,
  groupId: string,
  partitions: readonly TransactionPartition[] | null,
): void {
  if (!has(draft.rules, 'kafkaPendingOffsets')) return;
  const ids = new Set(partitions?.map(idOf));
  const stays = (offset: CommittedOffset): boolean => partitions !== null && !ids.has(idOf(offset));
  const isAffected = (each: PendingOffsets): boolean => each.groupId === groupId && !each.offsets.every(stays);
  for (const transaction of listWithOffsets(draft).filter(({ offsets }) => offsets.some(isAffected))) {
    changeTransaction(draft, transaction, ({ offsets }) => {
      for (const pending of offsets.filter(isAffected)) pending.offsets = pending.offsets.filter(stays);
    });
  }
}
