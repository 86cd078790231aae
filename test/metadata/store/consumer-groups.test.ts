/** The lag of consumer groups, computed from their committed offsets and the ends of the partitions. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { consumerGroups, type FindEnds } from '../../../src/metadata/store/consumer-groups.ts';
import type { GroupDescription } from '../../../src/index.ts';

const test = suite('lag of consumer groups');

const offset = (topic: string, partition: number, committed: number) => {
  return { topic, partition, offset: committed, metadata: '' };
};
const committed = {
  ahead: [offset('orders', 0, 12)],
  billing: [offset('orders', 0, 7), offset('orders', 1, 4)],
  idle: [],
  lost: [offset('orders', 0, 10), offset('orders', 2, 1)],
};
type Name = keyof typeof committed;

function describe(groupId: string): GroupDescription | undefined {
  if (!(groupId in committed)) return undefined;
  const listed = { groupId, state: 'Empty', protocolType: 'consumer' } as const;
  return { ...listed, generation: 1, leader: '', protocol: '', members: [] };
}

const groups = {
  list: () => Promise.resolve(Object.keys(committed).flatMap((id) => describe(id) ?? [])),
  describe: (id: string) => Promise.resolve(describe(id)),
  listTopics: (id: string) => Promise.resolve(id === 'idle' ? [] : [{ name: 'orders', partitions: 3 }]),
  fetchOffsets: (id: string) => Promise.resolve(id in committed ? committed[id as Name] : []),
};
/** Partition 2 has no leader. The others have lost their first message. */
const findEnds: FindEnds = (places) =>
  Promise.resolve(places.map(({ partition, side }) => (side === 'start' ? [1, 1] : [10, 4])[partition] ?? null));

test('the lag sums up all partitions, and is unknown before a commit or without a partition leader', async () => {
  const found = await consumerGroups(groups, findEnds);
  assert.equal(
    found.map(({ groupId, members, lag }) => [groupId, members, lag]),
    [
      ['ahead', 0, 0],
      ['billing', 0, 3],
      ['idle', 0, null],
      ['lost', 0, null],
    ],
  );
  assert.equal(
    found[3]?.offsets.map(({ endOffset, lag }) => [endOffset, lag]),
    [
      [10, 0],
      [null, null],
    ],
  );
});

test('partitions without a committed offset have all their messages unread, and do not count for the lag', async () => {
  const found = await consumerGroups(groups, findEnds);
  const unread = found.map(({ groupId, partitions }) => [
    groupId,
    ...partitions.map(({ partition, offset: from, endOffset, unread: rest }) => [partition, from, endOffset, rest]),
  ]);
  assert.equal(unread, [
    ['ahead', [0, 12, 10, 0], [1, null, 4, 3], [2, null, null, null]],
    ['billing', [0, 7, 10, 3], [1, 4, 4, 0], [2, null, null, null]],
    ['idle'],
    ['lost', [0, 10, 10, 0], [1, null, 4, 3], [2, 1, null, null]],
  ]);
});

test('the lag of selected groups, without unknown ones', async () => {
  const found = await consumerGroups(groups, findEnds, { groupIds: ['none', 'billing'] });
  assert.equal(
    found.map(({ groupId, lag }) => [groupId, lag]),
    [['billing', 3]],
  );
});

test('who reads a partition, under both protocols', async () => {
  const member = { sessionTimeoutMs: 1, rebalanceTimeoutMs: 1, metadata: '', assignment: '' };
  const consumer = {
    clientId: '',
    topics: ['orders'],
    memberEpoch: 1,
    previousMemberEpoch: 0,
    revoking: {},
    target: {},
    assigned: { 'id-of-orders': [1] },
  };
  const group: GroupDescription = {
    groupId: 'billing',
    state: 'Stable',
    protocolType: 'consumer',
    generation: 1,
    leader: '',
    protocol: '',
    members: [
      { ...member, memberId: 'classic', assignment: '{"partitions":{"orders":[0]}}' },
      { ...member, memberId: 'modern', consumer },
    ],
    subscribed: [{ name: 'orders', topicId: 'id-of-orders', partitions: 2 }],
  };
  const [found] = await consumerGroups({ ...groups, describe: () => Promise.resolve(group) }, findEnds, {
    groupIds: ['billing'],
  });
  assert.equal(
    found?.offsets.map(({ member: reader }) => reader),
    ['classic', 'modern'],
  );
});

test.run();
