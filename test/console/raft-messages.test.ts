/**
 * The sequence diagram in a real browser.
 * @long It starts a browser, and waits until the page is drawn.
 */
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/index.ts';
import { startTestCluster } from '../support/clusters.ts';
import { assertNoSidewaysScroll, browsing, press } from '../support/service/browser.ts';

const test = suite('page: Raft messages');

let cluster: Cluster;
const { inBrowser, onPage } = browsing(test, async () => {
  cluster = await startTestCluster({ nodes: 3, proposalTimeoutMs: 60_000 });
  return cluster;
});

/** A heartbeat shows that the stream is open. */
async function openDiagram(page: Page) {
  await page.getByLabel('Heartbeats').check();
  const rows = page.getByRole('log', { name: 'Messages, the oldest first' });
  await rows.getByText('heartbeat,').first().waitFor();
  return rows;
}

inBrowser('an election stays on the screen, and an arrow shows its fields', () =>
  onPage({ hash: '#/cluster', viewport: { width: 375, height: 800 } }, async (page) => {
    const rows = await openDiagram(page);
    const former = await cluster.waitForLeader();
    await former.kill();
    await rows
      .getByText(/node \d is leader/)
      .last()
      .waitFor();
    await page.getByLabel(`Lane of node ${former.id}, stopped`).waitFor();
    await rows
      .getByRole('button', { name: /voteResponse.*granted/ })
      .last()
      .click();
    await page.getByRole('status', { name: 'Fields of the selected message' }).getByText('granted true').waitFor();
    await assertNoSidewaysScroll(page, 'the diagram');
    await former.restart();
  }),
);

inBrowser('a frozen diagram keeps its rows, and a hidden one ends its stream', () =>
  onPage({ hash: '#/cluster' }, async (page) => {
    const rows = await openDiagram(page);
    await press(page, 'Freeze diagram');
    const frozen = await rows.textContent();
    const { id } = await cluster.waitForLeader();
    const target = cluster.nodeIds.find((other) => other !== id) ?? id;
    await cluster.transferLeadership(target);
    await page.locator('#leader').getByText(`node ${target}`).waitFor();
    assert.is(await rows.textContent(), frozen);
    await press(page, 'Follow messages');
    await rows.getByText(`node ${target} is leader`).last().waitFor();
    const ended = page.waitForEvent('requestfailed', (request) => request.url().includes('raft,heartbeats'));
    await press(page, 'Hide messages');
    await ended;
  }),
);

test.run();
