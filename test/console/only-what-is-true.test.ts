/**
 * On a state machine: the console tells refusals from unknown outcomes, marks diverged nodes, and shows one moment.
 * @long It starts a browser and etcd.
 */
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine, type Cluster } from '../../src/index.ts';
import type { ServedMachine } from '../../src/service/served.ts';
import { startTestCluster } from '../support/clusters.ts';
import { onEtcd } from '../support/etcd/stores-in-etcd.ts';
import ledger, { ledgerAt } from '../support/machines/ledger-machine.ts';
import { browsing, findChromium, follow, press, withPage } from '../support/service/browser.ts';
import { withService } from '../support/service/service.ts';

const test = suite('page: only what is true');

let cluster: Cluster;
const { inBrowser, browser } = browsing(test, async () => {
  cluster = await startTestCluster({ nodes: 3, stateMachine: ledgerAt(), proposalTimeoutMs: 60_000 });
  return cluster;
});

function onLedger(runner: ServedMachine['runner'], hash: string, body: (page: Page) => Promise<void>): Promise<void> {
  return withService({ name: 'ledger', definition: ledger, runner }, {}, ({ url }) =>
    withPage(browser(), { url, hash, expected: /Failed to load resource/ }, body),
  );
}

async function add(page: Page, amount: number): Promise<void> {
  await page.getByLabel('Command or query').selectOption('add');
  await page.getByLabel('Arguments').fill(String(amount));
  await press(page, 'Call');
}

inBrowser('each command with an unknown outcome has its time, and advice that ends or can be dismissed', () =>
  onLedger(cluster, '', async (page) => {
    const noteOn = (amount: number) => page.getByRole('group', { name: `add(${amount})` });
    await page.route('**/v1/calls/add', (route) => route.fulfill({ status: 502, body: 'Bad Gateway' }));
    await page.clock.setFixedTime('2027-01-01T12:00:00');
    await add(page, 1);
    await noteOn(1).getByText('sent at 12:00:00, is unknown. Press Call again before 12:10:00').waitFor();
    await page.clock.setFixedTime('2027-01-01T12:09:00');
    await add(page, 2);
    await noteOn(2).waitFor();
    await page.clock.setFixedTime('2027-01-01T12:10:00');
    await page.reload();
    await noteOn(1).getByText('Read the state').waitFor();
    await noteOn(2).getByText('Press Call again before 12:19:00').waitFor();
    await noteOn(1).getByRole('button', { name: 'Fill in the form' }).click();
    await follow(page, 'Cluster');
    await page.getByRole('region', { name: 'Ring' }).waitFor();
    await follow(page, 'State machine');
    await page.getByRole('option', { name: 'add (command)' }).waitFor({ state: 'attached' });
    assert.is(await page.getByLabel('Arguments').inputValue(), '1');
    await noteOn(1).getByRole('button', { name: 'Dismiss' }).click();
    await noteOn(1).waitFor({ state: 'detached' });
    assert.is(await page.getByLabel('Request id').getAttribute('placeholder'), 'optional');
  }),
);

/** Records what Nodes and Faults say of node 3, whenever the page changes. */
const WATCH_NODE_3 = `{
  window.seen = new Set();
  new MutationObserver(() => {
    const has = (selector, text) => document.querySelector(selector).textContent.includes(text);
    window.seen.add([has('[aria-label="Node 3"]', 'paused'), has('.panel-faults', 'node 3 is paused')].join());
  }).observe(document.body, { subtree: true, childList: true, characterData: true });
}`;

inBrowser('a node that changes between the metrics and the status has one state on the page', async () => {
  await cluster.transferLeadership(1);
  await onLedger(cluster, '#/cluster', async (page) => {
    await page.getByRole('listitem', { name: 'Node 3', exact: true }).waitFor();
    await page.evaluate(WATCH_NODE_3);
    const metrics = cluster.metrics.bind(cluster);
    cluster.metrics = async (options) => {
      cluster.metrics = metrics;
      await cluster.node(3).pause();
      return metrics(options).finally(() => cluster.node(3).resume());
    };
    await page.getByText('node 3 resumed').waitFor();
    await cluster.node(3).pause();
    await page.getByRole('button', { name: 'Resume node 3' }).waitFor();
    const seen = await page.evaluate<string[]>('[...window.seen]');
    assert.equal(
      seen.filter((states) => states !== 'false,false'),
      ['true,true'],
    );
  }).finally(() => cluster.node(3).resume());
});

inBrowser('diverged nodes are marked and cannot lead, a command is refused, and the last sound node asks', async () => {
  await cluster.waitForHealthy();
  await cluster.transferLeadership(1);
  for (const id of [2, 3]) await cluster.client(ledger).drift(id, id);
  await onLedger(cluster, '#/cluster', async (page) => {
    for (const id of [2, 3]) {
      await page
        .getByRole('listitem', { name: `Node ${id}`, exact: true })
        .getByText('diverged')
        .waitFor();
      assert.ok(await page.getByRole('button', { name: `Make node ${id} the leader` }).isDisabled());
    }
    assert.is(await page.locator('.mark-role', { hasText: 'diverged' }).count(), 2);
    await press(page, 'Kill node 1');
    await page.getByRole('alertdialog').getByText('the last sound node').waitFor();
    await press(page, 'Cancel');
    await follow(page, 'State machine');
    await page.getByLabel('Read from').selectOption('2');
    await page.getByRole('region', { name: 'State' }).getByText('Node 2 has diverged').waitFor();
    await add(page, 1);
    await page.getByText('add(1): InvalidArgument').waitFor();
    assert.not.match(await page.getByRole('region', { name: 'Call' }).innerText(), /may have taken|Press Call/);
  });
});

if (findChromium() !== null)
  onEtcd(test, 'the console on etcd', { size: 1 })('on etcd, a lost response is retried only once', async (etcd) => {
    const options = { endpoints: etcd.endpoints, prefix: '/ledger', stateMachine: ledgerAt() };
    const runner = await connectStateMachine({ engine: 'etcd', ...options });
    await onLedger(runner, '', async (page) => {
      await page.route('**/v1/calls/add', (route) => route.fetch().then(() => route.abort()), { times: 1 });
      await add(page, 7);
      await page.getByText('Press Call again').waitFor();
      await press(page, 'Call');
      await page.getByRole('status', { name: 'Result' }).getByText('"count": 1').waitFor();
      await page.getByText('Press Call again').waitFor({ state: 'detached' });
      await page.getByRole('list', { name: 'amounts' }).getByText('7').waitFor();
      await follow(page, 'Cluster');
      await page.locator('#leader').getByText('this process').waitFor();
    }).finally(() => runner.close());
  });

test.run();
