/** What a report advises. Each comment names what the record must show first. */
export const REMEDIES = {
  /** A message was lost, and its write had `acks=0` or `acks=1`. */
  useAcks: 'Write with acks=all, and let the producer retry each write that fails.',
  /** A write failed, its message is missing, and the client went on. */
  checkWrites:
    'Check the result of every write. When one has failed, send it again or stop, and do not commit the input that led to it.',
  /** The same for a transaction. */
  rewind:
    'When the commit of a transaction fails, abort, or create a new producer if it is fenced. Then go back to the committed offsets and do the work again.',
  /** Output is missing, and its client has committed all its input. */
  commitLater:
    'Commit a message only once its work is done and its output is acknowledged. With automatic commits, store its offset only then.',
  /** A write without idempotence was overtaken by one that was in flight together with it. */
  keepOrder: 'Keep the order with idempotence, or with one request in flight.',
  /** A write was overtaken by one that was sent after its refusal. */
  stopAtFailure: 'When a write fails, hold back the later messages of its partition until it has succeeded.',
  /** A write without a response was stored twice, and had no producer id. */
  beIdempotent:
    'Make the producer idempotent (enable.idempotence=true, or idempotent: true in kafkajs), and leave retries to it.',
  /** The same with a producer id, in one partition. */
  leaveRetries: 'Leave retries to the idempotent producer instead of sending again yourself.',
  /** The same in two partitions. */
  giveKeys:
    'Give each message a key: without one, the client repeats it in another partition, where idempotence cannot help.',
  /** A transaction was repeated after the response to its commit was lost. */
  commitAgain:
    'A commit that fails or times out may have taken effect. Call commit again instead of repeating the work, or go on from the committed offsets.',
  /** Transactions were repeated, and their offsets named no member. */
  nameMember: "Send the offsets of a transaction with the consumer's current group metadata, to fence zombies.",
  /** Messages were delivered again, and no transaction committed offsets. */
  expectAgain:
    'Messages can be delivered again, so make the work idempotent, or write the output and the offsets in one transaction.',
  /** The same in a share group, which has no offsets that a transaction could take. */
  expectShared:
    'A share group can deliver a message again until its acceptance is confirmed, so make the work idempotent.',
  /** A commit or an acceptance failed, and the group then had no member. */
  keepPolling: 'If that failure has ended the consumer, keep polling instead: the group delivers the messages again.',
  /** A group without a valid offset began at the end of a partition. */
  beginAtStart: 'Set auto.offset.reset=earliest, or fromBeginning: true in kafkajs.',
  /** A client got `OFFSET_OUT_OF_RANGE`, and no message afterwards. */
  handleRange: 'Set auto.offset.reset=earliest, or handle OFFSET_OUT_OF_RANGE by going on from the oldest message.',
  /** A tombstone was delivered, and nothing was committed past it. */
  expectNull: 'Treat a message whose value is null as the deletion of its key, also of a key that you have never seen.',
} as const;
