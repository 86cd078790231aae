/** Every limit of a transport link and of a raft-node's end of it. */
export const LinkLimits = {
  /**
   * The first pause after a failed attempt to connect. Each further pause is longer by `backOffFactor`, up to the
   * maximum.
   */
  initialBackOffMs: 10,
  maxBackOffMs: 1_000,
  backOffFactor: 2,
  /**
   * Up to this fraction of a pause is subtracted at random. It is small, so that pauses still grow strictly up to the
   * maximum.
   */
  backOffJitter: 0.25,
  /** An attempt fails if an end sends no hello within this time. */
  handshakeTimeoutMs: 1_000,

  /** Credits are returned for this many frames at a time, since a message for each would double the traffic. */
  creditBatchFrames: 16,
  /** Frames that a node may have posted and its link has not taken yet. */
  maxUntakenFrames: 256,
  /** Frames that a link may have posted and the node has not taken yet. The queue of a port has no limit of its own. */
  maxUncreditedFrames: 64,

  /**
   * Messages that one direction holds while it is delayed, broken or out of credit. Beyond this the oldest is dropped,
   * and Raft sends it again.
   */
  maxQueuedMessages: 4_096,
  maxQueuedBytes: 16 * 1024 * 1024,
  /** A backlog is passed on in frames of at most this many messages. */
  maxMessagesPerFrame: 256,

  /** A leader is busy after this many turns that have sent something, each within `spareDelayMs` of the one before. */
  busyAfterTurns: 32,
  /** How long, and up to which size, a busy leader collects the messages for followers that a commit does not need. */
  spareDelayMs: 20,
  maxSpareBytes: 256 * 1024,

  /** The longest time that a reordered message, or the second copy of a duplicated one, is held back. */
  maxHoldBackMs: 20,
} as const;
