/** ConsumerGroupHeartbeat: a member of the consumer protocol (KIP-848) joins, gets its assignment, or leaves. */
import type { RequestOf } from '../../kafka/protocol/api.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { consumerGroupHeartbeat } from '../../kafka/protocol/schemas/groups.js';
import { ASSIGNOR_NAMES } from '../../metadata/groups/consumer-groups.js';
import type { ConsumerHeartbeat, ConsumerHeartbeatAnswer } from '../../metadata/groups/operations.js';
import { isTopicPattern } from '../../metadata/groups/topic-pattern.js';
import { HEARTBEAT_INTERVAL, SESSION_TIMEOUT } from '../changing-settings.js';
import { Operation } from '../security/access-rules.js';
import { groupTime } from './shared/group-configs.js';
import { callAsMember, callGroups, type Callback } from './shared/groups.js';
import { defineHandler, topLevelError } from './shared/handler.js';
import { makeMemberId } from './shared/member-ids.js';

type Request = RequestOf<typeof consumerGroupHeartbeat>;
type Fault = readonly [error: ErrorNumber, message: string];

/** From this version on, members make up their own ids. */
const KNOWS_OWN_IDS = 1;

export const consumerGroupHeartbeatHandler = defineHandler({
  api: consumerGroupHeartbeat,
  authorize: ({ groupId, subscribedTopicNames }, access) =>
    access.group(Operation.Read, groupId) || access.allTopics(Operation.Describe, subscribedTopicNames ?? []),
  errorResponse: topLevelError,
  handle({ broker, request, respond, header }) {
    const fault = faultOf(request, header.version);
    if (fault !== undefined) {
      respond({ errorCode: fault[0], errorMessage: fault[1] });
      return;
    }
    const memberId = request.memberId === '' ? makeMemberId(broker, header.clientId) : request.memberId;
    if (memberId === null) {
      respond({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE });
      return;
    }
    const sessionTimeoutMs = groupTime(broker, request.groupId, SESSION_TIMEOUT);
    const call = { ...heartbeatOf({ ...request, memberId }, header.clientId), sessionTimeoutMs };
    const beat = (callback: Callback<ConsumerHeartbeatAnswer>): void =>
      callGroups(broker, 'consumerHeartbeat', [call], callback);
    callAsMember(broker, { ...request, memberId, groupInstanceId: request.instanceId }, beat, (errorCode, result) => {
      if (result === null) respond({ errorCode });
      else {
        const { memberEpoch, assignment } = result;
        respond({
          ...{ errorCode, memberId, memberEpoch },
          heartbeatIntervalMs: memberEpoch < 0 ? 0 : groupTime(broker, request.groupId, HEARTBEAT_INTERVAL),
          assignment: assignment === null ? null : { topicPartitions: assignment },
        });
      }
    });
  },
});

/** Checks in Kafka's order. */
function faultOf(request: Request, version: number): Fault | undefined {
  const { memberId, memberEpoch, groupId, instanceId, rackId } = request;
  const mustHaveId = version >= KNOWS_OWN_IDS || memberEpoch > 0 || memberEpoch === -1;
  const strings = { MemberId: mustHaveId ? memberId : null, GroupId: groupId, InstanceId: instanceId, RackId: rackId };
  const empty = Object.entries(strings).find(([, text]) => text?.trim() === '');
  if (empty !== undefined) return [ErrorCode.INVALID_REQUEST, `${empty[0]} can't be empty.`];
  if (memberEpoch < -2) return [ErrorCode.INVALID_REQUEST, 'MemberEpoch is invalid.'];
  if (memberEpoch === -2 && instanceId === null) return [ErrorCode.INVALID_REQUEST, "InstanceId can't be null."];
  return (memberEpoch === 0 ? faultOfFirst(request) : undefined) ?? faultOfChoice(request);
}

function faultOfFirst(request: Request): Fault | undefined {
  const { rebalanceTimeoutMs, topicPartitions, subscribedTopicNames, subscribedTopicRegex } = request;
  if (rebalanceTimeoutMs === -1) {
    return [ErrorCode.INVALID_REQUEST, 'RebalanceTimeoutMs must be provided in first request.'];
  }
  if (topicPartitions?.length !== 0) {
    return [ErrorCode.INVALID_REQUEST, 'TopicPartitions must be empty when (re-)joining.'];
  }
  if (subscribedTopicNames !== null || subscribedTopicRegex !== null) return undefined;
  return [ErrorCode.INVALID_REQUEST, 'SubscribedTopicNames or SubscribedTopicRegex must be set in first request.'];
}

function faultOfChoice({ serverAssignor, subscribedTopicRegex }: Request): Fault | undefined {
  const names: readonly string[] = ASSIGNOR_NAMES;
  if (serverAssignor !== null && !names.includes(serverAssignor)) {
    const known = `Supported assignors: ${names.join(', ')}.`;
    return [ErrorCode.UNSUPPORTED_ASSIGNOR, `ServerAssignor ${serverAssignor} is not supported. ${known}`];
  }
  if (subscribedTopicRegex === null || isTopicPattern(subscribedTopicRegex)) return undefined;
  return [
    ErrorCode.INVALID_REGULAR_EXPRESSION,
    `SubscribedTopicRegex \`${subscribedTopicRegex}\` is not a valid regular expression.`,
  ];
}

function heartbeatOf(request: Request, clientId: string | null): ConsumerHeartbeat {
  const { groupId, memberId, memberEpoch, rebalanceTimeoutMs } = request;
  return {
    ...{ groupId, memberId, memberEpoch, clientId: clientId ?? '' },
    ...(request.instanceId === null ? {} : { instanceId: request.instanceId }),
    ...(request.rackId === null ? {} : { rackId: request.rackId }),
    ...(rebalanceTimeoutMs < 1 ? {} : { rebalanceTimeoutMs }),
    ...(request.subscribedTopicNames === null ? {} : { topics: request.subscribedTopicNames }),
    ...(request.subscribedTopicRegex === null ? {} : { pattern: request.subscribedTopicRegex }),
    ...(request.serverAssignor === null ? {} : { assignor: request.serverAssignor }),
    ...(request.topicPartitions === null ? {} : { owned: request.topicPartitions }),
  };
}
