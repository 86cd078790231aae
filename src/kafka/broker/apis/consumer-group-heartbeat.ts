/** ConsumerGroupHeartbeat: a member of the consumer protocol (KIP-848) joins, gets its assignment, or leaves. */
import type { RequestOf } from '../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { consumerGroupHeartbeat } from '../../protocol/schemas/groups.ts';
import { UPGRADE_RULE } from '../../../metadata/groups/claims.ts';
import type {
  ConsumerHeartbeat,
  ConsumerHeartbeatAnswer,
  TopicPartitions,
} from '../../../metadata/groups/operations.ts';
import { isTopicPattern, topicPattern } from '../../../metadata/groups/consumer/topic-pattern.ts';
import { MAX_PARTITIONS_PER_TOPIC, MIN_SESSION_TIMEOUT_MS } from '../../../metadata/limits.ts';
import { withHint } from '../findings/error-hints.ts';
import { refusesLikeKafka } from '../findings/findings.ts';
import { Operation } from '../security/access-rules.ts';
import { assignorsIn, hasConsumerProtocol, preferredAssignor } from '../settings/consumer-protocol.ts';
import { groupSetting } from '../settings/group-settings.ts';
import { noteEpoch } from './shared/advice.ts';
import { isWrongCoordinator } from './shared/brokers.ts';
import { callAsMember, callWithClaims, type Callback } from './shared/groups.ts';
import { defineHandler, topLevelError, type Exchange, type RequestContext } from './shared/handler.ts';
import { makeMemberId, senderOf } from './shared/member-ids.ts';
import type { ErrorValue } from '../../../base/errors/errors.ts';

type Request = RequestOf<typeof consumerGroupHeartbeat>;
type Problem = readonly [error: ErrorNumber, message: string];

/** From this version on, members make up their own ids. */
const KNOWS_OWN_IDS = 1;

export const consumerGroupHeartbeatHandler = defineHandler({
  api: consumerGroupHeartbeat,
  feature: 'group.version',
  authorize: ({ groupId, subscribedTopicNames }, access) =>
    access.group(Operation.Read, groupId) || access.allTopics(Operation.Describe, subscribedTopicNames ?? []),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, request, respond, header } = exchange;
    if (!hasConsumerProtocol(broker.settings)) {
      respond({ errorCode: ErrorCode.UNSUPPORTED_VERSION });
      return;
    }
    const problem =
      problemOf(request, header.version) ??
      problemOfChoice(exchange) ??
      problemOfCoordinator(exchange) ??
      problemOfPattern(exchange);
    if (problem !== undefined) {
      respond({ errorCode: problem[0], errorMessage: problem[1] });
      return;
    }
    const memberId = request.memberId === '' ? makeMemberId(broker, header.clientId) : request.memberId;
    if (memberId === null) {
      respond({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE });
      return;
    }
    const beat = (callback: Callback<ConsumerHeartbeatAnswer>): void =>
      send(exchange, heartbeatOf(exchange, memberId), callback);
    callAsMember(
      broker,
      { ...request, memberId, groupInstanceId: request.instanceId },
      beat,
      (errorCode, result, error) => {
        const errorMessage =
          error === undefined ? null : messageOf(exchange, errorCode, error, { ...request, memberId });
        if (error?.details?.['rule'] === UPGRADE_RULE)
          respond({ errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage });
        else if (result === null) respond({ errorCode, errorMessage });
        else {
          const { memberEpoch, assignment } = result;
          const response = {
            errorCode,
            memberId,
            memberEpoch,
            heartbeatIntervalMs:
              memberEpoch < 0 ? 0 : broker.waits.heartbeatMs(exchange, 'consumer', assignment !== null),
            assignment: assignment === null ? null : { topicPartitions: assignment },
          };
          noteEpoch(exchange, request.groupId, memberEpoch, () => respond(response));
        }
      },
    );
  },
});

/** Kafka's message where it is known, and otherwise that of the metadata store. */
function messageOf(
  context: RequestContext,
  errorCode: ErrorNumber,
  { message, details }: ErrorValue,
  request: Request,
): string {
  const { groupId, memberId, memberEpoch } = request;
  const epoch = details?.['memberEpoch'];
  if (errorCode === ErrorCode.FENCED_MEMBER_EPOCH && typeof epoch === 'number') {
    const has = `The consumer group member has a ${memberEpoch > epoch ? 'greater' : 'smaller'} member epoch (${memberEpoch})`;
    return `${has} than the one known by the group coordinator (${epoch}). The member must abandon all its partitions and rejoin.`;
  }
  if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID)
    return withHint(context, `Member ${memberId} is not a member of group ${groupId}.`, message);
  return message;
}

/** With ACLs, a regex subscription matches only the topics that the client may describe. */
function send(exchange: RequestContext, call: ConsumerHeartbeat, done: Callback<ConsumerHeartbeatAnswer>): void {
  const { broker, access } = exchange;
  const asking = access.isUnrestricted ? call : { ...call, permitted: null };
  callWithClaims(exchange, 'consumerHeartbeat', [asking], (errorCode, result, error) => {
    const pattern = error?.details?.['pattern'];
    if (typeof pattern !== 'string') {
      done(errorCode, result, error);
      return;
    }
    const names = broker.image.listTopics().map(({ name }) => name);
    const permitted = names.filter((name) => topicPattern(pattern).matches(name) && access.mayDescribe('Topic', name));
    callWithClaims(exchange, 'consumerHeartbeat', [{ ...call, permitted }], done);
  });
}

/** Checks in Kafka's order. */
function problemOf(request: Request, version: number): Problem | undefined {
  const { memberId, memberEpoch, groupId, instanceId, rackId } = request;
  const mustHaveId = version >= KNOWS_OWN_IDS || memberEpoch > 0 || memberEpoch === -1;
  const strings = { MemberId: mustHaveId ? memberId : null, GroupId: groupId, InstanceId: instanceId, RackId: rackId };
  const empty = Object.entries(strings).find(([, text]) => text?.trim() === '');
  if (empty !== undefined) return [ErrorCode.INVALID_REQUEST, `${empty[0]} can't be empty.`];
  if (memberEpoch < -2) return [ErrorCode.INVALID_REQUEST, 'MemberEpoch is invalid.'];
  if (memberEpoch === -2 && instanceId === null) return [ErrorCode.INVALID_REQUEST, "InstanceId can't be null."];
  return memberEpoch === 0 ? problemOfFirst(request) : undefined;
}

function problemOfFirst(request: Request): Problem | undefined {
  const { rebalanceTimeoutMs, topicPartitions, subscribedTopicNames, subscribedTopicRegex } = request;
  if (rebalanceTimeoutMs === -1) {
    return [ErrorCode.INVALID_REQUEST, 'RebalanceTimeoutMs must be provided in first request.'];
  }
  if (topicPartitions?.length !== 0) {
    return [ErrorCode.INVALID_REQUEST, 'TopicPartitions must be empty when (re-)joining.'];
  }
  if (subscribedTopicNames !== null || subscribedTopicRegex !== null) return undefined;
  return [
    ErrorCode.INVALID_REQUEST,
    'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.',
  ];
}

function problemOfChoice({
  broker,
  request: { serverAssignor },
}: Exchange<typeof consumerGroupHeartbeat>): Problem | undefined {
  if (serverAssignor === null) return undefined;
  const names = assignorsIn(broker.settings.text('group.consumer.assignors'));
  if (!names.includes(serverAssignor)) {
    const known = `Supported assignors: ${names.join(', ')}.`;
    return [ErrorCode.UNSUPPORTED_ASSIGNOR, `ServerAssignor ${serverAssignor} is not supported. ${known}`];
  }
  return undefined;
}

function problemOfCoordinator(exchange: Exchange<typeof consumerGroupHeartbeat>): Problem | undefined {
  const isWrong = isWrongCoordinator(exchange, 'group', exchange.request.groupId);
  return isWrong ? [ErrorCode.NOT_COORDINATOR, 'Another broker is the coordinator of this group.'] : undefined;
}

function problemOfPattern(exchange: Exchange<typeof consumerGroupHeartbeat>): Problem | undefined {
  const { subscribedTopicRegex: pattern } = exchange.request;
  if (pattern === null) return undefined;
  const describe = (): string =>
    `subscribed to the expression ${pattern}; Apache Kafka responds with INVALID_REGULAR_EXPRESSION`;
  const isValid =
    isTopicPattern(pattern) &&
    !(topicPattern(pattern).isLenient && refusesLikeKafka(exchange, 'invalid-pattern', describe));
  const message = `SubscribedTopicRegex \`${pattern}\` is not a valid regular expression.`;
  return isValid ? undefined : [ErrorCode.INVALID_REGULAR_EXPRESSION, message];
}

function heartbeatOf(exchange: Exchange<typeof consumerGroupHeartbeat>, memberId: string): ConsumerHeartbeat {
  const { broker, request } = exchange;
  const { groupId, memberEpoch, instanceId, rebalanceTimeoutMs, topicPartitions } = request;
  const client = senderOf(exchange);
  const assignor = request.serverAssignor ?? (memberEpoch === 0 ? preferredAssignor(broker.settings) : null);
  return {
    groupId,
    memberId,
    memberEpoch,
    client,
    clientId: client.id,
    sessionTimeoutMs: Math.max(MIN_SESSION_TIMEOUT_MS, groupSetting(broker, groupId, 'consumer.session.timeout.ms')),
    ...(instanceId === null ? {} : { instanceId }),
    ...(memberEpoch === 0 ? { claims: { isFirst: instanceId !== null, findsAgreement: true } } : {}),
    ...(request.rackId === null ? {} : { rackId: request.rackId }),
    ...(rebalanceTimeoutMs < 1 ? {} : { rebalanceTimeoutMs }),
    ...(request.subscribedTopicNames === null ? {} : { topics: request.subscribedTopicNames }),
    ...(request.subscribedTopicRegex === null ? {} : { pattern: request.subscribedTopicRegex }),
    ...(assignor === null ? {} : { assignor }),
    ...(topicPartitions === null ? {} : { owned: topicPartitions.map(withPossiblePartitions) }),
  };
}

/** Drops out-of-range partition numbers, which no member can own. */
function withPossiblePartitions({ topicId, partitions }: TopicPartitions): TopicPartitions {
  return { topicId, partitions: partitions.filter((number) => number >= 0 && number < MAX_PARTITIONS_PER_TOPIC) };
}
