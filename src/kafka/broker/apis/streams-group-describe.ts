/** StreamsGroupDescribe: the topology, members and tasks of streams groups (KIP-1071). */
import type { ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { streamsGroupDescribe } from '../../protocol/schemas/streams-groups.ts';
import { compareCodeUnits } from '../../../metadata/code-units.ts';
import type { GroupDescription, GroupMemberDescription } from '../../../metadata/groups/queries.ts';
import type { InternalTopic, StreamsState } from '../../../metadata/groups/streams/model.ts';
import type { Broker } from '../broker.ts';
import { Operation } from '../security/access-rules.ts';
import { hasStreamsProtocol } from '../settings/consumer-protocol.ts';
import { describeGroups } from './shared/describe-groups.ts';
import { stateOf } from './shared/groups.ts';
import { defineHandler, type Exchange } from './shared/handler.ts';
import { clientOf } from './shared/member-ids.ts';
import { topicsOf } from './shared/streams-requests.ts';

type DescribedGroup = ResponseOf<typeof streamsGroupDescribe>['groups'][number];

/** Status codes of a topology description. Kafka stores descriptions only with a plugin. */
const NOT_REQUESTED = 0;
const NOT_STORED = 1;

export const streamsGroupDescribeHandler = defineHandler({
  api: streamsGroupDescribe,
  feature: 'streams.version',
  authorize: (_, access) => ({ groupIds: (groupId) => access.group(Operation.Describe, groupId) }),
  errorResponse: ({ groupIds }, errorCode) => ({ groups: groupIds.map((groupId) => ({ errorCode, groupId })) }),
  handle(exchange) {
    describeGroups<DescribedGroup>(exchange, {
      type: 'streams',
      isEnabled: hasStreamsProtocol(exchange.broker.settings),
      describe: (group) => group.streams && describe(exchange, group, group.streams),
    });
  },
});

/** Describes a streams group. A client that may not describe one of its topics learns nothing about it. */
function describe(
  { broker, access, request }: Exchange<typeof streamsGroupDescribe>,
  group: GroupDescription,
  streams: StreamsState,
): DescribedGroup {
  const { groupId, generation, assignmentEpoch = generation, protocol, members } = group;
  const errorCode = access.allTopics(Operation.Describe, topicsOf(streams.topology.subtopologies));
  if (errorCode !== ErrorCode.NONE)
    return {
      groupId,
      errorCode,
      errorMessage: 'The group has topics that this client is not authorized to describe.',
      members: [],
    };
  return {
    errorCode,
    groupId,
    groupState: stateOf(group),
    groupEpoch: generation,
    assignmentEpoch,
    topology: describeTopology(broker, streams),
    members: members.flatMap(describeMember),
    topologyDescriptionStatus: request.includeTopologyDescription ? NOT_STORED : NOT_REQUESTED,
    assignorName: protocol,
  };
}

/** The internal topics have their derived numbers of partitions once the group is ready. */
function describeTopology(
  { image }: Broker,
  { topology, isReady }: StreamsState,
): NonNullable<DescribedGroup['topology']> {
  const sizeOf = (name: string): number | undefined =>
    isReady ? image.findTopic(name)?.info.numPartitions : undefined;
  const sized = (topics: readonly InternalTopic[]): InternalTopic[] =>
    topics
      .map((topic) => ({ ...topic, partitions: sizeOf(topic.name) ?? topic.partitions }))
      .sort((a, b) => compareCodeUnits(a.name, b.name));
  return {
    epoch: topology.epoch,
    subtopologies: topology.subtopologies.map((each) => ({
      subtopologyId: each.subtopologyId,
      sourceTopics: each.sourceTopics.toSorted(compareCodeUnits),
      repartitionSinkTopics: each.repartitionSinkTopics.toSorted(compareCodeUnits),
      repartitionSourceTopics: sized(each.repartitionSourceTopics),
      stateChangelogTopics: sized(each.stateChangelogTopics),
    })),
  };
}

function describeMember(member: GroupMemberDescription): DescribedGroup['members'] {
  const { memberId, instanceId = null, consumer, streams } = member;
  if (consumer === undefined || streams === undefined) return [];
  const { id: clientId, host: clientHost } = clientOf(member);
  const { assigned: assignment, target: targetAssignment, ...own } = streams;
  const { memberEpoch, rackId = null } = consumer;
  return [{ ...own, memberId, memberEpoch, instanceId, rackId, clientId, clientHost, assignment, targetAssignment }];
}
