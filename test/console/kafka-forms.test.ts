/**
 * On brokers: what the console says of open transactions and refused writes, and what its forms offer and keep.
 * @long It starts a browser.
 */
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/index.ts';
import { startTestCluster } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import { openTransaction } from '../support/kafka/open-transaction.ts';
import { askRegistry } from '../support/registry/registry.ts';
import { browsing, follow, press } from '../support/service/browser.ts';

const test = suite('page: transactions, refusals and drafts');

let cluster: Cluster;
const { inBrowser, onPage } = browsing(test, async () => {
  cluster = await startTestCluster({ nodes: 1, brokers: 3, schemaRegistry: true });
  return cluster;
});

const expected = /status of (400|404|50\d)/;

async function create(topic: string, spec: object = {}): Promise<void> {
  await cluster.store().createTopic(topic, { partitions: 1, replicationFactor: 1, ...spec });
}

function valueField(page: Page) {
  return page.getByRole('textbox', { name: 'Value', exact: true });
}

async function write(page: Page, value: string): Promise<void> {
  await valueField(page).fill(value);
  await press(page, 'Write');
}

inBrowser('an open transaction is named, and the topic has one end', async () => {
  await create('held');
  const transaction = await openTransaction(cluster, 'held');
  await cluster.topic('held').send('behind');
  await onPage({ hash: '#/topics/held' }, async (page) => {
    await page.getByText('holds back the messages of partition 0 from offset 0').waitFor();
    assert.is(await page.getByText('This topic has no messages').count(), 0);
    await follow(page, 'Partitions');
    await page.getByRole('columnheader', { name: 'open transaction from' }).waitFor();
    assert.equal((await page.getByRole('cell').allInnerTexts()).slice(-3), ['0', '2', '0']);
    await follow(page, 'Messages');
    await page.getByText('holds back').waitFor();
    await transaction.commit();
    await page.getByText('behind', { exact: true }).waitFor();
    await page.getByText('holds back').waitFor({ state: 'detached' });
  });
});

inBrowser('a new version begins with the real text of the schema', async () => {
  const schema = { type: 'object', description: '👩‍💻 می‌خواهم' };
  await askRegistry(cluster, 'POST /subjects/notes/versions', { schemaType: 'JSON', schema: JSON.stringify(schema) });
  await onPage({ hash: '#/schemas/notes' }, async (page) => {
    await page.getByText(String.raw`\u{200d}`).waitFor();
    await press(page, 'Register a version');
    assert.equal(JSON.parse(await page.getByLabel('Text of the schema').inputValue()), schema);
  });
});

inBrowser('the form writes any type of a Protobuf schema, and keeps its draft', async () => {
  await create('pays');
  const schema = 'syntax = "proto3"; package shop; message A { int32 a = 1; } message B { message C { int32 c = 1; } }';
  await askRegistry(cluster, 'POST /subjects/pays-value/versions', { schemaType: 'PROTOBUF', schema });
  await onPage({ hash: '#/topics/pays' }, async (page) => {
    await press(page, 'Write a message');
    await page.getByLabel('Message type').selectOption('shop.B.C');
    await valueField(page).fill('{"c": 5}');
    await follow(page, 'Settings');
    await follow(page, 'Messages');
    await page.getByLabel('Message type').waitFor();
    await press(page, 'Write');
    await page.getByText('Written to partition 0').waitFor();
  });
  assert.equal((await cluster.topic('pays').messages({ as: 'schema' }))[0]?.value, { c: 5 });
});

inBrowser(
  'a header without a value differs from an empty one, and a time is shown whole or called incomplete',
  async () => {
    await create('marks');
    await cluster.topic('marks').send({ value: 'a', headers: { none: null, blank: '' } });
    await onPage({ hash: '#/topics/marks?open=0-0', locale: 'en-US' }, async (page) => {
      const fields = await page.locator('.message-fields').innerText();
      assert.match(fields.replace(/\s+/g, ' '), 'header none no value header blank empty');
      await page.getByLabel('Show', { exact: true }).selectOption('time');
      await page.getByText('Fill in every part of the time').waitFor();
      const missingWidth = `(() => {
      const input = document.querySelector('[type=datetime-local]');
      const { offsetWidth } = input;
      input.style.width = 'max-content';
      return input.offsetWidth - offsetWidth;
    })()`;
      assert.is(Math.max(0, await page.evaluate<number>(missingWidth)), 0);
    });
  },
);

inBrowser('a list that falls behind says so', () =>
  onPage({ hash: '#/topics/marks' }, async (page) => {
    await page.getByText('1 message.').waitFor();
    await page.route('**/messages?*', () => undefined);
    await page.getByText('Catching up').waitFor();
  }),
);

inBrowser('a refused message names its limit, and many messages fit into small batches', async () => {
  await create('small', { config: { 'max.message.bytes': 2_000 } });
  await onPage({ hash: '#/topics/small', expected }, async (page) => {
    await press(page, 'Write a message');
    await write(page, 'x'.repeat(3_000));
    await page.getByText("the topic's max.message.bytes is 2000").waitFor();
    await page.getByLabel('Per second').fill('1000');
    await press(page, 'Start');
    await page.getByText(/^[2-9],\d{3} messages written so far/).waitFor();
  });
});

inBrowser('the reset of offsets finds a topic beyond those that it offers', async () => {
  const names = Array.from({ length: 205 }, (_, number) => `many-${String(number).padStart(3, '0')}`);
  await cluster.store().createTopics(names.map((name) => ({ name, partitions: 1, replicationFactor: 1 })));
  await cluster.resetOffsets('billing', { to: 'earliest', topics: ['many-000'] });
  await onPage({ hash: '#/groups/billing' }, async (page) => {
    await page.getByRole('button', { name: /^Reset/ }).click();
    await page.getByLabel(/^Find a topic \(200 of \d+ offered\)/).fill('204');
    await page.getByLabel('Topic', { exact: true }).selectOption('many-204');
    await page.getByRole('table', { name: 'preview' }).getByText('many-204').waitFor();
  });
});

inBrowser(
  'a write passes over a partition without a leader, and one for too few replicas is known to be lost',
  async () => {
    await create('turns', { partitions: 3 });
    await create('safe', { replicationFactor: 3, config: { minInsyncReplicas: 3 } });
    await cluster.broker(3).stop();
    await eventually(async () => (await cluster.store().getPartition('safe', 0))?.isr.length === 2, 'a smaller ISR');
    await onPage({ hash: '#/topics/turns', expected }, async (page) => {
      await press(page, 'Write a message');
      for (const value of ['one', 'two', 'three']) {
        await write(page, value);
        await page.getByRole('table', { name: 'messages' }).getByText(value).waitFor();
        await page.getByText('Written to partition').waitFor();
      }
      await page.evaluate(`location.hash = '#/topics/safe'`);
      await press(page, 'Write a message');
      await write(page, 'one');
      const refusal = await page.getByRole('form', { name: 'Write a message' }).locator('.failure').innerText();
      assert.match(refusal, /NotWritten .*NOT_ENOUGH_REPLICAS.*The message was not written/);
      assert.not.match(refusal, 'may have');
    });
  },
);

test.run();
