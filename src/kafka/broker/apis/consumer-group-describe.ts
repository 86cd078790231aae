/** ConsumerGroupDescribe: the members and assignments of groups of the consumer protocol (KIP-848). */
import type { ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { consumerGroupDescribe } from '../../protocol/schemas/groups.ts';
import { ASSIGNOR_NAMES } from '../../../metadata/groups/assignors.ts';
import type { ConsumerMember } from '../../../metadata/groups/group-member.ts';
import type { GroupDescription, GroupMemberDescription } from '../../../metadata/groups/queries.ts';
import type { Broker } from '../broker.ts';
import { Operation } from '../security/access-rules.ts';
import { hasConsumerProtocol } from '../settings/consumer-protocol.ts';
import { describeGroups } from './shared/describe-groups.ts';
import { namedAssignment, stateOf } from './shared/groups.ts';
import { defineHandler, type RequestContext } from './shared/handler.ts';
import { clientOf } from './shared/member-ids.ts';

type DescribedGroup = ResponseOf<typeof consumerGroupDescribe>['groups'][number];
type DescribedMember = DescribedGroup['members'][number];

/** The types of members in a description. */
const CLASSIC_MEMBER = 0;
const CONSUMER_MEMBER = 1;

export const consumerGroupDescribeHandler = defineHandler({
  api: consumerGroupDescribe,
  feature: 'group.version',
  authorize: (_, access) => ({ groupIds: (groupId) => access.group(Operation.Describe, groupId) }),
  errorResponse: ({ groupIds }, errorCode) => ({ groups: groupIds.map((groupId) => ({ errorCode, groupId })) }),
  handle(exchange) {
    describeGroups<DescribedGroup>(exchange, {
      type: 'consumer',
      isEnabled: hasConsumerProtocol(exchange.broker.settings),
      describe: (group) =>
        group.type === 'consumer' ? hideForbidden(exchange, describe(exchange.broker, group)) : undefined,
    });
  },
});

/** Hides the whole group from a client that may not describe one of its assigned topics. */
function hideForbidden(exchange: RequestContext, group: DescribedGroup): DescribedGroup {
  const { groupId, members } = group;
  const topics = members.flatMap((each) => [
    ...each.assignment.topicPartitions,
    ...each.targetAssignment.topicPartitions,
  ]);
  const errorCode = exchange.access.allTopics(
    Operation.Describe,
    topics.map(({ topicName }) => topicName),
  );
  if (errorCode === ErrorCode.NONE) return group;
  return {
    groupId,
    errorCode,
    errorMessage: 'The group has described topic(s) that the client is not authorized to describe.',
    members: [],
  };
}

function describe(broker: Broker, group: GroupDescription): DescribedGroup {
  const { groupId, generation, assignmentEpoch = generation, protocol, members } = group;
  return {
    errorCode: ErrorCode.NONE,
    groupId,
    groupState: stateOf(group),
    groupEpoch: generation,
    assignmentEpoch,
    assignorName: protocol === '' ? (ASSIGNOR_NAMES[0] ?? '') : protocol,
    members: members.flatMap((member) =>
      member.consumer === undefined ? [] : [describeMember(broker, member, member.consumer)],
    ),
  };
}

function describeMember(
  broker: Broker,
  member: GroupMemberDescription,
  { rackId, topics, pattern, memberEpoch, assigned, revoking, target }: ConsumerMember,
): DescribedMember {
  const { id: clientId, host: clientHost } = clientOf(member);
  return {
    memberId: member.memberId,
    memberEpoch,
    clientId,
    clientHost,
    instanceId: member.instanceId ?? null,
    rackId: rackId ?? null,
    subscribedTopicNames: topics,
    subscribedTopicRegex: pattern ?? '',
    assignment: namedAssignment(broker, assigned, revoking),
    targetAssignment: namedAssignment(broker, target),
    memberType: member.type === 'classic' ? CLASSIC_MEMBER : CONSUMER_MEMBER,
  };
}
