/** ShareGroupDescribe: the members and assignments of share groups (KIP-932). */
import type { ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { shareGroupDescribe } from '../../protocol/schemas/share-groups.ts';
import { NEW_CONSUMER } from '../../../metadata/groups/consumer/consumer-groups.ts';
import type { GroupDescription } from '../../../metadata/groups/queries.ts';
import { Operation } from '../security/access-rules.ts';
import { describeGroups } from './shared/describe-groups.ts';
import { namedAssignment } from './shared/groups.ts';
import { defineHandler, type RequestContext } from './shared/handler.ts';
import { clientOf } from './shared/member-ids.ts';

type DescribedGroup = ResponseOf<typeof shareGroupDescribe>['groups'][number];

export const shareGroupDescribeHandler = defineHandler({
  api: shareGroupDescribe,
  feature: 'share.version',
  authorize: (_, access) => ({ groupIds: (groupId) => access.group(Operation.Describe, groupId) }),
  errorResponse: ({ groupIds }, errorCode) => ({ groups: groupIds.map((groupId) => ({ errorCode, groupId })) }),
  handle(exchange) {
    describeGroups<DescribedGroup>(exchange, {
      type: 'share',
      isEnabled: true,
      describe: (group) => (group.type === 'share' ? describe(exchange, group) : undefined),
    });
  },
});

/** Describes a share group. A client that may not describe one of the assigned topics learns nothing about it. */
function describe({ broker, access }: RequestContext, group: GroupDescription): DescribedGroup {
  const { groupId, state: groupState, generation: groupEpoch, assignmentEpoch = groupEpoch, protocol } = group;
  const members = group.members.map((member) => {
    const { rackId = null, memberEpoch, topics, assigned } = member.consumer ?? NEW_CONSUMER;
    const { id: clientId, host: clientHost } = clientOf(member);
    return {
      memberId: member.memberId,
      rackId,
      memberEpoch,
      clientId,
      clientHost,
      subscribedTopicNames: topics,
      assignment: namedAssignment(broker, assigned),
    };
  });
  const topics = members.flatMap(({ assignment }) => assignment.topicPartitions.map(({ topicName }) => topicName));
  const errorCode = access.allTopics(Operation.Describe, topics);
  if (errorCode !== ErrorCode.NONE)
    return {
      groupId,
      errorCode,
      errorMessage: 'The group has topics that this client is not authorized to describe.',
      members: [],
    };
  return { errorCode, groupId, groupState, groupEpoch, assignmentEpoch, assignorName: protocol, members };
}
