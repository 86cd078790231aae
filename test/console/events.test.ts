/** The events that the console lists tell what has happened, once. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { EventFeed } from '../../src/cluster/events.ts';
import { HealthMonitor } from '../../src/cluster/health-monitor.ts';
import { initialState, withNews, type PageEvent } from '../../src/console/state/page-state.ts';
import type { HealthProblem } from '../../src/index.ts';
import { withCluster } from '../support/clusters.ts';
import { dashboard } from './canned-dashboard.ts';

const test = suite('page: events');

test('another stopped node is another health event', async () => {
  const feed = new EventFeed(() => undefined);
  const events = feed.subscribe(null);
  const monitor = new HealthMonitor(feed, () => Promise.resolve());
  for (const name of ['1', '1', '4']) {
    const reasons: HealthProblem[] = [{ reason: 'stoppedNodes', count: 1, names: [name], detail: '' }];
    monitor.begin()({ healthy: false, reasons, metadata: null });
  }
  feed.close();
  const names = [];
  for await (const { reasons } of events) names.push((reasons as HealthProblem[])[0]?.names);
  assert.equal(names, [['1'], ['4']]);
});

test('only a link that had a fault is healed', () =>
  withCluster('healing', { nodes: 3 }, async (cluster) => {
    await cluster.link(1, 2).setFaults({ delayMs: 1 });
    await cluster.heal();
    const healed = cluster.recentEvents().filter(({ change }) => change === 'healed');
    assert.equal(
      healed.map(({ ends }) => ends),
      [[1, 2]],
    );
  }));

test('a mark separates the runs of the process, even if the later one has run longer', () => {
  const updates: PageEvent[] = [
    { kind: 'picture', dashboard: dashboard() },
    { kind: 'event', event: { at: 1_100, kind: 'leader', leader: 1, term: 5 } },
    { kind: 'history', events: [{ at: 2_100, kind: 'leader', leader: 1, term: 1 }] },
    { kind: 'picture', dashboard: dashboard({ at: 9_000, startedAt: 2_000, upMs: 6_000 }) },
  ];
  assert.equal(
    updates.reduce(withNews, initialState).events.map(({ kind }) => kind),
    ['leader', 'restart', 'leader'],
  );
});

test.run();
