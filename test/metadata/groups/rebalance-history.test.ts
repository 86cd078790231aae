/** The causes that the history of rebalances finds, for both protocols, and its limits. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { bytesToText } from '../../../src/metadata/groups/bytes-as-text.ts';
import { TIME, type MetadataTester } from '../metadata-tester.ts';
import { GROUP as CONSUMERS, Member } from './consumer-member.ts';
import { createGroupTester, GROUP } from './group-tester.ts';

const test = suite('history of rebalances');

/** The oldest first: the generation, the number of members, and the kinds of the causes. */
function historyOf(metadata: MetadataTester, groupId = GROUP): string[] {
  const rebalances = metadata.ask('list_rebalances', { groupId }) ?? [];
  return rebalances
    .map(({ generation, members, causes }) => [generation, members, ...causes.map(({ kind }) => kind)].join(' '))
    .reverse();
}

function lastMessage(metadata: MetadataTester, groupId = GROUP): string | undefined {
  return metadata.ask('list_rebalances', { groupId })?.[0]?.causes[0].message;
}

const reading = (...topics: string[]) => [{ name: 'range', metadata: JSON.stringify({ topics }) }];

test('members that come and go while the group waits belong to one rebalance', () => {
  const group = createGroupTester();
  const { metadata } = group;
  const [, second = '', third = ''] = group.settle(3);
  assert.equal(historyOf(metadata), ['1 1 joined', '2 3 joined joined']);
  metadata.accept('expire_group_members', { groupId: GROUP, generation: 2, memberIds: [third] });
  assert.is(lastMessage(metadata), `Member ${third} sent no heartbeat within its session timeout of 10000 ms.`);
  group.join(second);
  metadata.accept('complete_rebalance', { groupId: GROUP, generation: 2, phase: 'join' });
  const durationMs = (): unknown => metadata.ask('list_rebalances', { groupId: GROUP })?.[0]?.durationMs;
  assert.is(durationMs(), null);
  group.sync(second, 3, {});
  assert.type(durationMs(), 'number');
  group.leave(second);
  assert.equal(historyOf(metadata).slice(2), ['3 1 session-timeout rebalance-timeout', '4 0 left']);
  metadata.accept('delete_group', { groupId: GROUP });
  assert.is(metadata.ask('list_rebalances', { groupId: GROUP }), undefined);
  group.join();
  assert.equal(historyOf(metadata), ['1 1 joined']);
});

test('a member that joins again has a new subscription, has seen new partitions, or only leads', () => {
  const group = createGroupTester();
  const { metadata } = group;
  const member = group.join('', reading('orders'));
  const rejoin = (...topics: string[]): string | undefined => {
    group.sync(member, group.describe().generation);
    group.join(member, reading(...topics));
    return lastMessage(metadata);
  };
  assert.is(rejoin('orders', 'new'), `Member ${member} changed its subscription from orders to new, orders.`);
  metadata.accept('add_partitions', { topic: 'orders', total: 8 });
  metadata.accept('create_topic', { name: 'new', partitions: 1, replicationFactor: 1 });
  assert.is(rejoin('orders', 'new'), 'Topic orders went from 6 to 8 partitions; topic new was created.');
  rejoin('new', 'orders');
  assert.equal(historyOf(metadata).slice(1), ['2 1 subscription-changed', '3 1 topics-changed', '4 1 leader-rejoined']);
});

test('a member that has lost partitions begins the second round of a cooperative rebalance', () => {
  const group = createGroupTester();
  // Version 1 of a subscription to the topic `t`, with no data of an assignor, whose member owns partition 0.
  const owning = Buffer.from(
    '0001 00000001 000174 00000000 00000001 000174 00000001 00000000'.replaceAll(' ', ''),
    'hex',
  );
  const protocols = [{ name: 'cooperative-sticky', metadata: bytesToText(owning) }];
  const member = group.join('', protocols);
  group.sync(member, 1, { [member]: '' });
  group.join(member, protocols);
  assert.equal(historyOf(group.metadata), ['1 1 joined', '2 1 partitions-revoked']);
});

test('each epoch of the consumer protocol has its cause', () => {
  const { metadata } = createGroupTester();
  const one = new Member(metadata, 'one', { clientId: 'shop' });
  const two = new Member(metadata, 'two');
  const fence = ({ id: memberId, epoch: memberEpoch }: Member): unknown =>
    metadata.accept('fence_consumers', { groupId: CONSUMERS, members: [{ memberId, memberEpoch }] });
  one.follow();
  assert.is(lastMessage(metadata, CONSUMERS), 'Member one (client shop) joined the group.');
  one.follow({ topics: ['payments'] });
  one.follow();
  metadata.accept('add_partitions', { topic: 'payments', total: 3 });
  one.follow();
  two.follow();
  fence(two);
  one.follow({ memberEpoch: -1 });
  assert.equal(historyOf(metadata, CONSUMERS), [
    '2 1 joined',
    '3 1 subscription-changed',
    '4 1 topics-changed',
    '5 2 joined',
    '6 1 session-timeout',
    '7 0 left',
  ]);
});

test('a consumer that keeps partitions for too long has missed its rebalance timeout', () => {
  const { metadata } = createGroupTester();
  const slow = new Member(metadata, 'slow', { rebalanceTimeoutMs: 1 });
  slow.follow();
  new Member(metadata, 'other').follow();
  slow.beat();
  const members = [{ memberId: 'slow', memberEpoch: slow.epoch }];
  metadata.accept('fence_consumers', { groupId: CONSUMERS, members }, TIME + 1);
  assert.is(historyOf(metadata, CONSUMERS).at(-1), '4 1 rebalance-timeout');
});

test('a group keeps 50 rebalances of at most 10 causes and 20 ids, and 1,000 groups have a history', () => {
  const group = createGroupTester();
  const { metadata } = group;
  for (let count = 0; count < 30; count += 1) group.leave(group.join());
  group.settle(25);
  const [last, ...others] = metadata.ask('list_rebalances', { groupId: GROUP }) ?? [];
  assert.equal([others.length, last?.causes.length, last?.members, last?.memberIds.length], [49, 10, 25, 20]);
  // One batch, since the tester checks all invariants after each.
  metadata.machine.begin();
  for (let count = 0; count < 1_000; count += 1) {
    const data = { groupId: `g${count}`, memberId: 'one', topics: ['orders'] };
    metadata.machine.apply(Buffer.from(JSON.stringify({ type: 'consumer_group_heartbeat', data })), {
      index: 1_000 + count,
    });
  }
  metadata.machine.end();
  assert.equal([historyOf(metadata), historyOf(metadata, 'g0')], [[], ['2 1 joined']]);
});

test.run();
