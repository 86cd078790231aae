/**
 * The page in a real browser, on a cluster that runs a definition.
 * @long It starts a browser, and waits until the page is drawn.
 */
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/index.ts';
import bank from '../support/machines/bank-machine.ts';
import { assertNoSidewaysScroll, browsing, follow, press, withPage } from '../support/service/browser.ts';
import { startTestCluster, withCluster } from '../support/clusters.ts';
import { seats, SEATS_MODULE } from '../support/machines/seats-machine.ts';
import { hotel, HOTEL_MODULE } from '../support/machines/hotel-machine.ts';
import { withService } from '../support/service/service.ts';
import ledger, { ledgerAt } from '../support/machines/ledger-machine.ts';

const test = suite('page: a state machine');

let cluster: Cluster;
const { inBrowser, browser } = browsing(test, async () => {
  const stateMachine = new URL('../support/machines/bank-machine.ts', import.meta.url);
  cluster = await startTestCluster({ nodes: 3, stateMachine, proposalTimeoutMs: 60_000 });
  return cluster;
});

function onMachine(readOnly: boolean, body: (page: Page) => Promise<void>): Promise<void> {
  return withService({ name: 'bank', definition: bank, runner: cluster }, { readOnly }, ({ url }) =>
    withPage(browser(), { url, hash: '#/topics', expected: /status of 422/ }, body),
  );
}

async function call(page: Page, name: string, ...args: string[]): Promise<void> {
  await page.getByLabel('Command or query').selectOption(name);
  await page.getByLabel('Arguments').fill(args.join('\n'));
  await press(page, 'Call');
}

inBrowser("a call shows in the result, the log and the state, and users' text stays text", async () => {
  await onMachine(false, async (page) => {
    const name = '<img src=x onerror=alert(1)>\u202e';
    await call(page, 'deposit', name, '5');
    await page.getByRole('status', { name: 'Result' }).getByText('5').waitFor();
    const shown = String.raw`'<img src=x onerror=alert(1)>\u{202e}'`;
    await page.getByRole('region', { name: 'Log' }).getByText(`deposit(${shown}, 5)`).waitFor();
    await page.getByRole('list', { name: 'balances' }).getByText(shown).waitFor();
    assert.is(await page.locator('main img').count(), 0);
    await call(page, 'withdraw', 'bob', '1');
    await page.getByText(/bob has too little\. Thrown at .*bank-machine/).waitFor();
    await call(page, 'deposit', 'bob', '9007199254740993');
    await page.getByText('no safe integer').waitFor();
    await assertNoSidewaysScroll(page, 'the state machine');
    assert.equal(await page.getByRole('navigation', { name: 'Views' }).getByRole('link').allInnerTexts(), [
      'State machine',
      'Cluster',
    ]);
    await follow(page, 'Cluster');
    await page.getByRole('list', { name: 'actors' }).getByText('link 2-3').waitFor();
  });
});

inBrowser('the tree loads by pages and finds a key, and a read-only form has only queries', async () => {
  const client = cluster.client(bank);
  await Promise.all(Array.from({ length: 45 }, (_, id) => client.note({ id, tags: new Set([`tag-${id}`]) })));
  await onMachine(true, async (page) => {
    await page.getByText('1 to 20 of 45').waitFor();
    await press(page, 'Last rows of notes');
    await press(page, '44');
    await press(page, 'tags');
    await page.getByText("'tag-44'", { exact: true }).waitFor();
    await page.getByLabel('Key in notes').fill('23');
    await page.getByText('{ id: 23, tags: Set(1) }').waitFor();
    await page.getByRole('option', { name: 'notes (query)' }).waitFor({ state: 'attached' });
    assert.is(await page.getByRole('option', { name: '(command)' }).count(), 0);
  });
});

inBrowser('the form refuses an object that is spread over lines', async () => {
  await onMachine(false, async (page) => {
    await call(page, 'note', '{', '  "a": 1', '}');
    await page.getByText('Argument 1 begins like JSON').waitFor();
  });
});

inBrowser('the log says that it lists calls without an effect', async () => {
  await onMachine(true, (page) => page.getByRole('region', { name: 'Log' }).getByText('a retry').waitFor());
});

inBrowser('a date in the tree stays on one line', async () => {
  const { position } = await cluster.client(bank).note({ name: 'a parcel', at: new Date(0) });
  await onMachine(true, async (page) => {
    await page.getByLabel('Key in notes').fill(String(position));
    await page.getByRole('list', { name: 'notes' }).getByText('1970-01-01T').waitFor();
    const lines = await page.evaluate(`{
      const text = document.evaluate('//*[@class="tree-row"]//text()[contains(., "1970")]', document).iterateNext();
      const range = document.createRange();
      range.setStart(text, text.data.indexOf('1970'));
      range.setEnd(text, text.data.indexOf('Z'));
      [30, 36, 42].map((width) => {
        text.parentElement.closest('code').style.width = width + 'ch';
        return range.getClientRects().length;
      });
    }`);
    assert.equal(lines, [1, 1, 1]);
  });
});

inBrowser('declared arguments have fields, and blanks and empty lines are kept', () =>
  withCluster('hotel', { nodes: 1, stateMachine: HOTEL_MODULE }, (runner) =>
    withService({ name: 'hotel', definition: hotel, runner }, {}, ({ url }) =>
      withPage(browser(), { url, hash: '#/topics', expected: /status of 400/ }, async (page) => {
        const book = async (room: string, nights: string): Promise<void> => {
          await page.getByLabel('room: string').fill(room);
          await page.getByLabel('nights: number').fill(nights);
          await press(page, 'Call');
        };
        const result = page.getByRole('status', { name: 'Result' });
        await book('1.10', '2');
        await result.getByText('[ "1.10", 2 ]').waitFor();
        await book('a', 'two');
        await page.getByText('nights is invalid').waitFor();
        await book('a   b', '1');
        for (const name of ['State', 'Log'])
          assert.match(await page.getByRole('region', { name }).getByText("'a b'").last().innerText(), "'a   b'");
        await call(page, 'echo', 'a', '', 'b', '');
        await result.getByText('[ "a", "", "b" ]').waitFor();
      }),
    ),
  ),
);

inBrowser('an empty optional field is left out, also before a filled one', () =>
  withCluster('seats', { nodes: 1, stateMachine: SEATS_MODULE }, (runner) =>
    withService({ name: 'seats', definition: seats, runner }, {}, ({ url }) =>
      withPage(browser(), { url }, async (page) => {
        await page.getByLabel('limit?: number').fill('2');
        await press(page, 'Call');
        await page.getByRole('status', { name: 'Result' }).getByText('"1: ,undefined,2"').waitFor();
      }),
    ),
  ),
);

inBrowser('a diverged node is shown with the step', () =>
  withCluster('warned', { nodes: 2, stateMachine: ledgerAt(), proposalTimeoutMs: 60_000 }, (runner) =>
    withService({ name: 'ledger', definition: ledger, runner }, {}, ({ url }) =>
      withPage(browser(), { url, expected: /status of 50\d/ }, async (page) => {
        await runner.transferLeadership(1);
        await runner.client(ledger).drift(2, 0);
        const problems = page.getByRole('list', { name: 'Problems' });
        await problems
          .getByText(/node 2 has diverged: the command "drift" at log index \d+.*node 1 is sound/)
          .waitFor();
        await problems.getByText('stop all nodes').waitFor();
        await page.getByRole('link', { name: 'node 2 has diverged; node 1 is sound' }).waitFor();
        const choices = await page.getByLabel('Read from').locator('option').allTextContents();
        assert.equal(choices, ['any node (now 1)', 'node 1', 'node 2 (diverged)']);
        await page.getByRole('region', { name: 'Log' }).getByText('no-op').first().waitFor();
        await page.setViewportSize({ width: 390, height: 800 });
        await follow(page, '! not healthy');
        await follow(page, 'Cluster');
        await press(page, 'Stop all nodes');
        await press(page, 'Stop all');
        await page.getByRole('alertdialog').waitFor({ state: 'detached' });
        for (const id of [1, 2]) await page.getByRole('button', { name: `Restart node ${id}` }).waitFor();
        for (const id of [1, 2]) await press(page, `Restart node ${id}`);
        await page.getByText('✓ healthy').waitFor();
        assert.is(await runner.client(ledger, { node: 2 }).page(0), 'usual');
      }),
    ),
  ),
);

test.run();
