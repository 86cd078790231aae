/** The host hears of a committed membership change on one port, and of the new configuration on another. */
import { mock } from 'node:test';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { MembershipView } from '../../../src/cluster/hosts/membership-view.ts';
import { withCluster } from '../../support/clusters.ts';

const test = suite('a late report of the configuration');

test('a removed voter does not count as lost', () =>
  withCluster('two nodes', { nodes: 2, electionTimeoutMs: 2_000, proposalTimeoutMs: 60_000 }, async (cluster) => {
    await cluster.transferLeadership(1);
    const record = mock.method(MembershipView.prototype, 'record', () => undefined);
    try {
      await cluster.removeNode(2);
      await cluster.store().registerBroker({ id: 1, addr: 'broker-1:9092' });
    } finally {
      record.mock.restore();
    }
    assert.is((await cluster.store().listBrokers()).length, 1);
  }));

test.run();
