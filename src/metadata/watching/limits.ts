/** The limits for watching and viewing, on both sides of the port between a metadata store and the host. */
export const watchLimits = {
  /**
   * The number of log indexes for which every metadata store keeps the changes. It exceeds the writes that a host may
   * have in flight (16,384), so a host that pauses briefly does not fall behind its own writes.
   */
  maxKeptChanges: 20_000,
  /** The number of records in all of them. The latest change is kept whatever its size. */
  maxKeptRecords: 200_000,
  /** Changes that the host keeps for all watches of one feed, which read at their own pace. */
  maxUnreadChanges: 10_000,
  maxUnreadRecords: 200_000,
  /** The credit of a subscription: messages that may be in flight or unhandled. */
  windowMessages: 16,
  /** The credit of a watch that is catching up. It receives no more than it reads. */
  catchUpWindowMessages: 1,
  /** The limit for one message of a feed. A change with more records is sent alone. */
  maxChangesPerMessage: 1_024,
  maxRecordsPerMessage: 4_096,
  /** The limit for one slice of an image, which takes its thread well under a millisecond. */
  maxRecordsPerSlice: 1_024,
} as const;
