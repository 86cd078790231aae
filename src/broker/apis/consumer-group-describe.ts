/** ConsumerGroupDescribe: the members and assignments of groups of the consumer protocol (KIP-848). */
import type { ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { consumerGroupDescribe } from '../../kafka/protocol/schemas/groups.js';
import type { Assignment } from '../../metadata/groups/assignors.js';
import { ASSIGNOR_NAMES } from '../../metadata/groups/consumer-groups.js';
import type { ConsumerMember } from '../../metadata/groups/group-member.js';
import type { GroupDescription, GroupMemberDescription } from '../../metadata/groups/queries.js';
import { Operation } from '../security/access-rules.js';
import { callGroups } from './shared/groups.js';
import { defineHandler } from './shared/handler.js';
import { mapConcurrently } from './shared/map-concurrently.js';
import { clientIdIn } from './shared/member-ids.js';

type DescribedGroup = ResponseOf<typeof consumerGroupDescribe>['groups'][number];
type DescribedMember = DescribedGroup['members'][number];
type Topics = NonNullable<GroupDescription['subscribed']>;

/** The types of members in a description. */
const CLASSIC_MEMBER = 0;
const CONSUMER_MEMBER = 1;

export const consumerGroupDescribeHandler = defineHandler({
  api: consumerGroupDescribe,
  authorize: (_, access) => ({ groupIds: (groupId) => access.group(Operation.Describe, groupId) }),
  errorResponse: ({ groupIds }, errorCode) => ({ groups: groupIds.map((groupId) => ({ errorCode, groupId })) }),
  handle({ broker, access, request, respond }) {
    const describeOne = (groupId: string, described: (group: DescribedGroup) => void): void => {
      callGroups(broker, 'describe', [groupId], (errorCode, found) => {
        if (found?.type === 'consumer') described(describe(found));
        else if (errorCode !== ErrorCode.NONE) described({ groupId, errorCode, members: [] });
        else {
          const errorMessage = `Group ${groupId} ${found === undefined ? 'not found' : 'is not a consumer group'}.`;
          described({ groupId, errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage, members: [] });
        }
      });
    };
    const withOperations = (group: DescribedGroup): DescribedGroup => ({
      ...group,
      authorizedOperations: access.operations(
        request.includeAuthorizedOperations && !group.errorCode,
        'Group',
        group.groupId,
      ),
    });
    mapConcurrently([...new Set(request.groupIds)], describeOne, (groups) =>
      respond({ groups: groups.map(withOperations) }),
    );
  },
});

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
