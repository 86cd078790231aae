/** APIs for the members of share groups (KIP-932). */
import { api } from '../api.ts';
import {
  authorizedOperations,
  bool,
  int16,
  int32,
  list,
  numbers,
  string,
  stringOrNull,
  strings,
  stringsOrNull,
  structure,
  structureOrNull,
  uuid,
} from '../fields.ts';

/** Member epochs: 0 to join, -1 to leave. Null stands for what has not changed since the last heartbeat. */
export const shareGroupHeartbeat = api(
  [76, 'ShareGroupHeartbeat'],
  { versions: '1-1', flexibleFrom: 0 },
  {
    groupId: string(),
    memberId: string(),
    memberEpoch: int32(),
    rackId: stringOrNull(),
    subscribedTopicNames: stringsOrNull(),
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

export const shareGroupDescribe = api(
  [77, 'ShareGroupDescribe'],
  { versions: '1-1', flexibleFrom: 0 },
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
        rackId: stringOrNull(),
        memberEpoch: int32(),
        clientId: string(),
        clientHost: string(),
        subscribedTopicNames: strings(),
        assignment: structure({
          topicPartitions: list({ topicId: uuid(), topicName: string(), partitions: numbers('int32') }),
        }),
      }),
      authorizedOperations: authorizedOperations('0+'),
    }),
  },
);
