/** Three Raft nodes without brokers in uvu. Each test gets new nodes. */
import { testStore } from 'conclave/uvu';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const cluster = testStore(test);
const store = cluster.store();
test.before.each(() => store.registerBroker({ id: 1, addr: '127.0.0.1:9092' }));

test('a write is acknowledged although the leader is killed', async () => {
  const killed = await cluster.waitForLeader();
  await killed.kill();
  await store.createTopic('orders', { partitions: 3, replicationFactor: 1 });
  assert.is.not((await cluster.waitForLeader()).id, killed.id);
});

test('the next test has every node, and no topic of the last test', async () => {
  const { nodes } = await cluster.status();
  assert.equal(nodes.filter(({ role }) => role !== 'stopped').length, 3);
  assert.equal(await store.listTopics(), []);
});

test('a refused write has an error code', async () => {
  const error = await store.deleteTopic('orders').catch((thrown) => thrown);
  assert.is(error.code, 'TopicNotFound');
});

test.run();
