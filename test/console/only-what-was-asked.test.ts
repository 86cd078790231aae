/**
 * On brokers: the console does only what was asked, and names the open transactions that hold something back.
 * @long It starts a browser.
 */
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/index.ts';
import { startTestCluster } from '../support/clusters.ts';
import { openTransaction } from '../support/kafka/open-transaction.ts';
import { askRegistry } from '../support/registry/registry.ts';
import { browsing, press } from '../support/service/browser.ts';

const test = suite('page: only what was asked');

let cluster: Cluster;
const { inBrowser, onPage } = browsing(test, async () => {
  cluster = await startTestCluster({ nodes: 1, brokers: 1, schemaRegistry: true });
  return cluster;
});

const expected = /status of 40[04]/;

async function create(topic: string, partitions = 1): Promise<void> {
  await cluster.store().createTopic(topic, { partitions, replicationFactor: 1 });
}

async function commit(groupId: string, topic: string, offset: number): Promise<void> {
  await cluster.store().groups.commitOffsets({ groupId, offsets: [{ topic, partition: 0, offset }] });
}

/** Counts the submissions of forms from now on. */
async function countSubmits(page: Page): Promise<() => Promise<unknown>> {
  await page.evaluate(`window.submits = 0; addEventListener('submit', () => (window.submits += 1), true)`);
  return () => page.evaluate('window.submits');
}

inBrowser('no field submits a reset, and a shift moves only the partitions with offsets', async () => {
  await create('orders', 2);
  await cluster.topic('orders').send(['a', 'b'].map((value) => ({ value, partition: 0 })));
  await commit('billing', 'orders', 2);
  await onPage({ hash: '#/groups/billing' }, async (page) => {
    // With more topics than it offers, the dialog has a search.
    await page.route(/browse\/topics/, (route) => route.fulfill({ json: { total: 300, rows: [] } }));
    const submits = await countSubmits(page);
    await press(page, 'Reset offsets');
    await page.getByLabel('Move to').selectOption('shift');
    await page.getByText('1 of 1 offset will change').waitFor();
    for (const field of ['Find a topic', 'Messages (negative']) await page.getByLabel(field).press('Enter');
    assert.is(await submits(), 0);
    await press(page, 'Reset');
    await page.getByRole('alertdialog').waitFor({ state: 'detached' });
  });
  const offsets = await cluster.store().groups.fetchOffsets('billing');
  assert.equal(
    offsets.map(({ partition, offset }) => [partition, offset]),
    [[0, 1]],
  );
  const nothing = cluster.resetOffsets('billing', { shiftBy: 1, partition: 1 });
  assert.match(await nothing.then(String, String), 'no committed offset to shift');
});

inBrowser('the form writes the headers as they were typed, and its draft ends with its topic', async () => {
  await create('marks');
  const typed = [
    ['nul', null],
    ['ns:name', ' v=1 '],
    ['2', ''],
    ['nul', 'again'],
  ] as const;
  await onPage({ hash: '#/topics/marks', expected }, async (page) => {
    await press(page, 'Write a message');
    const submits = await countSubmits(page);
    for (const [name, value] of [['removed', ''], ...typed]) {
      await press(page, 'Add a header');
      const row = page.getByRole('group', { name: /^Header/ }).last();
      await row.getByLabel('Header name').fill(name);
      await (value === null ? row.getByLabel('no value').check() : row.getByLabel('Header value').fill(value));
    }
    await press(page, 'Remove header 1');
    await press(page, 'Add a header');
    await page.getByLabel('No value (deletes the key)').press('Enter');
    assert.is(await submits(), 0);
    await press(page, 'Write');
    await press(page, 'Show offset 0 of partition 0');
    const shown = await page.locator('.message-fields').locator('dt, dd').allTextContents();
    assert.equal(shown.slice(2).join('|'), 'header nul|no value|header ns:name| v=1 |header 2|empty|header nul|again');

    await cluster.store().deleteTopic('marks');
    await create('marks');
    await page.getByText('This is a new topic.').waitFor();
    await press(page, 'Write a message');
    await page.getByRole('button', { name: 'Add a header' }).waitFor();
    assert.is(await page.getByLabel('Header name').count(), 0);
  });
});

inBrowser("an open transaction is named on a group's page, in a preview, and at a link to a message", async () => {
  await create('held');
  await commit('reader', 'held', 0);
  const transaction = await openTransaction(cluster, 'held');
  const heldBack = 'an open transaction holds back the messages of partition 0 from offset 0';
  await onPage({ hash: '#/groups/reader', expected }, async (page) => {
    await page.getByRole('region', { name: 'Offsets' }).getByText(`In topic held, ${heldBack}`).waitFor();
    await press(page, 'Reset offsets');
    const note = page.getByRole('alertdialog').getByText(heldBack);
    await page.getByText('0 of 1 offset will change').waitFor();
    assert.is(await note.count(), 0, 'a reset to the beginning skips nothing');
    await page.getByLabel('Move to').selectOption('latest');
    await note.waitFor();
    await page.evaluate(`location.hash = '#/topics/held?open=0-0'`);
    await page.getByText(`This message cannot be shown yet: ${heldBack}`).waitFor();
    await page.evaluate(`location.hash = '#/topics/held?open=0-9'`);
    await page.getByText('The topic does not have this message.').waitFor();
    await page.evaluate(`location.hash = '#/topics/held?from=offset&offset=-5'`);
    await page.getByText('offset must be an integer of at least 0').waitFor();
  }).finally(() => transaction.commit());
});

inBrowser('a Protobuf message shows its type', async () => {
  const schema = 'syntax = "proto3"; package shop; message Order { int32 id = 1; } message Refund { int32 id = 1; }';
  await askRegistry(cluster, 'POST /subjects/events-value/versions', { schemaType: 'PROTOBUF', schema });
  await cluster.topic('events').send({ value: { id: 1 } }, { subject: 'events-value', messageType: 'shop.Refund' });
  await onPage({ hash: '#/topics/events?open=0-0' }, (page) => page.getByText(/, type shop\.Refund$/).waitFor());
});

test.run();
