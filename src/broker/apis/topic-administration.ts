/** Creates, deletes and extends topics for clients. A response waits until every running broker knows the change. */
import type { ErrorValue } from '../../errors.js';
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { createPartitions, createTopics, deleteTopics } from '../../kafka/protocol/schemas/administration.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { NO_UUID } from '../../kafka/protocol/fields.js';
import { topicConfigOf } from '../../metadata/kafka-settings.js';
import { CLUSTER_METADATA_TOPIC, type NewTopic, type TopicInfo } from '../../metadata/model.js';
import { topicIdOf } from '../../metadata/topic-id.js';
import { ClusterError } from '../../errors.js';
import type { Broker } from '../broker.js';
import type { StoreAnswer } from '../../store/broker-calls.js';
import { askEach } from './ask-each.js';
import { settingsOf } from './described-settings.js';
import type { Exchange } from './exchange.js';
import { usualReplicationFactor } from './metadata.js';
import { findTopic } from './topics.js';
import { PartitionReservation } from './partition-limits.js';
import { groupBy } from './repeated-entries.js';

type Answered<Of> = Exchange<RequestOf<Of>, ResponseOf<Of>>;

const ERRORS: Readonly<Partial<Record<ErrorValue['code'], ErrorNumber>>> = {
  TopicExists: ErrorCode.TOPIC_ALREADY_EXISTS,
  TopicNotFound: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  PartitionNotFound: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  NotEnoughBrokers: ErrorCode.INVALID_REPLICATION_FACTOR,
  InvalidAssignment: ErrorCode.INVALID_REPLICA_ASSIGNMENT,
  InvalidArgument: ErrorCode.INVALID_REQUEST,
  Timeout: ErrorCode.REQUEST_TIMED_OUT,
  OutcomeUnknown: ErrorCode.REQUEST_TIMED_OUT,
};

export function errorNumberOf({ code }: Pick<ErrorValue, 'code'>): ErrorNumber {
  return ERRORS[code] ?? ErrorCode.UNKNOWN_SERVER_ERROR;
}

type AskedTopic = RequestOf<typeof createTopics>['topics'][number];
type CreatedTopic = ResponseOf<typeof createTopics>['topics'][number];

/** Kafka's value for "the broker's default". */
const AS_CONFIGURED = -1;

export function answerCreateTopics({ broker, asked, answer }: Answered<typeof createTopics>): void {
  const results = new Map<string, CreatedTopic>();
  const wanted: ({ name: string } & NewTopic)[] = [];
  const topics = groupBy(asked.topics, ({ name }) => name);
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
      if (excess === null) wanted.push(newTopicOf(topic, broker));
      else results.set(topic.name, refused(topic.name, ErrorCode.INVALID_PARTITIONS, excess));
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      results.set(topic.name, refused(topic.name, ErrorCode.INVALID_CONFIG, error.message));
    }
  }
  const finish = (): void => {
    reservation.release();
    answer({
      topics: [...topics.keys()].map((name) => results.get(name) ?? refused(name, ErrorCode.INVALID_REQUEST, '')),
    });
  };
  const { timeoutMs, validateOnly } = asked;
  broker.shell.callStore('createTopics', [wanted, { timeoutMs: Math.max(1, timeoutMs), validateOnly }], (answered) => {
    reservation.noteOutcome(answered);
    if ('error' in answered) {
      const { error } = answered;
      for (const { name } of wanted) results.set(name, refused(name, errorNumberOf(error), error.message));
      finish();
      return;
    }
    for (const result of answered.value) {
      const { name } = result;
      if ('error' in result) results.set(name, refused(name, nameErrorOf(result.error), result.error.message));
      else results.set(name, created(result.topic, validateOnly));
    }
    const made = answered.value.filter((result) => !validateOnly && !('error' in result)).map(({ name }) => name);
    broker.whenAllKnow(() => made.every((name) => broker.image.findTopic(name) !== undefined), finish, timeoutMs);
  });
}

/** Checks for requests that the cluster would accept but Kafka refuses. */
function faultOf(topic: AskedTopic, isRepeated: boolean): [ErrorNumber, string] | null {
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

function partitionsOf({ numPartitions, assignments }: AskedTopic, { options }: Broker): number {
  return assignments.length || (numPartitions === AS_CONFIGURED ? options.defaultPartitions : numPartitions);
}

/** Throws `InvalidArgument` for unknown settings. */
function newTopicOf(topic: AskedTopic, broker: Broker): { name: string } & NewTopic {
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

function created(info: Readonly<TopicInfo>, validateOnly: boolean): CreatedTopic {
  const { name, numPartitions, replicationFactor, config } = info;
  const topicId = validateOnly ? NO_UUID : topicIdOf(info);
  const configs = settingsOf(config);
  return { name, topicId, errorCode: ErrorCode.NONE, numPartitions, replicationFactor, configs };
}

function refused(name: string, errorCode: ErrorNumber, errorMessage: string): CreatedTopic {
  return { name, topicId: NO_UUID, errorCode, errorMessage: errorMessage === '' ? null : errorMessage, configs: [] };
}

type AskedDeletion = RequestOf<typeof deleteTopics>['topics'][number];
type Deleted = ResponseOf<typeof deleteTopics>['responses'][number];

export function answerDeleteTopics({ broker, asked, answer, header }: Answered<typeof deleteTopics>): void {
  const wanted = header.version >= 6 ? asked.topics : asked.topicNames.map((name) => ({ name, topicId: NO_UUID }));
  const { timeoutMs } = asked;
  const finish = (responses: readonly Deleted[]): void => {
    const deleted = responses.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
    const areGone = (): boolean =>
      deleted.every(({ topicId }) => findTopic(broker, { name: '', topicId }) === undefined);
    broker.whenAllKnow(areGone, () => answer({ responses }), timeoutMs);
  };
  askEach<AskedDeletion, Deleted>(wanted, (topic, done) => deleteTopic(broker, topic, timeoutMs, done), finish);
}

function deleteTopic(broker: Broker, topic: AskedDeletion, timeoutMs: number, done: (deleted: Deleted) => void): void {
  const isById = topic.topicId !== NO_UUID;
  if (isById === (topic.name !== null)) {
    done({ ...topic, errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'name a topic either by name or by id' });
    return;
  }
  const info = findTopic(broker, { name: topic.name ?? '', topicId: topic.topicId })?.info;
  if (info === undefined) {
    done({ ...topic, errorCode: isById ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION });
    return;
  }
  const { name } = info;
  const topicId = topicIdOf(info);
  broker.shell.callStore('deleteTopic', [name, { timeoutMs: Math.max(1, timeoutMs) }], (answered) => {
    done({ name, topicId, ...outcomeOf(answered) });
  });
}

type AskedGrowth = RequestOf<typeof createPartitions>['topics'][number];
type Grown = ResponseOf<typeof createPartitions>['results'][number];

export function answerCreatePartitions({ broker, asked, answer }: Answered<typeof createPartitions>): void {
  const { topics, validateOnly, timeoutMs } = asked;
  const reservation = new PartitionReservation(broker);
  const grow = ({ name, count, assignments }: AskedGrowth, done: (grown: Grown) => void): void => {
    const present = broker.image.findTopic(name)?.info.numPartitions;
    const excess = reservation.take(count - (present ?? count));
    if (present === undefined) done({ name, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION });
    else if (count <= present) done({ name, errorCode: ErrorCode.INVALID_PARTITIONS });
    else if (excess !== null) done({ name, errorCode: ErrorCode.INVALID_PARTITIONS, errorMessage: excess });
    else if (validateOnly) done({ name, errorCode: ErrorCode.NONE });
    else {
      const assignment = assignments?.map(({ brokerIds }) => brokerIds);
      const data = { topic: name, total: count, ...(assignment === undefined ? {} : { assignment }) };
      broker.shell.callStore('propose', [{ type: 'add_partitions', data }], (answered) => {
        reservation.noteOutcome(answered);
        done({ name, ...outcomeOf(answered) });
      });
    }
  };
  askEach<AskedGrowth, Grown>(topics, grow, (results) => {
    const grown = topics.filter((_, place) => !validateOnly && results[place]?.errorCode === ErrorCode.NONE);
    const isGrown = ({ name, count }: AskedGrowth): boolean =>
      (broker.image.findTopic(name)?.info.numPartitions ?? count) >= count;
    broker.whenAllKnow(
      () => grown.every(isGrown),
      () => {
        reservation.release();
        answer({ results });
      },
      timeoutMs,
    );
  });
}

function outcomeOf(answered: StoreAnswer): { readonly errorCode: ErrorNumber; readonly errorMessage: string | null } {
  if (!('error' in answered)) return { errorCode: ErrorCode.NONE, errorMessage: null };
  return { errorCode: errorNumberOf(answered.error), errorMessage: answered.error.message };
}
