/**
 * A cluster in uvu: one for the suite, and everything that a test breaks is repaired before the next. `npx uvu` runs
 * it.
 */
import { ClusterError, startCluster } from 'conclave';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';

const cluster = await startCluster({ nodes: 3 });
const store = cluster.store();
await store.registerBroker({ id: 1, addr: '127.0.0.1:9092' });
let killed;

const failover = suite('failover');
failover.after(() => cluster.stop()); // no thread is left, so uvu ends

async function repair() {
  for (const { id, role } of (await cluster.status()).nodes) if (role === 'stopped') await cluster.node(id).restart();
  await cluster.waitForHealthy();
}

/**
 * uvu 0.5.6 skips the rest of a suite and exits with 0 if a hook throws, or if a test throws an error whose `details`
 * are not a text. So the repair is a part of each test, and a ClusterError becomes a plain one.
 */
function test(title, body) {
  failover(title, async () => {
    try {
      await repair();
      await body();
    } catch (error) {
      throw error instanceof ClusterError ? new Error(`${error.code}: ${error.message}`) : error;
    }
  });
}

test('a write is acknowledged even if the leader is killed before it', async () => {
  killed = await cluster.waitForLeader();
  await killed.kill();
  await store.createTopic('orders', { partitions: 3, replicationFactor: 1 });
  assert.is.not((await cluster.waitForLeader()).id, killed.id);
});

test('and the killed node has the write once it is back', async () => {
  const topic = await cluster.store({ node: killed.id }).getTopic('orders'); // only this node responds
  assert.is(topic?.name, 'orders');
});

test('a refused write has an error code', async () => {
  const code = await store.createTopic('orders', { partitions: 1, replicationFactor: 1 }).then(
    () => 'none',
    (error) => error.code,
  );
  assert.is(code, 'TopicExists');
});

failover.run();
