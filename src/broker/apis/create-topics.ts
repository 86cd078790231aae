/** CreateTopics: responds once every running broker knows the new topics. */
import { ClusterError, type ErrorValue } from '../../errors.js';
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import { createTopics } from '../../kafka/protocol/schemas/administration.js';
import { topicConfigOf } from '../../metadata/kafka-settings.js';
import { CLUSTER_METADATA_TOPIC, type NewTopic, type TopicInfo } from '../../metadata/model.js';
import { topicIdOf } from '../../metadata/topic-id.js';
import type { Broker } from '../broker.js';
import { Operation } from '../security/access-rules.js';
import type { Access } from '../security/access.js';
import { usualReplicationFactor } from './shared/brokers.js';
import { defineHandler } from './shared/handler.js';
import { errorNumberOf } from './shared/outcome.js';
import { PartitionReservation } from './shared/partition-limits.js';
import { groupBy } from './shared/repeated-entries.js';
import { settingsOf } from './shared/topic-configs.js';
import { AS_IN_KAFKA } from './shared/topics.js';

type RequestedTopic = RequestOf<typeof createTopics>['topics'][number];
type CreatedTopic = ResponseOf<typeof createTopics>['topics'][number];

/** Kafka's value for "the broker's default". */
const AS_CONFIGURED = -1;

export const createTopicsHandler = defineHandler({
  api: createTopics,
  authorize: (_, access) => ({ topics: ({ name }) => access.createTopic(name) }),
  errorResponse: ({ topics }, errorCode) => ({ topics: topics.map(({ name }) => ({ name, errorCode })) }),
  handle({ broker, access, request, respond }) {
    const results = new Map<string, CreatedTopic>();
    const wanted: ({ name: string } & NewTopic)[] = [];
    const topics = groupBy(request.topics, ({ name }) => name);
    const reservation = new PartitionReservation(broker);
    for (const [topic, repeated] of topics.values()) {
      const fault = faultOf(topic, repeated !== undefined);
      if (fault !== null) {
        results.set(topic.name, refused(topic.name, ...fault));
        continue;
      }
      try {
        const isNew = broker.image.findTopic(topic.name) === undefined;
        const excess = isNew ? reservation.take(partitionsOf(topic, broker)) : null;
        if (excess === null) wanted.push({ ...newTopicOf(topic, broker), ...AS_IN_KAFKA });
        else results.set(topic.name, refused(topic.name, ErrorCode.INVALID_PARTITIONS, excess));
      } catch (error) {
        if (!(error instanceof ClusterError)) throw error;
        results.set(topic.name, refused(topic.name, ErrorCode.INVALID_CONFIG, error.message));
      }
    }
    const finish = (): void => {
      reservation.release();
      respond({
        topics: [...topics.keys()].map((name) => results.get(name) ?? refused(name, ErrorCode.INVALID_REQUEST, '')),
      });
    };
    const { timeoutMs, validateOnly } = request;
    broker.shell.callStore('createTopics', [wanted, { timeoutMs: Math.max(1, timeoutMs), validateOnly }], (reply) => {
      reservation.noteOutcome(reply);
      if ('error' in reply) {
        const { error } = reply;
        for (const { name } of wanted) results.set(name, refused(name, errorNumberOf(error), error.message));
        finish();
        return;
      }
      for (const result of reply.value) {
        const { name } = result;
        if ('error' in result) results.set(name, refused(name, nameErrorOf(result.error), result.error.message));
        else results.set(name, created(access, result.topic, validateOnly));
      }
      const made = reply.value.filter((result) => !validateOnly && !('error' in result)).map(({ name }) => name);
      broker.whenAllKnow(() => made.every((name) => broker.image.findTopic(name) !== undefined), finish, timeoutMs);
    });
  },
});

/** Checks for requests that the cluster would accept but Kafka refuses. */
function faultOf(topic: RequestedTopic, isRepeated: boolean): [ErrorNumber, string] | null {
  const { name, numPartitions, replicationFactor, assignments, configs } = topic;
  if (isRepeated) return [ErrorCode.INVALID_REQUEST, 'the topic is listed twice'];
  if (name === CLUSTER_METADATA_TOPIC) return [ErrorCode.INVALID_REQUEST, `topic ${name} cannot be created`];
  const isCounted = numPartitions !== AS_CONFIGURED || replicationFactor !== AS_CONFIGURED;
  if (assignments.length > 0 && isCounted) {
    return [ErrorCode.INVALID_REQUEST, 'with an assignment, numPartitions and replicationFactor must be -1'];
  }
  if (replicationFactor === 0)
    return [ErrorCode.INVALID_REPLICATION_FACTOR, 'each partition needs at least one replica'];
  return configs.some(({ value }) => value === null)
    ? [ErrorCode.INVALID_CONFIG, 'the value of a setting must not be null']
    : null;
}

/** Kafka has a separate error code for invalid names. */
function nameErrorOf({ code, message }: ErrorValue): ErrorNumber {
  if (code !== 'InvalidArgument') return errorNumberOf({ code });
  if (/\bname\b|collides/.test(message)) return ErrorCode.INVALID_TOPIC_EXCEPTION;
  return /\bpartitions\b/.test(message) ? ErrorCode.INVALID_PARTITIONS : ErrorCode.INVALID_CONFIG;
}

function partitionsOf({ numPartitions, assignments }: RequestedTopic, { options }: Broker): number {
  return assignments.length || (numPartitions === AS_CONFIGURED ? options.defaultPartitions : numPartitions);
}

/** Throws `InvalidArgument` for unknown settings. */
function newTopicOf(topic: RequestedTopic, broker: Broker): { name: string } & NewTopic {
  const { name, replicationFactor, assignments, configs } = topic;
  const config = topicConfigOf(configs.flatMap(({ name: key, value }) => (value === null ? [] : [[key, value]])));
  if (assignments.length === 0) {
    return {
      name,
      config,
      partitions: partitionsOf(topic, broker),
      replicationFactor: replicationFactor === AS_CONFIGURED ? usualReplicationFactor(broker) : replicationFactor,
    };
  }
  const inOrder = [...assignments].sort((a, b) => a.partitionIndex - b.partitionIndex);
  const assignment = inOrder.map(({ brokerIds }) => brokerIds);
  return { name, config, partitions: assignment.length, replicationFactor: assignment[0]?.length ?? 0, assignment };
}

function created(access: Access, info: Readonly<TopicInfo>, validateOnly: boolean): CreatedTopic {
  const { name, numPartitions, replicationFactor, config } = info;
  const topicId = validateOnly ? NO_UUID : topicIdOf(info);
  const topicConfigErrorCode = access.topic(Operation.DescribeConfigs, name);
  if (topicConfigErrorCode) return { name, topicId, errorCode: ErrorCode.NONE, topicConfigErrorCode };
  const configs = settingsOf(config);
  return { name, topicId, errorCode: ErrorCode.NONE, numPartitions, replicationFactor, configs };
}

function refused(name: string, errorCode: ErrorNumber, errorMessage: string): CreatedTopic {
  return { name, topicId: NO_UUID, errorCode, errorMessage: errorMessage === '' ? null : errorMessage, configs: [] };
}
