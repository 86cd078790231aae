/** StreamsGroupHeartbeat: a thread of Kafka Streams joins with its topology, gets its tasks, or leaves (KIP-1071). */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { streamsGroupHeartbeat } from '../../protocol/schemas/streams-groups.ts';
import type { StreamsHeartbeat } from '../../../metadata/groups/operations.ts';
import { Status, type InternalTopic, type StreamsHeartbeatAnswer } from '../../../metadata/groups/streams/model.ts';
import { MIN_SESSION_TIMEOUT_MS } from '../../../metadata/limits.ts';
import type { Broker } from '../broker.ts';
import { Operation } from '../security/access-rules.ts';
import { hasStreamsProtocol } from '../settings/consumer-protocol.ts';
import { groupSetting, isGroupSettingGiven } from '../settings/group-settings.ts';
import { createTopicsFor } from './create-topics.ts';
import { isWrongCoordinator } from './shared/brokers.ts';
import { callAsMember, callWithClaims, type Callback } from './shared/groups.ts';
import { defineHandler, topLevelError, type Exchange } from './shared/handler.ts';
import { senderOf } from './shared/member-ids.ts';
import { problemOfRequest, topicsOf, topologyOf } from './shared/streams-requests.ts';

type Heartbeat = Exchange<typeof streamsGroupHeartbeat>;
type Request = RequestOf<typeof streamsGroupHeartbeat>;

/** From this version on, clients know the status for missing tags. */
const KNOWS_MISSING_TAGS = 1;
/** Topic creation continues after this timeout, and a later heartbeat finds the topics. */
const CREATION_TIMEOUT_MS = 5_000;
const MOST_FAILURES = 3;
/** The default of `group.streams.heartbeat.interval.ms`. */
const KAFKA_INTERVAL_MS = 5_000;

export const streamsGroupHeartbeatHandler = defineHandler({
  api: streamsGroupHeartbeat,
  feature: 'streams.version',
  authorize: ({ groupId, topology }, access) =>
    access.group(Operation.Read, groupId) ||
    access.allTopics(Operation.Describe, topicsOf(topology?.subtopologies ?? [])),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const problem = hasStreamsProtocol(broker.settings)
      ? problemOfRequest(request)
      : { errorCode: ErrorCode.UNSUPPORTED_VERSION };
    if (problem !== undefined) respond(problem);
    else if (isWrongCoordinator(exchange, 'group', request.groupId)) respond({ errorCode: ErrorCode.NOT_COORDINATOR });
    else send(exchange);
  },
});

function send(exchange: Heartbeat): void {
  const { broker, request, respond } = exchange;
  const beat = (callback: Callback<StreamsHeartbeatAnswer>): void =>
    callWithClaims(exchange, 'streamsHeartbeat', [heartbeatOf(exchange)], callback);
  callAsMember(broker, { ...request, groupInstanceId: request.instanceId }, beat, (errorCode, response, error) => {
    if (response === null) respond({ errorCode, errorMessage: error?.message ?? null });
    else if (response.missingTopics.length === 0) respond(responseOf(exchange, response));
    else {
      createInternalTopics(exchange, response.missingTopics, (failure) => {
        const status = response.status.map((each) =>
          each.statusCode === Status.MISSING_INTERNAL_TOPICS
            ? { ...each, statusDetail: each.statusDetail + failure }
            : each,
        );
        respond(responseOf(exchange, { ...response, status }));
      });
    }
  });
}

/** Creates the topics with the member's permissions. `failure` is appended to the status, and is empty on success. */
function createInternalTopics(
  exchange: Heartbeat,
  missing: readonly InternalTopic[],
  done: (failure: string) => void,
): void {
  const forbidden = missing
    .map(({ name }) => name)
    .filter((name) => exchange.access.createTopic(name) !== ErrorCode.NONE);
  if (forbidden.length > 0) {
    done(`; Unauthorized to CREATE on topics ${forbidden.join(', ')}.`);
    return;
  }
  const topics = missing.map(({ name, partitions, replicationFactor, topicConfigs }) => ({
    name,
    numPartitions: partitions,
    replicationFactor: replicationFactor || -1,
    assignments: [],
    configs: topicConfigs.map(({ key, value }) => ({ name: key, value })),
  }));
  const harmless: readonly number[] = [ErrorCode.NONE, ErrorCode.TOPIC_ALREADY_EXISTS] satisfies ErrorNumber[];
  createTopicsFor({
    ...exchange,
    request: { topics, timeoutMs: CREATION_TIMEOUT_MS, validateOnly: false },
    respond(response) {
      const failed = response.topics.filter(({ errorCode }) => !harmless.includes(errorCode));
      const named = failed.slice(0, MOST_FAILURES).map(({ name, errorMessage }) => `${name} (${errorMessage ?? ''})`);
      const more = failed.length > named.length ? ` and ${failed.length - named.length} more` : '';
      done(failed.length === 0 ? '' : `; Creation failed: ${named.join(', ')}${more}.`);
    },
  });
}

function heartbeatOf(exchange: Heartbeat): StreamsHeartbeat {
  const { broker, request, header } = exchange;
  const { groupId, memberId, memberEpoch, instanceId, rebalanceTimeoutMs, topology } = request;
  const client = senderOf(exchange);
  const tags = groupSetting(broker, groupId, 'streams.rack.aware.assignment.tags');
  return {
    groupId,
    memberId,
    memberEpoch,
    client,
    clientId: client.id,
    endpointEpoch: request.endpointInformationEpoch,
    shutsDown: request.shutdownApplication,
    sessionTimeoutMs: Math.max(MIN_SESSION_TIMEOUT_MS, groupSetting(broker, groupId, 'streams.session.timeout.ms')),
    standbyReplicas: groupSetting(broker, groupId, 'streams.num.standby.replicas'),
    firstDelayMs: memberEpoch === 0 ? firstDelayMs(broker, groupId) : 0,
    requiredTags: header.version >= KNOWS_MISSING_TAGS ? tags.filter(Boolean) : [],
    ...(instanceId === null ? {} : { instanceId, claims: { isFirst: memberEpoch === 0 } }),
    ...(rebalanceTimeoutMs < 1 ? {} : { rebalanceTimeoutMs }),
    ...(topology === null ? {} : { topology: topologyOf(topology) }),
    ...changesOf(request),
  };
}

/** The initial rebalance delay. Unless it is configured, only a broker that is strict and not eager waits. */
function firstDelayMs(broker: Broker, groupId: string): number {
  const name = 'streams.initial.rebalance.delay.ms';
  const { strict, eager = false } = broker.options;
  return isGroupSettingGiven(broker, groupId, name) || (strict && !eager) ? groupSetting(broker, groupId, name) : 0;
}

/**
 * The heartbeat interval. Kafka Streams gives up on a missing source topic after two intervals, so it gets Kafka's
 * longer interval in that case.
 */
function intervalMs(exchange: Heartbeat, status: StreamsHeartbeatAnswer['status'], hasTasks: boolean): number {
  const { broker, request } = exchange;
  const name = 'streams.heartbeat.interval.ms';
  const missesSource = status.some(({ statusCode }) => statusCode === Status.MISSING_SOURCE_TOPICS);
  if (missesSource && !isGroupSettingGiven(broker, request.groupId, name)) return KAFKA_INTERVAL_MS;
  return broker.waits.heartbeatMs(exchange, 'streams', hasTasks);
}

function changesOf(request: Request): Partial<StreamsHeartbeat> {
  const { rackId, processId, userEndpoint, clientTags, activeTasks, standbyTasks, warmupTasks } = request;
  const [taskOffsets, taskEndOffsets] = [request.taskOffsets, request.taskEndOffsets].map(
    (offsets) => offsets?.map((each) => ({ ...each, offset: withinSafeRange(each.offset) })) ?? null,
  );
  const tasks = activeTasks && { activeTasks, standbyTasks, warmupTasks };
  const given = { rackId, processId, userEndpoint, clientTags, taskOffsets, taskEndOffsets, tasks };
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== null));
}

/** Clamps an offset to a safe integer. Kafka Streams sends the largest long for an end offset that it does not know. */
function withinSafeRange(offset: number): number {
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(offset, Number.MAX_SAFE_INTEGER));
}

function responseOf(
  exchange: Heartbeat,
  { memberEpoch, status, tasks, endpointEpoch, hosts }: StreamsHeartbeatAnswer,
): ResponseOf<typeof streamsGroupHeartbeat> {
  const { broker } = exchange;
  const { groupId, memberId } = exchange.request;
  const always = { errorCode: ErrorCode.NONE, memberId, memberEpoch, status };
  if (memberEpoch < 0) return always;
  return {
    ...always,
    ...tasks,
    endpointInformationEpoch: endpointEpoch,
    partitionsByUserEndpoint: hosts,
    heartbeatIntervalMs: intervalMs(exchange, status, tasks !== null),
    taskOffsetIntervalMs: groupSetting(broker, groupId, 'streams.task.offset.interval.ms'),
    acceptableRecoveryLag: groupSetting(broker, groupId, 'streams.acceptable.recovery.lag'),
  };
}
