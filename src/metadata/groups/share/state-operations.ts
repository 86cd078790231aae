/** The operations on the stored state of share partitions. Types only. */

/** A leader first claims the partition, and then replaces its state. */
export interface ShareWrite {
  groupId: string;
  topic: string;
  topicId: string;
  partition: number;
  /** As Kafka's clients see it. */
  leaderEpoch: number;
  /** The start offset. In a claim it counts only if the group has none yet. */
  offset: number;
  /** See `stored-deliveries.ts`. Absent: it is a claim. */
  metadata?: string;
}

/**
 * `isNew`: the state is not what this leader has written last. Null: the write is refused, since there is another leader,
 * the partition or the group is gone, or an administrator has changed the state since the claim.
 */
export type ShareWritten = { readonly offset: number; readonly metadata: string; readonly isNew: boolean } | null;

export interface ShareStateOperationData {
  /** Answer: a `ShareWritten` for each. */
  write_share_state: { writes: readonly ShareWrite[] };
  /**
   * Sets start offsets, and forgets all deliveries. An offset of -1 removes the state. Missing partitions are skipped,
   * and a missing group is created. Answer: null. GroupNotFound for another type of group, GroupNotEmpty.
   */
  alter_share_offsets: { groupId: string; offsets: readonly { topic: string; partition: number; offset: number }[] };
}
