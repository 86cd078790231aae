/**
 * A definition's timers on the page, in a real browser.
 * @long It starts a browser, and waits until the page is drawn.
 */
import { suite } from 'uvu';
import type { Cluster } from '../../src/index.ts';
import { startTestCluster } from '../support/clusters.ts';
import alarms, { alarmsModule } from '../support/machines/alarms-machine.ts';
import { assertNoSidewaysScroll, browsing, withPage } from '../support/service/browser.ts';
import { withService } from '../support/service/service.ts';

const test = suite('page: timers');

let cluster: Cluster;
const { inBrowser, browser } = browsing(test, async () => {
  cluster = await startTestCluster({ nodes: 1, stateMachine: alarmsModule(), proposalTimeoutMs: 60_000 });
  return cluster;
});

inBrowser('each timer has a line with its due time, and a stuck one its problem', () =>
  withService({ name: 'alarms', definition: alarms, runner: cluster }, {}, ({ url }) =>
    withPage(browser(), { url, hash: '#/topics' }, async (page) => {
      const timers = page.getByRole('table', { name: 'Timers' });
      await timers.getByRole('row', { name: 'ring not due' }).waitFor();
      await cluster.client(alarms).makeMistake('throws');
      await cluster.client(alarms).set('ring', 0);
      await cluster.client(alarms).set('chime', 86_400_000 * 2);
      await timers.getByRole('row', { name: /^chime at \d{4}-/ }).waitFor();
      await timers.getByRole('row', { name: /^ring since / }).waitFor();
      await timers.getByText(/run\(\) has failed.*a bad record/).waitFor();
      await page.setViewportSize({ width: 390, height: 800 });
      await assertNoSidewaysScroll(page, 'the timers');
    }),
  ),
);

test.run();
