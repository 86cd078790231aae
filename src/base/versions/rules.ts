/**
 * The versions of the rules by which operations change the metadata, like Kafka's `metadata.version`. The log is
 * replayed at each start, and on etcd by several processes. So an entry must always be applied under the rules that
 * were in force when it was first applied. To change a rule, add a version with a sentence, name the rule, and check
 * for it where it is applied:
 *
 *     if (has(draft.rules, 'topicIds')) …
 *
 * The same holds for new operations (`metadata/operation-rules.ts`) and new fields of operations: under earlier
 * versions, such operations fail with `UnknownOperation`, and such fields are ignored. The wording of errors is not a
 * rule, since digests exclude it.
 */
import { ClusterError } from '../errors/errors.ts';

/** What each version changed. The position in the list is the version's number. */
const VERSIONS = [
  'The rules before there were versions.',
  'A broker that is shutting down can be registered by its next incarnation at once.',
  'A new topic has an id.',
  'Consumer groups have static members, and members that bring their own id.',
  'A broker names its logs, so that one that has lost them leaves the ISRs; a leader names the epochs of its ISR.',
  'Offsets keep a leader epoch and can be deleted, leader epochs fit into 32 bits, and a recovery repeats none.',
  'Settings, replication factors, placement, unregistered brokers and offset commits follow Kafka 4.4.',
  'A topic can be created with the leader and the ISR of each partition; a report of an ISR has no epochs too many.',
  'Producers have transactions, and a consumer group can follow the consumer protocol of KIP-848.',
  'Brokers and clients have settings that change at run time, and groups with members change their protocol.',
  'A leader can name its successor, offsets may be negative, and a reset is one operation, after which members rejoin.',
  'Topics, settings, groups and transactions follow Kafka 4.4 in the cases that the comparison with it has found.',
  'A reset can restore a baseline.',
  'Clients can read `__consumer_offsets`, data can be aged, there are share groups and streams groups, and brokers and topics have more settings that take effect.',
  'A cluster can be cleared around the topics, groups and transactions of connected clients, and the ages of messages name their leader epochs.',
  'A clear gives topics the partitions of the baseline back, lowers offsets beyond the end, and drops those of open transactions.',
  'A clear ignores the order of settings and never moves the modification time of a topic back, and heartbeats return assignments sorted by topic id.',
  'A write to a broker, topic or partition can have a condition.',
  'The modification time of a topic grows with each change, and a reassignment waits only for the replicas that it adds, unless the list shrinks.',
  'The end of a transaction can name its number, so that a late one does not end the next transaction.',
] as const;

/** The version that introduced each rule. Those that begin with `kafka` replace an earlier rule with Kafka 4.4's. */
export const RULES = {
  firstOperations: 0,
  takeOverInShutdown: 1,
  topicIds: 2,
  staticMembers: 3,
  brokerLogs: 4,
  isrEpochs: 4,
  recoveryOperation: 5,
  offsetDeletion: 5,
  offsetLeaderEpochs: 5,
  shortLeaderEpochs: 5,
  kafkaTopicSettings: 6,
  kafkaReplicationFactors: 6,
  unregisterWithReplicas: 6,
  partialCommits: 6,
  missingPartitionErrors: 6,
  placementOnLogs: 6,
  reservedTopicName: 6,
  exactIsrEpochs: 7,
  givenPartitions: 7,
  transactions: 8,
  consumerProtocol: 8,
  resourceSettings: 9,
  mixedGroups: 9,
  resetOperation: 10,
  negativeOffsets: 10,
  leaderSuccessors: 10,
  memberClaims: 11,
  kafkaProtocolChanges: 11,
  kafkaGroupLimits: 11,
  commitCreatesGroup: 11,
  kafkaPendingOffsets: 11,
  offsetDeletionByGeneration: 11,
  lateCommits: 11,
  staticMembersFirst: 11,
  kafkaReconciliation: 11,
  kafkaStaticConsumers: 11,
  permittedTopics: 11,
  kafkaTopicPatterns: 11,
  dropAbandonedAssignments: 11,
  memberHosts: 11,
  keepLateStaticMembers: 11,
  resetKeepsEpochs: 11,
  coordinatorMoves: 11,
  userQuotas: 11,
  kafkaSettingValues: 11,
  firstLeaderEpoch: 11,
  kafkaProducerEpochs: 11,
  transactionGroups: 11,
  kafkaTransactionEnds: 11,
  kafkaTransactionLimits: 11,
  memberOperations: 11,
  resetBaseline: 12,
  ageing: 13,
  shareGroups: 13,
  streamsGroups: 13,
  offsetsTopic: 13,
  brokerSettings: 13,
  internalSegmentBytes: 13,
  clearing: 14,
  agesOfEpochs: 14,
  clearRestores: 15,
  configsByValue: 16,
  monotonicTopicTimes: 16,
  sortedAssignments: 16,
  conditionalWrites: 17,
  growingTopicTimes: 18,
  kafkaReassignmentEnds: 18,
  numberedTransactionEnds: 19,
} as const;

export type RuleName = keyof typeof RULES;

export function has(version: number, rule: RuleName): boolean {
  return version >= RULES[rule];
}

export const NEWEST_RULES = VERSIONS.length - 1;

/** What has changed since one version, up to the newest. */
export function rulesSince(version: number): string[] {
  return VERSIONS.slice(version + 1);
}

/** Throws `UnsupportedVersion` for newer rules. `where`: what was written under these rules. */
export function demandKnownRules(version: number, where: string): void {
  if (version <= NEWEST_RULES) return;
  const known = `this program knows versions up to ${NEWEST_RULES}`;
  throw new ClusterError(
    'UnsupportedVersion',
    `Cannot read ${where}: it needs version ${version} of the metadata rules, and ${known}. Use a newer version of Conclave.`,
    { version, newestKnown: NEWEST_RULES },
  );
}
