/** The list of offsets that an open transaction will commit. `pending-commits.ts` applies them to the groups. */
import { partitionId } from '../model.ts';
import type { PendingOffsets, TransactionPartition } from './transaction.ts';

export function withPending(pending: readonly PendingOffsets[], added: PendingOffsets): readonly PendingOffsets[] {
  const before = pending.find(({ groupId }) => groupId === added.groupId)?.offsets ?? [];
  const replaced = new Set(added.offsets.map(idOf));
  const offsets = [...before.filter((each) => !replaced.has(idOf(each))), ...added.offsets];
  return [...pending.filter(({ groupId }) => groupId !== added.groupId), { groupId: added.groupId, offsets }];
}

export function idOf({ topic, partition }: TransactionPartition): string {
  return partitionId(topic, partition);
}
