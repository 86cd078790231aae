/**
 * Unusual states that operations can produce. The snapshot of each must be read back unchanged.
 * @long Some of the states are large.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { MAX_AGE_MS, MAX_MARKS } from '../../src/metadata/ages.ts';
import {
  MAX_GENERATION,
  MAX_PARTITIONS_PER_TOPIC,
  MAX_REPLICATION_FACTOR,
  MAX_REQUESTED_EPOCH,
} from '../../src/metadata/limits.ts';
import { createMetadataMachine, type MetadataMachine } from '../../src/metadata/metadata-state-machine.ts';
import type { OperationType } from '../../src/metadata/operations.ts';
import { makeTopicId } from '../../src/metadata/topic-id.ts';
import { RULES } from '../../src/base/versions/rules.ts';
import { encodeJson, TIME } from './metadata-tester.ts';
import { createNewestMachine } from './newest-machine.ts';

const test = suite('snapshots of unusual states');

/** The rules of the release 64cab531. Later rules may prevent a state, but its snapshots remain on disk. */
const RELEASED_RULES = 15;
const ORDERS = { name: 'orders', partitions: 1, replicationFactor: 1 };
const PRODUCER = { transactionalId: 'payer', producerId: 7, producerEpoch: 0 };
const INIT_PRODUCER = { transactionalId: 'payer', unusedProducerId: 7, timeoutMs: 1 };

function machineWithTopic(rules = RELEASED_RULES): MetadataMachine {
  const machine = createNewestMachine(rules);
  accept(machine, 'register_broker', { id: 1, addr: 'a:1' });
  accept(machine, 'create_topic', ORDERS);
  return machine;
}

function accept(machine: MetadataMachine, type: OperationType, data: object, timestamp = TIME): void {
  machine.begin();
  const result = machine.apply(encodeJson({ type, data, timestamp }), { index: 1 });
  machine.end();
  if ('error' in result) assert.unreachable(`${type} was rejected: ${result.error.message}`);
}

function snapshotOf(machine: MetadataMachine): string {
  return Buffer.concat([...machine.capture().serialize()]).toString();
}

/** Sets a counter to a value that would take too many operations to reach. */
function skipAhead(machine: MetadataMachine, field: RegExp, value: number): void {
  machine.restore(Buffer.from(snapshotOf(machine).replace(field, `"$1":${value}`)));
}

/** `unusual` shows that the snapshot has the state that the test is about. */
function assertReadBack(machine: MetadataMachine, unusual: RegExp): void {
  const written = snapshotOf(machine);
  assert.ok(unusual.test(written), `the snapshot matches ${unusual.source}`);
  const restored = createMetadataMachine();
  restored.restore(Buffer.from(written));
  assert.ok(snapshotOf(restored) === written, 'the restored state has the same snapshot');
}

function topologyWith(stateChangelogTopics: readonly object[]): object {
  const unused = { repartitionSinkTopics: [], repartitionSourceTopics: [], copartitioned: [] };
  return {
    epoch: 0,
    subtopologies: [{ subtopologyId: '0', sourceTopics: ['orders'], stateChangelogTopics, ...unused }],
  };
}

test('a topic that a clear modified before its creation', () => {
  const machine = machineWithTopic();
  const baseline = { topics: [{ ...ORDERS, config: { retentionMs: 5 } }], settings: [] };
  accept(machine, 'clear_metadata', { topics: [], groups: [], transactionalIds: [], renewedTopics: [], baseline }, 3);
  assertReadBack(machine, /"modifiedAt":3,/);
});

test('a producer that was fenced at the highest epoch', () => {
  const machine = machineWithTopic();
  accept(machine, 'init_producer', INIT_PRODUCER);
  skipAhead(machine, /"(producerEpoch)":0/, 32_766);
  for (const number of [1, 2]) {
    accept(machine, 'add_to_transaction', { ...PRODUCER, producerEpoch: 32_765 + number, partitions: [] });
    accept(machine, 'abort_late_transaction', { ...PRODUCER, number }, TIME + 1);
    accept(machine, 'complete_transaction', { ...PRODUCER, number });
  }
  assertReadBack(machine, /"producerEpoch":32768/);
});

test('a transaction with more pending offsets than one commit can have', () => {
  const machine = machineWithTopic();
  accept(machine, 'create_topic', { ...ORDERS, name: 'prices' });
  accept(machine, 'init_producer', INIT_PRODUCER);
  for (const topic of ['orders', 'prices']) {
    const offsets = Array.from({ length: 50_001 }, (_, offset) => ({ topic, partition: 0, offset }));
    accept(machine, 'add_offsets_to_transaction', { ...PRODUCER, groupId: 'g', offsets });
  }
  assertReadBack(machine, /"offset":50000,.*"offset":50000,/);
});

for (const [name, type, fields] of [
  ['consumer', 'consumer_group_heartbeat', { topics: ['orders'] }],
  ['share', 'consumer_group_heartbeat', { topics: ['orders'], groupType: 'share' }],
  ['streams', 'streams_group_heartbeat', { topology: topologyWith([]) }],
] as const)
  test(`a ${name} group whose epoch has wrapped around, while a member still has the highest one`, () => {
    const machine = machineWithTopic();
    accept(machine, type, { groupId: 'g', memberId: 'a', ...fields });
    skipAhead(machine, /"(generation|memberEpoch)":2/g, MAX_GENERATION);
    accept(machine, type, { groupId: 'g', memberId: 'b', ...fields });
    assertReadBack(machine, /"generation":1,.*"memberEpoch":2147483647/);
  });

test('a static member that returned with the id of another member', () => {
  const machine = machineWithTopic(RULES.kafkaStaticConsumers - 1);
  accept(machine, 'add_partitions', { topic: 'orders', total: 3 });
  for (const member of [
    { memberId: 'a' },
    { memberId: 'b', instanceId: 'i' },
    { memberId: 'b', instanceId: 'i', memberEpoch: -2 },
    { memberId: 'a', instanceId: 'i' },
  ])
    accept(machine, 'consumer_group_heartbeat', { groupId: 'g', topics: ['orders'], ...member });
  assertReadBack(machine, /"assigned":\{"[\w-]+":\[0,1,2\].*"memberId":"a".*"assigned":\{".*"memberId":"a"/);
});

test('a streams group whose count of changelog partitions exceeds 32 bits', () => {
  const machine = machineWithTopic();
  accept(machine, 'create_topic', { ...ORDERS, name: 'log', partitions: MAX_PARTITIONS_PER_TOPIC, assignment: 'none' });
  const changelog = { name: 'log', partitions: 0, replicationFactor: 1, topicConfigs: [] };
  const topology = topologyWith(Array.from({ length: 22_000 }, () => changelog));
  accept(machine, 'streams_group_heartbeat', { groupId: 'g', memberId: 'a', topology });
  assertReadBack(machine, /"changelogPartitions":2200000000/);
});

test('a baseline that gives a partition more replicas than the highest replication factor', () => {
  const machine = createNewestMachine(RELEASED_RULES);
  const ids = Array.from({ length: MAX_REPLICATION_FACTOR + 1 }, (_, index) => index + 1);
  for (const id of ids) accept(machine, 'register_broker', { id, addr: 'a:1' });
  accept(machine, 'reset_metadata', {
    baseline: { topics: [{ ...ORDERS, config: {}, replicas: [ids] }], settings: [] },
  });
  assertReadBack(machine, /"replicationFactor":32768/);
});

test('ages of messages that are longer than the value of a setting can be', () => {
  const machine = machineWithTopic(RULES.ageing);
  const topics = [{ topicId: makeTopicId('orders', 1), ends: [-1] }];
  accept(machine, 'age_messages', { ms: MAX_AGE_MS, topics });
  // Early rules allowed such epochs, and repeated ageing within one epoch adds up.
  const marks = Array.from({ length: MAX_MARKS }, (_, index) => {
    return { before: MAX_REQUESTED_EPOCH + index, isEpoch: true, ms: 400 * MAX_AGE_MS };
  });
  const stored = `"marks":${JSON.stringify(JSON.stringify(marks))}`;
  machine.restore(Buffer.from(snapshotOf(machine).replace(/"marks":".*\]"/, stored)));
  assertReadBack(machine, /"marks":".{33000}/);
});

test.run();
