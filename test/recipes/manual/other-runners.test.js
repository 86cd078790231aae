/** The guide's lines for Mocha, whose global hooks have the same names as those of node:test. */
import assert from 'node:assert/strict';
import { after, before, beforeEach, it } from 'node:test';
import { startCluster } from 'conclave';

let cluster;
before(async () => {
  cluster = await startCluster({ brokers: { count: 3, eager: true } });
  await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 3 });
  await cluster.setBaseline();
});
beforeEach(() => cluster.clear({ idleTimeoutMs: 3_000 }));
after(() => cluster.stop());

for (const order of ['tea', 'milk'])
  it(`${order} is the only order`, async () => {
    await cluster.topic('orders').send(order);
    assert.equal((await cluster.topic('orders').messages()).length, 1);
  });
