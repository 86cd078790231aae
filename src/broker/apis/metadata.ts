/**
 * Metadata: the running brokers, and the topics with their leaders. Topics requested by name are created if this is
 * enabled.
 */
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { metadata } from '../../kafka/protocol/schemas/cluster.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import type { TopicRecord } from '../../metadata/image.js';
import { listPartitionsOf } from '../../metadata/image.js';
import type { BrokerInfo, PartitionInfo } from '../../metadata/model.js';
import { topicIdOf } from '../../metadata/topic-id.js';
import type { Broker } from '../broker.js';
import { kafkaEpochOf } from '../log/partition-state.js';
import { allowedOn } from './allowed-operations.js';
import type { Exchange } from './exchange.js';
import { findTopic } from './topics.js';
import { PartitionReservation } from './partition-limits.js';
import { onceEach } from './repeated-entries.js';

type Asked = RequestOf<typeof metadata>;
type Answer = ResponseOf<typeof metadata>;
type TopicAnswer = Answer['topics'][number];
type AskedTopic = NonNullable<Asked['topics']>[number];

const MAX_WAIT_MS = 5_000;
const MAX_AUTO_CREATED_TOPICS = 2_000;

export function answerMetadata({ broker, header, asked, answer }: Exchange<Asked, Answer>): void {
  const { topics, allowAutoTopicCreation } = asked;
  const wanted = topics === null || (header.version === 0 && topics.length === 0) ? null : onceEach(topics, keyOf);
  const missing = (wanted ?? []).filter(
    ({ name, topicId }) => topicId === NO_UUID && name !== null && TOPIC_NAME.test(name) && !isKnown(broker, name),
  );
  const tell = (): void => {
    answer(clusterAs(broker, wanted, asked));
  };
  if (missing.length === 0 || !allowAutoTopicCreation || !broker.options.autoCreateTopics) {
    tell();
    return;
  }
  const names = missing.map(({ name }) => name ?? '');
  createTopics(broker, names, tell);
}

/** Answers only once this broker knows the topics and their leaders, so that the client need not ask again. */
function createTopics(broker: Broker, names: readonly string[], respond: () => void): void {
  const { defaultPartitions: partitions } = broker.options;
  const replicationFactor = usualReplicationFactor(broker);
  const reservation = new PartitionReservation(broker);
  // The others are reported as unknown, so the client asks for them again.
  const admitted = names.slice(0, MAX_AUTO_CREATED_TOPICS).filter(() => reservation.take(partitions) === null);
  const topics = admitted.map((name) => ({ name, partitions, replicationFactor }));
  const done = (): void => {
    reservation.release();
    respond();
  };
  broker.shell.callStore('createTopics', [topics], (answered) => {
    reservation.noteOutcome(answered);
    if ('error' in answered) {
      done();
      return;
    }
    const made = answered.value.filter((result) => !('error' in result)).map(({ name }) => name);
    broker.awaitImage(() => made.every((name) => isKnown(broker, name)), done, MAX_WAIT_MS);
  });
}

/** The configured factor, limited by the number of running brokers. */
export function usualReplicationFactor(broker: Broker): number {
  return Math.min(broker.options.defaultReplicationFactor, runningBrokers(broker).length);
}

function isKnown({ image }: Broker, name: string): boolean {
  return image.findTopic(name) !== undefined;
}

export function runningBrokers({ image, runningIds }: Broker): readonly Readonly<BrokerInfo>[] {
  const isActive = ({ status }: Readonly<BrokerInfo>): boolean => status === 'alive' || status === 'draining';
  const ids = [...runningIds].sort((a, b) => a - b);
  return ids.flatMap((id) => image.brokers.get(id) ?? []).filter(isActive);
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Parses `host:port`. The host may be an IPv6 address in brackets. */
export function addressOf({ addr }: Readonly<BrokerInfo>): Address {
  const colon = addr.lastIndexOf(':');
  return { host: addr.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(addr.slice(colon + 1)) };
}

function clusterAs(broker: Broker, wanted: readonly AskedTopic[] | null, asked: Asked): Answer {
  const brokers = runningBrokers(broker);
  const topics = wanted === null ? everyTopic(broker) : wanted.map((topic) => answerFor(broker, topic));
  const topicAuthorizedOperations = allowedOn('topic', asked.includeTopicAuthorizedOperations);
  return {
    brokers: brokers.map((info) => ({
      nodeId: info.id,
      ...addressOf(info),
      rack: info.rack === '' ? null : info.rack,
    })),
    clusterId: broker.options.clusterId,
    // Every broker handles requests for Kafka's controller.
    controllerId: brokers[0]?.id ?? -1,
    topics: topics.map((topic) => ({ ...topic, topicAuthorizedOperations })),
    clusterAuthorizedOperations: allowedOn('cluster', asked.includeClusterAuthorizedOperations),
  };
}

function keyOf({ topicId, name }: AskedTopic): string {
  return topicId === NO_UUID ? `name ${name ?? ''}` : topicId;
}

function everyTopic(broker: Broker): TopicAnswer[] {
  return broker.image.topics.flatMap((bucket) => Array.from(bucket.values(), describe));
}

function answerFor(broker: Broker, { name, topicId }: AskedTopic): TopicAnswer {
  const record = findTopic(broker, { name: name ?? '', topicId });
  if (record !== undefined) return describe(record);
  const errorCode = topicId === NO_UUID ? errorOfName(name ?? '') : ErrorCode.UNKNOWN_TOPIC_ID;
  return { errorCode, name, topicId, partitions: [] };
}

const TOPIC_NAME = /^(?!\.{1,2}$)[A-Za-z0-9._-]{1,249}$/;

/** The error for a topic that does not exist. */
export function errorOfName(name: string): ErrorNumber {
  return TOPIC_NAME.test(name) ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC_EXCEPTION;
}

function describe(record: TopicRecord): TopicAnswer {
  const { info } = record;
  return {
    errorCode: ErrorCode.NONE,
    name: info.name,
    topicId: topicIdOf(info),
    partitions: listPartitionsOf(record).map((partition) => ({
      errorCode: partition.leader === 0 ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.NONE,
      ...describePartition(partition),
    })),
  };
}

export function describePartition(partition: PartitionInfo): Omit<TopicAnswer['partitions'][number], 'errorCode'> {
  return {
    partitionIndex: partition.partition,
    leaderId: partition.leader === 0 ? -1 : partition.leader,
    leaderEpoch: kafkaEpochOf(partition),
    replicaNodes: partition.replicas,
    isrNodes: partition.isr,
    offlineReplicas: partition.offlineReplicas,
  };
}
