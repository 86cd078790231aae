/**
 * The sequence diagram in a real browser.
 * @long It starts a browser, and waits until the page is drawn.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/index.ts';
import { startTestCluster } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import { assertNoSidewaysScroll, browsing, follow, press } from '../support/service/browser.ts';
import { openDiagram, readAllRows } from '../support/service/diagram.ts';

const test = suite('page: Raft messages');

let cluster: Cluster;
const { inBrowser, onPage } = browsing(test, async () => {
  cluster = await startTestCluster({ nodes: 3, proposalTimeoutMs: 60_000 });
  return cluster;
});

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

inBrowser('the counts of a healthy cluster match, and its rows outlast another view and a new stream', () =>
  onPage({ hash: '#/cluster' }, async (page) => {
    await openDiagram(page);
    await follow(page, 'Overview');
    const write = async (id: number): Promise<void> => {
      for (let step = 0; step < 30; step += 1)
        await cluster.store().registerBroker({ id: 100 * id + step, addr: `b${id}:${1 + step}` });
    };
    await Promise.all([1, 2, 3].map(write));
    await follow(page, 'Cluster');
    const replaced = page.waitForEvent('requestfailed', (request) => request.url().includes('raft,heartbeats'));
    await page.getByLabel('Heartbeats').uncheck();
    await Promise.all([replaced, write(4)]);
    await (await cluster.waitForLeader()).kill();
    await page.getByText(/node \d is leader/).waitFor();
    await eventually(async () => {
      const counts = (await readAllRows(page)).flatMap((row) => /(\d+) sent, (\d+) acknowledged/.exec(row)?.[0] ?? []);
      return counts.length > 1 && counts.every((text) => /^(\d+) sent, \1 ack/.test(text));
    }, 'equal counts');
    assert.not((await readAllRows(page)).includes('not watched for a while'));
    await cluster.reset();
  }),
);

inBrowser('faults have their marks, a paused node says so, and earlier rows have a sign', () =>
  onPage({ hash: '#/cluster', viewport: { width: 390, height: 800 } }, async (page) => {
    await openDiagram(page);
    await cluster.node(3).pause();
    await page.getByLabel('Lane of node 3, paused').getByText('paused').waitFor();
    await cluster.node(3).resume();
    for (let round = 0; round < 10; round += 1) {
      await cluster.link(1, 2).cut({ from: 2 });
      await cluster.link(1, 2).heal();
    }
    await page.getByRole('button', { name: /\d+ earlier rows/ }).waitFor();
    const readMarks = async () => (await readAllRows(page)).filter((row) => /is (paused|resumed|cut|healed)/.test(row));
    await eventually(async () => (await readMarks()).length === 22, 'all marks');
    const first = ['node 3 is paused', 'node 3 is resumed', 'link 2→1 is cut', 'link 1–2 is healed'];
    assert.equal((await readMarks()).slice(0, 4), first);
    await assertNoSidewaysScroll(page, 'the diagram');
    // At the top, the button is hidden, and has no role.
    const earlier = page.locator('.sequence-earlier');
    let hasShownThePause = false;
    while (await earlier.isVisible()) {
      const before = await earlier.textContent();
      await earlier.click();
      await eventually(async () => (await earlier.textContent()) !== before, 'the redraw after the scroll');
      hasShownThePause ||= await page.getByText('node 3 is paused', { exact: true }).isVisible();
    }
    assert.ok(hasShownThePause);
    assert.is(await page.evaluate(`document.querySelector('.sequence-rows').scrollTop`), 0);
  }),
);

inBrowser('a redraw leaves the diagram where it was scrolled to, also before the event of that scroll', () =>
  onPage({ hash: '#/cluster' }, async (page) => {
    await openDiagram(page);
    for (let round = 0; round < 10; round += 1) {
      await cluster.link(1, 2).cut();
      await cluster.link(1, 2).heal();
    }
    await page.getByRole('button', { name: /[1-9]\d* earlier rows/ }).waitFor();
    await page.evaluate(`addEventListener('scroll', (event) => event.stopPropagation(), true)`);
    const onList = (code: string) => page.evaluate<number>(`document.querySelector('.sequence-rows').${code}`);
    await onList('scrollTo(0, 0)');
    const height = await onList('scrollHeight');
    await cluster.link(1, 2).cut();
    await cluster.link(1, 2).heal();
    await eventually(async () => (await onList('scrollHeight')) > height, 'a further row');
    assert.is(await onList('scrollTop'), 0);
  }),
);

inBrowser('a removed node keeps its lane while rows refer to it', () =>
  onPage({ hash: '#/cluster' }, async (page) => {
    const rows = await openDiagram(page);
    const { id } = await cluster.addNode();
    await cluster.transferLeadership(id);
    await rows.getByText(`node ${id} is leader`).waitFor();
    await cluster.removeNode(id);
    await page.getByLabel(`Lane of node ${id}, removed`).waitFor();
  }),
);

test.run();
