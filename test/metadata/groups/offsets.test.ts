/** Committed offsets: which clients may commit and when, how offsets are stored, and how they expire. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { RefusedOffset } from '../../../src/metadata/groups/operations.ts';
import type { CommittedOffset, OffsetTable } from '../../../src/metadata/groups/offsets.ts';
import { changeOffsets, listOffsets, NO_OFFSETS } from '../../../src/metadata/groups/offsets.ts';
import { findGroup } from '../../../src/metadata/groups/group-image.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { must } from '../../../src/base/errors/assert.ts';
import { encodeJson, TIME } from '../metadata-tester.ts';
import { createGroupTester, GROUP, type GroupTester } from './group-tester.ts';

const WEEK_MS = 604_800_000;

const offsets = [{ topic: 'orders', partition: 2, offset: 7, metadata: 'note' }];
const fetched = ({ metadata }: GroupTester, groupId = GROUP) => metadata.ask('fetch_offsets', { groupId });

const commit = suite('groups: commit');

commit('a member commits at its generation, and fetches what it committed', () => {
  const group = createGroupTester();
  const [memberId = ''] = group.settle(2);
  const { metadata } = group;
  metadata.accept('commit_offsets', { groupId: GROUP, memberId, generation: 2, offsets });
  metadata.accept('commit_offsets', {
    groupId: GROUP,
    memberId,
    generation: 2,
    offsets: [
      { topic: 'orders', partition: 0, offset: 1 },
      { topic: 'orders', partition: 0, offset: 2 },
      { topic: 'payments', partition: 1, offset: 0 },
    ],
  });
  assert.equal(fetched(group), [
    { topic: 'orders', partition: 0, offset: 2, metadata: '' },
    { topic: 'orders', partition: 2, offset: 7, metadata: 'note' },
    { topic: 'payments', partition: 1, offset: 0, metadata: '' },
  ]);
});

commit('while members join it may still commit; while it does not know its assignment it may not', () => {
  const group = createGroupTester();
  const [leader = '', memberId = ''] = group.settle(2);
  const { metadata } = group;
  group.join();
  metadata.accept('commit_offsets', { groupId: GROUP, memberId, generation: 2, offsets });
  group.join(leader);
  group.join(memberId);
  const data = { groupId: GROUP, memberId, offsets };
  assert.is(metadata.reject('commit_offsets', { ...data, generation: 2 }), 'IllegalGeneration');
  assert.is(metadata.reject('commit_offsets', { ...data, generation: 3 }), 'RebalanceInProgress');
});

commit('a client that is not a member can commit only while the group is empty', () => {
  const group = createGroupTester();
  const { metadata } = group;
  metadata.accept('commit_offsets', { groupId: GROUP, offsets });
  metadata.accept('commit_offsets', { groupId: GROUP, memberId: 'anyone', generation: -1, offsets });
  assert.is(group.state(), 'Empty 0');
  assert.is(metadata.reject('commit_offsets', { groupId: GROUP, generation: 0, offsets }), 'UnknownMember');
  const [memberId = ''] = group.settle(1);
  assert.is(metadata.reject('commit_offsets', { groupId: GROUP, offsets }), 'UnknownMember');
  assert.is(metadata.reject('commit_offsets', { groupId: GROUP, generation: 1, offsets }), 'UnknownMember');
  assert.is(metadata.reject('commit_offsets', { groupId: GROUP, memberId, offsets }), 'IllegalGeneration');
  assert.is(metadata.reject('commit_offsets', { groupId: 'other', memberId, generation: 1, offsets }), 'GroupNotFound');
});

commit('a group reads the topics in which it has an offset, or a member with a partition', () => {
  const group = createGroupTester();
  const topics = () => group.metadata.ask('list_group_topics', { groupId: GROUP });
  assert.equal(topics(), []);
  group.metadata.accept('commit_offsets', { groupId: GROUP, offsets });
  assert.equal(topics(), [{ name: 'orders', partitions: 6 }]);
  const memberId = group.join();
  group.sync(memberId, 1, { [memberId]: '{"partitions":{"payments":[1],"unknown":[0]}}' });
  assert.equal(topics(), [
    { name: 'orders', partitions: 6 },
    { name: 'payments', partitions: 2 },
  ]);
});

commit('older rules know no leader epoch, and delete no offsets', () => {
  const machine = createMetadataMachine();
  const apply = (type: string, data: object): unknown => {
    machine.begin();
    const answer = machine.apply(encodeJson({ type, data, timestamp: TIME }), { index: 1 });
    machine.end();
    return 'error' in answer ? answer.error.code : answer.value;
  };
  apply('register_broker', { id: 1, addr: 'a:1' });
  apply('create_topic', { name: 'orders', partitions: 1, replicationFactor: 1 });
  const committed = { topic: 'orders', partition: 0, offset: 1 };
  assert.is(apply('commit_offsets', { groupId: GROUP, offsets: [{ ...committed, leaderEpoch: -7 }] }), null);
  assert.equal(machine.query({ type: 'fetch_offsets', groupId: GROUP }), { value: [{ ...committed, metadata: '' }] });
  assert.is(apply('delete_offsets', { groupId: GROUP, offsets: [committed] }), 'UnknownOperation');
});

commit('only partitions that exist have offsets; the others of a commit are committed', () => {
  const group = createGroupTester();
  const { metadata } = group;
  metadata.accept('create_topic', { name: 'later', partitions: 1, replicationFactor: 1, assignment: 'none' });
  const strays: [string, number, string][] = [
    ['nothing', 0, 'TopicNotFound'],
    ['payments', 2, 'PartitionNotFound'],
    ['later', 0, 'PartitionNotFound'],
  ];
  const unknown = strays.map(([topic, partition]) => ({ topic, partition, offset: 1 }));
  for (const [place, [, , code]] of strays.entries()) {
    assert.is(metadata.reject('commit_offsets', { groupId: GROUP, offsets: unknown.slice(place) }), code);
  }
  assert.equal(fetched(group), []);
  const refused = metadata.accept('commit_offsets', { groupId: GROUP, offsets: [...unknown, ...offsets] });
  assert.equal(
    (refused as RefusedOffset[]).map(({ topic, partition, error }) => [topic, partition, error.code]),
    strays,
  );
  assert.is(fetched(group).length, offsets.length);
});

commit('a commit of nothing changes nothing, and makes no group', () => {
  const { metadata } = createGroupTester();
  metadata.accept('commit_offsets', { groupId: GROUP, offsets: [] });
  assert.equal(metadata.ask('list_groups', {}), []);
});

commit('notes of more than 4,096 characters, and offsets that are none, are refused', () => {
  const { metadata } = createGroupTester();
  const one = { topic: 'orders', partition: 0, offset: 0 };
  for (const change of [{ metadata: 'x'.repeat(4_097) }, { offset: -(2 ** 53) }, { offset: 0.5 }, { partition: -1 }]) {
    const bad = [{ ...one, ...change }];
    assert.is(metadata.reject('commit_offsets', { groupId: GROUP, offsets: bad }), 'InvalidArgument');
  }
  metadata.accept('commit_offsets', { groupId: GROUP, offsets: [{ ...one, metadata: 'x'.repeat(4_096) }] });
});

commit.run();

const end = suite('groups: the end of offsets');

end('offsets of a simple group expire a week after each was committed, and the group with the last', () => {
  const group = createGroupTester();
  const { metadata } = group;
  const expire = (timestamp: number) => metadata.accept('expire_offsets', { groupId: GROUP }, timestamp);
  metadata.accept('commit_offsets', { groupId: GROUP, offsets }, TIME);
  metadata.accept(
    'commit_offsets',
    { groupId: GROUP, offsets: [{ topic: 'orders', partition: 0, offset: 1 }] },
    TIME + 5,
  );
  assert.is(expire(TIME + WEEK_MS - 1), 0);
  assert.is(expire(TIME + WEEK_MS), 1);
  assert.is(fetched(group).length, 1);
  assert.is(expire(TIME + WEEK_MS + 5), 1);
  assert.is(metadata.reject('expire_offsets', { groupId: GROUP }), 'GroupNotFound');
});

end('of a group with members none expires; then from when it became empty, or later if they are younger', () => {
  const group = createGroupTester();
  const { metadata } = group;
  const [memberId = ''] = group.settle(1);
  const expire = (timestamp: number) => metadata.accept('expire_offsets', { groupId: GROUP }, timestamp);
  metadata.accept('commit_offsets', { groupId: GROUP, memberId, generation: 1, offsets }, TIME);
  assert.is(expire(TIME + 9 * WEEK_MS), 0);
  metadata.accept('leave_group', { groupId: GROUP, memberId }, TIME + 10 * WEEK_MS);
  assert.is(expire(TIME + 11 * WEEK_MS - 1), 0);
  const late = [{ topic: 'orders', partition: 0, offset: 1 }];
  metadata.accept('commit_offsets', { groupId: GROUP, offsets: late }, TIME + 11 * WEEK_MS - 1);
  assert.is(expire(TIME + 11 * WEEK_MS), 1);
  assert.is(fetched(group)[0]?.partition, 0);
});

end('an empty group without offsets is deleted at the next check', () => {
  const group = createGroupTester();
  group.leave(group.join());
  assert.is(group.metadata.accept('expire_offsets', { groupId: GROUP }), 0);
  assert.equal(group.metadata.ask('list_groups', {}), []);
});

end('in a stable group, offsets of topics without subscribers expire', () => {
  const group = createGroupTester();
  const { metadata } = group;
  const id = group.join('', [{ name: 'range', metadata: '{"topics":["orders"]}' }]);
  group.sync(id, 1);
  const both = [...offsets, { topic: 'payments', partition: 0, offset: 3 }];
  metadata.accept('commit_offsets', { groupId: GROUP, memberId: id, generation: 1, offsets: both });
  assert.is(metadata.accept('expire_offsets', { groupId: GROUP }, TIME + WEEK_MS), 1);
  assert.equal(
    fetched(group).map(({ topic }) => topic),
    ['orders'],
  );
});

end('a stable group stays after its offsets have expired', () => {
  const group = createGroupTester();
  const id = group.join('', [{ name: 'range', metadata: '{"topics":["orders"]}' }]);
  group.sync(id, 1);
  const { metadata } = group;
  assert.is(metadata.accept('expire_offsets', { groupId: GROUP }, TIME + WEEK_MS), 0);
  const stray = [{ topic: 'payments', partition: 0, offset: 3 }];
  metadata.accept('commit_offsets', { groupId: GROUP, memberId: id, generation: 1, offsets: stray });
  assert.is(metadata.accept('expire_offsets', { groupId: GROUP }, TIME + WEEK_MS), 1);
  assert.is(group.state(), 'Stable 1');
});

end('a deleted topic removes its offsets from all groups, and no others', () => {
  const group = createGroupTester();
  const { metadata } = group;
  const both = [...offsets, { topic: 'payments', partition: 0, offset: 3 }];
  for (const groupId of [GROUP, 'other']) metadata.accept('commit_offsets', { groupId, offsets: both });
  metadata.accept('delete_topic', { name: 'orders' });
  for (const groupId of [GROUP, 'other']) {
    assert.equal(fetched(group, groupId), [{ topic: 'payments', partition: 0, offset: 3, metadata: '' }]);
  }
});

end.run();

const table = suite('groups: table of offsets');

const committed = (partition: number, offset: number) => {
  return { topic: 'wide', partition, offset, metadata: '', committedAt: TIME };
};

const withOffsets = (known: OffsetTable, offsets: CommittedOffset[]) =>
  must(changeOffsets(known, offsets), 'a change').table;

table('a commit among 100,000 offsets copies a fraction of them, and what was read before stays', () => {
  const before = withOffsets(
    NO_OFFSETS,
    Array.from({ length: 100_000 }, (_, partition) => committed(partition, 0)),
  );
  const after = withOffsets(before, [committed(64, 1), committed(95, 2)]);
  const copied = after.buckets.filter((bucket, number) => bucket !== before.buckets[number]);
  assert.is(copied.length, 1, 'neighbours share a shard');
  assert.ok(must(copied[0], 'one').length < 1_000);
  const sum = (all: OffsetTable) => listOffsets(all).reduce((total, { offset }) => total + offset, 0);
  assert.equal([listOffsets(after).length, sum(before), sum(after)], [100_000, 0, 3]);
});

/** Offsets of one topic with more partitions than there are shards. */
function manyOffsets(): GroupTester {
  const group = createGroupTester();
  group.metadata.accept('create_topic', { name: 'wide', partitions: 2_000, replicationFactor: 1 });
  const all = Array.from({ length: 2_000 }, (_, partition) => ({ topic: 'wide', partition, offset: partition }));
  group.metadata.accept('commit_offsets', { groupId: GROUP, offsets: all });
  return group;
}

table('all of them come back from a snapshot, and go with their topic', () => {
  const group = manyOffsets();
  const restored = createMetadataMachine();
  restored.restore(joinBytes(group.metadata.machine.capture().serialize()));
  assert.is(restored.digest(), group.metadata.machine.digest());
  restored.begin();
  restored.apply(encodeJson({ type: 'delete_topic', data: { name: 'wide' }, timestamp: TIME }), { index: 1 });
  restored.end();
  assert.equal(listOffsets(must(findGroup(restored.image(), GROUP), 'the group').offsets), []);
});

table('equal tables of offsets give equal bytes, independent of the order of commits', () => {
  const bytes = [
    [0, 1],
    [1, 0],
  ].map((partitions) => {
    const { metadata } = createGroupTester();
    for (const partition of partitions) {
      metadata.accept('commit_offsets', { groupId: GROUP, offsets: [{ topic: 'orders', partition, offset: 1 }] });
    }
    return [metadata.machine.digest(), joinBytes(metadata.machine.capture().serialize())];
  });
  assert.equal(bytes[0], bytes[1]);
});

table('no record of a snapshot contains many offsets', () => {
  const text = new TextDecoder().decode(joinBytes(manyOffsets().metadata.machine.capture().serialize()));
  const lines = text.split('\n').filter((line) => line.includes('"offsets":[['));
  assert.not.match(text, '"offsets":[]');
  assert.ok(lines.length > 50 && lines.every((line) => line.length < 20_000), `${lines.length} lines`);
});

table.run();
