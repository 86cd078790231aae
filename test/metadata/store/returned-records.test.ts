/** The fields of returned records are valid in arguments. One that the caller wrote without effect is refused. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { readKafkaTopics, writeKafkaTopics } from '../../../src/metadata/formats/kafka-topics.ts';
import type { BrowsedBroker, BrowsePage } from '../../../src/metadata/queries/browse.ts';
import { pickForTopic, plainCopy } from '../../../src/metadata/store/arguments.ts';
import { OPERATIONS } from '../../../src/metadata/store/known-arguments.ts';
import { storeWithBrokers, withBench } from '../../consensus/client/client-suite.ts';

const test = suite('returned records');

const topic = { partitions: 1, replicationFactor: 1 };
const place = { topic: 't', partition: 0 };
const member = { groupId: 'g', memberId: 'm' };

test(
  'records that the API returned are accepted',
  withBench(async (bench) => {
    const store = await storeWithBrokers(bench);
    const info = await store.createTopic('t', { ...topic, assignment: 'none' });
    const partition = await store.createPartition({ ...place, replicas: [1] });
    await store.createTopic('copy', { ...info, partitions: info.numPartitions, assignment: [[1]] });
    const [fromFile] = await readKafkaTopics(writeKafkaTopics([info]));
    assert.is((await store.createTopic('renamed', fromFile as never)).name, 'renamed');
    await store.updateTopic('copy', info);
    await store.updatePartition('copy', 0, partition);
    await store.alterReassignments([{ ...partition, replicas: [2] }]);
    await store.electLeaders('preferred', [partition]);
    const { rows } = (await store.query({ type: 'browse', of: 'brokers' })).value as BrowsePage<BrowsedBroker>;
    const row = must(rows[0], 'a broker');
    assert.is((await store.updateBroker(row.id, { ...row, rack: 'b' })).rack, 'b');
    const broker = must(await store.getBroker(3), 'broker 3');
    await store.unregisterBroker(3);
    await store.registerBroker(broker);
    await store.groups.commitOffsets({ groupId: 'g', offsets: [{ ...place, offset: 1 }] });
    const offsets = await store.groups.fetchOffsets('g');
    await store.groups.commitOffsets({ groupId: 'h', offsets });
  }),
);

/** An operation, a field that has no effect in it, and the operation's data with some more fields. */
const withoutEffect: [keyof typeof OPERATIONS, string, (more: object) => object][] = [
  ['register_broker', 'status', (more) => ({ id: 9, addr: 'a:1', ...more })],
  ['update_broker', 'id', (change) => ({ id: 1, change })],
  ['create_topic', 'id', (more) => ({ ...topic, ...more })],
  ['create_topic', 'numPartitions', (more) => ({ ...topic, ...more })],
  ['update_topic', 'numPartitions', (more) => ({ config: {}, ...more })],
  ['update_topic', 'replicationFactor', (more) => ({ config: {}, ...more })],
  ['create_partition', 'leaderEpoch', (more) => ({ ...place, replicas: [1], ...more })],
  ['update_partition', 'partitionEpoch', (change) => ({ ...place, change })],
  ['elect_leaders', 'leader', (more) => ({ partitions: [{ ...place, ...more }] })],
  ['alter_reassignments', 'leader', (more) => ({ changes: [{ ...place, replicas: [1, 2], ...more }] })],
  ['leave_group', 'instanceId', (more) => ({ ...member, ...more })],
  ['sync_group', 'generation', (more) => ({ assignments: [{ memberId: 'm', assignment: '', ...more }] })],
  ['commit_offsets', 'committedAt', (more) => ({ offsets: [{ ...place, offset: 1, ...more }] })],
];

for (const [type, field, dataWith] of withoutEffect) {
  test(`${type} refuses the caller's own field ${field}`, () => {
    assert.equal(plainCopy(dataWith({ [field]: undefined }), OPERATIONS[type]), dataWith({}));
    assert.throws(
      () => plainCopy(dataWith({ [field]: 2 }), OPERATIONS[type]),
      new RegExp(`"${field}" would have no effect`),
    );
  });
}

test('the first argument names the topic, and another name is refused', () => {
  assert.is(pickForTopic('u', { ...topic, name: 'u' }, OPERATIONS.create_topic)['name'], 'u');
  assert.throws(
    () => pickForTopic('u', { ...topic, name: 'v' }, OPERATIONS.create_topic),
    /"name" would have no effect/,
  );
});

test.run();
