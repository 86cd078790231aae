/** Three Raft nodes without brokers in uvu. Killed nodes are back, and topics are gone, before each test. */
import { testCluster } from 'conclave/uvu';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const cluster = testCluster(test, { brokers: 0, nodes: 3, keepRegisteredBrokers: false });

test.before(() => cluster.inProcess.store().registerBroker({ id: 1, addr: '127.0.0.1:9092' }));

test('a write is acknowledged although the leader is killed', async () => {
  const store = cluster.inProcess.store();
  const killed = await cluster.inProcess.waitForLeader();
  await killed.kill();
  await store.createTopic('orders', { partitions: 3, replicationFactor: 1 });
  assert.is.not((await cluster.inProcess.waitForLeader()).id, killed.id);
});

test('the next test has every node, and no topic of the last test', async () => {
  const { nodes } = await cluster.status();
  assert.equal(nodes.filter(({ role }) => role !== 'stopped').length, 3);
  assert.equal(await cluster.inProcess.store().listTopics(), []);
});

test('a refused write has an error code', async () => {
  const error = await cluster.inProcess
    .store()
    .deleteTopic('orders')
    .catch((thrown) => thrown);
  assert.is(error.code, 'TopicNotFound');
});

test.run();
