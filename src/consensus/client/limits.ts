/**
 * Every limit of the client. Full queues reject with `Overloaded`, and values that are too large with `TooLarge`. The
 * names contain the units.
 */
const MAX_IN_FLIGHT_OPERATIONS = 16_384;

export const clientLimits = {
  /** The encoded size of one operation, entry or request, without its envelope. */
  maxOperationBytes: 1024 * 1024,
  /** The payloads in one `propose` message. A larger operation is still sent, alone. */
  maxBatchBytes: 1024 * 1024,
  /**
   * This many unanswered batches are sent without a pause. The node works on one while the next is in flight. More
   * batches would only be smaller: with 256 clients, each write would then cost a third more.
   */
  maxUnpacedBatches: 2,
  /** A further batch is sent once the newest one is this old. */
  batchIntervalMs: 5,
  /** The unanswered batches to one node: of writes, and of reads for each consistency. */
  maxInFlightBatches: 128,
  /** Writes that were sent and not answered yet: the credit of the leading node. At the limit, nothing more is sent. */
  maxInFlightOperations: MAX_IN_FLIGHT_OPERATIONS,
  maxInFlightBytes: 8 * 1024 * 1024,
  /** Waiting writes of all stores, sent or not. */
  maxPendingOperations: 65_536,
  maxPendingBytes: 64 * 1024 * 1024,
  /** Reads in one message. */
  maxReadBatch: 16_384,
  /** Unanswered reads at one node, for each consistency. Those that have timed out count too. */
  maxInFlightReads: 32_768,
  /** Waiting reads, sent or not. Their requests have the same limits in bytes as writes. */
  maxPendingReads: 65_536,
  /**
   * How many writes of a session that ended as `OutcomeUnknown` keep their results, and for how many later answered
   * writes. An outage can end every write in flight that way, and each retry is such a later write. So the age
   * grows with their number: a few of them must not fill the replicated `MAX_RESULTS`, which all sessions share.
   */
  maxUnknownWrites: MAX_IN_FLIGHT_OPERATIONS,
  minUnknownAge: 10_000,
  maxUnknownAge: 2 * MAX_IN_FLIGHT_OPERATIONS,
  /** A new session replaces the old one before its sequence numbers exceed 32 bits. */
  maxSequence: 0x7fff_ffff,
  maxRequestIdBytes: 256,
  /** How late the end of a deadline may be noticed. */
  deadlineGranularityMs: 5,
  /** A refused read is repeated after this time, or as soon as any node's leadership changes. */
  readRetryMs: 10,
  /** The depth and number of values in one argument. Cycles exceed the depth. */
  maxArgumentDepth: 16,
} as const;
