/** APIs that change topics and partitions, their settings and their replicas. */
import { api } from '../api.ts';
import {
  bool,
  int16,
  int32,
  int8,
  list,
  listOrNull,
  numbers,
  numbersOrNull,
  tagged,
  string,
  stringOrNull,
  strings,
  stringsOrNull,
  uuid,
} from '../fields.ts';

export const createTopics = api(
  [19, 'CreateTopics'],
  { versions: '0-7', flexibleFrom: 5 },
  {
    topics: list({
      name: string(),
      numPartitions: int32(),
      replicationFactor: int16(),
      assignments: list({ partitionIndex: int32(), brokerIds: numbers('int32') }),
      configs: list({ name: string(), value: stringOrNull() }),
    }),
    timeoutMs: int32('0+', 60_000),
    validateOnly: bool('1+', false),
  },
  {
    throttleTimeMs: int32('2+', 0),
    topics: list({
      name: string(),
      topicId: uuid('7+'),
      errorCode: int16(),
      errorMessage: stringOrNull('1+'),
      topicConfigErrorCode: tagged(0, int16('5+')),
      numPartitions: int32('5+', -1),
      replicationFactor: int16('5+', -1),
      configs: listOrNull(
        {
          name: string(),
          value: stringOrNull(),
          readOnly: bool(),
          configSource: int8('5+', -1),
          isSensitive: bool(),
        },
        '5+',
      ),
    }),
  },
);

export const deleteTopics = api(
  [20, 'DeleteTopics'],
  { versions: '0-6', flexibleFrom: 4 },
  {
    topics: list({ name: stringOrNull(), topicId: uuid() }, '6+'),
    topicNames: strings('0-5'),
    timeoutMs: int32(),
  },
  {
    throttleTimeMs: int32('1+', 0),
    responses: list({
      name: stringOrNull(),
      topicId: uuid('6+'),
      errorCode: int16(),
      errorMessage: stringOrNull('5+'),
    }),
  },
);

export const createPartitions = api(
  [37, 'CreatePartitions'],
  { versions: '0-3', flexibleFrom: 2 },
  {
    topics: list({ name: string(), count: int32(), assignments: listOrNull({ brokerIds: numbers('int32') }) }),
    timeoutMs: int32(),
    validateOnly: bool(),
  },
  {
    throttleTimeMs: int32('0+', 0),
    results: list({ name: string(), errorCode: int16(), errorMessage: stringOrNull() }),
  },
);

export const describeConfigs = api(
  [32, 'DescribeConfigs'],
  { versions: '0-4', flexibleFrom: 4 },
  {
    resources: list({ resourceType: int8(), resourceName: string(), configurationKeys: stringsOrNull() }),
    includeSynonyms: bool('1+', false),
    includeDocumentation: bool('3+', false),
  },
  {
    throttleTimeMs: int32('0+', 0),
    results: list({
      errorCode: int16(),
      errorMessage: stringOrNull(),
      resourceType: int8(),
      resourceName: string(),
      configs: list({
        name: string(),
        value: stringOrNull(),
        readOnly: bool(),
        isDefault: bool('0', false),
        configSource: int8('1+', -1),
        isSensitive: bool(),
        synonyms: list({ name: string(), value: stringOrNull(), source: int8() }, '1+'),
        configType: int8('3+', 0),
        documentation: stringOrNull('3+'),
      }),
    }),
  },
);

/** The resources whose settings differ from the defaults. Version 0 lists only those for client metrics. */
export const listConfigResources = api(
  [74, 'ListConfigResources'],
  { versions: '0-1', flexibleFrom: 0 },
  { resourceTypes: numbers('int8', '1+') },
  {
    throttleTimeMs: int32('0+', 0),
    errorCode: int16(),
    configResources: list({ resourceName: string(), resourceType: int8('1+', 16) }),
  },
);

const altered = {
  throttleTimeMs: int32('0+', 0),
  responses: list({ errorCode: int16(), errorMessage: stringOrNull(), resourceType: int8(), resourceName: string() }),
};

export const alterConfigs = api(
  [33, 'AlterConfigs'],
  { versions: '0-2', flexibleFrom: 2 },
  {
    resources: list({
      resourceType: int8(),
      resourceName: string(),
      configs: list({ name: string(), value: stringOrNull() }),
    }),
    validateOnly: bool(),
  },
  altered,
);

export const incrementalAlterConfigs = api(
  [44, 'IncrementalAlterConfigs'],
  { versions: '0-1', flexibleFrom: 1 },
  {
    resources: list({
      resourceType: int8(),
      resourceName: string(),
      configs: list({ name: string(), configOperation: int8(), value: stringOrNull() }),
    }),
    validateOnly: bool(),
  },
  altered,
);

export const electLeaders = api(
  [43, 'ElectLeaders'],
  { versions: '0-2', flexibleFrom: 2 },
  {
    electionType: int8('1+', 0),
    topicPartitions: listOrNull({ topic: string(), partitions: numbers('int32') }),
    timeoutMs: int32('0+', 60_000),
  },
  {
    throttleTimeMs: int32('0+', 0),
    errorCode: int16('1+', 0),
    replicaElectionResults: list({
      topic: string(),
      partitionResult: list({ partitionId: int32(), errorCode: int16(), errorMessage: stringOrNull() }),
    }),
  },
);

export const alterPartitionReassignments = api(
  [45, 'AlterPartitionReassignments'],
  { versions: '0-1', flexibleFrom: 0 },
  {
    timeoutMs: int32('0+', 60_000),
    allowReplicationFactorChange: bool('1+', true),
    topics: list({
      name: string(),
      /** Null: cancels the reassignment in progress. */
      partitions: list({ partitionIndex: int32(), replicas: numbersOrNull() }),
    }),
  },
  {
    throttleTimeMs: int32('0+', 0),
    allowReplicationFactorChange: bool('1+', true),
    errorCode: int16(),
    errorMessage: stringOrNull(),
    responses: list({
      name: string(),
      partitions: list({ partitionIndex: int32(), errorCode: int16(), errorMessage: stringOrNull() }),
    }),
  },
);

export const listPartitionReassignments = api(
  [46, 'ListPartitionReassignments'],
  { versions: '0-0', flexibleFrom: 0 },
  { timeoutMs: int32('0+', 60_000), topics: listOrNull({ name: string(), partitionIndexes: numbers('int32') }) },
  {
    throttleTimeMs: int32('0+', 0),
    errorCode: int16(),
    errorMessage: stringOrNull(),
    topics: list({
      name: string(),
      partitions: list({
        partitionIndex: int32(),
        replicas: numbers('int32'),
        addingReplicas: numbers('int32'),
        removingReplicas: numbers('int32'),
      }),
    }),
  },
);
