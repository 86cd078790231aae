/** APIs for consumer groups: coordinators, members and offsets. */
import { api } from '../api.js';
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
  text,
  textOrNull,
  texts,
  textsOrNull,
  uuid,
} from '../fields.js';

export const findCoordinator = api(
  [10, 'FindCoordinator'],
  { versions: '0-6', flexibleFrom: 3 },
  { key: text('0-3'), keyType: int8('1+', 0), coordinatorKeys: texts('4+') },
  {
    throttleTimeMs: int32('1+', 0),
    errorCode: int16('0-3', 0),
    errorMessage: textOrNull('1-3'),
    nodeId: int32('0-3', -1),
    host: text('0-3', ''),
    port: int32('0-3', -1),
    coordinators: list(
      { key: text(), nodeId: int32(), host: text(), port: int32(), errorCode: int16(), errorMessage: textOrNull() },
      '4+',
    ),
  },
);

export const joinGroup = api(
  [11, 'JoinGroup'],
  { versions: '0-9', flexibleFrom: 6 },
  {
    groupId: text(),
    sessionTimeoutMs: int32(),
    rebalanceTimeoutMs: int32('1+', -1),
    memberId: text(),
    groupInstanceId: textOrNull('5+'),
    protocolType: text(),
    protocols: list({ name: text(), metadata: bytes() }),
    reason: textOrNull('8+'),
  },
  {
    throttleTimeMs: int32('2+', 0),
    errorCode: int16(),
    generationId: int32('0+', -1),
    protocolType: textOrNull('7+'),
    protocolName: textOrNull(),
    leader: text('0+', ''),
    skipAssignment: bool('9+', false),
    memberId: text('0+', ''),
    members: list({ memberId: text(), groupInstanceId: textOrNull('5+'), metadata: bytes() }),
  },
);

export const heartbeat = api(
  [12, 'Heartbeat'],
  { versions: '0-4', flexibleFrom: 4 },
  { groupId: text(), generationId: int32(), memberId: text(), groupInstanceId: textOrNull('3+') },
  { throttleTimeMs: int32('1+', 0), errorCode: int16() },
);

export const leaveGroup = api(
  [13, 'LeaveGroup'],
  { versions: '0-5', flexibleFrom: 4 },
  {
    groupId: text(),
    memberId: text('0-2'),
    members: list({ memberId: text(), groupInstanceId: textOrNull(), reason: textOrNull('5+') }, '3+'),
  },
  {
    throttleTimeMs: int32('1+', 0),
    errorCode: int16(),
    members: list({ memberId: text(), groupInstanceId: textOrNull(), errorCode: int16() }, '3+'),
  },
);

export const syncGroup = api(
  [14, 'SyncGroup'],
  { versions: '0-5', flexibleFrom: 4 },
  {
    groupId: text(),
    generationId: int32(),
    memberId: text(),
    groupInstanceId: textOrNull('3+'),
    protocolType: textOrNull('5+'),
    protocolName: textOrNull('5+'),
    assignments: list({ memberId: text(), assignment: bytes() }),
  },
  {
    throttleTimeMs: int32('1+', 0),
    errorCode: int16(),
    protocolType: textOrNull('5+'),
    protocolName: textOrNull('5+'),
    assignment: bytes('0+', new Uint8Array(0)),
  },
);

export const offsetCommit = api(
  [8, 'OffsetCommit'],
  { versions: '0-10', flexibleFrom: 8 },
  {
    groupId: text(),
    generationIdOrMemberEpoch: int32('1+', -1),
    memberId: text('1+', ''),
    groupInstanceId: textOrNull('7+'),
    retentionTimeMs: int64('2-4', -1),
    topics: list({
      name: text('0-9'),
      topicId: uuid('10+'),
      partitions: list({
        partitionIndex: int32(),
        committedOffset: int64(),
        committedLeaderEpoch: int32('6+', -1),
        commitTimestamp: int64('1', -1),
        committedMetadata: textOrNull(),
      }),
    }),
  },
  {
    throttleTimeMs: int32('3+', 0),
    topics: list({
      name: text('0-9'),
      topicId: uuid('10+'),
      partitions: list({ partitionIndex: int32(), errorCode: int16() }),
    }),
  },
);

const committed = {
  partitionIndex: int32(),
  committedOffset: int64(),
  committedLeaderEpoch: int32('5+', -1),
  metadata: textOrNull(),
  errorCode: int16(),
};

export const offsetFetch = api(
  [9, 'OffsetFetch'],
  { versions: '0-10', flexibleFrom: 6 },
  {
    groupId: text('0-7'),
    /** Null: all committed offsets. */
    topics: listOrNull({ name: text(), partitionIndexes: numbers('int32') }, '0-7'),
    groups: list(
      {
        groupId: text(),
        memberId: textOrNull('9+'),
        memberEpoch: int32('9+', -1),
        topics: listOrNull({ name: text('0-9'), topicId: uuid('10+'), partitionIndexes: numbers('int32') }),
      },
      '8+',
    ),
    requireStable: bool('7+', false),
  },
  {
    throttleTimeMs: int32('3+', 0),
    topics: list({ name: text(), partitions: list(committed) }, '0-7'),
    errorCode: int16('2-7', 0),
    groups: list(
      {
        groupId: text(),
        topics: list({ name: text('0-9'), topicId: uuid('10+'), partitions: list(committed) }),
        errorCode: int16(),
      },
      '8+',
    ),
  },
);

export const offsetDelete = api(
  [47, 'OffsetDelete'],
  { versions: '0-0', flexibleFrom: Number.POSITIVE_INFINITY },
  { groupId: text(), topics: list({ name: text(), partitions: list({ partitionIndex: int32() }) }) },
  {
    errorCode: int16(),
    throttleTimeMs: int32('0+', 0),
    topics: list({ name: text(), partitions: list({ partitionIndex: int32(), errorCode: int16() }) }),
  },
);

export const describeGroups = api(
  [15, 'DescribeGroups'],
  { versions: '0-6', flexibleFrom: 5 },
  { groups: texts(), includeAuthorizedOperations: bool('3+', false) },
  {
    throttleTimeMs: int32('1+', 0),
    groups: list({
      errorCode: int16(),
      errorMessage: textOrNull('6+'),
      groupId: text(),
      groupState: text(),
      protocolType: text(),
      protocolData: text(),
      members: list({
        memberId: text(),
        groupInstanceId: textOrNull('4+'),
        clientId: text(),
        clientHost: text(),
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
  { statesFilter: texts('4+'), typesFilter: texts('5+') },
  {
    throttleTimeMs: int32('1+', 0),
    errorCode: int16(),
    groups: list({ groupId: text(), protocolType: text(), groupState: text('4+'), groupType: text('5+') }),
  },
);

export const deleteGroups = api(
  [42, 'DeleteGroups'],
  { versions: '0-3', flexibleFrom: 2 },
  { groupsNames: texts() },
  {
    throttleTimeMs: int32('0+', 0),
    results: list({ groupId: text(), errorCode: int16(), errorMessage: textOrNull('3+') }),
  },
);

/** Member epochs: 0 to join, -1 to leave, -2 if a static member leaves for a moment. */
export const consumerGroupHeartbeat = api(
  [68, 'ConsumerGroupHeartbeat'],
  { versions: '0-1', flexibleFrom: 0 },
  {
    groupId: text(),
    memberId: text(),
    memberEpoch: int32(),
    /** From here on, null and -1 stand for what has not changed since the last heartbeat. */
    instanceId: textOrNull(),
    rackId: textOrNull(),
    rebalanceTimeoutMs: int32('0+', -1),
    subscribedTopicNames: textsOrNull(),
    subscribedTopicRegex: textOrNull('1+'),
    serverAssignor: textOrNull(),
    topicPartitions: listOrNull({ topicId: uuid(), partitions: numbers('int32') }),
  },
  {
    throttleTimeMs: int32('0+', 0),
    errorCode: int16(),
    errorMessage: textOrNull(),
    memberId: textOrNull(),
    memberEpoch: int32('0+', 0),
    heartbeatIntervalMs: int32('0+', 0),
    assignment: structureOrNull({ topicPartitions: list({ topicId: uuid(), partitions: numbers('int32') }) }),
  },
);

const assignment = {
  topicPartitions: list({ topicId: uuid(), topicName: text(), partitions: numbers('int32') }),
};

export const consumerGroupDescribe = api(
  [69, 'ConsumerGroupDescribe'],
  { versions: '0-1', flexibleFrom: 0 },
  { groupIds: texts(), includeAuthorizedOperations: bool() },
  {
    throttleTimeMs: int32('0+', 0),
    groups: list({
      errorCode: int16(),
      errorMessage: textOrNull(),
      groupId: text(),
      groupState: text('0+', ''),
      groupEpoch: int32('0+', 0),
      assignmentEpoch: int32('0+', 0),
      assignorName: text('0+', ''),
      members: list({
        memberId: text(),
        instanceId: textOrNull(),
        rackId: textOrNull(),
        memberEpoch: int32(),
        clientId: text(),
        clientHost: text(),
        subscribedTopicNames: texts(),
        subscribedTopicRegex: textOrNull(),
        assignment: structure(assignment),
        targetAssignment: structure(assignment),
        memberType: int8('1+', -1),
      }),
      authorizedOperations: authorizedOperations('0+'),
    }),
  },
);
