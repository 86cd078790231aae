/** Groups of the consumer protocol: members join, change, give up partitions before others get them, and leave. */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { createMetadataMachine } from '../../../../src/metadata/metadata-state-machine.ts';
import { joinBytes } from '../../../../src/consensus/state-machine/canonical-json.ts';
import { createTester, type MetadataTester } from '../../metadata-tester.ts';
import { GROUP, Member } from '../consumer-member.ts';
import { runsOf } from '../../../support/in-full.ts';

const test = suite('groups: consumer protocol');

function prepared(): MetadataTester {
  const metadata = createTester(1);
  metadata.accept('create_topic', { name: 'orders', partitions: 4, replicationFactor: 1 });
  return metadata;
}

function describe(metadata: MetadataTester) {
  return must(metadata.ask('describe_group', { groupId: GROUP }), 'the group exists');
}

function stateOf(metadata: MetadataTester): string {
  const { state, generation } = describe(metadata);
  return `${state} ${generation}`;
}

test('a partition goes to the next member once the one before has given it up', () => {
  const metadata = prepared();
  const first = new Member(metadata, 'one');
  first.follow();
  assert.is(first.reads(), 'orders:0 orders:1 orders:2 orders:3');
  assert.is(stateOf(metadata), 'Stable 2');

  const second = new Member(metadata, 'two');
  second.follow();
  assert.is(second.reads(), '', 'the first member still reads everything');
  assert.is(second.epoch, 3);
  const { assignment } = first.beat();
  assert.is(first.epoch, 2, 'it stays in its epoch until it has given up');
  second.follow();
  assert.is(second.reads(), '');
  first.owned = assignment;
  first.follow();
  assert.is(first.reads(), 'orders:0 orders:1');
  assert.is(first.epoch, 3);
  assert.is(stateOf(metadata), 'Reconciling 3');
  second.follow();
  assert.is(second.reads(), 'orders:2 orders:3');
  assert.is(stateOf(metadata), 'Stable 3');
});

test('a heartbeat without news changes nothing', () => {
  const metadata = prepared();
  const member = new Member(metadata, 'one');
  member.follow();
  const before = metadata.machine.image();
  assert.is(member.beat().assignment, null);
  assert.is(metadata.machine.image(), before);
  const full = member.beat({ rebalanceTimeoutMs: 60_000, topics: ['orders'] });
  assert.equal(full.assignment, member.owned, 'a member that says everything is told everything');
  assert.is(metadata.machine.image(), before);
});

test('members leave, and the others get their partitions', () => {
  const metadata = prepared();
  const members = ['one', 'two'].map((id) => new Member(metadata, id));
  for (const member of [...members, ...members, ...members]) member.follow();
  const [first, second] = members as [Member, Member];
  assert.is(first.beat({ memberEpoch: -1 }).memberEpoch, -1);
  second.follow();
  assert.is(second.reads(), 'orders:0 orders:1 orders:2 orders:3');
  second.beat({ memberEpoch: -1 });
  assert.is(stateOf(metadata), 'Empty 5');
  assert.equal(describe(metadata).members, []);
});

test('new, grown, deleted and recreated topics begin a generation at the next heartbeat', () => {
  const metadata = prepared();
  const member = new Member(metadata, 'one', { topics: ['orders', 'later'] });
  member.follow();
  metadata.accept('create_topic', { name: 'later', partitions: 1, replicationFactor: 1 });
  member.follow();
  assert.is(member.reads(), 'later:0 orders:0 orders:1 orders:2 orders:3');
  metadata.accept('add_partitions', { topic: 'later', total: 2 });
  member.follow();
  assert.is(member.reads(), 'later:0 later:1 orders:0 orders:1 orders:2 orders:3');
  metadata.accept('delete_topic', { name: 'orders' });
  metadata.accept('create_topic', { name: 'orders', partitions: 1, replicationFactor: 1 });
  const before = member.owned;
  member.follow();
  member.follow();
  assert.is(member.reads(), 'later:0 later:1 orders:0');
  assert.not.equal(member.owned, before, 'the new topic has another id');
});

test('a regular expression subscribes to the topics that match, also to later ones', () => {
  const metadata = prepared();
  const member = new Member(metadata, 'one', { topics: [], pattern: 'ord.*|pay.+' });
  member.follow();
  assert.is(member.reads(), 'orders:0 orders:1 orders:2 orders:3');
  metadata.accept('create_topic', { name: 'payments', partitions: 1, replicationFactor: 1 });
  metadata.accept('create_topic', { name: 'no-payments', partitions: 1, replicationFactor: 1 });
  member.follow();
  assert.is(member.reads(), 'orders:0 orders:1 orders:2 orders:3 payments:0');
  member.follow({ pattern: '', topics: ['payments'] });
  assert.is(member.reads(), 'payments:0');
});

test('members at another epoch are refused, unless they have missed the last answer', () => {
  const metadata = prepared();
  const member = new Member(metadata, 'one');
  member.follow();
  const beat = (memberId: string, memberEpoch: number): string =>
    metadata.reject('consumer_group_heartbeat', { groupId: GROUP, memberId, memberEpoch });
  assert.is(beat('one', 3), 'StaleMemberEpoch');
  assert.is(beat('nobody', 1), 'UnknownMember');
  assert.is(
    metadata.reject('consumer_group_heartbeat', { groupId: 'other', memberId: 'one', memberEpoch: 1 }),
    'UnknownMember',
  );
  member.follow({ topics: ['orders', 'none'] });
  assert.is(member.epoch, 3);
  assert.is(beat('one', 2), 'StaleMemberEpoch');
  assert.is(member.beat({ memberEpoch: 2 }).memberEpoch, 3, 'it reads only what it may read');
});

test('a static member returns under another id and keeps its partitions', () => {
  const metadata = prepared();
  const members = ['one', 'two'].map((id) => new Member(metadata, id, { instanceId: `instance-${id}` }));
  for (const member of [...members, ...members, ...members]) member.follow();
  const [first] = members as [Member, Member];
  const next = new Member(metadata, 'three', { instanceId: 'instance-one' });
  const join = { groupId: GROUP, memberId: 'three', instanceId: 'instance-one', topics: ['orders'] };
  assert.is(metadata.reject('consumer_group_heartbeat', join), 'MemberExists');
  const reads = first.reads();
  const { generation } = describe(metadata);
  first.beat({ memberEpoch: -2 });
  next.follow();
  assert.is(next.reads(), reads);
  assert.is(next.epoch, generation, 'there is no new generation');
  assert.is(stateOf(metadata), `Stable ${generation}`);
  const late = { groupId: GROUP, memberId: 'one', instanceId: 'instance-one', memberEpoch: 2 };
  assert.is(metadata.reject('consumer_group_heartbeat', late), 'UnknownMember');
});

test('a member cannot take the instance id of another and stay in the group twice', () => {
  const metadata = prepared();
  const members = ['one', 'two'].map((id) => new Member(metadata, id, { instanceId: `instance-${id}` }));
  for (const member of [...members, ...members]) member.follow();
  members[1]?.beat({ memberEpoch: -2 });
  const join = { groupId: GROUP, memberId: 'one', instanceId: 'instance-two', topics: ['orders'] };
  assert.is(metadata.reject('consumer_group_heartbeat', join), 'MemberExists');
});

test('members commit at their epoch', () => {
  const metadata = prepared();
  const member = new Member(metadata, 'one');
  member.follow();
  const offsets = [{ topic: 'orders', partition: 0, offset: 3 }];
  const commit = { groupId: GROUP, memberId: 'one', offsets };
  assert.is(metadata.accept('commit_offsets', { ...commit, generation: 2 }), null);
  assert.is(metadata.reject('commit_offsets', { ...commit, generation: 4 }), 'StaleMemberEpoch');
  assert.is(metadata.reject('commit_offsets', { ...commit, memberId: 'nobody', generation: 2 }), 'UnknownMember');
  assert.is(metadata.reject('commit_offsets', { groupId: GROUP, offsets }), 'UnknownMember');
  member.follow({ topics: ['orders', 'none'] });
  assert.is(metadata.accept('commit_offsets', { ...commit, generation: 2 }), null, 'it has just moved on');
  const other = [{ topic: 'orders', partition: 9, offset: 3 }];
  assert.is(metadata.reject('commit_offsets', { ...commit, offsets: other, generation: 2 }), 'StaleMemberEpoch');
  assert.is(
    metadata.reject('delete_offsets', { groupId: GROUP, offsets: [{ topic: 'orders', partition: 0 }] }),
    'GroupNotEmpty',
  );
});

test('an empty group can change its protocol, and keeps its offsets', () => {
  const metadata = prepared();
  metadata.accept('commit_offsets', { groupId: GROUP, offsets: [{ topic: 'orders', partition: 0, offset: 3 }] });
  const member = new Member(metadata, 'one');
  member.follow();
  const times = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000 };
  const join = {
    groupId: GROUP,
    memberId: '',
    protocolType: 'consumer',
    protocols: [{ name: 'x', metadata: '' }],
    ...times,
  };
  assert.is(metadata.reject('join_group', join), 'InvalidArgument');
  metadata.accept('leave_group', { groupId: GROUP, memberId: 'one' });
  metadata.accept('join_group', join);
  assert.is(describe(metadata).type, undefined);
  assert.is(metadata.ask('fetch_offsets', { groupId: GROUP }).length, 1);
  const late = new Member(metadata, 'two');
  assert.is(
    metadata.reject('consumer_group_heartbeat', { groupId: GROUP, memberId: late.id, topics: ['orders'] }),
    'GroupNotFound',
  );
});

test('a member is fenced only at the epoch at which it was overdue', () => {
  const metadata = prepared();
  const member = new Member(metadata, 'one');
  member.follow();
  const fence = (memberEpoch: number): unknown =>
    metadata.accept('fence_consumers', { groupId: GROUP, members: [{ memberId: 'one', memberEpoch }] });
  assert.equal(fence(0), []);
  assert.equal(fence(2), ['one']);
  assert.is(stateOf(metadata), 'Empty 3');
});

test('the assignor that most members ask for is used', () => {
  const metadata = prepared();
  metadata.accept('create_topic', { name: 'payments', partitions: 1, replicationFactor: 1 });
  const topics = ['orders', 'payments'];
  const members = ['one', 'two', 'three'].map((id) => new Member(metadata, id, { topics, assignor: 'range' }));
  members[0]?.follow({ assignor: 'uniform' });
  assert.is(describe(metadata).protocol, 'uniform');
  members[1]?.follow();
  members[2]?.follow();
  assert.is(describe(metadata).protocol, 'range');
});

const NAMES = ['one', 'two', 'three', 'four'];
const step = fc.record({
  name: fc.constantFrom(...NAMES),
  act: fc.constantFrom('follow', 'follow', 'hear', 'follow late', 'leave', 'fence', 'narrow', 'grow'),
});

function goOn(member: Member, act: 'follow' | 'hear' | 'follow late' | 'narrow'): void {
  if (act === 'hear') member.beat();
  else if (act === 'narrow') member.follow({ topics: ['orders'] });
  else if (act === 'follow' || member.epoch === 0) member.follow();
  else member.followLate();
}

function end(metadata: MetadataTester, member: Member, memberId: string, act: 'leave' | 'fence'): void {
  const members = [{ memberId, memberEpoch: member.epoch }];
  if (act === 'leave') member.beat({ memberEpoch: -1 });
  else metadata.accept('fence_consumers', { groupId: GROUP, members });
}

test('whatever members do, each partition ends with exactly one of them', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const metadata = prepared();
      const members = new Map<string, Member>();
      let partitions = 4;
      for (const { name, act } of steps) {
        const member = members.getOrInsertComputed(
          name,
          () => new Member(metadata, name, { topics: ['orders', 'none'] }),
        );
        if (act === 'grow') metadata.accept('add_partitions', { topic: 'orders', total: (partitions += 1) });
        else if (act !== 'leave' && act !== 'fence') goOn(member, act);
        else if (member.epoch === 0) member.follow();
        else {
          end(metadata, member, name, act);
          members.delete(name);
        }
      }
      if (members.size === 0) return;
      for (let round = 0; round < 6; round += 1) for (const member of members.values()) member.followLate();
      const read = [...members.values()].flatMap((member) => member.reads().split(' ')).filter((each) => each !== '');
      const all = Array.from({ length: partitions }, (_, partition) => `orders:${partition}`);
      assert.equal(read.sort(), all.sort());
      assert.match(stateOf(metadata), /^Stable/);
    }),
    { numRuns: runsOf(300), seed: 1 },
  );
});

test('a snapshot contains everything', () => {
  const metadata = prepared();
  const settings = { clientId: 'client', rackId: 'rack', pattern: 'pay.*', instanceId: 'instance' };
  const members = [new Member(metadata, 'one', settings), new Member(metadata, 'two')];
  for (const member of members) member.follow();
  members[0]?.beat();
  assert.is(stateOf(metadata), 'Reconciling 3');
  const bytes = joinBytes(metadata.machine.capture().serialize());
  const restored = createMetadataMachine();
  restored.restore(bytes);
  assert.is(restored.digest(), metadata.machine.digest());
  assert.equal(joinBytes(restored.capture().serialize()), bytes);
  assert.equal(restored.query({ type: 'describe_group', groupId: GROUP }), { value: describe(metadata) });
});

test.run();
