/** APIs for the groups of Kafka Streams (KIP-1071). */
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
  string,
  stringOrNull,
  strings,
  structure,
  structureOrNull,
  uint16,
} from '../fields.ts';

const keyValue = { key: string(), value: string() };
const endpoint = { host: string(), port: uint16() };
const taskIds = { subtopologyId: string(), partitions: numbers('int32') };
const taskOffset = { subtopologyId: string(), partition: int32(), offset: int64() };
const topicInfo = { name: string(), partitions: int32(), replicationFactor: int16(), topicConfigs: list(keyValue) };
const topicPartitions = { topic: string(), partitions: numbers('int32') };
const tasksOrNull = {
  activeTasks: listOrNull(taskIds),
  standbyTasks: listOrNull(taskIds),
  warmupTasks: listOrNull(taskIds),
};

const statusOrNull = listOrNull({ statusCode: int8(), statusDetail: string() });
/** Even an error response has an array here. */
const status: typeof statusOrNull = { ...statusOrNull, absent: [] };

/** Member epochs are those of ConsumerGroupHeartbeat. Null and -1 stand for what has not changed. */
export const streamsGroupHeartbeat = api(
  [88, 'StreamsGroupHeartbeat'],
  { versions: '0-1', flexibleFrom: 0 },
  {
    groupId: string(),
    memberId: string(),
    memberEpoch: int32(),
    endpointInformationEpoch: int32('0+', 0),
    instanceId: stringOrNull(),
    rackId: stringOrNull(),
    rebalanceTimeoutMs: int32('0+', -1),
    topology: structureOrNull({
      epoch: int32(),
      subtopologies: list({
        subtopologyId: string(),
        sourceTopics: strings(),
        sourceTopicRegex: strings(),
        stateChangelogTopics: list(topicInfo),
        repartitionSinkTopics: strings(),
        repartitionSourceTopics: list(topicInfo),
        /** The numbers in these groups are indexes into the topic lists above. */
        copartitionGroups: list({
          sourceTopics: numbers('int16'),
          sourceTopicRegex: numbers('int16'),
          repartitionSourceTopics: numbers('int16'),
        }),
      }),
    }),
    ...tasksOrNull,
    processId: stringOrNull(),
    userEndpoint: structureOrNull(endpoint),
    clientTags: listOrNull(keyValue),
    taskOffsets: listOrNull(taskOffset),
    taskEndOffsets: listOrNull(taskOffset),
    shutdownApplication: bool('0+', false),
  },
  {
    throttleTimeMs: int32('0+', 0),
    errorCode: int16(),
    errorMessage: stringOrNull(),
    memberId: string('0+', ''),
    memberEpoch: int32('0+', 0),
    heartbeatIntervalMs: int32('0+', 0),
    acceptableRecoveryLagLegacy: int32('0', 0),
    taskOffsetIntervalMs: int32('0+', 0),
    acceptableRecoveryLag: int64('1+', -1),
    status,
    ...tasksOrNull,
    topologyDescriptionRequired: bool('1+', false),
    endpointInformationEpoch: int32('0+', 0),
    partitionsByUserEndpoint: listOrNull({
      userEndpoint: structure(endpoint),
      activePartitions: list(topicPartitions),
      standbyPartitions: list(topicPartitions),
    }),
  },
);

const node = {
  name: string(),
  nodeType: int8(),
  sourceTopics: strings(),
  sinkTopic: stringOrNull(),
  stores: strings(),
  successors: strings(),
};
const topologyDescription = {
  subtopologies: list({ subtopologyId: string(), nodes: list(node) }),
  globalStores: list({ source: structure(node), processor: structure(node) }),
};
const assignment = { activeTasks: list(taskIds), standbyTasks: list(taskIds), warmupTasks: list(taskIds) };

export const streamsGroupDescribe = api(
  [89, 'StreamsGroupDescribe'],
  { versions: '0-1', flexibleFrom: 0 },
  { groupIds: strings(), includeAuthorizedOperations: bool(), includeTopologyDescription: bool('1+', false) },
  {
    throttleTimeMs: int32('0+', 0),
    groups: list({
      errorCode: int16(),
      errorMessage: stringOrNull(),
      groupId: string(),
      groupState: string('0+', ''),
      groupEpoch: int32('0+', 0),
      assignmentEpoch: int32('0+', 0),
      topology: structureOrNull({
        epoch: int32(),
        subtopologies: listOrNull({
          subtopologyId: string(),
          sourceTopics: strings(),
          repartitionSinkTopics: strings(),
          stateChangelogTopics: list(topicInfo),
          repartitionSourceTopics: list(topicInfo),
        }),
      }),
      members: list({
        memberId: string(),
        memberEpoch: int32(),
        instanceId: stringOrNull(),
        rackId: stringOrNull(),
        clientId: string(),
        clientHost: string(),
        topologyEpoch: int32(),
        processId: string(),
        userEndpoint: structureOrNull(endpoint),
        clientTags: list(keyValue),
        taskOffsets: list(taskOffset),
        taskEndOffsets: list(taskOffset),
        assignment: structure(assignment),
        targetAssignment: structure(assignment),
        isClassic: bool('0+', false),
      }),
      authorizedOperations: authorizedOperations('0+'),
      topologyDescription: structureOrNull(topologyDescription, '1+'),
      topologyDescriptionStatus: int8('1+', 0),
      assignorName: stringOrNull('1+'),
    }),
  },
);

export const streamsGroupTopologyDescriptionUpdate = api(
  [93, 'StreamsGroupTopologyDescriptionUpdate'],
  { versions: '0', flexibleFrom: 0 },
  {
    groupId: string(),
    memberId: string(),
    topologyEpoch: int32(),
    topologyDescription: structure(topologyDescription),
  },
  { throttleTimeMs: int32('0+', 0), errorCode: int16(), errorMessage: stringOrNull() },
);
