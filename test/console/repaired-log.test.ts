/**
 * The manual's recipe for a repaired log, on clusters that have had no call yet.
 * @long It starts a browser, and waits for elections.
 */
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/index.ts';
import { startTestCluster, withCluster } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import bank from '../support/machines/bank-machine.ts';
import { browsing, follow, press, withPage } from '../support/service/browser.ts';
import { openDiagram, readAllRows } from '../support/service/diagram.ts';
import { withService, type Subject } from '../support/service/service.ts';

const test = suite('page: a repaired log');
const { inBrowser, browser } = browsing(test, () => startTestCluster({ nodes: 1 }));

/** The write must reach the leader before that steps down. */
const OPTIONS = { nodes: 3, electionTimeoutMs: 5_000, proposalTimeoutMs: 60_000 };

function followRecipe(cluster: Cluster, served: Subject, write: (page: Page) => Promise<void>): Promise<void> {
  return withService(served, {}, ({ url }) =>
    withPage(browser(), { url, hash: '#/cluster' }, async (page) => {
      await openDiagram(page);
      const { id } = await cluster.waitForLeader();
      await cluster.partition([[id], cluster.nodeIds.filter((other) => other !== id)]);
      await write(page);
      await page
        .locator('#leader')
        .getByText(new RegExp(`node [^${id}]`))
        .waitFor();
      await cluster.heal();
      const isRepair = (row: string): boolean => row.startsWith(`node ${id} discards`);
      await eventually(async () => (await readAllRows(page)).some(isRepair), 'the repair');
      const rows = await readAllRows(page);
      // The two links share a row only if no message comes between their changes.
      const steps = [/(is|are) cut/, /appendEntries.*dropped/, /is leader/, /(is|are) healed/, /discards/];
      const positions = steps.map((step) => rows.findIndex((row) => step.test(row)));
      const isInOrder = positions.every((position, at) => position > (positions[at - 1] ?? -1));
      assert.ok(isInOrder, rows.join('\n'));
      assert.not(rows.includes('not watched for a while'));
    }),
  );
}

inBrowser('with the store', () =>
  withCluster('store', OPTIONS, (cluster) =>
    followRecipe(cluster, cluster, async (page) => {
      await press(page, 'Register a broker');
      await page.getByLabel('Id', { exact: true }).fill('1');
      await page.getByLabel('Address').fill('broker-1:9092');
      await press(page, 'Register');
      await page.keyboard.press('Escape');
    }),
  ),
);

inBrowser('with a definition, whose form is in another view', () => {
  const stateMachine = new URL('../support/machines/bank-machine.ts', import.meta.url);
  return withCluster('definition', { ...OPTIONS, stateMachine }, (runner) =>
    followRecipe(runner, { name: 'bank', definition: bank, runner }, async (page) => {
      await follow(page, 'State machine');
      await page.getByLabel('Command or query').selectOption('deposit');
      await page.getByLabel('Arguments, one on each line').fill('ann\n5');
      await page.getByRole('region', { name: 'Call' }).locator('[type=submit]').click();
      await follow(page, 'Cluster');
    }),
  );
});

test.run();
