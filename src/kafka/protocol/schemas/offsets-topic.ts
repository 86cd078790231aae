/** The records of `__consumer_offsets`. A key begins with the number of its type, and a value with its version. */
import {
  bytes,
  int8,
  int32,
  int64,
  list,
  numbers,
  string,
  stringOrNull,
  strings,
  tagged,
  uuid,
  type Draft,
} from '../fields.ts';

const ofGroup = { groupId: string() };
const ofMember = { groupId: string(), memberId: string() };
const partitions = list({ topicId: uuid(), partitions: numbers('int32') });

/** `version`: the one in which Kafka 4.4 writes the value. */
export const RECORD_TYPES = {
  offset: {
    number: 1,
    version: 4,
    flexibleSince: 4,
    key: { groupId: string(), topic: string(), partition: int32() },
    value: {
      offset: int64(),
      leaderEpoch: int32(),
      metadata: string(),
      commitTimestamp: int64(),
      topicId: tagged(0, uuid('4+')),
    },
  },
  classicGroup: {
    number: 2,
    version: 3,
    flexibleSince: 4,
    key: ofGroup,
    value: {
      protocolType: string(),
      generation: int32(),
      protocol: stringOrNull(),
      leader: stringOrNull(),
      currentStateTimestamp: int64(),
      members: list({
        memberId: string(),
        groupInstanceId: stringOrNull(),
        clientId: string(),
        clientHost: string(),
        rebalanceTimeout: int32(),
        sessionTimeout: int32(),
        subscription: bytes(),
        assignment: bytes(),
      }),
    },
  },
  consumerGroup: { number: 3, version: 0, flexibleSince: 0, key: ofGroup, value: { epoch: int32() } },
  member: {
    number: 5,
    version: 0,
    flexibleSince: 0,
    key: ofMember,
    value: {
      instanceId: stringOrNull(),
      rackId: stringOrNull(),
      clientId: string(),
      clientHost: string(),
      subscribedTopicNames: strings(),
      subscribedTopicRegex: stringOrNull(),
      rebalanceTimeoutMs: int32(),
      serverAssignor: stringOrNull(),
    },
  },
  targetEpoch: { number: 6, version: 0, flexibleSince: 0, key: ofGroup, value: { assignmentEpoch: int32() } },
  target: { number: 7, version: 0, flexibleSince: 0, key: ofMember, value: { topicPartitions: partitions } },
  assignment: {
    number: 8,
    version: 0,
    flexibleSince: 0,
    key: ofMember,
    value: {
      memberEpoch: int32(),
      previousMemberEpoch: int32(),
      state: int8(),
      assignedPartitions: partitions,
      partitionsPendingRevocation: partitions,
    },
  },
} as const;

type Types = typeof RECORD_TYPES;

/** A value of null is a tombstone. */
export type GroupEntry = {
  [Type in keyof Types]: {
    readonly type: Type;
    readonly key: Draft<Types[Type]['key']>;
    readonly value: Draft<Types[Type]['value']> | null;
  };
}[keyof Types];
