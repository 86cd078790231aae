/** Finds and describes the topics and partitions of a request. Newer versions name a topic by its id. */
import type { ResponseOf } from '../../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../../protocol/error-codes.ts';
import { NO_UUID } from '../../../protocol/fields.ts';
import type { metadata } from '../../../protocol/schemas/cluster.ts';
import type { TopicRecord } from '../../../../metadata/image.ts';
import type { PartitionInfo, TopicInfo } from '../../../../metadata/model.ts';
import type { Broker } from '../../broker.ts';
import { kafkaEpochOf } from '../../log/partition-state.ts';
import type { Leadership } from '../../replication/leadership.ts';
import type { Replica } from '../../replication/replica.ts';
import type { Access } from '../../security/access.ts';
import type { RequestContext } from './handler.ts';
import type { Outcome } from './outcome.ts';
import { OFFSETS_TOPIC, OFFSETS_TOPIC_ID, OFFSETS_TOPIC_USE_KEY } from '../../../../metadata/offsets-topic/state.ts';
import { invalidName, standardError, wrongReplicas } from './kafka-messages.ts';

export interface NamedTopic {
  readonly name: string;
  readonly topicId: string;
}

export interface LeaderReplica {
  readonly replica: Replica;
  readonly leadership: Leadership;
}

export function findTopic(broker: Broker, { name, topicId }: NamedTopic): TopicRecord | undefined {
  return topicId === NO_UUID ? broker.image.findTopic(name) : broker.findTopicById(topicId);
}

/**
 * Finds a partition that this broker leads. `leaderEpoch`: the client's current leader epoch, or -1 if the request has
 * none.
 */
export function findLeaderReplica(
  broker: Broker,
  topic: NamedTopic,
  partition: number,
  leaderEpoch = -1,
): LeaderReplica | ErrorNumber {
  const record = findTopic(broker, topic);
  if (record === undefined)
    return topic.topicId === NO_UUID ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.UNKNOWN_TOPIC_ID;
  if (partition < 0 || partition >= record.info.numPartitions) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const replica = broker.replicaOf(record.info, partition);
  if (replica !== undefined) return checkEpoch(replica, leaderEpoch);
  return broker.isUnopened(record.info, partition) ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

/** From this version on, Produce and Fetch name topics by their ids. */
export const USES_IDS = 13;

/** Like `findLeaderReplica`, for Produce and Fetch. */
export function findLeaderReplicaIn(
  { broker, header }: RequestContext,
  topic: NamedTopic,
  partition: number,
  leaderEpoch = -1,
): LeaderReplica | ErrorNumber {
  const lacksId = header.version >= USES_IDS && topic.topicId === NO_UUID && topic.name === '';
  return lacksId ? ErrorCode.UNKNOWN_TOPIC_ID : findLeaderReplica(broker, topic, partition, leaderEpoch);
}

export function isUnknownPartition(leaderReplica: LeaderReplica | ErrorNumber): leaderReplica is ErrorNumber {
  return leaderReplica === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || leaderReplica === ErrorCode.UNKNOWN_TOPIC_ID;
}

/** As in Kafka, a follower checks the epoch too. */
function checkEpoch(replica: Replica, leaderEpoch: number): LeaderReplica | ErrorNumber {
  const { leadership, state } = replica;
  if (leaderEpoch > state.leaderEpoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
  if (leaderEpoch !== -1 && leaderEpoch < state.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  return leadership === null ? ErrorCode.NOT_LEADER_OR_FOLLOWER : { replica, leadership };
}

export const TOPIC_NAME = /^(?!\.{1,2}$)[A-Za-z0-9._-]{1,249}$/;

/**
 * The topics to return when a client lists all of them. `__consumer_offsets` is included only under `strict`, since
 * programs that count their topics do not expect it.
 */
export function listedTopics({ image, options, offsetsTopic }: Broker): TopicRecord[] {
  const stored = image.topics.flatMap((bucket) => [...bucket.values()]);
  const isListed = options.strict && image.settings.has(OFFSETS_TOPIC_USE_KEY);
  return isListed && offsetsTopic.isNamed(OFFSETS_TOPIC) ? [...stored, offsetsTopic.record] : stored;
}

export function isInternal({ id }: Readonly<TopicInfo>): boolean {
  return id === OFFSETS_TOPIC_ID;
}

/** Checks the replicas that a client has chosen for new partitions. Null: they are valid. */
export function assignmentRefusal(
  { image }: Broker,
  lists: readonly (readonly number[])[],
  size: number,
): Outcome | null {
  for (const replicas of lists) {
    const errorMessage = wrongReplicas(replicas, size, (id) => image.brokers.has(id));
    if (errorMessage !== null) return { errorCode: ErrorCode.INVALID_REPLICA_ASSIGNMENT, errorMessage };
  }
  return null;
}

/** The error for a topic that does not exist. */
export function errorOfName(name: string): ErrorNumber {
  return TOPIC_NAME.test(name) ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC_EXCEPTION;
}

/** Like `errorOfName`, with Kafka's error message. */
export function refuseMissing({ settings }: Broker, name: string): Outcome {
  const errorCode = errorOfName(name);
  return TOPIC_NAME.test(name)
    ? standardError(errorCode)
    : { errorCode, errorMessage: invalidName(name, settings.release) };
}

/** During a reassignment, Kafka lists the replicas that will be removed last, in ascending order. */
export function replicasOf({ replicas, removingReplicas }: PartitionInfo): readonly number[] {
  if (removingReplicas === undefined) return replicas;
  return [...replicas.filter((id) => !removingReplicas.includes(id)), ...removingReplicas];
}

/**
 * The metadata keeps the last in-sync replica of an offline partition in the ISR. Since KIP-966, Kafka reports it as an
 * eligible leader replica instead.
 */
export function reportsEligibleLeaders({ options, settings }: Broker, { leader }: PartitionInfo): boolean {
  return leader === 0 && options.strict && settings.release.has('eligibleLeaders');
}

export function describePartition(
  broker: Broker,
  partition: PartitionInfo,
): Omit<ResponseOf<typeof metadata>['topics'][number]['partitions'][number], 'errorCode'> {
  return {
    partitionIndex: partition.partition,
    leaderId: partition.leader === 0 ? -1 : partition.leader,
    leaderEpoch: kafkaEpochOf(partition),
    replicaNodes: replicasOf(partition),
    isrNodes: reportsEligibleLeaders(broker, partition) ? [] : partition.isr,
    offlineReplicas: partition.offlineReplicas,
  };
}

/** The isolation level of consumers that read only committed transactions. */
export const READ_COMMITTED = 1;
interface TopicPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** All partitions that match, by topic. Topics without a match are left out. */
export function allPartitions({ image }: Broker, isWanted: (partition: PartitionInfo) => boolean): TopicPartitions[] {
  return image
    .listTopics()
    .map(({ name: topic }) => ({
      topic,
      partitions: image
        .listPartitions(topic)
        .filter(isWanted)
        .map(({ partition }) => partition),
    }))
    .filter(({ partitions }) => partitions.length > 0);
}

export function whenChanged(
  broker: Broker,
  changed: readonly PartitionInfo[],
  done: () => void,
  timeoutMs: number,
): void {
  const isKnown = ({ topic, partition, partitionEpoch }: PartitionInfo): boolean =>
    (broker.image.findPartition(topic, partition)?.partitionEpoch ?? partitionEpoch) >= partitionEpoch;
  broker.whenAllKnow(() => changed.every(isKnown), done, timeoutMs);
}

/** Omits the topics that the client may not describe, and adds the authorized operations to the others. */
export function visibleTopics<Topic extends { readonly name?: string | null | undefined }>(
  access: Access,
  topics: readonly Topic[],
  withOperations: boolean,
): Topic[] {
  return topics
    .filter(({ name }) => !name || access.mayDescribe('Topic', name))
    .map((topic) => ({
      ...topic,
      topicAuthorizedOperations: access.operations(withOperations && topic.name !== null, 'Topic', topic.name ?? ''),
    }));
}
