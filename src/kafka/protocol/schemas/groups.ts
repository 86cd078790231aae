/** APIs for consumer groups: coordinators, members and offsets. */
import { api } from '../api.ts';
import {
  authorizedOperations,
  bool,
  bytes,
  int16,
  int32,
  int64,
  int8,
  list,
  listOrNull,
  numbers,
  structure,
  structureOrNull,
  string,
  stringOrNull,
  strings,
  stringsOrNull,
  uuid,
} from '../fields.ts';

export const findCoordinator = api(
  [10, 'FindCoordinator'],
  { versions: '0-6', flexibleFrom: 3 },
  { key: string('0-3'), keyType: int8('1+', 0), coordinatorKeys: strings('4+') },
  {
    throttleTimeMs: int32('1+', 0),
    errorCode: int16('0-3', 0),
    errorMessage: stringOrNull('1-3'),
    nodeId: int32('0-3', -1),
    host: string('0-3', ''),
    port: int32('0-3', -1),
    coordinators: list(
      {
        key: string(),
        nodeId: int32(),
        host: string(),
        port: int32(),
        errorCode: int16(),
        errorMessage: stringOrNull(),
      },
      '4+',
    ),
  },
);

export const joinGroup = api(
  [11, 'JoinGroup'],
  { versions: '0-9', flexibleFrom: 6 },
  {
    groupId: string(),
    sessionTimeoutMs: int32(),
    rebalanceTimeoutMs: int32('1+', -1),
    memberId: string(),
    groupInstanceId: stringOrNull('5+'),
    protocolType: string(),
    protocols: list({ name: string(), metadata: bytes() }),
    reason: stringOrNull('8+'),
  },
  {
    throttleTimeMs: int32('2+', 0),
    errorCode: int16(),
    generationId: int32('0+', -1),
    protocolType: stringOrNull('7+'),
    protocolName: stringOrNull(),
    leader: string('0+', ''),
    skipAssignment: bool('9+', false),
    memberId: string('0+', ''),
    members: list({ memberId: string(), groupInstanceId: stringOrNull('5+'), metadata: bytes() }),
  },
);

export const heartbeat = api(
  [12, 'Heartbeat'],
  { versions: '0-4', flexibleFrom: 4 },
  { groupId: string(), generationId: int32(), memberId: string(), groupInstanceId: stringOrNull('3+') },
  { throttleTimeMs: int32('1+', 0), errorCode: int16() },
);

export const leaveGroup = api(
  [13, 'LeaveGroup'],
  { versions: '0-5', flexibleFrom: 4 },
  {
    groupId: string(),
    memberId: string('0-2'),
    members: list({ memberId: string(), groupInstanceId: stringOrNull(), reason: stringOrNull('5+') }, '3+'),
  },
  {
    throttleTimeMs: int32('1+', 0),
    errorCode: int16(),
    members: list({ memberId: string(), groupInstanceId: stringOrNull(), errorCode: int16() }, '3+'),
  },
);

export const syncGroup = api(
  [14, 'SyncGroup'],
  { versions: '0-5', flexibleFrom: 4 },
  {
    groupId: string(),
    generationId: int32(),
    memberId: string(),
    groupInstanceId: stringOrNull('3+'),
    protocolType: stringOrNull('5+'),
    protocolName: stringOrNull('5+'),
    assignments: list({ memberId: string(), assignment: bytes() }),
  },
  {
    throttleTimeMs: int32('1+', 0),
    errorCode: int16(),
    protocolType: stringOrNull('5+'),
    protocolName: stringOrNull('5+'),
    assignment: bytes('0+', new Uint8Array(0)),
  },
);

export const offsetCommit = api(
  [8, 'OffsetCommit'],
  { versions: '0-10', flexibleFrom: 8 },
  {
    groupId: string(),
    generationIdOrMemberEpoch: int32('1+', -1),
    memberId: string('1+', ''),
    groupInstanceId: stringOrNull('7+'),
    retentionTimeMs: int64('2-4', -1),
    topics: list({
      name: string('0-9'),
      topicId: uuid('10+'),
      partitions: list({
        partitionIndex: int32(),
        committedOffset: int64(),
        committedLeaderEpoch: int32('6+', -1),
        commitTimestamp: int64('1', -1),
        committedMetadata: stringOrNull(),
      }),
    }),
  },
  {
    throttleTimeMs: int32('3+', 0),
    topics: list({
      name: string('0-9'),
      topicId: uuid('10+'),
      partitions: list({ partitionIndex: int32(), errorCode: int16() }),
    }),
  },
);

const committed = {
  partitionIndex: int32(),
  committedOffset: int64(),
  committedLeaderEpoch: int32('5+', -1),
  metadata: stringOrNull(),
  errorCode: int16(),
};

export const offsetFetch = api(
  [9, 'OffsetFetch'],
  { versions: '0-10', flexibleFrom: 6 },
  {
    groupId: string('0-7'),
    /** Null: all committed offsets. */
    topics: listOrNull({ name: string(), partitionIndexes: numbers('int32') }, '0-7'),
    groups: list(
      {
        groupId: string(),
        memberId: stringOrNull('9+'),
        memberEpoch: int32('9+', -1),
        topics: listOrNull({ name: string('0-9'), topicId: uuid('10+'), partitionIndexes: numbers('int32') }),
      },
      '8+',
    ),
    requireStable: bool('7+', false),
  },
  {
    throttleTimeMs: int32('3+', 0),
    topics: list({ name: string(), partitions: list(committed) }, '0-7'),
    errorCode: int16('2-7', 0),
    groups: list(
      {
        groupId: string(),
        topics: list({ name: string('0-9'), topicId: uuid('10+'), partitions: list(committed) }),
        errorCode: int16(),
      },
      '8+',
    ),
  },
);

export const offsetDelete = api(
  [47, 'OffsetDelete'],
  { versions: '0-0', flexibleFrom: Number.POSITIVE_INFINITY },
  { groupId: string(), topics: list({ name: string(), partitions: list({ partitionIndex: int32() }) }) },
  {
    errorCode: int16(),
    throttleTimeMs: int32('0+', 0),
    topics: list({ name: string(), partitions: list({ partitionIndex: int32(), errorCode: int16() }) }),
  },
);

export const describeGroups = api(
  [15, 'DescribeGroups'],
  { versions: '0-6', flexibleFrom: 5 },
  { groups: strings(), includeAuthorizedOperations: bool('3+', false) },
  {
    throttleTimeMs: int32('1+', 0),
    groups: list({
      errorCode: int16(),
      errorMessage: stringOrNull('6+'),
      groupId: string(),
      groupState: string(),
      protocolType: string(),
      protocolData: string(),
      members: list({
        memberId: string(),
        groupInstanceId: stringOrNull('4+'),
        clientId: string(),
        clientHost: string(),
        memberMetadata: bytes(),
        memberAssignment: bytes(),
      }),
      authorizedOperations: authorizedOperations('3+'),
    }),
  },
);

export const listGroups = api(
  [16, 'ListGroups'],
  { versions: '0-5', flexibleFrom: 3 },
  { statesFilter: strings('4+'), typesFilter: strings('5+') },
  {
    throttleTimeMs: int32('1+', 0),
    errorCode: int16(),
    groups: list({ groupId: string(), protocolType: string(), groupState: string('4+'), groupType: string('5+') }),
  },
);

export const deleteGroups = api(
  [42, 'DeleteGroups'],
  { versions: '0-3', flexibleFrom: 2 },
  { groupsNames: strings() },
  {
    throttleTimeMs: int32('0+', 0),
    results: list({ groupId: string(), errorCode: int16(), errorMessage: stringOrNull('3+') }),
  },
);

/** Member epochs: 0 to join, -1 to leave, -2 if a static member leaves temporarily. */
export const consumerGroupHeartbeat = api(
  [68, 'ConsumerGroupHeartbeat'],
  { versions: '0-1', flexibleFrom: 0 },
  {
    groupId: string(),
    memberId: string(),
    memberEpoch: int32(),
    /** From here on, null and -1 stand for what has not changed since the last heartbeat. */
    instanceId: stringOrNull(),
    rackId: stringOrNull(),
    rebalanceTimeoutMs: int32('0+', -1),
    subscribedTopicNames: stringsOrNull(),
    subscribedTopicRegex: stringOrNull('1+'),
    serverAssignor: stringOrNull(),
    topicPartitions: listOrNull({ topicId: uuid(), partitions: numbers('int32') }),
  },
  {
    throttleTimeMs: int32('0+', 0),
    errorCode: int16(),
    errorMessage: stringOrNull(),
    memberId: stringOrNull(),
    memberEpoch: int32('0+', 0),
    heartbeatIntervalMs: int32('0+', 0),
    assignment: structureOrNull({ topicPartitions: list({ topicId: uuid(), partitions: numbers('int32') }) }),
  },
);

const assignment = {
  topicPartitions: list({ topicId: uuid(), topicName: string(), partitions: numbers('int32') }),
};

export const consumerGroupDescribe = api(
  [69, 'ConsumerGroupDescribe'],
  { versions: '0-1', flexibleFrom: 0 },
  { groupIds: strings(), includeAuthorizedOperations: bool() },
  {
    throttleTimeMs: int32('0+', 0),
    groups: list({
      errorCode: int16(),
      errorMessage: stringOrNull(),
      groupId: string(),
      groupState: string('0+', ''),
      groupEpoch: int32('0+', 0),
      assignmentEpoch: int32('0+', 0),
      assignorName: string('0+', ''),
      members: list({
        memberId: string(),
        instanceId: stringOrNull(),
        rackId: stringOrNull(),
        memberEpoch: int32(),
        clientId: string(),
        clientHost: string(),
        subscribedTopicNames: strings(),
        subscribedTopicRegex: stringOrNull(),
        assignment: structure(assignment),
        targetAssignment: structure(assignment),
        memberType: int8('1+', -1),
      }),
      authorizedOperations: authorizedOperations('0+'),
    }),
  },
);
