/** The operations on the stored state of share partitions. Types only. */

/** A leader first claims the partition, and then replaces its state. */
export interface ShareWrite {
  groupId: string;
  topic: string;
  topicId: string;
  partition: number;
  /** The leader epoch as Kafka clients see it. */
  leaderEpoch: number;
  /** The start offset. In a claim it counts only if the group has none yet. */
  offset: number;
  /** Increases with each of the broker's writes, since a write that timed out may still arrive after a later one. */
  sequence: number;
  /** The `claim` of the state that this write replaces. If absent, this write is a claim. */
  claim?: number;
  /** See `stored-deliveries.ts`. */
  runs?: string;
}

/**
 * `claim`: the sequence of the claim that took the state over. Null: the write is refused, since there is another
 * leader or a later write, the partition or the group is gone, or an administrator has changed the state since the
 * claim.
 */
export type ShareWritten = { readonly offset: number; readonly runs: string; readonly claim: number } | null;

export interface ShareStateOperationData {
  /** Result: a `ShareWritten` for each. */
  write_share_state: { writes: readonly ShareWrite[] };
  /**
   * Sets start offsets, and forgets all deliveries. An offset of -1 removes the state. Missing partitions are skipped,
   * and a missing group is created. Result: null. Errors: GroupNotFound for another type of group, GroupNotEmpty.
   */
  alter_share_offsets: { groupId: string; offsets: readonly { topic: string; partition: number; offset: number }[] };
}
