/** A controller's ordinary mistakes get one warning each, and keep their results. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { registerBrokers, withCluster } from '../support/clusters.js';
import { warningsOf } from '../support/warnings.js';

const test = suite('mistakes of a controller');

test('a stale partition warns, but not a fresh one or that of another partition', () =>
  withCluster('stale partition', { nodes: 1 }, async (cluster) => {
    const store = cluster.store();
    await registerBrokers(store, 2);
    for (const name of ['t', 'other'])
      await store.createTopic(name, { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
    let read = await store.updateIsr('t', 0, [1, 2]);
    const silent = await warningsOf(async () => {
      read = await store.updatePartition('t', 0, { ...read, replicas: [2, 1] });
      read = await store.updatePartition('t', 0, await store.updateIsr('other', 0, [1, 2]));
    });
    assert.equal(silent, []);
    await store.updateIsr('t', 0, [1]);
    const warnings = await warningsOf(async () => {
      assert.equal((await store.updatePartition('t', 0, read)).isr, [1, 2]);
      await store.updatePartition('t', 0, { ...read, replicas: [2, 1] });
    });
    assert.match(
      warnings.join('\n'),
      /^updatePartition.*stale record of partition t:0.*only the fields.*option expect.$/,
    );
  }));

test('a stale broker warns, and so does an id as a string in a view', () =>
  withCluster('stale broker', { nodes: 1 }, async (cluster) => {
    const store = cluster.store();
    const view = await store.view();
    const read = await store.registerBroker({ id: 1, addr: 'old:9092' });
    await registerBrokers(store, 1, 2);
    const silent = await warningsOf(async () => {
      await store.updateBroker(1, { ...read, rack: 'a' });
      await store.updateBroker(2, { ...read, addr: 'other:9092' });
      view.getBroker(3);
    });
    assert.equal(silent, []);
    await store.unregisterBroker(1);
    await store.registerBroker({ id: 1, addr: 'new:9092' });
    const warnings = await warningsOf(async () => {
      for (const key of ['1', '2']) {
        await store.propose({ type: 'update_broker', data: { id: 1, change: read } });
        assert.is(view.getBroker(key as never), undefined);
      }
    });
    assert.is(view.getBroker(1)?.addr, 'old:9092');
    assert.match(warnings.join('\n'), /^updateBroker.*stale record of broker 1.*\n.*Number\(event.key\)\.$/);
  }));

test.run();
