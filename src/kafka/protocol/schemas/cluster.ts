/** APIs that describe the cluster to clients: versions, brokers, topics and leaders. */
import { api } from '../api.ts';
import {
  authorizedOperations,
  bool,
  int16,
  int32,
  int64,
  int8,
  list,
  listOrNull,
  numbers,
  numbersOrNull,
  structureOrNull,
  tagged,
  string,
  stringOrNull,
  uint16,
  uuid,
} from '../fields.ts';

export const apiVersions = api(
  [18, 'ApiVersions'],
  { versions: '0-5', flexibleFrom: 3 },
  {
    clientSoftwareName: string('3+', ''),
    clientSoftwareVersion: string('3+', ''),
    clusterId: stringOrNull('5+'),
    nodeId: int32('5+', -1),
  },
  {
    errorCode: int16(),
    apiKeys: list({ apiKey: int16(), minVersion: int16(), maxVersion: int16() }),
    throttleTimeMs: int32('1+', 0),
    supportedFeatures: tagged(0, list({ name: string(), minVersion: int16(), maxVersion: int16() }, '3+')),
    finalizedFeaturesEpoch: tagged(1, int64('3+', -1)),
    finalizedFeatures: tagged(2, list({ name: string(), maxVersionLevel: int16(), minVersionLevel: int16() }, '3+')),
    zkMigrationReady: tagged(3, bool('3+')),
  },
);

export const metadata = api(
  [3, 'Metadata'],
  { versions: '0-13', flexibleFrom: 9 },
  {
    /** Null, or an empty list in version 0: all topics. */
    topics: listOrNull({ topicId: uuid('10+'), name: stringOrNull() }),
    allowAutoTopicCreation: bool('4+', true),
    includeClusterAuthorizedOperations: bool('8-10', false),
    includeTopicAuthorizedOperations: bool('8+', false),
  },
  {
    throttleTimeMs: int32('3+', 0),
    brokers: list({ nodeId: int32(), host: string(), port: int32(), rack: stringOrNull('1+') }),
    clusterId: stringOrNull('2+'),
    controllerId: int32('1+', -1),
    topics: list({
      errorCode: int16(),
      name: stringOrNull(),
      topicId: uuid('10+'),
      isInternal: bool('1+', false),
      partitions: list({
        errorCode: int16(),
        partitionIndex: int32(),
        leaderId: int32(),
        leaderEpoch: int32('7+', -1),
        replicaNodes: numbers('int32'),
        isrNodes: numbers('int32'),
        offlineReplicas: numbers('int32', '5+'),
      }),
      topicAuthorizedOperations: authorizedOperations('8+'),
    }),
    clusterAuthorizedOperations: authorizedOperations('8-10'),
    errorCode: int16('13+', 0),
  },
);

const cursor = { topicName: string(), partitionIndex: int32() };

export const describeTopicPartitions = api(
  [75, 'DescribeTopicPartitions'],
  { versions: '0-0', flexibleFrom: 0 },
  /** No topics: all of them. The cursor is the first partition to describe. */
  { topics: list({ name: string() }), responsePartitionLimit: int32('0+', 2_000), cursor: structureOrNull(cursor) },
  {
    throttleTimeMs: int32('0+', 0),
    topics: list({
      errorCode: int16(),
      name: stringOrNull(),
      topicId: uuid(),
      isInternal: bool('0+', false),
      partitions: list({
        errorCode: int16(),
        partitionIndex: int32(),
        leaderId: int32(),
        leaderEpoch: int32('0+', -1),
        replicaNodes: numbers('int32'),
        isrNodes: numbers('int32'),
        eligibleLeaderReplicas: numbersOrNull(),
        lastKnownElr: numbersOrNull(),
        offlineReplicas: numbers('int32'),
      }),
      topicAuthorizedOperations: authorizedOperations('0+'),
    }),
    nextCursor: structureOrNull(cursor),
  },
);

export const describeCluster = api(
  [60, 'DescribeCluster'],
  { versions: '0-2', flexibleFrom: 0 },
  {
    includeClusterAuthorizedOperations: bool(),
    endpointType: int8('1+', 1),
    includeFencedBrokers: bool('2+', false),
  },
  {
    throttleTimeMs: int32('0+', 0),
    errorCode: int16(),
    errorMessage: stringOrNull(),
    endpointType: int8('1+', 1),
    clusterId: string(),
    controllerId: int32(),
    brokers: list({
      brokerId: int32(),
      host: string(),
      port: int32(),
      rack: stringOrNull(),
      isFenced: bool('2+', false),
    }),
    clusterAuthorizedOperations: authorizedOperations('0+'),
  },
);

export const describeLogDirs = api(
  [35, 'DescribeLogDirs'],
  { versions: '0-5', flexibleFrom: 2 },
  { topics: listOrNull({ topic: string(), partitions: numbers('int32') }) },
  {
    throttleTimeMs: int32('0+', 0),
    errorCode: int16('3+', 0),
    results: list({
      errorCode: int16(),
      logDir: string(),
      topics: list({
        name: string(),
        partitions: list({ partitionIndex: int32(), partitionSize: int64(), offsetLag: int64(), isFutureKey: bool() }),
      }),
      totalBytes: int64('4+', -1),
      usableBytes: int64('4+', -1),
      isCordoned: bool('5+', false),
    }),
  },
);

const quorumReplica = {
  replicaId: int32(),
  replicaDirectoryId: uuid('2+'),
  logEndOffset: int64(),
  lastFetchTimestamp: int64('1+', -1),
  lastCaughtUpTimestamp: int64('1+', -1),
};

export const describeQuorum = api(
  [55, 'DescribeQuorum'],
  { versions: '0-2', flexibleFrom: 0 },
  { topics: list({ topicName: string(), partitions: list({ partitionIndex: int32() }) }) },
  {
    errorCode: int16(),
    errorMessage: stringOrNull('2+'),
    topics: list({
      topicName: string(),
      partitions: list({
        partitionIndex: int32(),
        errorCode: int16(),
        errorMessage: stringOrNull('2+'),
        leaderId: int32(),
        leaderEpoch: int32(),
        highWatermark: int64(),
        currentVoters: list(quorumReplica),
        observers: list(quorumReplica),
      }),
    }),
    nodes: list({ nodeId: int32(), listeners: list({ name: string(), host: string(), port: uint16() }) }, '2+'),
  },
);
