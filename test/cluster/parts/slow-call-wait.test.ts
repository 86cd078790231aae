/** What the end of a chaos pays for the calls that it has delayed. */
import { promiseHooks } from 'node:v8';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { clusterInternals } from '../../../src/cluster/internals.ts';
import { codeOf, withCluster } from '../../support/clusters.ts';

const test = suite('the wait for slow calls');

const STORE = { nodes: 1, proposalTimeoutMs: 60_000, electionTimeoutMs: 60_000 };

test('the wait for slow calls costs the same for each, however many there are', () =>
  withCluster('many', STORE, async (cluster) => {
    const count = 1_000;
    const store = cluster.store();
    await cluster.disturbCalls({ error: 'Timeout', delayMs: 1, count });
    for (let call = 0; call < count; call += 1) void codeOf(store.listTopics());
    let promises = 0;
    const stopCounting = promiseHooks.onInit(() => (promises += 1)) as () => void;
    await clusterInternals.get(cluster)?.testFaults.settleCalls();
    stopCounting();
    assert.ok(promises >= count && promises < 20 * count, `${promises} promises`);
  }));

test.run();
