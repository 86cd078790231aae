/**
 * APIs for what only the operators of a real cluster set up: tokens, disks, features, and the members of the cluster.
 */
import { api } from '../api.ts';
import {
  bool,
  bytes,
  int16,
  int32,
  int64,
  int8,
  list,
  listOrNull,
  numbers,
  string,
  stringOrNull,
  uint16,
  uuid,
  type Fields,
} from '../fields.ts';

const throttleTimeMs = int32('0+', 0);
const outcome = { throttleTimeMs, errorCode: int16(), errorMessage: stringOrNull() };
const partitions = list({ partitionIndex: int32(), errorCode: int16() });

export const writeTxnMarkers = api(
  [27, 'WriteTxnMarkers'],
  { versions: '0-2', flexibleFrom: 1 },
  {
    markers: list({
      producerId: int64(),
      producerEpoch: int16(),
      transactionResult: bool(),
      topics: list({ name: string(), partitionIndexes: numbers('int32') }),
      coordinatorEpoch: int32(),
      transactionVersion: int8('2+', 0),
    }),
  },
  { markers: list({ producerId: int64(), topics: list({ name: string(), partitions }) }) },
);

export const alterReplicaLogDirs = api(
  [34, 'AlterReplicaLogDirs'],
  { versions: '0-2', flexibleFrom: 2 },
  { dirs: list({ path: string(), topics: list({ name: string(), partitions: numbers('int32') }) }) },
  { throttleTimeMs, results: list({ topicName: string(), partitions }) },
);

const principal = { principalType: string(), principalName: string() };
const holders = {
  ...principal,
  tokenRequesterPrincipalType: string('3+', ''),
  tokenRequesterPrincipalName: string('3+', ''),
};
const expiry = { errorCode: int16(), expiryTimestampMs: int64(), throttleTimeMs };

export const createDelegationToken = api(
  [38, 'CreateDelegationToken'],
  { versions: '0-3', flexibleFrom: 2 },
  {
    ownerPrincipalType: stringOrNull('3+'),
    ownerPrincipalName: stringOrNull('3+'),
    renewers: list(principal),
    maxLifetimeMs: int64(),
  },
  {
    errorCode: int16(),
    ...holders,
    issueTimestampMs: int64(),
    expiryTimestampMs: int64(),
    maxTimestampMs: int64(),
    tokenId: string(),
    hmac: bytes(),
    throttleTimeMs,
  },
);

export const renewDelegationToken = api(
  [39, 'RenewDelegationToken'],
  { versions: '0-2', flexibleFrom: 2 },
  { hmac: bytes(), renewPeriodMs: int64() },
  expiry,
);

export const expireDelegationToken = api(
  [40, 'ExpireDelegationToken'],
  { versions: '0-2', flexibleFrom: 2 },
  { hmac: bytes(), expiryTimePeriodMs: int64() },
  expiry,
);

export const describeDelegationToken = api(
  [41, 'DescribeDelegationToken'],
  { versions: '0-3', flexibleFrom: 2 },
  { owners: listOrNull(principal) },
  {
    errorCode: int16(),
    tokens: list({
      ...holders,
      issueTimestamp: int64(),
      expiryTimestamp: int64(),
      maxTimestamp: int64(),
      tokenId: string(),
      hmac: bytes(),
      renewers: list(principal),
    }),
    throttleTimeMs,
  },
);

export const updateFeatures = api(
  [57, 'UpdateFeatures'],
  { versions: '0-2', flexibleFrom: 0 },
  {
    timeoutMs: int32('0+', 60_000),
    featureUpdates: list({
      feature: string(),
      maxVersionLevel: int16(),
      allowDowngrade: bool('0', false),
      upgradeType: int8('1+', 1),
    }),
    validateOnly: bool('1+', false),
  },
  { ...outcome, results: list({ feature: string(), errorCode: int16(), errorMessage: stringOrNull() }, '0-1') },
);

const firstVersion = { versions: '0-0', flexibleFrom: 0 };

export const unregisterBroker = api([64, 'UnregisterBroker'], firstVersion, { brokerId: int32() }, outcome);

export const unregisterController = api([94, 'UnregisterController'], firstVersion, { controllerId: int32() }, outcome);

const voter = { voterId: int32(), voterDirectoryId: uuid() };

export const addRaftVoter = api(
  [80, 'AddRaftVoter'],
  { versions: '0-1', flexibleFrom: 0 },
  {
    clusterId: stringOrNull(),
    timeoutMs: int32(),
    ...voter,
    listeners: list({ name: string(), host: string(), port: uint16() }),
    ackWhenCommitted: bool('1+', true),
  },
  outcome,
);

export const removeRaftVoter = api(
  [81, 'RemoveRaftVoter'],
  firstVersion,
  { clusterId: stringOrNull(), ...voter },
  outcome,
);

/** Defines one of the APIs with which Kafka's brokers access the share coordinator's state. */
function shareStateApi(name: readonly [number, string], versions: string, asked: Fields, answered: Fields = {}) {
  const results = list({ partition: int32(), errorCode: int16(), errorMessage: stringOrNull(), ...answered });
  return api(
    name,
    { versions, flexibleFrom: 0 },
    { groupId: string(), topics: list({ topicId: uuid(), partitions: list({ partition: int32(), ...asked }) }) },
    { results: list({ topicId: uuid(), partitions: results }) },
  );
}

const stateEpoch = int32();
const leaderEpoch = int32();
const startOffset = int64();
const deliveryCompleteCount = int32('1+', -1);
const stateBatches = list({ firstOffset: int64(), lastOffset: int64(), deliveryState: int8(), deliveryCount: int16() });
const summary = { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount };

export const initializeShareGroupState = shareStateApi([83, 'InitializeShareGroupState'], '0-0', {
  stateEpoch,
  startOffset,
});
export const readShareGroupState = shareStateApi(
  [84, 'ReadShareGroupState'],
  '0-0',
  { leaderEpoch },
  { stateEpoch, startOffset, stateBatches },
);
export const writeShareGroupState = shareStateApi([85, 'WriteShareGroupState'], '0-1', { ...summary, stateBatches });
export const deleteShareGroupState = shareStateApi([86, 'DeleteShareGroupState'], '0-0', {});
export const readShareGroupStateSummary = shareStateApi(
  [87, 'ReadShareGroupStateSummary'],
  '0-1',
  { leaderEpoch },
  summary,
);
