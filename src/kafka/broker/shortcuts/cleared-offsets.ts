/**
 * Up to which offset `cluster.clear()` has deleted the messages of each partition. A consumer that was behind skips
 * that gap without an error. Messages that anything else deletes afterwards are out of range, as in Kafka.
 */
import type { PartitionKey } from '../log/partition-state.ts';
import type { Replica } from '../replication/replica.ts';

export interface ClearedOffsets {
  readonly ends: ReadonlyMap<PartitionKey, number>;
  /** The groups that survived the clear. Their members may still commit positions from before it. */
  readonly groups: ReadonlySet<string>;
  /** The ids of the transactional producers that survived the clear. */
  readonly producers: ReadonlySet<number>;
}

export const NOTHING_CLEARED: ClearedOffsets = { ends: new Map(), groups: new Set(), producers: new Set() };

/** The offset from which a consumer at this position gets messages. */
export function skipCleared({ ends }: ClearedOffsets, { log, state }: Replica, offset: number): number {
  const isInGap = offset >= 0 && offset < log.startOffset && log.startOffset <= (ends.get(state.key) ?? 0);
  return isInGap ? log.startOffset : offset;
}

/**
 * Raises a committed offset past cleared messages. Some clients compare it with the log start offset themselves, and
 * would jump to the end.
 */
export function raiseCommitted(cleared: ClearedOffsets, groupId: string, key: PartitionKey, offset: number): number {
  return offset >= 0 && cleared.groups.has(groupId) ? Math.max(offset, cleared.ends.get(key) ?? 0) : offset;
}
