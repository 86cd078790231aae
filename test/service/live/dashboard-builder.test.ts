/** When the dashboard state asks for a new status, and how it orders the faults. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { serviceLimits } from '../../../src/service/limits.ts';
import { DashboardBuilder } from '../../../src/service/live/dashboard-builder.ts';
import { servedOf } from '../../../src/service/served.ts';
import { leaderAndFollowers, withCluster } from '../../support/clusters.ts';

const test = suite('dashboard builder');

/** Its status never grows old, so only a change of the cluster renews it. */
function builderOf(handle: Cluster): DashboardBuilder {
  return new DashboardBuilder({
    served: servedOf({ engine: 'embedded', handle }),
    options: { version: '1.2.3', readOnly: false },
    limits: { ...serviceLimits, pictureHealthMs: Infinity },
    startedAtMs: 0,
  });
}

test('the status is reused until a link or a node changes', () =>
  withCluster('cached status', { nodes: 3 }, async (cluster) => {
    await cluster.waitForHealthy();
    const builder = builderOf(cluster);
    const { reasons } = await builder.make();
    assert.is((await builder.make()).reasons, reasons);

    const [one = 0, other = 0] = (await leaderAndFollowers(cluster)).followers;
    await cluster.link(one, other).cut();
    const cut = await builder.make();
    assert.is(cut.links.filter(({ state }) => state === 'cut').length, 1);
    assert.is(cut.healthy, false);

    await cluster.node(one).pause();
    assert.is((await builder.make()).nodes.find(({ id }) => id === one)?.paused, true);
    await cluster.node(one).resume();
  }));

test('a chaos comes before the faults that come and go', () =>
  withCluster('chaos first', { nodes: 3 }, async (cluster) => {
    const chaos = await cluster.chaos({ seed: 7, faults: ['calls'] });
    await cluster.node(3).pause();
    const { faults } = await builderOf(cluster).make();
    await cluster.node(3).resume();
    await chaos.stop();
    assert.match(faults[0]?.text ?? '', 'chaos with seed 7');
    assert.ok(faults.some(({ text }) => text === 'node 3 is paused'));
  }));

test.run();
