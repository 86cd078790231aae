/**
 * On a state machine: an action runs once and says what it waits for, and a value is shown with its source.
 * @long It starts a browser, and waits until the page is drawn.
 */
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Page, Route } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import type { Cluster } from '../../src/index.ts';
import type { ServiceOptions } from '../../src/service/parts.ts';
import { startTestCluster, withCluster } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import bank from '../support/machines/bank-machine.ts';
import { browsing, press, withPage } from '../support/service/browser.ts';
import { withService } from '../support/service/service.ts';
import { restartUnder } from './restarted-process.ts';

const test = suite('page: actions and values');

let cluster: Cluster;
const { inBrowser, browser } = browsing(test, async () => {
  const stateMachine = new URL('../support/machines/bank-machine.ts', import.meta.url);
  cluster = await startTestCluster({ nodes: 3, stateMachine, proposalTimeoutMs: 60_000 });
  return cluster;
});

const expected = /Failed to load resource/;

function served(options: Partial<ServiceOptions>, body: (url: string) => Promise<void>): Promise<void> {
  return withService({ name: 'bank', definition: bank, runner: cluster }, options, ({ url }) => body(url));
}

function onBank(hash: string, body: (page: Page) => Promise<void>): Promise<void> {
  return served({}, (url) => withPage(browser(), { url, hash, expected }, body));
}

async function fillDeposit(page: Page, name: string): Promise<void> {
  await page.getByLabel('Command or query').selectOption('deposit');
  await page.getByLabel('Arguments').fill(`${name}\n50`);
}

async function followers(): Promise<[number, number]> {
  const { id } = await cluster.waitForLeader();
  return cluster.nodeIds.filter((each) => each !== id) as [number, number];
}

async function faultsFrom(from: number, to: number): Promise<unknown> {
  const directions = (await cluster.metrics()).links.flatMap((link) => link.directions);
  return directions.find((each) => each.from === from && each.to === to)?.faults;
}

inBrowser('a double click and a retry each deposit once, and the result names its call', () =>
  onBank('', async (page) => {
    const ids: unknown[] = [];
    page.on('request', (sent) => {
      if (sent.method() === 'POST') ids.push((sent.postDataJSON() as { requestId?: string }).requestId);
    });
    const result = page.getByRole('status', { name: 'Result' });
    await fillDeposit(page, 'ann');
    await press(page, 'Call');
    await result.getByText('50').waitFor();
    // The second click of a double click, after the response to the first.
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
    await fillDeposit(page, 'bob');
    assert.is(ids.length, 1);
    await page.getByText('Result of deposit("ann",50)').waitFor();

    await page.route('**/v1/calls/deposit', (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await press(page, 'Call');
    await page.getByText('Press Call again').waitFor();
    await page.reload();
    await fillDeposit(page, 'bob');
    await page.getByText('is unknown. Press Call again').waitFor();
    assert.is(await page.getByLabel('Request id').getAttribute('placeholder'), ids[1]);
    await press(page, 'Call');
    assert.is(await result.locator('pre').innerText(), '50');
    await press(page, 'Call');
    await result.getByText('100').waitFor();
  }),
);

inBrowser('a held Enter key calls once, and so do two quick presses', () =>
  onBank('', async (page) => {
    const result = page.getByRole('status', { name: 'Result' });
    await fillDeposit(page, 'dan');
    await page.getByLabel('Request id').focus();
    await page.keyboard.down('Enter');
    await result.getByText('50').waitFor();
    const sent: string[] = [];
    await page.route('**/v1/calls/deposit', (route) => void sent.push(route.request().url()));
    await page.keyboard.down('Enter');
    await page.keyboard.up('Enter');
    await page.waitForResponse(/v1\/state/);
    assert.equal(sent, []);

    await page.unroute('**/v1/calls/deposit');
    page.on('request', (posted) => {
      if (posted.method() === 'POST') sent.push(posted.url());
    });
    await page.clock.setFixedTime(Date.now() + 1000);
    await page.keyboard.press('Enter');
    await result.getByText('100').waitFor();
    await page.keyboard.press('Enter');
    await page.waitForResponse(/v1\/state/);
    assert.is(sent.length, 1);
  }),
);

inBrowser('a second press during a request sends nothing, and a lost response may have had its effect', () =>
  onBank('#/cluster', async (page) => {
    const routes: Route[] = [];
    await page.route('**/v1/nodes', (route) => void routes.push(route));
    await press(page, 'Add a node');
    await press(page, 'Add a node');
    await page.getByText('Add a node is waiting').first().waitFor();
    assert.is(routes.length, 1);
    await routes[0]?.abort();
    assert.match(await page.getByText('Add a node: Unreachable').innerText(), 'may have taken effect');
  }),
);

inBrowser('a retry that learns of its effect frees the request id, and a result of an earlier run says so', () =>
  onBank('', async (page) => {
    const requestId = page.getByLabel('Request id');
    const respond = async (status: number, code: string): Promise<string | null> => {
      const json = { error: { code, message: 'Canned.' } };
      await page.route('**/v1/calls/deposit', (route) => route.fulfill({ status, json }), { times: 1 });
      await press(page, 'Call');
      await page.getByText(code).waitFor();
      return requestId.getAttribute('placeholder');
    };
    await fillDeposit(page, 'cy');
    const id = await respond(504, 'OutcomeUnknown');
    assert.match(id ?? '', /^console-/);
    assert.is(await respond(503, 'NoLeader'), id);
    assert.is(await respond(409, 'InvalidArgument'), 'optional');

    await press(page, 'Call');
    await page.getByText('Result of deposit("cy",50)', { exact: true }).waitFor();
    await restartUnder(page);
    await page.getByText('Result of deposit("cy",50), from an earlier run of the process').waitFor();
  }),
);

inBrowser(
  'State says that a node is paused, keeps the typed key, and leaves a page that has become empty',
  async () => {
    const client = cluster.client(bank);
    await Promise.all(Array.from({ length: 21 }, (_, id) => client.note({ id })));
    const [follower] = await followers();
    await onBank('', async (page) => {
      await page.getByLabel('Key in notes').fill('7');
      await page.getByText('{ id: 7 }', { exact: true }).waitFor();
      await cluster.node(follower).pause();
      await page.getByLabel('Read from').selectOption(String(follower));
      await page.getByText(`Node ${follower} is paused, so its state`).waitFor();
      assert.not.ok(await page.getByText('{ id: 7 }', { exact: true }).isVisible());
      await cluster.node(follower).resume();
      await page.getByText('{ id: 7 }', { exact: true }).waitFor();
      await page.getByLabel('Key in notes').fill('');
      await press(page, 'Last rows of notes');
      await page.getByText('21 to 21 of 21').waitFor();
      // The bank cannot delete a note.
      await page.route(/offset=20/, (route) => route.fulfill({ json: { total: 20, rows: [] } }));
      await page.getByRole('list', { name: 'notes' }).getByText('{ id: 0 }').waitFor();

      await page.getByLabel('Go to entry').fill('3');
      await eventually(async () => (await page.getByRole('rowheader').allInnerTexts()).join() === '3,2,1', 'entry 3');
    });
  },
);

inBrowser('the link editor changes only what was typed, and the end of a partition keeps a delay', async () => {
  const faults = { delayMs: [1, 2] as [number, number], duplicateRate: 0.01, dropRate: 0.07 };
  await cluster.link(1, 2).setFaults(faults, { from: 1 });
  await onBank('#/cluster', async (page) => {
    await page.getByRole('button', { name: /^From node 1 to node 2/ }).click();
    const drop = page.getByLabel('Drop, %');
    assert.is(await drop.inputValue(), '7');
    await drop.fill('1');
    await press(page, 'Apply to both');
    await page.getByRole('button', { name: /^From node 2 to node 1: 1 % lost/ }).waitFor();
    assert.equal([await faultsFrom(1, 2), await faultsFrom(2, 1)], [{ ...faults, dropRate: 0.01 }, { dropRate: 0.01 }]);

    await page.getByLabel('Node 1 in group B').check();
    await page.getByRole('region', { name: 'Ring' }).getByRole('button', { name: 'Partition' }).click();
    await page.getByRole('table', { name: 'faults' }).getByText('is cut and delayed by 1–2 ms').waitFor();
    await page.getByRole('button', { name: /^Heal: the network is partitioned/ }).click();
    await page.getByText('All nodes are in one group').waitFor();
    assert.equal(await faultsFrom(1, 2), { ...faults, dropRate: 0.01 });
    await cluster.heal();
    await eventually(async () => (await drop.inputValue()) === '0', 'the healed link in the editor');
  });
});

inBrowser('a waiting action says so, blocks no other, and stays visible after its dialog is closed', async () => {
  const [down, removed] = await followers();
  await cluster.node(down).kill();
  await cluster.node(removed).kill();
  await onBank('#/cluster', async (page) => {
    await press(page, 'Add a node');
    await page.getByText('Add a node is waiting for a majority').waitFor();
    await press(page, `Restart node ${removed}`);
    await press(page, `Restart node ${down}`);
    await page.getByText('Add a node is waiting').waitFor({ state: 'hidden' });

    const answer = new EventTarget();
    await page.route('**/v1/nodes/4', (route) => once(answer, 'go').then(() => route.continue()));
    await press(page, 'Remove node 4');
    await cluster.node(down).kill();
    await page.locator('[aria-label="Kill node 4"][aria-haspopup]').waitFor();
    await cluster.node(down).restart();
    await press(page, 'Remove');
    await page.getByText('Closing this dialog does not cancel').waitFor();
    await page.getByRole('alertdialog').getByRole('button', { name: 'Close' }).click();
    await page.getByRole('link', { name: '1 action waiting' }).waitFor();
    answer.dispatchEvent(new Event('go'));
    await page.getByText('Remove node 4: done.').waitFor();
    await page.getByText('node 4 removed').waitFor();
  });
});

inBrowser('shows the preferred leaders, and offers the regions for a new node', () =>
  withCluster('regions', { nodes: 2, linkDelayMs: 1, preferredLeaders: [2] }, (far) =>
    withService(far, {}, ({ url }) =>
      withPage(browser(), { url }, async (page) => {
        await page.getByRole('listitem', { name: 'Node 2' }).getByText('preferred leader').waitFor();
        await press(page, 'Add a node');
        await page.getByRole('dialog').getByLabel('Region').selectOption('with node 2');
        await press(page, 'Add');
        await page.getByText(/Region \d: nodes 2, 3/).waitFor();
      }),
    ),
  ),
);

inBrowser('behind a reverse proxy, each wrong token leads back to the form, and the right one works', () =>
  served({ token: 'key', callToken: 'calls', allowedHosts: ['127.0.0.1'] }, async (target) => {
    // Like nginx by default, it replaces the Host header.
    const proxy = createServer((incoming, outgoing) => {
      const options = {
        method: must(incoming.method, 'a method'),
        headers: { ...incoming.headers, host: new URL(target).host },
      };
      const forwarded = request(`${target}${incoming.url ?? ''}`, options, (response) =>
        response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
      );
      incoming.pipe(forwarded).on('error', () => outgoing.destroy());
      outgoing.on('close', () => forwarded.destroy());
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const close = (): void => proxy.close().closeAllConnections();
    const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    await withPage(browser(), { url, expected }, async (page) => {
      for (const [token, reason] of Object.entries({ 'a–b': 'contains "–"', calls: 'not the call token' })) {
        await page.getByLabel('Token').fill(token);
        await press(page, 'Connect');
        await page.getByText(reason).waitFor();
        assert.is(await page.evaluate('document.activeElement.name'), 'token');
      }
      await page.keyboard.type(' key \n');
      await fillDeposit(page, 'eve');
      await press(page, 'Call');
      await page.getByRole('status', { name: 'Result' }).getByText('50').waitFor();
      close();
      const explanation = await page.getByText('This page shows old data').boundingBox();
      assert.ok((explanation?.y ?? Infinity) < 100, 'the lost connection is explained at the top');
    }).finally(close);
  }),
);

test.run();
