/**
 * Every part of the page shows the same faults, and the controls of nodes and calls say what will happen.
 * @long It starts a browser, and watches a chaos.
 */
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { placeLabels } from '../../src/console/state/link-labels.ts';
import { placeNodes, pointOn, type Line, type Point } from '../../src/console/state/ring.ts';
import type { Cluster, ClusterOptions } from '../../src/index.ts';
import { startTestCluster, withCluster } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import bank from '../support/machines/bank-machine.ts';
import { browsing, follow, press, withPage } from '../support/service/browser.ts';
import { withService } from '../support/service/service.ts';

const test = suite('page: one present');

const stateMachine = new URL('../support/machines/bank-machine.ts', import.meta.url);
const { inBrowser, browser } = browsing(test, () => startTestCluster({ nodes: 1 }));

function onBank(options: ClusterOptions, hash: string, body: (page: Page, cluster: Cluster) => Promise<void>) {
  return withCluster('a bank', { nodes: 3, stateMachine, proposalTimeoutMs: 60_000, ...options }, (cluster) =>
    withService({ name: 'bank', definition: bank, runner: cluster }, {}, ({ url }) =>
      withPage(browser(), { url, hash, expected: /status of 50\d/ }, (page) => body(page, cluster)),
    ),
  );
}

const focusedLabel = (page: Page): Promise<unknown> => page.evaluate(`document.activeElement.ariaLabel`);

/** Read within one frame. */
const SAMPLE = `(() => {
  const texts = (selector) => [...document.querySelectorAll(selector)].map((each) => each.textContent);
  return {
    banner: texts('[aria-label="Faults in force"] li'),
    list: texts('.panel-faults tbody .sentence'),
    actors: texts('.actors li').filter((text) => /^node .*! (stopped|paused)/.test(text)),
  };
})()`;

inBrowser('during a chaos, the list of faults and the actors agree with the banner', () =>
  onBank({}, '#/cluster', async (page, cluster) => {
    await page.getByRole('list', { name: 'actors' }).getByText('link 2-3').waitFor();
    const chaos = await cluster.chaos({ seed: 7, faults: ['kill', 'pause'] });
    const seen = new Set<string>();
    await eventually(async () => {
      const { banner, list, actors } = await page.evaluate<Record<'banner' | 'list' | 'actors', string[]>>(SAMPLE);
      assert.equal(list, banner);
      const idsIn = (texts: string[]): string[] => texts.flatMap((text) => /^node \d/.exec(text) ?? []);
      assert.equal(idsIn(actors), idsIn(banner));
      seen.add(banner.join());
      return seen.size >= 5;
    }, 'five different sets of faults');
    await page.getByRole('button', { name: /^End: chaos with seed 7/ }).click();
    await page.getByText('No fault is in force.').waitFor();
    await chaos.stop();
  }),
);

inBrowser('a pause keeps the focus and asks before the majority is lost, and the count leads to the faults', () =>
  onBank({}, '#/cluster', async (page, cluster) => {
    await press(page, 'Pause node 3');
    await eventually(async () => (await focusedLabel(page)) === 'Resume node 3', 'the focus is on Resume', 20_000);
    await press(page, 'Pause node 2');
    await page.getByRole('alertdialog').getByText('loses its majority').waitFor();
    await press(page, 'Cancel');
    await follow(page, 'State machine');
    await follow(page, '1 fault');
    const isInView = `document.querySelector('.panel-faults')?.getBoundingClientRect().top < innerHeight`;
    await eventually(() => page.evaluate(isInView), 'the faults are in view', 20_000);
    await cluster.node(3).resume();
  }),
);

inBrowser('a delay can go to one direction and then to both, and a removed node takes its link editor along', () =>
  onBank({}, '#/cluster', async (page, cluster) => {
    await page.getByRole('button', { name: /^From node 1 to node 3/ }).click();
    await page.getByLabel('Delay, ms').fill('5');
    await press(page, 'Apply to 1→3');
    await page.getByRole('button', { name: /^From node 1 to node 3: .*5 ms/ }).waitFor();
    await press(page, 'Apply to both');
    await page.getByRole('button', { name: /^From node 3 to node 1: .*5 ms/ }).waitFor();
    await cluster.removeNode(3);
    await page.getByText('node 3 removed').waitFor();
    await page.getByRole('group', { name: 'Node 1 to node 3' }).waitFor({ state: 'detached' });
    assert.is(await page.getByText('node 3 stopped').count(), 0);
  }),
);

const PREFERS_3 = { preferredLeaders: [3], regions: [[1, 2, 3]], linkDelayMs: 20 };

inBrowser('a transfer that will be undone says so, and a new node joins the only region', () =>
  onBank({ ...PREFERS_3, electionTimeoutMs: 2_000 }, '#/cluster', async (page, cluster) => {
    // While node 3 is cut off, the transfer stays, and so does its note.
    await cluster.partition([[1, 2], [3]]);
    const readLeader = async () => (await cluster.status()).leader;
    await eventually(async () => [1, 2].includes((await readLeader()) ?? 0), 'a leader in the majority');
    const [leader, target] = (await readLeader()) === 1 ? [1, 2] : [2, 1];
    await page.locator('#leader').getByText(`node ${leader}`).waitFor();
    await press(page, `Make node ${target} the leader`);
    const note = page.getByText(`A transfer to node ${target} will be undone`);
    await page.getByText(`node ${target} leads in term`).first().waitFor();
    await note.waitFor();
    await cluster.heal();
    await note.waitFor({ state: 'detached' });
    await press(page, 'Add a node');
    await page.getByText('until the cluster stops').waitFor();
    await press(page, 'Add');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    assert.equal(
      (await cluster.status()).nodes.map(({ region }) => region),
      [1, 1, 1, 1],
    );
  }),
);

inBrowser('a call with an unknown outcome comes back after a reload, and only that call gets advice on a retry', () =>
  onBank({ nodes: 1 }, '#/machine', async (page, cluster) => {
    const deposit = async (...args: string[]): Promise<string> => {
      await page.getByLabel('Command or query').selectOption('deposit');
      await page.getByLabel('Arguments').fill(args.join('\n'));
      await press(page, 'Call');
      return page
        .locator('.failure')
        .filter({ hasText: args[0] ?? '' })
        .innerText();
    };
    assert.match(await deposit('1.10', '5'), /would be sent as the number 1\.1\..* double quotes: "1\.10"/);
    await cluster.disturbCalls({ calls: ['deposit'], error: 'Timeout' });
    assert.not.match(await deposit('bob', '5'), /request id|may have/);
    await cluster.disturbCalls({ calls: ['deposit'], afterEffect: true });
    assert.not.match(await deposit('ann', '5'), 'details.requestId');
    await page.reload();
    await page.getByText('The outcome of deposit("ann",5), sent at').waitFor();
    assert.is(await page.getByLabel('Arguments').inputValue(), 'ann\n5');
    await press(page, 'Call');
    assert.is(await page.locator('.result').innerText(), '5');
    await Promise.all(Array.from({ length: 25 }, (_, id) => cluster.client(bank).deposit(`account ${id}`, 1)));
    await page.getByLabel('Key in balances').waitFor();
    await page.keyboard.press('/');
    assert.is(await focusedLabel(page), 'Key in balances');
  }),
);

test('with nine nodes, each label is nearest to its own link', () => {
  const places = [...placeNodes([1, 2, 3, 4, 5, 6, 7, 8, 9]).values()];
  const lines = places.flatMap((start, at) => places.slice(at + 1).map((end) => ({ start, end })));
  const distanceTo = (line: Line, { x, y }: Point): number => {
    const points = Array.from({ length: 501 }, (_, step) => pointOn(line, step / 500));
    return Math.min(...points.map((point) => Math.hypot(point.x - x, point.y - y)));
  };
  const nodes = places.map((place) => ({ ...place, role: 'follower' }));
  const labels = lines.flatMap((line) => placeLabels([{ text: '5 ms', line, isFault: true }], nodes, lines));
  assert.ok(labels.length >= 30, 'only a few short links lack room');
  for (const { line, ...label } of labels) {
    const nearest = Math.min(...lines.filter((other) => other !== line).map((other) => distanceTo(other, label)));
    assert.ok(nearest > distanceTo(line, label), `${nearest} from another link`);
  }
});

test.run();
