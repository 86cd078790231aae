/** Groups of the consumer protocol (KIP-848): the heartbeats of their members, and their description. */
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { consumerGroupDescribe, consumerGroupHeartbeat } from '../../kafka/protocol/schemas/groups.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import type { Assignment } from '../../metadata/groups/assignors.js';
import { ASSIGNOR_NAMES } from '../../metadata/groups/consumer-groups.js';
import type { ConsumerMember } from '../../metadata/groups/group-member.js';
import type { ConsumerHeartbeat, ConsumerHeartbeatAnswer } from '../../metadata/groups/operations.js';
import type { GroupDescription, GroupMemberDescription } from '../../metadata/groups/queries.js';
import { isTopicPattern } from '../../metadata/groups/topic-pattern.js';
import { groupTime, HEARTBEAT_INTERVAL, SESSION_TIMEOUT } from '../changing-settings.js';
import { allowedOn } from './allowed-operations.js';
import { askEach } from './ask-each.js';
import type { Exchange } from './exchange.js';
import { askAsMember, askGroups, type Told } from './groups.js';
import { clientIdIn, makeMemberId } from './member-ids.js';

type Asked = RequestOf<typeof consumerGroupHeartbeat>;
type Fault = readonly [error: ErrorNumber, message: string];

/** From this version on, members make up their own ids. */
const KNOWS_OWN_IDS = 1;
/** The types of members in a description. */
const CLASSIC_MEMBER = 0;
const CONSUMER_MEMBER = 1;

export function answerConsumerGroupHeartbeat({
  broker,
  asked,
  answer,
  header,
}: Exchange<Asked, ResponseOf<typeof consumerGroupHeartbeat>>): void {
  const fault = faultOf(asked, header.version);
  if (fault !== undefined) {
    answer({ errorCode: fault[0], errorMessage: fault[1] });
    return;
  }
  const memberId = asked.memberId === '' ? makeMemberId(broker, header.clientId) : asked.memberId;
  if (memberId === null) {
    answer({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE });
    return;
  }
  const sessionTimeoutMs = groupTime(broker.image, asked.groupId, SESSION_TIMEOUT);
  const request = { ...heartbeatOf({ ...asked, memberId }, header.clientId), sessionTimeoutMs };
  const beat = (told: Told<ConsumerHeartbeatAnswer>): void => {
    askGroups(broker, 'consumerHeartbeat', [request], told);
  };
  askAsMember(broker, { ...asked, memberId, groupInstanceId: asked.instanceId }, beat, (errorCode, told) => {
    if (told === null) answer({ errorCode });
    else {
      const { memberEpoch, assignment } = told;
      answer({
        ...{ errorCode, memberId, memberEpoch },
        heartbeatIntervalMs: memberEpoch < 0 ? 0 : groupTime(broker.image, asked.groupId, HEARTBEAT_INTERVAL),
        assignment: assignment === null ? null : { topicPartitions: assignment },
      });
    }
  });
}

/** Checks in Kafka's order. */
function faultOf(asked: Asked, version: number): Fault | undefined {
  const { memberId, memberEpoch, groupId, instanceId, rackId } = asked;
  const mustHaveId = version >= KNOWS_OWN_IDS || memberEpoch > 0 || memberEpoch === -1;
  const texts = { MemberId: mustHaveId ? memberId : null, GroupId: groupId, InstanceId: instanceId, RackId: rackId };
  const empty = Object.entries(texts).find(([, text]) => text?.trim() === '');
  if (empty !== undefined) return [ErrorCode.INVALID_REQUEST, `${empty[0]} can't be empty.`];
  if (memberEpoch < -2) return [ErrorCode.INVALID_REQUEST, 'MemberEpoch is invalid.'];
  if (memberEpoch === -2 && instanceId === null) return [ErrorCode.INVALID_REQUEST, "InstanceId can't be null."];
  return (memberEpoch === 0 ? faultOfFirst(asked) : undefined) ?? faultOfChoice(asked);
}

function faultOfFirst(asked: Asked): Fault | undefined {
  const { rebalanceTimeoutMs, topicPartitions, subscribedTopicNames, subscribedTopicRegex } = asked;
  if (rebalanceTimeoutMs === -1) {
    return [ErrorCode.INVALID_REQUEST, 'RebalanceTimeoutMs must be provided in first request.'];
  }
  if (topicPartitions?.length !== 0) {
    return [ErrorCode.INVALID_REQUEST, 'TopicPartitions must be empty when (re-)joining.'];
  }
  if (subscribedTopicNames !== null || subscribedTopicRegex !== null) return undefined;
  return [ErrorCode.INVALID_REQUEST, 'SubscribedTopicNames or SubscribedTopicRegex must be set in first request.'];
}

function faultOfChoice({ serverAssignor, subscribedTopicRegex }: Asked): Fault | undefined {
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

function heartbeatOf(asked: Asked, clientId: string | null): ConsumerHeartbeat {
  const { groupId, memberId, memberEpoch, rebalanceTimeoutMs } = asked;
  return {
    ...{ groupId, memberId, memberEpoch, clientId: clientId ?? '' },
    ...(asked.instanceId === null ? {} : { instanceId: asked.instanceId }),
    ...(asked.rackId === null ? {} : { rackId: asked.rackId }),
    ...(rebalanceTimeoutMs < 1 ? {} : { rebalanceTimeoutMs }),
    ...(asked.subscribedTopicNames === null ? {} : { topics: asked.subscribedTopicNames }),
    ...(asked.subscribedTopicRegex === null ? {} : { pattern: asked.subscribedTopicRegex }),
    ...(asked.serverAssignor === null ? {} : { assignor: asked.serverAssignor }),
    ...(asked.topicPartitions === null ? {} : { owned: asked.topicPartitions }),
  };
}

type DescribedGroup = ResponseOf<typeof consumerGroupDescribe>['groups'][number];
type DescribedMember = DescribedGroup['members'][number];

export function answerConsumerGroupDescribe({
  broker,
  asked,
  answer,
}: Exchange<RequestOf<typeof consumerGroupDescribe>, ResponseOf<typeof consumerGroupDescribe>>): void {
  const ask = (groupId: string, described: (group: DescribedGroup) => void): void => {
    askGroups(broker, 'describe', [groupId], (errorCode, found) => {
      if (found?.type === 'consumer') described(describe(found));
      else if (errorCode !== ErrorCode.NONE) described({ groupId, errorCode, members: [] });
      else {
        const errorMessage = `Group ${groupId} ${found === undefined ? 'not found' : 'is not a consumer group'}.`;
        described({ groupId, errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage, members: [] });
      }
    });
  };
  const authorizedOperations = allowedOn('group', asked.includeAuthorizedOperations);
  askEach([...new Set(asked.groupIds)], ask, (groups) => {
    answer({ groups: groups.map((group) => (group.errorCode ? group : { ...group, authorizedOperations })) });
  });
}

type Topics = NonNullable<GroupDescription['subscribed']>;

function describe(group: GroupDescription): DescribedGroup {
  const { groupId, state, generation, protocol, members, subscribed = [] } = group;
  return {
    errorCode: ErrorCode.NONE,
    groupId,
    groupState: state,
    groupEpoch: generation,
    assignmentEpoch: generation,
    assignorName: protocol === '' ? (ASSIGNOR_NAMES[0] ?? '') : protocol,
    members: members.flatMap((member) =>
      member.consumer === undefined ? [] : [describeMember(subscribed, member, member.consumer)],
    ),
  };
}

function describeMember(
  topicsOfGroup: Topics,
  { memberId, instanceId, type }: GroupMemberDescription,
  { clientId, rackId, topics, pattern, memberEpoch, assigned, target }: ConsumerMember,
): DescribedMember {
  return {
    ...{ memberId, memberEpoch, clientId: clientId || clientIdIn(memberId), clientHost: '' },
    instanceId: instanceId ?? null,
    rackId: rackId ?? null,
    subscribedTopicNames: topics,
    subscribedTopicRegex: pattern ?? '',
    assignment: { topicPartitions: named(topicsOfGroup, assigned) },
    targetAssignment: { topicPartitions: named(topicsOfGroup, target) },
    memberType: type === 'classic' ? CLASSIC_MEMBER : CONSUMER_MEMBER,
  };
}

/** Leaves out topics that were deleted. */
function named(topics: Topics, partitions: Assignment): DescribedMember['assignment']['topicPartitions'] {
  return topics.flatMap(({ topicId, name }) => {
    const numbers = partitions[topicId];
    return numbers === undefined ? [] : [{ topicId, topicName: name, partitions: numbers }];
  });
}
