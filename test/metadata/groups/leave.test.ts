/**
 * The cases of Kafka's classic protocol, one by one: how members leave or are removed, and how groups are listed,
 * described and deleted.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { JoinedGroup } from '../../../src/metadata/groups/queries.ts';
import { createGroupTester, GROUP, REBALANCE_MS, SESSION_MS } from './group-tester.ts';

const leave = suite('groups: leave and expire');

leave('when the leader leaves, the first remaining member leads, and a group without members is empty', () => {
  const group = createGroupTester();
  const [first = '', second = '', third = ''] = group.settle(3);
  group.leave(first);
  assert.is(group.state(), 'PreparingRebalance 2');
  assert.is(group.describe().leader, second);
  group.join(second);
  group.join(third);
  assert.is(group.state(), 'CompletingRebalance 3');
  group.leave(second);
  group.leave(third);
  assert.equal(group.describe(), {
    groupId: GROUP,
    state: 'Empty',
    protocolType: 'consumer',
    generation: 4,
    leader: '',
    protocol: '',
    members: [],
  });
});

leave('when the last awaited member leaves, the rebalance completes', () => {
  const group = createGroupTester();
  const first = group.join();
  const second = group.join();
  group.leave(first);
  assert.equal((group.joined(second) as JoinedGroup).generation, 2);
});

leave('only a member can leave', () => {
  const group = createGroupTester();
  assert.is(group.metadata.reject('leave_group', { groupId: GROUP, memberId: 'x' }), 'UnknownMember');
  const id = group.join();
  assert.is(group.metadata.reject('leave_group', { groupId: GROUP, memberId: 'x' }), 'UnknownMember');
  group.leave(id);
  assert.is(group.metadata.reject('leave_group', { groupId: GROUP, memberId: id }), 'UnknownMember');
});

leave('members with an ended session leave, unless they wait for others or the generation has changed', () => {
  const group = createGroupTester();
  const [first = '', second = '', third = ''] = group.settle(3);
  const expire = (generation: number, ...memberIds: string[]) =>
    group.metadata.apply('expire_group_members', { groupId: GROUP, generation, memberIds });
  const code = (answer: ReturnType<typeof expire>) => ('error' in answer ? answer.error.code : answer.value);
  assert.is(code(expire(1, first)), 'IllegalGeneration');
  assert.equal(code(expire(2, third, 'stranger')), [third]);
  assert.is(group.state(), 'PreparingRebalance 2');
  group.join(second);
  assert.equal(code(expire(2, second)), [], 'it waits for the first');
  assert.equal(code(expire(2, first)), [first]);
  assert.is(group.state(), 'CompletingRebalance 3');
  assert.is(group.describe().leader, second);
  assert.is(
    group.metadata.reject('expire_group_members', { groupId: 'x', generation: 1, memberIds: [] }),
    'GroupNotFound',
  );
});

leave('a rebalance that takes too long continues with the members that joined, without a leader that did not', () => {
  const group = createGroupTester();
  const [first = '', second = ''] = group.settle(2);
  const complete = (phase: 'join' | 'sync') =>
    group.metadata.accept('complete_rebalance', { groupId: GROUP, generation: 2, phase });
  assert.equal(complete('join'), [], 'none is under way');
  group.join(second, [{ name: 'text', metadata: 'new' }]);
  assert.equal(complete('sync'), [], 'that is another wait');
  assert.equal(complete('join'), [first]);
  assert.is(group.state(), 'CompletingRebalance 3');
  assert.is(group.describe().leader, second);
});

leave('a rebalance that none joins in time leaves the group empty', () => {
  const group = createGroupTester();
  const [, second = '', third = ''] = group.settle(3);
  group.leave(second);
  assert.is(group.state(), 'PreparingRebalance 2');
  const removed = group.metadata.accept('complete_rebalance', { groupId: GROUP, generation: 2, phase: 'join' });
  assert.ok((removed as string[]).includes(third));
  assert.is(group.state(), 'Empty 3');
});

leave('a member that does not sync in time is removed, also from a stable group', () => {
  const group = createGroupTester();
  const leader = group.join();
  const follower = group.join();
  group.join(leader);
  group.sync(leader, 2, {});
  const removed = group.metadata.accept('complete_rebalance', { groupId: GROUP, generation: 2, phase: 'sync' });
  assert.equal(removed, [follower]);
  assert.is(group.state(), 'PreparingRebalance 2');
});

leave.run();

const views = suite('groups: list, describe, delete');

views('groups are listed by id, with the type of their protocol', () => {
  const { metadata } = createGroupTester();
  const times = { sessionTimeoutMs: SESSION_MS, rebalanceTimeoutMs: REBALANCE_MS };
  const protocols = [{ name: 'x', metadata: '' }];
  metadata.accept('join_group', { groupId: 'b', memberId: '', ...times, protocolType: 'connect', protocols });
  metadata.accept('commit_offsets', { groupId: 'a', offsets: [{ topic: 'orders', partition: 0, offset: 1 }] });
  assert.equal(metadata.ask('list_groups', {}), [
    { groupId: 'a', state: 'Empty', protocolType: '' },
    { groupId: 'b', state: 'CompletingRebalance', protocolType: 'connect' },
  ]);
  assert.equal(metadata.ask('list_groups', { groupId: 'a' }), [{ groupId: 'a', state: 'Empty', protocolType: '' }]);
  assert.equal(metadata.ask('list_groups', { groupId: 'c' }), []);
  assert.is(metadata.ask('describe_group', { groupId: 'c' }), undefined);
});

views('assignments show while the group is stable, metadata from the first generation on', () => {
  const group = createGroupTester();
  const id = group.join('', [{ name: 'text', metadata: 'm' }]);
  const shown = (): unknown => group.describe().members.map(({ metadata, assignment }) => [metadata, assignment]);
  assert.equal(shown(), [['m', '']]);
  group.sync(id, 1, { [id]: 'all' });
  assert.equal(shown(), [['m', 'all']]);
  group.join();
  assert.equal(shown(), [
    ['m', ''],
    ['', ''],
  ]);
});

views('the time of a state never goes back, even if an operation carries an earlier time', () => {
  const group = createGroupTester();
  const id = group.join();
  const since = () => group.metadata.machine.dump().groups?.[GROUP]?.stateSince;
  const before = since();
  group.metadata.accept('leave_group', { groupId: GROUP, memberId: id }, 1);
  assert.is(since(), before);
});

views('only a group without members can be deleted, together with its offsets', () => {
  const group = createGroupTester();
  const { metadata } = group;
  assert.is(metadata.reject('delete_group', { groupId: GROUP }), 'GroupNotFound');
  const id = group.join();
  assert.is(metadata.reject('delete_group', { groupId: GROUP }), 'GroupNotEmpty');
  group.leave(id);
  metadata.accept('commit_offsets', { groupId: GROUP, offsets: [{ topic: 'orders', partition: 0, offset: 1 }] });
  metadata.accept('delete_group', { groupId: GROUP });
  assert.equal(metadata.ask('list_groups', {}), []);
  assert.equal(metadata.ask('fetch_offsets', { groupId: GROUP }), []);
});

views.run();
