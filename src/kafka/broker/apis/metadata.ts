/**
 * Metadata: the running brokers, and the topics with their leaders. Topics requested by name are created if this is
 * enabled.
 */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { MalformedMessage } from '../../protocol/bytes.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { INTERNAL_TOPICS } from '../../protocol/internal-topics.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import { metadata } from '../../protocol/schemas/cluster.ts';
import { listPartitionsOf, type TopicRecord } from '../../../metadata/image.ts';
import { topicIdOf } from '../../../metadata/topic-id.ts';
import type { Broker } from '../broker.ts';
import { refusesLikeKafka, TOPIC_BEING_CREATED } from '../findings/findings.ts';
import { Operation } from '../security/access-rules.ts';
import { addressOf, defaultPartitions, defaultReplicationFactor, runningBrokers } from './shared/brokers.ts';
import { defineHandler, type Exchange, type RequestContext } from './shared/handler.ts';
import { PartitionReservation } from './shared/partition-limits.ts';
import { onceEach } from './shared/repeated-entries.ts';
import {
  describePartition,
  errorOfName,
  findTopic,
  isInternal,
  listedTopics,
  TOPIC_NAME,
  visibleTopics,
} from './shared/topics.ts';

type Request = RequestOf<typeof metadata>;
type Response = ResponseOf<typeof metadata>;
type TopicResponse = Response['topics'][number];
type RequestedTopic = NonNullable<Request['topics']>[number];

const FIRST_VERSION_WITH_ID_FIELD = 10;
const FIRST_VERSION_WITH_IDS = 12;
const MAX_WAIT_MS = 5_000;
/** A client that retries asks for a topic again within this time of its creation. */
const NEW_TOPIC_MS = 60_000;
const MAX_AUTO_CREATED_TOPICS = 2_000;

export const metadataHandler = defineHandler({
  api: metadata,
  handlesEmptyRest: true,
  authorize: ({ allowAutoTopicCreation }, access, { image, options }) => ({
    topics: ({ name, topicId }) => {
      const errorCode = access.topic(Operation.Describe, { name: name ?? '', topicId });
      const mayCreate = allowAutoTopicCreation && options.autoCreateTopics && topicId === NO_UUID;
      return errorCode || (mayCreate && !image.findTopic(name ?? '') ? access.createTopic(name ?? '') : errorCode);
    },
  }),
  errorResponse: ({ topics }, errorCode) => ({
    errorCode,
    topics: (topics ?? []).map((topic) => ({ ...topic, errorCode })),
  }),
  handle(exchange) {
    const { broker, header, request, respond } = exchange;
    const { topics, allowAutoTopicCreation } = request;
    const errorCode = refusalOf(exchange);
    if (errorCode !== ErrorCode.NONE) {
      const refused = (topics ?? []).map(({ name, topicId }) => ({
        errorCode,
        name: name ?? '',
        topicId,
        partitions: [],
      }));
      respond({ errorCode, brokers: [], topics: refused });
      return;
    }
    const wanted = topics === null || (header.version === 0 && topics.length === 0) ? null : wantedOf(exchange, topics);
    const mayCreate = allowAutoTopicCreation && broker.options.autoCreateTopics;
    const creatable = mayCreate ? (wanted ?? []) : [];
    const missing = creatable.flatMap(({ name, topicId }) =>
      topicId === NO_UUID && name !== null && isCreatable(broker, name) ? [name] : [],
    );
    noteCreations(exchange, creatable, missing);
    if (missing.length === 0) respond(describeCluster(exchange, wanted));
    else {
      // Kafka reports the topics as unknown while it creates them, and not every client asks again.
      const before = broker.options.strict ? whileCreating(broker, describeCluster(exchange, wanted), missing) : null;
      createTopics(broker, missing, () => respond(before ?? describeCluster(exchange, wanted)));
    }
  },
});

/** Kafka fails the whole request if a topic is not named as its version demands. Throws `MalformedMessage`. */
function refusalOf(exchange: Exchange<typeof metadata>): ErrorNumber {
  const { version } = exchange.header;
  const topics = exchange.request.topics ?? [];
  const hasIds = topics.some(hasId);
  const lacksNames = topics.some(({ name }) => name === null) || (version === 0 && exchange.request.topics === null);
  const isWrong = version < FIRST_VERSION_WITH_IDS ? hasIds || lacksNames : lacksNames && !hasIds;
  const problem = `a topic without a name, or with an id, in Metadata ${version}`;
  if (
    !isWrong ||
    !refusesLikeKafka(exchange, 'unnamed-topic', () => `asked for ${problem}; Apache Kafka fails the whole request`)
  )
    return ErrorCode.NONE;
  if (version < FIRST_VERSION_WITH_ID_FIELD) throw new MalformedMessage(problem);
  return version < FIRST_VERSION_WITH_IDS ? ErrorCode.INVALID_REQUEST : ErrorCode.UNKNOWN_SERVER_ERROR;
}

function wantedOf(context: RequestContext, topics: readonly RequestedTopic[]): RequestedTopic[] {
  const byId = topics.filter(hasId);
  const describe = (): string => 'named some topics of a Metadata request by id; Apache Kafka ignores the others';
  const isMixed = byId.length > 0 && byId.length < topics.length;
  return onceEach(isMixed && refusesLikeKafka(context, 'names-beside-ids', describe) ? byId : topics, keyOf);
}

function hasId({ topicId }: RequestedTopic): boolean {
  return topicId !== NO_UUID;
}

/** Reports each topic that this request creates, and withdraws that finding once the client asks again. */
function noteCreations(context: RequestContext, wanted: readonly RequestedTopic[], missing: readonly string[]): void {
  const { broker, header } = context;
  if (!broker.options.strict) return;
  const subjectOf = (name: string): string => `${name} ${header.clientId ?? ''}`;
  for (const name of missing) {
    const describe = (): string =>
      `asked only once for the new topic ${name}, which Apache Kafka reports as unavailable while it creates it; create the topic first`;
    refusesLikeKafka(context, TOPIC_BEING_CREATED, describe, subjectOf(name));
  }
  for (const { name } of wanted) {
    const info = broker.image.findTopic(name ?? '')?.info;
    if (info !== undefined && broker.shell.unixMs() - info.createdAt < NEW_TOPIC_MS)
      broker.findings.exempt(TOPIC_BEING_CREATED, subjectOf(info.name));
  }
}

function isCreatable(broker: Broker, name: string): boolean {
  return TOPIC_NAME.test(name) && !INTERNAL_TOPICS.has(name) && !isKnown(broker, name);
}

/** Responds only once this broker knows the topics and their leaders, so that the client need not ask again. */
function createTopics(broker: Broker, names: readonly string[], respond: () => void): void {
  const partitions = defaultPartitions(broker);
  const replicationFactor = defaultReplicationFactor(broker);
  const reservation = new PartitionReservation(broker);
  // Topics beyond the limit are reported as unknown, so the client asks for them again.
  const admitted = names.slice(0, MAX_AUTO_CREATED_TOPICS).filter(() => reservation.take(partitions) === null);
  const topics = admitted.map((name) => ({
    name,
    partitions,
    replicationFactor,
    firstLeaderEpoch: broker.firstEpochs.ofNewTopic(name),
  }));
  const done = (): void => {
    reservation.release();
    respond();
  };
  broker.shell.callStore('createTopics', [topics], (reply) => {
    reservation.noteOutcome(reply);
    if ('error' in reply) {
      done();
      return;
    }
    const made = reply.value.filter((result) => !('error' in result)).map(({ name }) => name);
    const areKnown = (): boolean => made.every((name) => isKnown(broker, name));
    // A leader that does not know its partition yet would make the client back off.
    if (broker.options.eager === true) broker.whenAllKnow(areKnown, done, MAX_WAIT_MS);
    else broker.awaitImage(areKnown, done, MAX_WAIT_MS);
  });
}

/**
 * The response while topics are being auto-created. In ZooKeeper-based Kafka they exist at once but have no leaders
 * yet, and more clients retry after that error.
 */
function whileCreating({ settings }: Broker, response: Response, names: readonly string[]): Response {
  if (settings.release.has('kraft')) return response;
  const created = new Set<string | null | undefined>(names);
  const topics = response.topics.map((topic) =>
    created.has(topic.name) ? { ...topic, errorCode: ErrorCode.LEADER_NOT_AVAILABLE } : topic,
  );
  return { ...response, topics };
}

function isKnown({ image }: Broker, name: string): boolean {
  return image.findTopic(name) !== undefined;
}

function describeCluster(
  { broker, access, request, header }: Exchange<typeof metadata>,
  wanted: readonly RequestedTopic[] | null,
): Response {
  const brokers = runningBrokers(broker);
  const found =
    wanted === null
      ? listedTopics(broker).map((record) => describe(broker, record))
      : wanted.map((topic) => responseFor(broker, topic));
  const running = brokers.map(({ id }) => id);
  const topics = header.version === 0 && broker.options.strict ? found.map((topic) => onlyOn(running, topic)) : found;
  return {
    brokers: brokers.map((info) => ({
      nodeId: info.id,
      ...addressOf({ broker, access }, info),
      rack: info.rack === '' ? null : info.rack,
    })),
    clusterId: broker.options.clusterId,
    // Any broker can be named as controller, since all of them handle controller requests.
    controllerId: brokers[0]?.id ?? -1,
    topics: visibleTopics(access, topics, request.includeTopicAuthorizedOperations),
    clusterAuthorizedOperations: access.operations(request.includeClusterAuthorizedOperations, 'Cluster'),
  };
}

/** Clients of version 0 cannot handle a replica whose broker is not in the response, so Kafka leaves it out. */
function onlyOn(running: readonly number[], topic: TopicResponse): TopicResponse {
  const partitions = topic.partitions.map((partition) => {
    const [replicaNodes = [], isrNodes = []] = [partition.replicaNodes, partition.isrNodes].map((ids) =>
      ids.filter((id) => running.includes(id)),
    );
    const isShort = partition.errorCode === ErrorCode.NONE && replicaNodes.length < partition.replicaNodes.length;
    return { ...partition, replicaNodes, isrNodes, ...(isShort && { errorCode: ErrorCode.REPLICA_NOT_AVAILABLE }) };
  });
  return { ...topic, partitions };
}

function keyOf({ topicId, name }: RequestedTopic): string {
  return topicId === NO_UUID ? `name ${name ?? ''}` : topicId;
}

function responseFor(broker: Broker, { name, topicId }: RequestedTopic): TopicResponse {
  const record = findTopic(broker, { name: name ?? '', topicId });
  if (record !== undefined) return describe(broker, record);
  if (topicId !== NO_UUID) return { errorCode: ErrorCode.UNKNOWN_TOPIC_ID, name: null, topicId, partitions: [] };
  return {
    errorCode: errorOfName(name ?? ''),
    name,
    topicId,
    isInternal: INTERNAL_TOPICS.has(name ?? ''),
    partitions: [],
  };
}

function describe(broker: Broker, record: TopicRecord): TopicResponse {
  const { info } = record;
  return {
    errorCode: ErrorCode.NONE,
    name: info.name,
    topicId: topicIdOf(info),
    isInternal: isInternal(info),
    partitions: listPartitionsOf(record).map((partition) => ({
      errorCode: partition.leader === 0 ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.NONE,
      ...describePartition(broker, partition),
    })),
  };
}
