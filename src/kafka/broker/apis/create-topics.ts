/** CreateTopics: responds once every running broker knows the new topics. */
import { must } from '../../../base/errors/assert.ts';
import type { ErrorValue } from '../../../base/errors/errors.ts';
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import { createTopics } from '../../protocol/schemas/administration.ts';
import { collisionKey } from '../../../metadata/image.ts';
import { topicConfigOf } from '../../../metadata/settings/kafka-settings.ts';
import { CLUSTER_METADATA_TOPIC, type NewTopic, type TopicInfo } from '../../../metadata/model.ts';
import { makeTopicId, topicIdOf } from '../../../metadata/topic-id.ts';
import type { ViewImage } from '../../../metadata/watching/view-image.ts';
import type { Broker } from '../broker.ts';
import { withHint } from '../findings/error-hints.ts';
import { refusesLikeKafka } from '../findings/findings.ts';
import { Operation } from '../security/access-rules.ts';
import { defaultPartitions, defaultReplicationFactor } from './shared/brokers.ts';
import { defineHandler, type Exchange, type RequestContext } from './shared/handler.ts';
import { invalidRequest, outcomeOf, type Outcome } from './shared/outcome.ts';
import { MAX_REQUEST_PARTITIONS, PartitionReservation, TOO_MANY_IN_REQUEST } from './shared/partition-limits.ts';
import { refuseSettings } from './shared/setting-checks.ts';
import { settingsOf } from './shared/topic-configs.ts';
import { assignmentRefusal, TOPIC_NAME } from './shared/topics.ts';
import {
  collidingName,
  countedAssignment,
  invalidName,
  tooFewBrokers,
  tooFewPartitions,
  tooFewReplicas,
} from './shared/kafka-messages.ts';

type RequestedTopic = RequestOf<typeof createTopics>['topics'][number];
type CreatedTopic = ResponseOf<typeof createTopics>['topics'][number];

/** Kafka's value for "the broker's default". */
const AS_CONFIGURED = -1;

export const createTopicsHandler = defineHandler({
  api: createTopics,
  authorize: (_, access) => ({ topics: ({ name }) => access.createTopic(name) }),
  errorResponse: ({ topics }, errorCode) => {
    const errorMessage = errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED ? 'Authorization failed.' : null;
    return { topics: topics.map(({ name }) => ({ name, errorCode, errorMessage })) };
  },
  handle: createTopicsFor,
});

/** The caller has authorized the topics. */
export function createTopicsFor(exchange: Exchange<typeof createTopics>): void {
  const { broker, request, respond } = exchange;
  const results = new Map<string, CreatedTopic>();
  const wanted: ({ name: string } & NewTopic)[] = [];
  const topics = Map.groupBy(request.topics, ({ name }) => name);
  const candidates: RequestedTopic[] = [];
  for (const [topic, repeated] of topics.values()) {
    const { name } = topic;
    const refusal = repeated === undefined ? refuseReserved(exchange, name) : invalidRequest('Duplicate topic name.');
    if (refusal === null) candidates.push(topic);
    else results.set(name, refused(name, refusal));
  }
  const total = candidates.reduce((sum, topic) => sum + Math.max(0, partitionsOf(topic, broker)), 0);
  const excess = refuseTotal(exchange, total);
  if (excess !== null) {
    respond({ topics: request.topics.map(({ name }) => refused(name, excess)) });
    return;
  }
  const reservation = new PartitionReservation(broker);
  for (const topic of candidates) {
    const { name } = topic;
    const isNew = !isStored(broker, name);
    const problem = refusalOf(exchange, topic) ?? (isNew ? reservation.take(partitionsOf(topic, broker)) : null);
    // A name error takes precedence over other errors. If it is the only one, the store reports it, since its metadata
    // may be newer.
    const refusal = problem && (nameRefusal(exchange, name) ?? problem);
    if (refusal === null)
      wanted.push({ ...newTopicOf(topic, broker), firstLeaderEpoch: broker.firstEpochs.ofNewTopic(name) });
    else results.set(name, refused(name, refusal));
  }
  const finish = (): void => {
    reservation.release();
    respond({
      topics: [...topics.keys()].map((name) => must(results.get(name), 'a result for each topic')),
    });
  };
  const { timeoutMs, validateOnly } = request;
  broker.shell.callStore('createTopics', [wanted, { timeoutMs: Math.max(1, timeoutMs), validateOnly }], (reply) => {
    reservation.noteOutcome(reply);
    if ('error' in reply) {
      for (const { name } of wanted) results.set(name, refused(name, outcomeOf(reply)));
      finish();
      return;
    }
    for (const result of reply.value) {
      const { name } = result;
      if ('error' in result)
        results.set(
          name,
          refused(name, outcomeOfTopic(exchange, must(topics.get(name), 'a requested topic')[0], result.error)),
        );
      else results.set(name, created(exchange, result.topic, topics.get(name)?.[0].configs ?? []));
    }
    const made = reply.value.filter((result) => !validateOnly && !('error' in result)).map(({ name }) => name);
    broker.whenAllKnow(() => made.every((name) => isStored(broker, name)), finish, timeoutMs);
  });
}

function isStored({ image, offsetsTopic }: Broker, name: string): boolean {
  return image.findTopic(name) !== undefined && !offsetsTopic.isNamed(name);
}

function refuseReserved(context: RequestContext, name: string): Outcome | null {
  if (name === CLUSTER_METADATA_TOPIC) return invalidRequest(`Creation of internal topic ${name} is prohibited.`);
  const describe = (): string => `created a topic named ${name}; Apache Kafka has that one already`;
  const isTaken = context.broker.offsetsTopic.isNamed(name) && refusesLikeKafka(context, 'internal-topic', describe);
  return isTaken ? alreadyExists(name) : null;
}

function alreadyExists(name: string): Outcome {
  return { errorCode: ErrorCode.TOPIC_ALREADY_EXISTS, errorMessage: `Topic '${name}' already exists.` };
}

/**
 * Handles a request with too many partitions. Kafka refuses all its topics; a broker that is not strict refuses only
 * those beyond the limit.
 */
function refuseTotal(context: RequestContext, total: number): Outcome | null {
  if (total <= MAX_REQUEST_PARTITIONS || !context.broker.settings.release.has('limitsNewPartitions')) return null;
  const describe = (): string =>
    `created ${total} partitions in one request; Apache Kafka responds with POLICY_VIOLATION`;
  if (!refusesLikeKafka(context, 'too-many-partitions', describe)) return null;
  return { errorCode: ErrorCode.POLICY_VIOLATION, errorMessage: TOO_MANY_IN_REQUEST };
}

/** Topic names by collision key. Built only for requests that have errors. */
const namesByKey = new WeakMap<ViewImage, ReadonlyMap<string, string>>();

function nameRefusal(context: RequestContext, name: string): Outcome | null {
  const { image } = context.broker;
  const { release } = context.broker.settings;
  const errorCode = ErrorCode.INVALID_TOPIC_EXCEPTION;
  if (!TOPIC_NAME.test(name)) return { errorCode, errorMessage: invalidName(name, release) };
  const names = namesByKey.getOrInsertComputed(
    image,
    () => new Map(image.listTopics().map((topic) => [collisionKey(topic.name), topic.name])),
  );
  const existing = names.get(collisionKey(name));
  if (existing === name) return alreadyExists(name);
  if (existing === undefined) return null;
  const hint = "names must differ in more than '.' and '_'";
  return { errorCode, errorMessage: withHint(context, collidingName(name, existing, release), hint) };
}

/** The checks are in Kafka's order. */
function refusalOf(context: RequestContext, topic: RequestedTopic): Outcome | null {
  const { numPartitions, replicationFactor, assignments, configs } = topic;
  const { release } = context.broker.settings;
  const refusal = refuseSettings(context, configs);
  if (refusal !== null) return refusal;
  if (assignments.length > 0) {
    const isCounted = numPartitions !== AS_CONFIGURED || replicationFactor !== AS_CONFIGURED;
    if (isCounted) return invalidRequest(countedAssignment(replicationFactor, release));
    const lists = assignments.map(({ brokerIds }) => brokerIds);
    return assignmentRefusal(context.broker, lists, lists[0]?.length ?? 0) ?? refuseGaps(context, topic);
  }
  if (replicationFactor < 1 && replicationFactor !== AS_CONFIGURED) {
    return { errorCode: ErrorCode.INVALID_REPLICATION_FACTOR, errorMessage: tooFewReplicas(release) };
  }
  if (numPartitions >= 1 || numPartitions === AS_CONFIGURED) return null;
  return { errorCode: ErrorCode.INVALID_PARTITIONS, errorMessage: tooFewPartitions(release) };
}

function refuseGaps(context: RequestContext, { name, assignments }: RequestedTopic): Outcome | null {
  const indexes = new Set(assignments.map(({ partitionIndex }) => partitionIndex));
  if (assignments.every((_, index) => indexes.has(index))) return null;
  const errorMessage = 'partitions should be a consecutive 0-based integer sequence';
  const describe = (): string =>
    `created topic ${name} with gaps in its partitions; Apache Kafka responds with INVALID_REPLICA_ASSIGNMENT`;
  return refusesLikeKafka(context, 'partition-numbers', describe)
    ? { errorCode: ErrorCode.INVALID_REPLICA_ASSIGNMENT, errorMessage }
    : null;
}

/**
 * Maps the store's result to Kafka's. Everything but the name has been checked, so an invalid argument means an invalid
 * name.
 */
function outcomeOfTopic(context: RequestContext, topic: RequestedTopic, error: ErrorValue): Outcome {
  const { broker } = context;
  const { name } = topic;
  if (error.code === 'TopicExists') return alreadyExists(name);
  if (error.code === 'NotEnoughBrokers') {
    const factor =
      topic.replicationFactor === AS_CONFIGURED ? defaultReplicationFactor(broker) : topic.replicationFactor;
    const message = tooFewBrokers(factor, broker.image.brokers.size, broker.settings.release);
    return { errorCode: ErrorCode.INVALID_REPLICATION_FACTOR, errorMessage: withHint(context, message, error.message) };
  }
  if (error.code !== 'InvalidArgument') return outcomeOf({ error });
  return nameRefusal(context, name) ?? { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, errorMessage: error.message };
}

function partitionsOf({ numPartitions, assignments }: RequestedTopic, broker: Broker): number {
  return assignments.length || (numPartitions === AS_CONFIGURED ? defaultPartitions(broker) : numPartitions);
}

function newTopicOf(topic: RequestedTopic, broker: Broker): { name: string } & NewTopic {
  const { name, replicationFactor, assignments, configs } = topic;
  const texts = configs.flatMap(({ name: key, value }) => (value === null ? [] : [[key, value] as const]));
  const config = topicConfigOf(texts);
  // The metadata preserves the original spelling only for list values.
  if (broker.options.strict && texts.length > 0)
    config.exactValues = { ...Object.fromEntries(texts), ...config.exactValues };
  if (assignments.length === 0) {
    return {
      name,
      config,
      partitions: partitionsOf(topic, broker),
      replicationFactor: replicationFactor === AS_CONFIGURED ? defaultReplicationFactor(broker) : replicationFactor,
    };
  }
  const inOrder = [...assignments].sort((a, b) => a.partitionIndex - b.partitionIndex);
  const assignment = inOrder.map(({ brokerIds }) => brokerIds);
  return { name, config, partitions: assignment.length, replicationFactor: assignment[0]?.length ?? 0, assignment };
}

/** The result for a created topic. As in Kafka, it repeats the given settings as they were written. */
function created(
  { broker, access, request }: Exchange<typeof createTopics>,
  info: Readonly<TopicInfo>,
  given: RequestedTopic['configs'],
): CreatedTopic {
  const { name, numPartitions, replicationFactor, config } = info;
  // Kafka gives an id even to a topic that it only validates. No topic has a space in its name, so none gets this one.
  const topicId = request.validateOnly ? makeTopicId(`${name} ${broker.shell.now()}`, 1) : topicIdOf(info);
  const topicConfigErrorCode = access.topic(Operation.DescribeConfigs, name);
  if (topicConfigErrorCode) return { name, topicId, errorCode: ErrorCode.NONE, topicConfigErrorCode };
  const texts = new Map(given.map((each) => [each.name, each.value]));
  const configs = settingsOf(config, broker.settings.forCluster).map((each) => ({
    ...each,
    value: texts.get(each.name) ?? each.value,
  }));
  return { name, topicId, errorCode: ErrorCode.NONE, numPartitions, replicationFactor, configs };
}

function refused(name: string, outcome: Outcome): CreatedTopic {
  return { name, topicId: NO_UUID, ...outcome, configs: [] };
}
