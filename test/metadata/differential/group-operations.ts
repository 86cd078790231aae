/** Generates the operations of classic, consumer, share and streams groups. */
import { ASSIGNOR_NAMES } from '../../../src/metadata/groups/assignors.ts';
import { writeAssignment, writeSubscription } from '../../../src/metadata/groups/consumer-data.ts';
import { findGroup, listGroups } from '../../../src/metadata/groups/group-image.ts';
import type { GroupType } from '../../../src/metadata/groups/group-record.ts';
import { listOffsets, NO_OFFSETS } from '../../../src/metadata/groups/offsets.ts';
import type { GroupOperationData } from '../../../src/metadata/groups/operations.ts';
import type { ShareStateOperationData } from '../../../src/metadata/groups/share/state-operations.ts';
import { decodeDeliveries } from '../../../src/metadata/groups/share/stored-deliveries.ts';
import { tasksOf } from '../../../src/metadata/groups/streams/tasks.ts';
import type { Choices } from './choices.ts';

export type Generators<Data> = { readonly [Type in keyof Data]: (choose: Choices) => Data[Type] };

export const GROUP_OPERATIONS: Generators<GroupOperationData & ShareStateOperationData> = {
  join_group: join,
  reserve_member: (choose) => ({ ...join(choose), memberId: choose.name() }),
  sync_group(choose) {
    const { ids, generation, group } = choose.member('classic', 'consumer');
    const assignments = [...(group?.members ?? [])].map(({ memberId, protocols }, position) => {
      const partitions = Object.fromEntries(choose.topicNames().map((name) => [name, [position]]));
      return { memberId, assignment: writeAssignment(partitions, protocols[0]?.metadata ?? '') };
    });
    return { ...ids, generation, ...choose.optional({ assignments }) };
  },
  leave_group: (choose) => choose.member().ids,
  remove_members(choose) {
    const { groupId, memberId, member } = choose.member();
    return { groupId, members: [{ memberId, ...choose.optional({ instanceId: member?.instanceId ?? 'none' }) }] };
  },
  commit_offsets: commit,
  delete_offsets(choose) {
    const committed = listGroups(choose.image).flatMap(({ group, offsets }) =>
      listOffsets(offsets).map((offset) => ({ groupId: group.groupId, offsets: [offset] })),
    );
    const wanted = choose.existing(committed) ?? { ...choose.member().ids, offsets: choose.offsets() };
    return { ...wanted, byGeneration: choose.chance() };
  },
  delete_group: (choose) => choose.member().ids,
  expire_group_members(choose) {
    const { groupId, generation, memberId } = choose.member('classic');
    return { groupId, generation, memberIds: [memberId] };
  },
  complete_rebalance(choose) {
    const { groupId, generation } = choose.member('classic');
    return { groupId, generation, phase: choose.oneOf(['join', 'sync']) };
  },
  expire_offsets: (choose) => choose.member().ids,
  consumer_group_heartbeat: (choose) => (choose.chance(0.3) ? shareHeartbeat(choose) : consumerHeartbeat(choose)),
  streams_group_heartbeat: streamsHeartbeat,
  fence_consumers(choose) {
    const { groupId, memberId, generation } = choose.member('consumer', 'share', 'streams');
    return { groupId, members: [{ memberId, memberEpoch: generation }] };
  },
  write_share_state: (choose) => ({ writes: choose.list(() => shareWrite(choose)) }),
  alter_share_offsets: (choose) => ({
    groupId: choose.member('share').groupId,
    offsets: choose.offsets().map((each) => ({ ...each, offset: each.offset - 1 })),
  }),
};

export function commit(choose: Choices) {
  const { ids, groupId, generation, member } = choose.member();
  const offsets = choose
    .offsets()
    .map((each) => ({ ...each, ...choose.optional({ metadata: choose.name(), leaderEpoch: choose.integer(0, 2) }) }));
  return { groupId, ...(member && { ...ids, generation }), offsets, createsGroup: choose.chance() };
}

function join(choose: Choices) {
  const { groupId, member } = choose.member('classic', 'consumer');
  const topics = choose.topicNames();
  const metadata = choose.chance(0.7) ? writeSubscription(topics) : JSON.stringify({ topics });
  const protocols = choose.someOf(ASSIGNOR_NAMES, 2).map((name) => ({ name, metadata }));
  const common = { groupId, protocolType: 'consumer', sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 5_000, protocols };
  if (member !== undefined && choose.chance(0.7))
    return { ...common, ...member, ...choose.optional({ protocols }, 0.2) };
  const id = choose.oneOf([{ memberId: '' }, { memberId: choose.name(), isNew: true }]);
  return { ...common, ...id, ...choose.optional({ instanceId: choose.name(), client: client(choose) }) };
}

function client(choose: Choices) {
  return { id: choose.name(), host: '/127.0.0.1' };
}

/** A member joins, continues or leaves. Most heartbeats of a known member change few of its fields. */
function heartbeat(choose: Choices, ...types: GroupType[]) {
  const { ids, generation, group, member } = choose.member(...types);
  const isJoining = member?.consumer === undefined || choose.chance(0.15);
  const rate = isJoining ? 0.6 : 0.08;
  const instanceId = isJoining ? choose.optional({ id: choose.name() }, 0.3).id : member.instanceId;
  const memberEpoch = choose.chance(0.85) ? generation : choose.oneOf([-1, -1, -2, 0, generation - 1]);
  const fields = {
    ...ids,
    ...(isJoining ? { memberId: choose.name(), memberEpoch: 0 } : { memberEpoch }),
    ...choose.optional({ client: client(choose), rackId: choose.name(), rebalanceTimeoutMs: 5_000 }, rate),
  };
  const instance = instanceId === undefined ? {} : { instanceId };
  return { fields, instance, rate, group, assigned: isJoining ? {} : member.consumer.assigned };
}

function consumerHeartbeat(choose: Choices) {
  const { fields, instance, rate, assigned } = heartbeat(choose, 'classic', 'consumer');
  const owned = Object.entries(assigned).map(([topicId, partitions]) => ({ topicId, partitions }));
  return {
    ...fields,
    ...instance,
    ...choose.optional({ owned }, 0.8),
    ...choose.optional({ topics: choose.topicNames(), assignor: choose.oneOf(ASSIGNOR_NAMES) }, rate),
    ...choose.optional({ pattern: choose.oneOf(['.*', 't.*', '']), permitted: choose.topicNames() }, rate / 2),
  };
}

function shareHeartbeat(choose: Choices) {
  const { fields, rate } = heartbeat(choose, 'share');
  const changes = choose.optional({ topics: choose.topicNames() }, rate * 2);
  return { ...fields, ...changes, groupType: 'share' as const, isDelayed: choose.chance() };
}

function streamsHeartbeat(choose: Choices) {
  const { fields, instance, rate, group, assigned } = heartbeat(choose, 'streams');
  const topology = group?.streams?.topology ?? newTopology(choose);
  const changes = {
    processId: choose.name(),
    userEndpoint: { host: choose.name(), port: 80 },
    clientTags: [{ key: choose.name(), value: choose.name() }],
    taskOffsets: [{ subtopologyId: choose.name(), partition: 0, offset: choose.integer(0, 5) }],
    standbyReplicas: choose.integer(0, 2),
  };
  return {
    ...fields,
    ...instance,
    topology,
    ...choose.optional({ tasks: tasksOf(topology, assigned) }, 0.8),
    ...choose.optional(changes, rate),
    ...choose.optional({ takesAll: true, shutsDown: true, firstDelayMs: 3_000, requiredTags: ['9'] }, 0.05),
  };
}

/** With eleven subtopologies, the keys of their tasks are not in alphabetical order. */
function newTopology(choose: Choices) {
  const sources = choose.list(() => choose.topic().name);
  const subtopologies = Array.from({ length: choose.oneOf([1, 2, 3, 11]) }, (_, number) => {
    const changelog = { name: choose.topic().name, partitions: 0, replicationFactor: 0, topicConfigs: [] };
    return {
      subtopologyId: String(number),
      sourceTopics: choose.someOf(sources, 1),
      repartitionSinkTopics: [],
      repartitionSourceTopics: [],
      stateChangelogTopics: number < 2 && choose.chance() ? [changelog] : [],
      copartitioned: [],
    };
  });
  return { epoch: 0, subtopologies };
}

function shareWrite(choose: Choices) {
  const { groupId } = choose.member('share');
  const { key, topicId, leaderEpoch } = choose.partition();
  const offsets = listOffsets(findGroup(choose.image, groupId)?.offsets ?? NO_OFFSETS);
  const stored = offsets.find(({ topic, partition }) => topic === key.topic && partition === key.partition);
  const { claim, sequence } = decodeDeliveries(stored?.metadata ?? '');
  const state = stored && choose.optional({ claim, runs: choose.oneOf(['', '3b_a', '2_B']) }, 0.8);
  return { groupId, ...key, topicId, leaderEpoch, offset: choose.integer(0, 5), sequence: sequence + 1, ...state };
}
