/** A record that is written to another cluster than the one from which it was read. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../../support/clusters.ts';

test('its refusal says how to copy it, and that of an outdated record does not', () =>
  withCluster('a copy', { nodes: 1 }, async (cluster) => {
    const store = cluster.store();
    await store.registerBroker({ id: 1, addr: 'one:9092' });
    const topic = await store.createTopic('orders', { partitions: 1, replicationFactor: 1 });
    const messageFor = (record: typeof topic): Promise<string> =>
      store.updateTopic('orders', record).then(() => '', String);
    assert.match(await messageFor({ ...topic, createdAt: 1 }), /another cluster.*pass only the fields/);
    assert.match(await messageFor({ ...topic, modifiedAt: 1 }), /details\.current\.$/);
  }));

test.run();
