/** All limits of the consensus core. Sizes are in payload bytes unless stated otherwise. */

/** The most nodes in one cluster. Each pair of them has a thread for its link. */
export const MAX_NODES = 9;
export const DEFAULT_NODES = 3;

export interface RaftLimits {
  /** Payload bytes in one AppendEntries. A single larger entry is still sent, alone. */
  readonly maxAppendBytes: number;
  /** Unacknowledged AppendEntries with entries, per follower. */
  readonly maxInflightAppends: number;
  /** Payload bytes in those messages. */
  readonly maxInflightBytes: number;
  readonly snapshotChunkBytes: number;
  /**
   * A follower whose state machine is stalled stops taking entries at this size. A snapshot brings it up to date later.
   */
  readonly maxUnappliedBytes: number;
  /** Entries kept before a snapshot's index, so that a follower slightly behind needs no snapshot. */
  readonly trailingEntries: number;
  /** Payloads kept before a snapshot's index. Older ones are dropped even if a follower still needs them. */
  readonly maxRetainedBytes: number;
  /** A learner this close to the leader's last entry may be promoted. */
  readonly promotionLagEntries: number;
  /**
   * The maximum number of reads that wait for a quorum round, including those that followers forward. Further reads are
   * refused.
   */
  readonly maxWaitingReads: number;
  /**
   * Groups of reads that a follower may have open at its leader at the same time. Further reads join the next group.
   */
  readonly maxForwardedReadGroups: number;
  /** After this many refused attempts, `electionSoon` gives way to the normal election time-out. */
  readonly maxElectionSoonAttempts: number;
}

export const defaultRaftLimits: RaftLimits = {
  maxAppendBytes: 256 * 1024,
  maxInflightAppends: 64,
  maxInflightBytes: 4 * 1024 * 1024,
  snapshotChunkBytes: 256 * 1024,
  maxUnappliedBytes: 16 * 1024 * 1024,
  trailingEntries: 10_000,
  maxRetainedBytes: 3 * 1024 * 1024,
  promotionLagEntries: 1_000,
  maxWaitingReads: 100_000,
  maxForwardedReadGroups: 16,
  maxElectionSoonAttempts: 6,
};
