/** A controller's ordinary mistakes are refused, and change nothing. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import type { BrowsedPartition, BrowsePage, Cluster, MetadataStore } from '../../src/index.ts';
import { codeOf, registerBrokers, startTestCluster } from '../support/clusters.ts';

const test = suite('mistakes of a controller');
const SHAPE = { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] };

let cluster: Cluster;
let store: MetadataStore;

test.before(async () => {
  cluster = await startTestCluster({ nodes: 1, proposalTimeoutMs: 60_000 });
  store = cluster.store();
  await registerBrokers(store, 4);
});
test.after(() => cluster.stop());

test('a partition is written back only while it is current, in whichever form', async () => {
  await store.createTopic('p', SHAPE);
  const first = await store.updateIsr('p', 0, [1, 2]);
  const read = await store.updatePartition('p', 0, { ...first, replicas: [2, 1] });
  const page = (await store.query({ type: 'browse', of: 'partitions', topic: 'p' })).value;
  const row = must((page as BrowsePage<BrowsedPartition>).rows[0], 'a row');
  await store.updatePartition('p', 0, row);
  const current = await store.updateIsr('p', 0, [1]);
  const { topic: _topic, leaderEpoch: _leaderEpoch, ...rest } = read;
  const operation = { type: 'update_partition', data: { topic: 'p', partition: 0, change: read } } as const;
  const codes = [
    store.updatePartition('p', 0, read),
    store.updatePartition('p', 0, row),
    store.updatePartition('p', 0, rest),
    store.updatePartition('p', 0, read, { expect: { leader: 1 } }),
    store.propose(operation),
    store.propose({ type: 'conditional_write', data: { operation, expect: [{ field: 'leader', value: 1 }] } }),
  ].map(codeOf);
  assert.equal(await Promise.all(codes), Array(6).fill('StaleEpoch'));
  assert.equal(await store.getPartition('p', 0), current);
  assert.equal((await store.updatePartition('p', 0, read, { expect: current })).isr, [1, 2], 'a rollback');
});

test('a topic is stale after each change, and after it was created again', async () => {
  const changes = [
    () => store.updateTopic('t', { config: { retentionMs: -1 } }),
    () => store.addPartitions('t', 2),
    () => store.updateReplicas('t', 0, [1, 2, 3]),
    () => store.deleteTopic('t').then(() => store.createTopic('t', SHAPE)),
  ];
  await store.createTopic('t', SHAPE);
  for (const change of changes) {
    const read = await store.updateTopic('t', must(await store.getTopic('t'), 'the topic'));
    await change();
    assert.is(await codeOf(store.updateTopic('t', read)), 'StaleEpoch');
  }
});

test('a record with a changed field that the call cannot set is invalid, so that no loop retries it', async () => {
  const topic = await store.createTopic('fixed', SHAPE);
  const partition = must(await store.getPartition('fixed', 0), 'the partition');
  const grown = { ...topic, numPartitions: 6, config: { retentionMs: 5 } };
  const widened = { ...topic, replicationFactor: topic.replicationFactor + 1 };
  const moving = { ...partition, addingReplicas: [3] };
  const codes = [
    store.updateTopic('fixed', grown),
    store.updateTopic('fixed', widened),
    store.updateTopic('fixed', grown, { expect: topic }),
    store.updateTopic('fixed', grown, { expect: { config: topic.config } }),
    store.updatePartition('fixed', 0, moving),
    store.updatePartition('fixed', 0, moving, { expect: partition }),
  ].map(codeOf);
  assert.equal(await Promise.all(codes), Array(6).fill('InvalidArgument'));
  assert.equal(await store.getTopic('fixed'), topic);
});

test('the record of another topic or partition is a template', async () => {
  const template = await store.createTopic('template', { ...SHAPE, config: { retentionMs: 7 } });
  await store.createTopic('copy', { partitions: 2, replicationFactor: 1 });
  assert.is((await store.updateTopic('copy', template)).config.retentionMs, 7);
  const partition = await store.updateLeader('template', 0, 2, 9);
  assert.equal((await store.updatePartition('copy', 1, partition)).replicas, [1, 2]);
});

test("a broker's record needs a condition", async () => {
  const read = must(await store.getBroker(4), 'the broker');
  const { lastHeartbeat: _lastHeartbeat, ...stored } = read;
  const changed = await store.updateBroker(4, { ...stored, rack: 'a' }, { expect: read });
  await store.updateBroker(4, { status: 'dead' });
  const codes = [
    store.updateBroker(4, changed),
    store.updateBroker(4, changed, { expect: {} }),
    store.propose({ type: 'update_broker', data: { id: 4, change: changed } }),
    store.updateBroker(4, changed, { expect: changed }),
  ].map(codeOf);
  assert.equal(await Promise.all(codes), ['InvalidArgument', 'InvalidArgument', 'InvalidArgument', 'StaleEpoch']);
  assert.is((await store.getBroker(4))?.status, 'dead');
});

test('an id as a string in a view, and an option of a call in store(), are refused', async () => {
  const view = await store.view();
  assert.throws(() => view.getBroker('1' as never), /Number\(event.key\)/);
  assert.throws(() => cluster.store({ requestId: 'a' } as never), /does not take the option requestId/);
});

test('a watch from beyond the log ends, and one from its end goes on', async () => {
  const { index } = await store.query({ type: 'health' });
  const next = (fromIndex: number) => store.watch({ fromIndex })[Symbol.asyncIterator]().next();
  const beyond = codeOf(next(index + 1));
  const atEnd = next(index);
  await store.createTopic('watched', SHAPE);
  assert.is(await beyond, 'Compacted');
  assert.is((await atEnd).done, false);
});

test.run();
