/** Evaluates every query of `queries.ts` against one image. Some results must wait until the group has changed. */
import { unreachable } from '../../base/errors/assert.ts';
import { NotYet } from '../../consensus/state-machine/state-machine.ts';
import type { OperationResult } from '../operation-result.ts';
import { compareCodeUnits } from '../code-units.ts';
import type { Image } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import { isBytes } from './bytes-as-text.ts';
import { assignmentOfClassicMember, joinedClassicMember, refuseClassicMember } from './consumer/classic-members.ts';
import { isConsumer } from './consumer/consumer-groups.ts';
import { findGroup, listGroups } from './group-image.ts';
import {
  illegalGeneration,
  memberOf,
  readGeneration,
  readGroupId,
  readMemberId,
  rebalanceInProgress,
  unknownMember,
} from './group-input.ts';
import { metadataOf, usesClassicProtocol, type GroupMember } from './group-member.ts';
import { hasEpochs, type Group, type GroupRecord } from './group-record.ts';
import { memberKey } from './held-results.ts';
import { listOffsets } from './offsets.ts';
import type {
  GroupDescription,
  GroupListing,
  GroupQueryType,
  GroupQueryValue,
  GroupTopic,
  JoinedGroup,
} from './queries.ts';
import { readPartitionsOf, subscriptionOf } from './readers.ts';
import type { RebalanceHistory } from './rebalance-history.ts';
import { finishedIn } from './share/stored-deliveries.ts';
import { describeStreamsMember } from './streams/described.ts';
import { isStreamsGroup } from './streams/streams-groups.ts';
import { findReadTopic } from '../offsets-topic/state.ts';

const TYPES: Readonly<Record<GroupQueryType, true>> = {
  list_groups: true,
  describe_group: true,
  fetch_offsets: true,
  list_group_topics: true,
  list_rebalances: true,
  await_join: true,
  await_sync: true,
};

export const GROUP_QUERY_TYPES = Object.keys(TYPES) as GroupQueryType[];

export function answerGroupQuery(
  { image, rebalances }: { readonly image: Image; readonly rebalances: RebalanceHistory },
  type: GroupQueryType,
  input: InputReader,
): OperationResult | NotYet {
  switch (type) {
    case 'list_groups':
      return { value: onlyReaders(groupsAsked(image, input), input).map(({ group }) => listingOf(group)) };
    case 'describe_group': {
      const record = findGroup(image, readGroupId(input));
      return { value: record === undefined ? undefined : describeGroup(record.group) };
    }
    case 'fetch_offsets':
      return { value: fetchOffsets(image, readGroupId(input)) };
    case 'list_group_topics':
      return { value: listGroupTopics(image, readGroupId(input)) };
    case 'list_rebalances':
      return { value: listRebalances(image, rebalances, readGroupId(input)) };
    case 'await_join':
      return awaitJoin(image, readGroupId(input), readMemberId(input));
    case 'await_sync':
      return awaitSync(image, { groupId: readGroupId(input), memberId: readMemberId(input) }, readGeneration(input));
    default:
      return unreachable(type);
  }
}

function groupsAsked(image: Image, input: InputReader): readonly GroupRecord[] {
  if (!input.has('groupId')) return listGroups(image);
  const record = findGroup(image, readGroupId(input));
  return record === undefined ? [] : [record];
}

function onlyReaders(records: readonly GroupRecord[], input: InputReader): readonly GroupRecord[] {
  if (!input.has('topic')) return records;
  const name = input.text('topic', 'a string', () => true);
  return records.filter(
    ({ group, offsets }) =>
      listOffsets(offsets).some(({ topic }) => topic === name) || subscriptionOf(describeGroup(group)).has(name),
  );
}

function listingOf(group: Group): GroupListing {
  const { groupId, type, state, protocolType, assignmentEpoch } = group;
  const listing = { groupId, state, protocolType };
  if (type === 'classic') return listing;
  return { ...listing, type, ...(assignmentEpoch === undefined ? {} : { assignmentEpoch }) };
}

/** Returns the same as Kafka's DescribeGroups. */
export function describeGroup(group: Group): GroupDescription {
  return {
    ...listingOf(group),
    ...(hasEpochs(group) ? { subscribed: group.subscribed } : {}),
    ...(isStreamsGroup(group) ? { streams: group.streams } : {}),
    generation: group.generation,
    leader: group.leader,
    protocol: group.protocol,
    members: Array.from(group.members, (member) => ({
      ...idsOf(member),
      sessionTimeoutMs: member.sessionTimeoutMs,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      metadata: metadataOf(member, group.protocol),
      assignment: group.state === 'Stable' ? member.assignment : '',
      ...(group.state !== 'Stable' && isBytes(member.assignment) ? { lastAssignment: member.assignment } : {}),
      ...(member.client === undefined ? {} : { client: member.client }),
      ...(member.consumer === undefined ? {} : { consumer: member.consumer }),
      ...(isStreamsGroup(group) ? describeStreamsMember(group, member) : {}),
      ...(isConsumer(member) && usesClassicProtocol(member) ? { type: 'classic' } : {}),
    })),
  };
}

function idsOf({ memberId, instanceId }: GroupMember): Pick<GroupMember, 'memberId' | 'instanceId'> {
  return instanceId === undefined ? { memberId } : { memberId, instanceId };
}

export function fetchOffsets(image: Image, groupId: string): GroupQueryValue['fetch_offsets'] {
  const record = findGroup(image, groupId);
  if (record === undefined) return [];
  return listOffsets(record.offsets).map(({ committedAt: _, ...offset }) =>
    record.group.type === 'share' ? { ...offset, metadata: '', finished: finishedIn(offset.metadata) } : offset,
  );
}

function listRebalances(image: Image, history: RebalanceHistory, groupId: string): GroupQueryValue['list_rebalances'] {
  return findGroup(image, groupId) === undefined ? undefined : history.list(groupId);
}

function listGroupTopics(image: Image, groupId: string): GroupTopic[] {
  const record = findGroup(image, groupId);
  if (record === undefined) return [];
  const read = [...listOffsets(record.offsets), ...readPartitionsOf(describeGroup(record.group))];
  const names = new Set(read.map(({ topic }) => topic));
  return [...names].sort(compareCodeUnits).flatMap((name) => {
    const topic = findReadTopic(image, name);
    return topic === undefined ? [] : [{ name, partitions: topic.info.numPartitions }];
  });
}

/** Returns Kafka's delayed response to a JoinGroup. A member that is not ready has missed a whole generation. */
function awaitJoin(image: Image, groupId: string, memberId: string): OperationResult<JoinedGroup> | NotYet {
  const found = memberOf(findGroup(image, groupId)?.group, memberId);
  if (found === undefined) return unknownMember(groupId, memberId);
  const { group, member } = found;
  if (isConsumer(member)) {
    const refusal = refuseClassicMember(group, member, member.consumer.memberEpoch);
    return refusal ?? { value: joinedClassicMember(member) };
  }
  if (group.state === 'PreparingRebalance')
    return member.ready ? new NotYet(memberKey(groupId, memberId)) : rebalanceInProgress(group);
  const { generation, protocol, leader } = group;
  const leads = memberId === leader;
  const listed = leads ? [...group.members] : [];
  const members = listed.map((each) => ({ ...idsOf(each), metadata: metadataOf(each, group.protocol) }));
  return { value: { memberId, generation, protocol, leader, members } };
}

function awaitSync(
  image: Image,
  { groupId, memberId }: { groupId: string; memberId: string },
  generation: number,
): OperationResult<{ assignment: string }> | NotYet {
  const found = memberOf(findGroup(image, groupId)?.group, memberId);
  if (found === undefined) return unknownMember(groupId, memberId);
  const { group, member } = found;
  if (isConsumer(member)) {
    const refusal = refuseClassicMember(group, member, generation);
    return refusal ?? { value: { assignment: assignmentOfClassicMember(image, group, member) } };
  }
  if (generation > group.generation) return illegalGeneration(group, generation);
  if (generation < group.generation || group.state === 'PreparingRebalance') return rebalanceInProgress(group);
  if (group.state === 'CompletingRebalance') return new NotYet(memberKey(groupId, memberId));
  return { value: { assignment: member.assignment } };
}
