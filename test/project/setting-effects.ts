/** What each topic setting does, for the table of the compatibility page. */
const AS_IN_KAFKA = 'as in Kafka';
const WHEN_STRICT = 'as in Kafka when strict; otherwise a finding';
const OF_FILES = 'not visible to clients: concerns only files';
const NO_ENCODER = 'none: blocks are stored uncompressed';
const DROPPED = 'none, as in Kafka 4';
const OF_TIERS = 'none, as in Kafka without tiered storage';

export const SETTING_EFFECTS: ReadonlyMap<string, string> = new Map([
  ['cleanup.policy', AS_IN_KAFKA],
  ['compression.gzip.level', 'as in Kafka when strict'],
  ['compression.lz4.level', NO_ENCODER],
  ['compression.type', 'as in Kafka when strict'],
  ['compression.zstd.level', NO_ENCODER],
  ['delete.retention.ms', AS_IN_KAFKA],
  ['errors.deadletterqueue.group.enable', AS_IN_KAFKA],
  ['file.delete.delay.ms', OF_FILES],
  ['flush.messages', AS_IN_KAFKA],
  ['flush.ms', 'syncs; checked twice a second'],
  ['follower.replication.throttled.replicas', AS_IN_KAFKA],
  ['index.interval.bytes', AS_IN_KAFKA],
  ['internal.segment.bytes', 'replaces `segment.bytes` where it is set, also when strict'],
  ['leader.replication.throttled.replicas', AS_IN_KAFKA],
  ['local.retention.bytes', OF_TIERS],
  ['local.retention.ms', OF_TIERS],
  ['max.compaction.lag.ms', AS_IN_KAFKA],
  ['max.decompressed.message.bytes', 'as in Kafka when strict'],
  ['max.message.bytes', AS_IN_KAFKA],
  ['message.downconversion.enable', DROPPED],
  ['message.format.version', DROPPED],
  ['message.timestamp.after.max.ms', WHEN_STRICT],
  ['message.timestamp.before.max.ms', WHEN_STRICT],
  ['message.timestamp.difference.max.ms', DROPPED],
  ['message.timestamp.type', AS_IN_KAFKA],
  ['min.cleanable.dirty.ratio', AS_IN_KAFKA],
  ['min.compaction.lag.ms', AS_IN_KAFKA],
  ['min.insync.replicas', AS_IN_KAFKA],
  ['preallocate', OF_FILES],
  ['remote.copy.lag.bytes', OF_TIERS],
  ['remote.copy.lag.ms', OF_TIERS],
  ['remote.log.copy.disable', OF_TIERS],
  ['remote.log.delete.on.disable', OF_TIERS],
  ['remote.storage.enable', 'none: there is no tiered storage'],
  ['retention.bytes', 'as in Kafka; 0 keeps the newest segment'],
  ['retention.ms', 'as in Kafka; old timestamps stay longer'],
  ['segment.bytes', 'as in Kafka; a larger batch is accepted unless strict'],
  ['segment.index.bytes', AS_IN_KAFKA],
  ['segment.jitter.ms', AS_IN_KAFKA],
  ['segment.ms', AS_IN_KAFKA],
  ['unclean.leader.election.enable', AS_IN_KAFKA],
]);
