/** The operation that empties the metadata. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createMetadataMachine } from '../../src/metadata/metadata-state-machine.ts';
import { createTester, encodeJson } from './metadata-tester.ts';

const test = suite('reset of the metadata');

test('it removes everything but the named brokers, and fences members and producers', () => {
  const metadata = createTester(3);
  const producer = { transactionalId: 'writer', producerId: 7, producerEpoch: 0 };
  const member = { groupId: 'readers', memberId: 'one' };
  metadata.accept('create_topic', { name: 'orders', partitions: 3, replicationFactor: 3 });
  metadata.accept('init_producer', { transactionalId: 'writer', timeoutMs: 1_000, unusedProducerId: 7 });
  metadata.accept('add_to_transaction', { ...producer, partitions: [{ topic: 'orders', partition: 0 }] });
  metadata.accept('consumer_group_heartbeat', {
    ...member,
    memberEpoch: 0,
    rebalanceTimeoutMs: 1_000,
    topics: ['orders'],
    owned: [],
  });
  metadata.accept('alter_settings', { kind: 'client', name: 'a', changes: [{ setting: 'rate', value: '1' }] });
  assert.is(metadata.reject('reset_metadata', { brokers: [{ brokerId: 0 }] }), 'InvalidArgument');
  metadata.accept('reset_metadata', { brokers: [{ brokerId: 2 }] });
  const { topics, groups, transactions, settings } = metadata.machine.image();
  assert.ok([...topics, ...groups, ...transactions, settings].every(({ size }) => size === 0));
  metadata.accept('reset_metadata', {});
  assert.equal(
    metadata.ask('list_brokers', {}).map(({ id }) => id),
    [2],
  );
  assert.is(metadata.reject('add_to_transaction', { ...producer, partitions: [] }), 'UnknownProducer');
  assert.is(metadata.reject('consumer_group_heartbeat', { ...member, memberEpoch: 1 }), 'UnknownMember');
});

test('a baseline brings back topics with new ids and in their places, and all settings but moved coordinators', () => {
  const metadata = createTester(3);
  const config = { retentionMs: 5, minInsyncReplicas: 1, extra: { 'cleanup.policy': 'compact' } };
  const orders = { name: 'orders', partitions: 2, replicationFactor: 1 };
  metadata.accept('create_topic', { ...orders, config, assignment: [[3], [3]], firstLeaderEpoch: 0 });
  const changes = [{ setting: 'broker', value: '1' }];
  for (const kind of ['user', 'coordinator'] as const) metadata.accept('alter_settings', { kind, name: 'a', changes });
  const before = metadata.ask('get_topic', { name: 'orders' });
  const partitions = metadata.ask('list_partitions', { topic: 'orders' });
  const baseline = metadata.ask('baseline', {});
  metadata.accept('add_partitions', { topic: 'orders', total: 3 });
  metadata.accept('update_topic', { name: 'orders', config: { segmentMs: 9 } });
  metadata.accept('clear_settings', {});
  metadata.accept('reset_metadata', { baseline });
  const after = metadata.ask('get_topic', { name: 'orders' });
  assert.is.not(after?.id, before?.id);
  assert.equal({ ...after, id: before?.id }, before);
  const epochs = metadata.ask('list_partitions', { topic: 'orders' }).map((each) => ({ ...each, leaderEpoch: 0 }));
  assert.equal(epochs, partitions);
  assert.equal([...metadata.machine.image().settings.keys()], ['user:a']);
});

test('a baseline moves the replicas of unregistered brokers, and a malformed one changes nothing', () => {
  const metadata = createTester(3);
  metadata.accept('create_topic', { name: 'a.b', partitions: 2, replicationFactor: 3 });
  const baseline = metadata.ask('baseline', {});
  for (const wrong of [{ name: 'a_b' }, { name: '' }, { name: 'c', config: { segmentMs: -1 } }]) {
    const topics = baseline.topics.flatMap((topic) => [topic, { ...topic, ...wrong }]);
    assert.is(metadata.reject('reset_metadata', { baseline: { topics, settings: [] } }), 'InvalidArgument');
  }
  metadata.accept('reset_metadata', { baseline, brokers: [{ brokerId: 1 }, { brokerId: 3 }] });
  const places = metadata.ask('list_partitions', { topic: 'a.b' }).map(({ replicas }) => replicas.join());
  assert.equal([places, metadata.ask('get_topic', { name: 'a.b' })?.replicationFactor], [['1,3', '3,1'], 2]);
});

test('entries under older rules keep their results', () => {
  const machine = createMetadataMachine();
  const apply = (type: string, data: object): string =>
    JSON.stringify(machine.apply(encodeJson({ type, data }), { index: 1 }));
  machine.begin();
  machine.useRules(9);
  assert.match(apply('reset_metadata', {}), 'UnknownOperation');
  assert.match(apply('consumer_group_heartbeat', { groupId: 'g', memberId: 'm', memberEpoch: 1 }), 'GroupNotFound');
  machine.useRules(11);
  assert.not.match(apply('reset_metadata', { baseline: 'anything' }), 'error');
});

test('a clear keeps what it is given and groups with members, and offsets only advance', () => {
  const metadata = createTester(1);
  const create = (name: string): unknown =>
    metadata.accept('create_topic', { name, partitions: 1, replicationFactor: 1 });
  const offsetsOf = (groupId: string): string[] =>
    metadata.ask('fetch_offsets', { groupId }).map(({ topic, offset }) => `${topic} ${offset}`);
  const at = (offset: number, ...topics: string[]) => topics.map((topic) => ({ topic, partition: 0, offset }));
  for (const name of ['first', 'renewed', 'a.b']) create(name);
  const baseline = metadata.ask('baseline', {});
  metadata.accept('delete_topic', { name: 'a.b' });
  for (const name of ['used', 'other', 'a_b']) create(name);
  for (const groupId of ['kept', 'ended'])
    metadata.accept('commit_offsets', { groupId, offsets: at(5, 'used', 'other') });
  const before = new Set(metadata.ask('list_topics', {}).map(({ id }) => id));
  const kept = { topics: ['used', 'a_b'], groups: ['kept'], transactionalIds: [], renewedTopics: ['renewed'] };
  assert.is(metadata.reject('clear_metadata', { ...kept, topics: [1 as unknown as string] }), 'InvalidArgument');
  metadata.accept('clear_metadata', { ...kept, baseline });
  assert.equal(
    metadata.ask('list_topics', {}).map(({ name, id }) => `${name} ${before.has(id) ? 'stays' : 'is new'}`),
    ['a_b stays', 'first stays', 'renewed is new', 'used stays'],
  );
  for (const groupId of ['kept', 'ended'])
    metadata.accept('advance_offsets', { groupId, offsets: at(3, 'first', 'used', 'other') });
  assert.equal(offsetsOf('kept'), ['first 3', 'used 5']);
  assert.equal(offsetsOf('ended'), []);
});

for (const [rules, partitions, offset] of [
  [14, 1, 5],
  [15, 3, 2],
] as const)
  test(`under rules ${rules}, a clear leaves ${partitions} partitions, and the offset ${offset}`, () => {
    const metadata = createTester(1, rules);
    metadata.accept('create_topic', { name: 'orders', partitions: 3, replicationFactor: 1 });
    const baseline = metadata.ask('baseline', {});
    metadata.accept('delete_topic', { name: 'orders' });
    metadata.accept('create_topic', { name: 'orders', partitions: 1, replicationFactor: 1 });
    const place = { topic: 'orders', partition: 0 };
    metadata.accept('commit_offsets', { groupId: 'g', offsets: [{ ...place, offset: 5 }] });
    metadata.accept('clear_metadata', {
      baseline,
      topics: ['orders'],
      groups: ['g'],
      transactionalIds: [],
      renewedTopics: [],
    });
    // The group has committed since it had 4, so the first of these comes too late.
    metadata.accept('advance_offsets', { groupId: 'g', offsets: [{ ...place, offset: 1, former: 4 }] });
    metadata.accept('advance_offsets', { groupId: 'g', offsets: [{ ...place, offset: 2, former: 5 }] });
    assert.is(metadata.ask('list_topics', {})[0]?.numPartitions, partitions);
    assert.is(metadata.ask('fetch_offsets', { groupId: 'g' })[0]?.offset, offset);
  });

test.run();
