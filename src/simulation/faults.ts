/**
 * The kinds of faults in a simulation, and how often each one had an effect. A partition that stopped no message does
 * not count.
 */

export const FAULT_KINDS = [
  'messageCut',
  'messageDropped',
  'messageDuplicated',
  'messageReordered',
  'messageDelayed',
  'partition',
  'isolation',
  'oneWayCut',
  'crash',
  'crashBeforeSend',
  'crashBeforeWrite',
  'crashBeforeSync',
  'crashAfterSync',
  'crashBeforeApply',
  'crashOfAll',
  'crashAtDiskCall',
  'crashInRecovery',
  'processEnd',
  'unsyncedLost',
  'pause',
  'slowDisk',
  'failedSync',
  'diskFull',
  'bitRot',
  'olderCopy',
  'refusedLog',
  'storeStall',
  'failedRestore',
  'spuriousCampaign',
  'leadershipTransfer',
  'membershipChange',
  'forcedSnapshot',
  'divergedReplica',
  'overwrittenHash',
  'clockJump',
  'eventLoopStall',
  'clientRetry',
  'messageOfOldLife',
  'messageOfOldIncarnation',
  'wipedDisk',
  'brokerKilled',
  'brokerKilledAtDiskCall',
  'brokerWiped',
  'brokerFilesDamaged',
  'brokerFilesOutdated',
  'allBrokersRestarted',
  'quietPartitions',
  'brokerEndUnheard',
  'brokerPaused',
  'brokerSlow',
  'brokerMetadataLate',
  'brokerMessageCut',
  'brokerMessageHeld',
  'quickElection',
  'quickMove',
  'uncleanElection',
  'topicCreatedAgain',
  'lostIsrAnswer',
] as const;

export type FaultKind = (typeof FAULT_KINDS)[number];
export type FaultCounts = Partial<Record<FaultKind, number>>;

export function countFault(counts: FaultCounts, kind: FaultKind, times = 1): void {
  counts[kind] = (counts[kind] ?? 0) + times;
}
