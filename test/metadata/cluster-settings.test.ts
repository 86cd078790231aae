/** The settings of brokers on which operations and the controller depend. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { joinBytes } from '../../src/consensus/state-machine/canonical-json.ts';
import { balanceLeaders } from '../../src/metadata/controller/elections.ts';
import { GroupTimers } from '../../src/metadata/controller/group-timers.ts';
import { TransactionExpiry } from '../../src/metadata/controller/transaction-expiry.ts';
import { bytesToText } from '../../src/metadata/groups/bytes-as-text.ts';
import { createMetadataMachine } from '../../src/metadata/metadata-state-machine.ts';
import { refuseMalformed } from '../../src/metadata/apply.ts';
import { clusterSetting } from '../../src/metadata/settings/cluster-settings.ts';
import { createGroupTester, GROUP } from './groups/group-tester.ts';
import { createTester, TIME, type MetadataTester } from './metadata-tester.ts';

const HOUR_MS = 3_600_000;
const UNCLEAN = 'unclean.leader.election.enable';

function set(metadata: MetadataTester, values: Readonly<Record<string, unknown>>, name = 'static'): void {
  const changes = Object.entries(values).map(([setting, value]) => ({ setting, value: String(value) }));
  metadata.accept('alter_settings', { kind: 'broker', name, changes });
}

test('what a client has set counts first, a reset keeps only the rest, and earlier rules know neither', () => {
  const metadata = createTester(1);
  set(metadata, { [UNCLEAN]: true });
  set(metadata, { [UNCLEAN]: false }, '');
  assert.is(clusterSetting(metadata.machine.image(), UNCLEAN), false);
  assert.is(metadata.ask('baseline', {}).settings.length, 1);
  metadata.accept('reset_metadata', {});
  assert.is(clusterSetting(metadata.machine.image(), UNCLEAN), true);
  assert.is(clusterSetting({ ...metadata.machine.image(), rules: 12 }, UNCLEAN), false);
});

test('unclean elections hold for the topics that do not say otherwise', () => {
  const metadata = createTester(2);
  set(metadata, { [UNCLEAN]: true, 'auto.leader.rebalance.enable': false });
  const shape = { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] };
  metadata.accept('create_topic', { name: 'usual', ...shape });
  metadata.accept('create_topic', { name: 'own', ...shape, config: { extra: { [UNCLEAN]: 'false' } } });
  for (const [id, status] of [
    [2, 'dead'],
    [2, 'alive'],
    [1, 'dead'],
  ] as const)
    metadata.accept('update_broker', { id, change: { status } });
  const leaders = ['usual', 'own'].map((topic) => metadata.ask('get_partition', { topic, partition: 0 })?.leader);
  assert.equal(leaders, [2, 0]);
});

test('without auto.leader.rebalance.enable, leaders stay where they are', () => {
  const metadata = createTester(2);
  metadata.accept('create_topic', { name: 't', partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
  metadata.accept('update_partition', { topic: 't', partition: 0, change: { leader: 2 } });
  assert.is(balanceLeaders(metadata.machine.image()).operations.length, 1);
  set(metadata, { 'auto.leader.rebalance.enable': false });
  assert.is(balanceLeaders(metadata.machine.image()).operations.length, 0);
});

test('offsets expire after offsets.retention.minutes', () => {
  const { metadata } = createGroupTester();
  set(metadata, { 'offsets.retention.minutes': 1 });
  metadata.accept('commit_offsets', { groupId: GROUP, offsets: [{ topic: 'orders', partition: 0, offset: 1 }] });
  const timers = new GroupTimers(0);
  const dueAfter = (ms: number): string[] =>
    timers.due(metadata.machine.image(), ms, TIME + ms).map(({ type }) => type);
  assert.equal([dueAfter(50_000), dueAfter(60_000)], [[], ['expire_offsets']]);
  assert.is(metadata.accept('expire_offsets', { groupId: GROUP }, TIME + 60_000), 1);
});

test('a transactional id expires unless its transaction is open', () => {
  const { metadata } = createGroupTester();
  set(metadata, { 'transactional.id.expiration.ms': 5_000 });
  for (const [unusedProducerId, transactionalId] of ['open', 'idle'].entries())
    metadata.accept('init_producer', { transactionalId, timeoutMs: 60_000, unusedProducerId });
  const partitions = [{ topic: 'orders', partition: 0 }];
  metadata.accept('add_to_transaction', { transactionalId: 'open', producerId: 0, producerEpoch: 0, partitions });
  const expiry = new TransactionExpiry();
  const dueAfter = (now: number): number =>
    expiry.operations(metadata.machine.image(), { now, unixMs: TIME + now, appliedIndex: 0 }).length;
  assert.equal([dueAfter(5_000), dueAfter(5_500)], [0, 1]);
  assert.is(metadata.accept('expire_transactional_ids', {}, TIME + 5_500), 1);
  assert.equal(
    metadata.ask('list_transactions', {}).map(({ transactionalId }) => transactionalId),
    ['open'],
  );
});

test('settings allow longer sessions and notes, and a snapshot holds them', () => {
  const { metadata } = createGroupTester();
  const protocols = [{ name: 'text', metadata: '' }];
  const join = { groupId: GROUP, memberId: '', protocolType: 'other', protocols, rebalanceTimeoutMs: 1 };
  const beat = { groupId: 'new', memberId: 'm', topics: [], rebalanceTimeoutMs: 1, sessionTimeoutMs: HOUR_MS };
  assert.is(metadata.reject('consumer_group_heartbeat', beat), 'InvalidArgument');
  set(metadata, { 'group.max.session.timeout.ms': HOUR_MS, 'offset.metadata.max.bytes': 9_000 });
  metadata.accept('consumer_group_heartbeat', beat);
  metadata.accept('join_group', { ...join, sessionTimeoutMs: HOUR_MS });
  assert.is(metadata.reject('join_group', { ...join, sessionTimeoutMs: HOUR_MS + 1 }), 'InvalidArgument');
  const offsets = [{ topic: 'orders', partition: 0, offset: 1, metadata: 'x'.repeat(9_000) }];
  metadata.accept('commit_offsets', { groupId: 'notes', offsets });
  const operations = [
    { type: 'consumer_group_heartbeat', data: beat },
    { type: 'join_group', data: { ...join, sessionTimeoutMs: 2 ** 31 - 1 } },
    { type: 'commit_offsets', data: { groupId: 'notes', offsets } },
  ];
  assert.equal(
    operations.map(refuseMalformed),
    [null, null, null],
    'a store lets them pass before it knows the settings',
  );
  const restored = createMetadataMachine();
  restored.restore(joinBytes(metadata.machine.capture().serialize()));
  assert.equal(restored.query({ type: 'fetch_offsets', groupId: 'notes' }), { value: offsets });
});

test('each protocol has its own limit of members', () => {
  const group = createGroupTester();
  set(group.metadata, { 'group.max.size': 2, 'group.consumer.max.size': 1 });
  const [first = ''] = group.settle(2);
  assert.is(group.rejectJoin(''), 'Overloaded');
  group.join(first);
  const beat = { groupId: 'new', topics: [], rebalanceTimeoutMs: 1 };
  group.metadata.accept('consumer_group_heartbeat', { ...beat, memberId: 'a' });
  assert.is(group.metadata.reject('consumer_group_heartbeat', { ...beat, memberId: 'b' }), 'Overloaded');
});

test('group.consumer.migration.policy decides whether a group with members changes its protocol', () => {
  const outcomeOf = (policy: string): string => {
    const group = createGroupTester();
    set(group.metadata, { 'group.consumer.migration.policy': policy });
    // Version 0 of a subscription, without topics and user data.
    group.join('', [{ name: 'range', metadata: bytesToText(Buffer.from('000000000000ffffffff', 'hex')) }]);
    const beat = { groupId: GROUP, memberId: 'new', topics: [], rebalanceTimeoutMs: 1 };
    if ('error' in group.metadata.apply('consumer_group_heartbeat', beat)) return 'refused';
    group.metadata.accept('consumer_group_heartbeat', { groupId: GROUP, memberId: 'new', memberEpoch: -1 });
    return group.describe().type === 'consumer' ? 'stays' : 'returns';
  };
  assert.equal(['bidirectional', 'upgrade', 'downgrade', 'disabled'].map(outcomeOf), [
    'returns',
    'stays',
    'refused',
    'refused',
  ]);
});

test('a disabled migration keeps each protocol out of a group of the other, and says so', () => {
  const protocols = [{ name: 'range', metadata: bytesToText(Buffer.from('000000000000ffffffff', 'hex')) }];
  const times = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 1 };
  const classic = [
    'join_group',
    { groupId: GROUP, memberId: '', ...times, protocolType: 'consumer', protocols },
  ] as const;
  const consumer = ['consumer_group_heartbeat', { groupId: GROUP, memberId: 'new', topics: [], ...times }] as const;
  for (const [[firstType, first], [secondType, second]] of [
    [classic, consumer],
    [consumer, classic],
  ] as const) {
    const { metadata } = createGroupTester();
    set(metadata, { 'group.consumer.migration.policy': 'disabled' });
    metadata.accept(firstType, first);
    assert.match(JSON.stringify(metadata.apply(secondType, second)), 'group.consumer.migration.policy');
  }
});

test.run();
