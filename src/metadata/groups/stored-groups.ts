/**
 * Groups in a snapshot: one record for each group, more if its members have much data, and one for each shard of its
 * offsets, so that no record approaches the maximum length of a string. They are checked like all stored records:
 * anything that operations could not have created throws.
 */
import { assert, must } from '../../base/errors/assert.ts';
import { has } from '../../base/versions/rules.ts';
import type { ImageDraft } from '../image.ts';
import { InputReader } from '../input-reader.ts';
import {
  MAX_GENERATION,
  MAX_GROUP_MEMBERS,
  MAX_PARTITIONS_PER_TOPIC,
  MAX_REBALANCE_TIMEOUT_MS,
  LONGEST_SESSION_MS,
  MIN_SESSION_TIMEOUT_MS,
} from '../limits.ts';
import { isTopicId } from '../topic-id.ts';
import { readTopicName } from '../topic-operations.ts';
import type { Assignment } from './assignors.ts';
import { readLeaderEpoch, readOffset } from './commit.ts';
import { LEAVES_TEMPORARILY, readChanges } from './consumer/consumer-input.ts';
import { BROKEN_BY_EARLIER_RULES, findRecordProblem } from './group-invariants.ts';
import { findGroup, listGroups, putGroup, putOffsets } from './group-image.ts';
import { readClient, readGroupId, readInstanceId, readMemberId, readName } from './group-input.ts';
import type { ConsumerMember, GroupMember } from './group-member.ts';
import type { Group, GroupState, SubscribedTopic } from './group-record.ts';
import { plainGroup, type GroupRecord } from './group-record.ts';
import { MemberList } from './member-list.ts';
import { readProtocols } from './classic/join.ts';
import type { CommittedOffset } from './offsets.ts';
import { eachShard } from './offsets.ts';
import { GROUP_TYPE_NAMES } from './group-types.ts';
import { readStreamsMember, readStreamsState } from './streams/streams-input.ts';
import { isTaskKey } from './streams/tasks.ts';
import { update } from '../update.ts';

const STATES: readonly GroupState[] = [
  'Empty',
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Reconciling',
  'NotReady',
];

/** Whether the string is a valid topic key in an assignment. */
type IsKey = (text: string) => boolean;
type Entry = readonly [key: string, record: unknown];

/** The length of the members' data in one record. As JSON it may be six times as long. */
const RECORD_LENGTH = 1 << 24;

/**
 * Sorted by key in code-unit order. Further records of a group have a number after U+0000, which no id
 * contains.
 */
export function* groupEntries(groups: Iterable<GroupRecord>): Generator<Entry, void, void> {
  for (const { group } of groups) {
    const { groupId } = group;
    const [first = [], ...others] = membersByRecord(group);
    yield [groupId, plainGroup(group, first)];
    for (const [index, members] of others.entries()) yield [numbered(groupId, index), { groupId, members }];
  }
}

function membersByRecord({ members }: Group): GroupMember[][] {
  const records: GroupMember[][] = [[]];
  let length = 0;
  for (const member of members) {
    if (length >= RECORD_LENGTH) {
      records.push([]);
      length = 0;
    }
    records.at(-1)?.push(member);
    length += member.protocols.reduce((sum, { metadata }) => sum + metadata.length, member.assignment.length);
    length += member.memberId.length + (member.instanceId?.length ?? 0) + (member.client?.id.length ?? 0);
    if (member.consumer !== undefined) length += lengthOf(member.consumer);
  }
  return records;
}

/** A partition number takes at most six characters. */
function lengthOf({ topics, assigned, revoking, target }: ConsumerMember): number {
  const lists = [assigned, revoking, target].flatMap((partitions) => Object.values(partitions));
  const numbers = lists.reduce((sum, list) => sum + list.length, 0);
  return 6 * numbers + topics.reduce((sum, topic) => sum + topic.length, 0);
}

function numbered(groupId: string, number: number): string {
  return `${groupId}\u0000${String(number).padStart(3, '0')}`;
}

export function* offsetEntries(groups: Iterable<GroupRecord>): Generator<Entry, void, void> {
  for (const { group, offsets } of groups) {
    const { groupId } = group;
    for (const [number, shard] of eachShard(offsets))
      yield [numbered(groupId, number), { groupId, offsets: shard.map(listed) }];
  }
}

type Listed = readonly [
  topic: string,
  partition: number,
  offset: number,
  metadata: string,
  committedAt: number,
  leaderEpoch?: number,
];

function listed({ topic, partition, offset, metadata, committedAt, leaderEpoch }: CommittedOffset): Listed {
  const always = [topic, partition, offset, metadata, committedAt] as const;
  return leaderEpoch === undefined ? always : [...always, leaderEpoch];
}

/** The draft must already contain the topics. */
export function putStoredGroups(draft: ImageDraft, groups: readonly unknown[], shards: readonly unknown[]): void {
  for (const record of groups) putGroup(draft, readGroupRecord(draft, record));
  for (const { groupId, offsets } of shards.map(readShard)) {
    const { group } = must(findGroup(draft, groupId), 'every offset is of a group');
    putOffsets(draft, group, offsets);
  }
  const skipped = has(draft.rules, 'consumerProtocol') ? BROKEN_BY_EARLIER_RULES : [];
  for (const record of listGroups(draft)) {
    const problem = findRecordProblem(draft, record, skipped);
    assert(problem === undefined, `group ${record.group.groupId} in the snapshot is invalid: ${problem ?? ''}`);
  }
}

/** Reads the group, or adds the members of a further record to it. */
function readGroupRecord(draft: ImageDraft, record: unknown): Group {
  const input = new InputReader(record);
  const known = findGroup(draft, readGroupId(input))?.group;
  if (input.has('state')) {
    assert(known === undefined, `group ${known?.groupId ?? ''} has one record`);
    return readGroup(input);
  }
  const more = input.readers('members', MAX_GROUP_MEMBERS).map(readMember);
  assert(input.problem === undefined, `group members in the snapshot are invalid: ${input.problem ?? ''}`);
  const group = must(known, 'every member is of a group');
  return update(group, (next) => {
    next.members = MemberList.of([...group.members, ...more]);
  });
}

function readGroup(input: InputReader): Group {
  const unnamed = input.has('subscribed') ? 'consumer' : 'classic';
  const group: Group = {
    groupId: readGroupId(input),
    type: input.has('type') ? (input.choice('type', GROUP_TYPE_NAMES) ?? 'classic') : unnamed,
    state: input.choice('state', STATES) ?? 'Empty',
    stateSince: input.integer('stateSince', 0, Number.MAX_SAFE_INTEGER),
    protocolType: readName(input, 'protocolType'),
    protocol: readName(input, 'protocol'),
    generation: input.integer('generation', 0, MAX_GENERATION),
    leader: readMemberId(input, 'leader'),
    members: MemberList.of(input.readers('members', MAX_GROUP_MEMBERS).map(readMember)),
    ...(input.has('subscribed') ? { subscribed: readSubscribed(input) } : {}),
    ...(input.has('prepared') ? { prepared: readSubscribed(input, 'prepared') } : {}),
    ...(input.has('assignmentEpoch') ? { assignmentEpoch: input.integer('assignmentEpoch', 0, MAX_GENERATION) } : {}),
    ...(input.has('streams') ? { streams: readStreamsState(input.nested('streams')) } : {}),
    ...(input.has('generationTopics') ? { generationTopics: readTopics(input) } : {}),
    ...(input.has('reserved') ? { reserved: readReserved(input) } : {}),
  };
  assert(input.problem === undefined, `a group in the snapshot is invalid: ${input.problem ?? ''}`);
  return group;
}

function readMember(input: InputReader): GroupMember {
  const isKey = input.has('streams') ? isTaskKey : isTopicId;
  const ready = input.value('ready');
  if (typeof ready !== 'boolean') input.report('ready', 'true or false', ready);
  return {
    memberId: readMemberId(input),
    ...readInstanceId(input),
    ...readClient(input),
    sessionTimeoutMs: input.integer('sessionTimeoutMs', MIN_SESSION_TIMEOUT_MS, LONGEST_SESSION_MS),
    rebalanceTimeoutMs: input.integer('rebalanceTimeoutMs', 1, MAX_REBALANCE_TIMEOUT_MS),
    protocols: readProtocols(input),
    assignment: input.text('assignment', 'a string', () => true),
    ready: ready === true,
    ...(input.has('consumer') ? { consumer: readConsumer(input.nested('consumer'), isKey) } : {}),
    ...(input.has('streams') ? { streams: readStreamsMember(input.nested('streams')) } : {}),
  };
}

function readTopics(input: InputReader): readonly string[] {
  const names = input.list('generationTopics', Number.MAX_SAFE_INTEGER);
  for (const name of names) if (typeof name !== 'string') input.report('generationTopics', 'an array of strings', name);
  return names.map(String);
}

function readReserved(input: InputReader): NonNullable<Group['reserved']> {
  return input.readers('reserved', MAX_GROUP_MEMBERS).map((each) => ({
    memberId: readMemberId(each),
    until: each.integer('until', 0, Number.MAX_SAFE_INTEGER),
  }));
}

function readReceived(input: InputReader, isKey: IsKey): NonNullable<ConsumerMember['received']> {
  return input.readers('received', Number.MAX_SAFE_INTEGER).map((each) => ({
    memberEpoch: each.integer('memberEpoch', 0, MAX_GENERATION),
    partitions: readAssignment(each.nested('partitions'), isKey),
  }));
}

function readSubscribed(input: InputReader, member = 'subscribed'): SubscribedTopic[] {
  return input.readers(member, Number.MAX_SAFE_INTEGER).map((topic) => ({
    name: readTopicName(topic, 'name'),
    topicId: topic.text('topicId', 'the id of a topic', isTopicId),
    partitions: topic.integer('partitions', 1, MAX_PARTITIONS_PER_TOPIC),
  }));
}

function readConsumer(input: InputReader, isKey: IsKey): ConsumerMember {
  return {
    clientId: '',
    topics: [],
    ...readChanges(input),
    memberEpoch: input.integer('memberEpoch', LEAVES_TEMPORARILY, MAX_GENERATION),
    previousMemberEpoch: input.integer('previousMemberEpoch', LEAVES_TEMPORARILY, MAX_GENERATION),
    assigned: readAssignment(input.nested('assigned'), isKey),
    revoking: readAssignment(input.nested('revoking'), isKey),
    target: readAssignment(input.nested('target'), isKey),
    ...(input.has('received') ? { received: readReceived(input, isKey) } : {}),
  };
}

function readAssignment(input: InputReader, isKey: IsKey): Assignment {
  const range = { from: 0, to: MAX_PARTITIONS_PER_TOPIC - 1 };
  const topics = input.names().map((topicId) => {
    if (!isKey(topicId)) input.report(topicId, 'the id of a topic', topicId);
    return [topicId, input.integers(topicId, range, MAX_PARTITIONS_PER_TOPIC)] as const;
  });
  return Object.fromEntries(topics);
}

function readShard(record: unknown): { groupId: string; offsets: CommittedOffset[] } {
  const input = new InputReader(record);
  const shard = {
    groupId: readGroupId(input),
    offsets: input.list('offsets', Number.MAX_SAFE_INTEGER).map(readListed),
  };
  assert(input.problem === undefined, `offsets in the snapshot are invalid: ${input.problem ?? ''}`);
  return shard;
}

function readListed(given: unknown): CommittedOffset {
  assert(Array.isArray(given), 'an offset is a list');
  const [topic, partition, offset, metadata, committedAt, leaderEpoch] = given as unknown[];
  const input = new InputReader({ topic, partition, offset, metadata, committedAt, leaderEpoch });
  const committed = {
    ...readOffset(input),
    ...readLeaderEpoch(input),
    committedAt: input.integer('committedAt', 0, Number.MAX_SAFE_INTEGER),
  };
  assert(input.problem === undefined, `an offset in the snapshot is invalid: ${input.problem ?? ''}`);
  return committed;
}
