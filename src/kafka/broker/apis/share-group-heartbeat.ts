/** ShareGroupHeartbeat: a member of a share group (KIP-932) joins, gets its assignment, or leaves. */
import type { RequestOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { shareGroupHeartbeat } from '../../protocol/schemas/share-groups.ts';
import type { ConsumerHeartbeat } from '../../../metadata/groups/operations.ts';
import { MIN_SESSION_TIMEOUT_MS } from '../../../metadata/limits.ts';
import { Operation } from '../security/access-rules.ts';
import { groupSetting } from '../settings/group-settings.ts';
import { isWrongCoordinator } from './shared/brokers.ts';
import { callGroups } from './shared/groups.ts';
import { defineHandler, topLevelError, type Exchange } from './shared/handler.ts';
import { senderOf } from './shared/member-ids.ts';

/** The length of a UUID with dashes. */
const MAX_MEMBER_ID_LENGTH = 36;

export const shareGroupHeartbeatHandler = defineHandler({
  api: shareGroupHeartbeat,
  feature: 'share.version',
  authorize: ({ groupId, memberId, subscribedTopicNames }, access) =>
    access.group(Operation.Read, groupId) ||
    access.allTopics(Operation.Describe, isMemberId(memberId) ? (subscribedTopicNames ?? []) : []),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, request, respond } = exchange;
    const errorMessage = problemOf(request);
    if (errorMessage !== undefined) respond({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage });
    else if (isWrongCoordinator(exchange, 'group', request.groupId)) respond({ errorCode: ErrorCode.NOT_COORDINATOR });
    else {
      callGroups(broker, 'consumerHeartbeat', [heartbeatOf(exchange)], (errorCode, result, error) => {
        if (result === null) {
          respond({ errorCode, errorMessage: error?.message ?? null });
          return;
        }
        const { memberId, memberEpoch, assignment } = result;
        respond({
          errorCode,
          memberId,
          memberEpoch,
          heartbeatIntervalMs: memberEpoch < 0 ? 0 : broker.waits.heartbeatMs(exchange, 'share', assignment !== null),
          assignment: assignment === null ? null : { topicPartitions: assignment },
        });
      });
    }
  },
});

function isMemberId({ length }: string): boolean {
  return length > 0 && length <= MAX_MEMBER_ID_LENGTH;
}

/** Checks in Kafka's order. */
function problemOf(request: RequestOf<typeof shareGroupHeartbeat>): string | undefined {
  const { memberId, memberEpoch, groupId, rackId, subscribedTopicNames } = request;
  if (!isMemberId(memberId)) return `MemberId must have 1 to ${MAX_MEMBER_ID_LENGTH} characters.`;
  const strings = { MemberId: memberId, GroupId: groupId, RackId: rackId };
  const empty = Object.entries(strings).find(([, text]) => text?.trim() === '');
  if (empty !== undefined) return `${empty[0]} can't be empty.`;
  if (memberEpoch < -1) return 'MemberEpoch is invalid.';
  const hasTopics = memberEpoch !== 0 || (subscribedTopicNames ?? []).length > 0;
  return hasTopics ? undefined : 'SubscribedTopicNames must be set in first request.';
}

function heartbeatOf(exchange: Exchange<typeof shareGroupHeartbeat>): ConsumerHeartbeat {
  const { broker, request } = exchange;
  const { groupId, memberId, memberEpoch, rackId, subscribedTopicNames: topics } = request;
  const client = senderOf(exchange);
  return {
    groupType: 'share',
    groupId,
    memberId,
    memberEpoch,
    client,
    clientId: client.id,
    sessionTimeoutMs: Math.max(MIN_SESSION_TIMEOUT_MS, groupSetting(broker, groupId, 'share.session.timeout.ms')),
    ...(broker.options.strict && { isDelayed: true }),
    ...(rackId !== null && { rackId }),
    ...(topics !== null && { topics }),
  };
}
