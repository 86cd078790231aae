/** The names of the public API. A test fails when one is added or removed, so that every such change is deliberate. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import * as conclave from '../../src/index.js';
import { readProjectFile } from '../support/repository.js';

const values = [
  'ClusterError',
  'assignRange',
  'assignUniform',
  'changedSettingsOf',
  'connectKafka',
  'connectStore',
  'createMetadataStateMachine',
  'defaultTopicConfig',
  'detectFormat',
  'dumpLog',
  'inspectSnapshot',
  'isAlive',
  'isInIsr',
  'isLeader',
  'isReplica',
  'kafkaSettingsOf',
  'migrateFromEtcd',
  'migrateToEtcd',
  'partitionId',
  'prometheusText',
  'readKafkaTopics',
  'readKcatMetadata',
  'readMetadata',
  'readReassignment',
  'recover',
  'repair',
  'restoreSnapshot',
  'saveSnapshot',
  'startCluster',
  'topicConfigOf',
  'upgradeRules',
  'writeKafkaTopics',
  'writeKcatMetadata',
  'writeReassignment',
];

const types = [
  'AddedBroker',
  'ApplyContext',
  'Assignment',
  'BalanceReport',
  'BrokerBalance',
  'BrokerChange',
  'BrokerCounts',
  'BrokerHandle',
  'BrokerHeartbeat',
  'BrokerInfo',
  'BrokerLinkHandle',
  'BrokerLinkStatus',
  'BrokerMetrics',
  'BrokerResources',
  'BrokerStatus',
  'BrowsePage',
  'BrowsedBroker',
  'BrowsedPartition',
  'BrowsedTopic',
  'CallOptions',
  'ClientMetrics',
  'ClientRequest',
  'Cluster',
  'ClusterEvent',
  'ClusterMetadata',
  'ClusterMetrics',
  'ClusterOptions',
  'ClusterReason',
  'ClusterStatus',
  'CommitOffsets',
  'CommittedOffset',
  'ConfigChange',
  'ConnectOptions',
  'ConnectedKafka',
  'ConnectedStore',
  'ConsumerGroup',
  'ConsumerHeartbeat',
  'ConsumerHeartbeatAnswer',
  'ConsumerMember',
  'ConsumersWait',
  'CopiedMessage',
  'DirectionReport',
  'DisturbedRequests',
  'DumpOptions',
  'DumpedDamage',
  'DumpedEntry',
  'ErrorCode',
  'EtcdHealth',
  'EtcdPlace',
  'EtcdReason',
  'EtcdRefusal',
  'EtcdStatus',
  'FileFormat',
  'Finding',
  'GroupApi',
  'GroupDescription',
  'GroupHeartbeat',
  'GroupListing',
  'GroupMemberDescription',
  'GroupOffset',
  'GroupOptions',
  'GroupPartition',
  'GroupProtocol',
  'GroupState',
  'GroupTopic',
  'GroupWait',
  'HealthProblem',
  'HeartbeatAnswer',
  'HistogramCounts',
  'JoinGroup',
  'JoinedGroup',
  'KafkaHelpers',
  'KafkaOptions',
  'KafkaSaslOptions',
  'KafkaTlsOptions',
  'KafkaTopicOptions',
  'KcatMetadata',
  'KcatPartition',
  'KcatTopic',
  'LeaveGroup',
  'LinkFaults',
  'LinkHandle',
  'LinkMetrics',
  'LinkStatus',
  'LogEntry',
  'LogLine',
  'LogSink',
  'LostEntries',
  'MessageOptions',
  'MetadataEvent',
  'MetadataHealth',
  'MetadataReason',
  'MetadataStore',
  'MetadataStoreMetrics',
  'MetadataView',
  'MigrateReport',
  'MigratedState',
  'MovedOffset',
  'NewBroker',
  'NewMessage',
  'NewPartition',
  'NewTopic',
  'NodeHandle',
  'NodeMetrics',
  'NodeStatus',
  'OffsetReset',
  'Operation',
  'PartitionChange',
  'PartitionCount',
  'PartitionInfo',
  'PartitionOffsets',
  'ProcessMetrics',
  'Query',
  'RackBalance',
  'RaftNodeMetrics',
  'ReadOptions',
  'Reassignment',
  'RecoverOptions',
  'RecoverReport',
  'RefusedOffset',
  'RepairReport',
  'RepairedNode',
  'RequestFault',
  'RequestRecord',
  'RequestedTopic',
  'RestoreOptions',
  'RestoreReport',
  'SaveReport',
  'SendOptions',
  'SnapshotInspection',
  'Spread',
  'StateMachine',
  'StoredMetadata',
  'Strategy',
  'SubscribedTopic',
  'Subscriber',
  'SyncGroup',
  'ThreadUsage',
  'TopicConfig',
  'TopicHandle',
  'TopicHelpers',
  'TopicInfo',
  'TopicMessage',
  'TopicPartitions',
  'TopicResult',
  'TracedMessage',
  'UpgradeReport',
  'ValidateOptions',
  'Wait',
  'WatchOptions',
  'WatchedChange',
];

/** The names in a module's export lists. The text is read, since types leave no trace at run time. */
function exportedNames(text: string): string[] {
  const lists = [...text.matchAll(/^export (?:type )?\{([^}]*)\}/gm)].flatMap((list) => (list[1] ?? '').split(','));
  const names = lists.map((name) =>
    name
      .trim()
      .replace(/^type /, '')
      .replace(/^.* as /, ''),
  );
  return names.filter((name) => name !== '').sort();
}

const api = suite('public api');

api('export lists are read whole', () => {
  const text = "export { a, type B } from './x.js';\nexport type {\n  C as D,\n} from './y.js';\n";
  assert.equal(exportedNames(text), ['B', 'D', 'a']);
});

api('exports these values', () => {
  assert.equal(Object.keys(conclave).sort(), values);
});

api('exports these types', () => {
  const names = exportedNames(readProjectFile('src/index.ts') ?? '');
  assert.equal(
    names.filter((name) => !values.includes(name)),
    types,
  );
});

api('is what the package name leads to', async () => {
  const byName = (await import(import.meta.resolve('conclave'))) as typeof conclave;
  assert.equal(Object.keys(byName).sort(), values);
});

api.run();
