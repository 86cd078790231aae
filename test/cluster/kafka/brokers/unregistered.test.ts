/** The status leaves out a broker that has ended and was unregistered, whatever happens to the Raft nodes. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';

const test = suite('an unregistered broker');

test('stays left out without a leader, with only a lagging node, and without any node', () =>
  withCluster('unregistered', { nodes: 3, brokers: 2, proposalTimeoutMs: 60_000 }, async (cluster) => {
    await cluster.waitForHealthy({ timeoutMs: 60_000 });
    await Promise.all([1, 2].map((id) => cluster.broker(id).kill()));
    await cluster.partition([[1], [2, 3]]);
    await cluster.store().unregisterBroker(2);
    await cluster.partition([[1], [2], [3]]);
    await eventually(async () => (await cluster.status()).leader === null, 'the loss of the leader');
    for (const killed of [[], [2, 3], [1]]) {
      for (const id of killed) await cluster.node(id).kill();
      assert.equal((await cluster.status()).brokers, { started: [1], serving: [] });
    }
  }));

test.run();
