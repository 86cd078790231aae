/** The operation that empties the metadata. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createMetadataMachine } from '../../src/metadata/metadata-state-machine.js';
import { createTester, encodeJson } from './metadata-tester.js';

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

test('entries under older rules keep their results', () => {
  const machine = createMetadataMachine();
  const apply = (type: string, data: object): string =>
    JSON.stringify(machine.apply(encodeJson({ type, data }), { index: 1 }));
  machine.begin();
  machine.useRules(9);
  assert.match(apply('reset_metadata', {}), 'UnknownOperation');
  assert.match(apply('consumer_group_heartbeat', { groupId: 'g', memberId: 'm', memberEpoch: 1 }), 'GroupNotFound');
});

test.run();
