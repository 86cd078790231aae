/**
 * The rules that differ between the releases of Apache Kafka, apart from their APIs. They come from the releases'
 * sources and jars, and the comparison checks them on 2.8, 3.6 and 4.4.
 */

/** The first release with each rule. */
export const CHANGES = {
  /** A batch's error message lists the first invalid records. */
  listsRecordErrors: '3.2',
  /**
   * KRaft checks topics and their settings, with other messages than a broker with ZooKeeper. Version 0 of OffsetCommit
   * and OffsetFetch is gone.
   */
  kraft: '3.3',
  /** The message about a missing key has no full stop. */
  recordErrorsWithoutStop: '3.5',
  /** ListOffsets refuses a special time that its version does not have. */
  checksSpecialTimes: '3.9',
  /** Groups have settings, and DescribeGroups shows the assignments of a group that rebalances. */
  newCoordinator: '4.0',
  /** The last message of a SCRAM login must have exactly the broker's nonce. */
  checksScramNonce: '4.0',
  /** A request that creates too many partitions fails as a whole. */
  limitsNewPartitions: '4.0',
  /** The message about an unreachable replication factor mentions cordoned folders. */
  cordonedFolders: '4.3',
  /** `min.insync.replicas` has one value for all brokers. */
  eligibleLeaders: '4.1',
  /** `segment.bytes` is at least 1 MiB. */
  largeSegments: '4.1',
} as const;

export interface SettingChanges {
  /** The first release with the setting, and the first without it. */
  readonly added?: string;
  readonly removed?: string;
  /** `4.0=1`: the default was 1 before release 4.0. The first step that applies counts. */
  readonly defaultBefore?: string;
}

/** The topic settings that differ between releases. All releases have the others, with the same defaults. */
export const SETTING_CHANGES: Readonly<Partial<Record<string, SettingChanges>>> = {
  'max.compaction.lag.ms': { added: '2.3' },
  'local.retention.bytes': { added: '3.0' },
  'local.retention.ms': { added: '3.0' },
  'remote.storage.enable': { added: '3.0' },
  'message.timestamp.before.max.ms': { added: '3.6' },
  'message.timestamp.after.max.ms': { added: '3.6', defaultBefore: '4.0=9223372036854775807' },
  'compression.gzip.level': { added: '3.8' },
  'compression.lz4.level': { added: '3.8' },
  'compression.zstd.level': { added: '3.8' },
  'remote.log.copy.disable': { added: '3.9' },
  'remote.log.delete.on.disable': { added: '3.9' },
  'message.downconversion.enable': { removed: '4.0' },
  'message.timestamp.difference.max.ms': { removed: '4.0' },
  'message.format.version': {
    removed: '4.0',
    defaultBefore:
      '2.1=2.0-IV1 2.2=2.1-IV2 2.3=2.2-IV1 2.4=2.3-IV1 2.5=2.4-IV1 2.6=2.5-IV0 2.7=2.6-IV0 2.8=2.7-IV2 3.0=2.8-IV1',
  },
  'internal.segment.bytes': { added: '4.1' },
  'errors.deadletterqueue.group.enable': { added: '4.4' },
  'max.decompressed.message.bytes': { added: '4.4' },
  'remote.copy.lag.bytes': { added: '4.4' },
  'remote.copy.lag.ms': { added: '4.4' },
};
