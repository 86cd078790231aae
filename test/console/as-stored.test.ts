/**
 * The page changes no number and no character of a message, follows the cluster, and says when it waits.
 * @long It starts a browser.
 */
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import type { Cluster } from '../../src/index.ts';
import { startTestCluster } from '../support/clusters.ts';
import { openTransaction } from '../support/kafka/open-transaction.ts';
import { askRegistry } from '../support/registry/registry.ts';
import { assertNoSidewaysScroll, browsing, press } from '../support/service/browser.ts';

const test = suite('page: messages as they are stored');

let cluster: Cluster;
const { inBrowser, onPage } = browsing(test, async () => {
  cluster = await startTestCluster({ nodes: 1, brokers: 2, schemaRegistry: true });
  return cluster;
});

const expected = /status of (400|50\d)/;
const PHONE = { width: 390, height: 800 };
const valueField = (page: Page) => page.getByRole('textbox', { name: 'Value', exact: true });

async function create(topic: string, schemaType?: string, schema?: object | string): Promise<void> {
  await cluster.store().createTopic(topic, { partitions: 1, replicationFactor: 1 });
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema);
  if (schemaType) await askRegistry(cluster, `POST /subjects/${topic}-value/versions`, { schemaType, schema: text });
}

async function write(page: Page, value: string, outcome: string | RegExp): Promise<void> {
  await valueField(page).fill(value);
  await press(page, 'Write');
  await page.getByText(outcome).waitFor();
}

inBrowser('decimals under a JSON Schema keep their digits', async () => {
  await create('amounts', 'JSON', { type: 'object', properties: { a: { type: 'number' }, b: { type: 'number' } } });
  await onPage({ hash: '#/topics/amounts' }, async (page) => {
    await press(page, 'Write a message');
    await write(page, '{"a": 1.000000000000000001, "b": 1.10}', 'Written to');
    await page.getByRole('cell', { name: '{"a":1.000000000000000001,"b":1.10}' }).waitFor();
    await press(page, 'Show offset 0 of partition 0');
    assert.match(await page.locator('pre.json').innerText(), '"a": 1.000000000000000001,\n  "b": 1.10\n');
  });
});

inBrowser('the form refuses an Avro number that does not fit, and says that null is a tombstone', async () => {
  const price = { name: 'price', type: { type: 'bytes', logicalType: 'decimal', precision: 6, scale: 2 } };
  await create('prices', 'AVRO', { type: 'record', name: 'P', fields: [price, { name: 'weight', type: 'float' }] });
  await onPage({ hash: '#/topics/prices', expected, viewport: PHONE }, async (page) => {
    await press(page, 'Write a message');
    await write(page, '{"price":123456.78,"weight":1}', 'at most 2 digits after the point, and 4 before it');
    await write(page, '{"price":1234.56,"weight":1e50}', 'weight must be a number that fits into a float');
    await valueField(page).fill('null');
    await page.getByText('That is a tombstone').waitFor();
    await assertNoSidewaysScroll(page, 'the form');
    await valueField(page).fill('{}');
    await page.getByText('That is a tombstone').waitFor({ state: 'detached' });
  });
  assert.equal(await cluster.topic('prices').messages(), []);
});

inBrowser('a Protobuf message that is given as a string names its fields', async () => {
  const schema =
    'syntax = "proto3"; import "google/protobuf/timestamp.proto"; message E { google.protobuf.Timestamp at = 1; }';
  await create('events', 'PROTOBUF', schema);
  await onPage({ hash: '#/topics/events', expected }, async (page) => {
    await press(page, 'Write a message');
    await write(page, '{"at":"2030-01-01T00:00:00Z"}', 'the fields of google.protobuf.Timestamp: seconds, nanos');
  });
});

inBrowser('keys and headers keep their spaces and line breaks, and a search finds what is shown', async () => {
  await create('spaces');
  await cluster.topic('spaces').send([
    { key: 'a  b ', value: String.raw`{"name":"M\u00fcller"}`, headers: { 'my  trace': 'one\n two\nthree' } },
    { key: 'a\nb', value: 'second' },
    { key: 'a b', value: 'third' },
  ]);
  await onPage({ hash: '#/topics/spaces?open=0-0' }, async (page) => {
    await page.locator('.message-fields').waitFor();
    assert.equal(await page.locator('.message-fields bdi').allInnerTexts(), ['a  b ', 'my  trace', 'one\n two\nthree']);
    await press(page, 'Close the message');
    const keys = await page.locator('td:nth-child(4) bdi').allInnerTexts();
    assert.equal(keys, ['a b', String.raw`a\u{a}b`, String.raw`a  b\u{20}`]);
    for (const [at, key] of keys.entries()) {
      await page.getByLabel('Key', { exact: true }).fill(key);
      await page
        .locator('[aria-busy=false]')
        .getByLabel(`Show offset ${2 - at} `)
        .waitFor();
      await page.getByText('1 message.').waitFor();
    }
  });
  await onPage({ hash: '#/topics/spaces?contains=müller' }, (page) => page.getByLabel('Show offset 0 ').waitFor());
});

inBrowser('the notes on an open transaction end with it, also while a message is open', async () => {
  for (const [topic, open] of Object.entries({ linked: '0-1', other: '0-0', paused: '' })) {
    await create(topic);
    if (open !== '') await cluster.topic(topic).send('before');
    const transaction = await openTransaction(cluster, topic);
    await onPage({ hash: `#/topics/${topic}?follow=false&open=${open}` }, async (page) => {
      await page.getByText('This list reads as a consumer').waitFor();
      if (topic === 'linked') await page.getByText('cannot be shown yet').waitFor();
      await transaction.commit();
      await page.getByText('holds back').first().waitFor({ state: 'detached' });
      if (topic !== 'other') await page.getByText('in a transaction', { exact: true }).waitFor();
    });
  }
});

inBrowser('a long title of a dialog ends in an ellipsis', async () => {
  const name = 'W'.repeat(220);
  await create(name);
  await onPage({ hash: `#/topics/${name}`, viewport: PHONE }, async (page) => {
    await press(page, `Delete topic ${name}`);
    assert.is(await page.evaluate(`getComputedStyle(document.querySelector('dialog h2')).webkitLineClamp`), '4');
  });
});

inBrowser(
  'a partition without a leader blocks no reset of another one, and the dialog says that it waits',
  async () => {
    await cluster.store().createTopic('split', { partitions: 2, replicationFactor: 1 });
    await cluster.topic('split').send({ value: 'one', partition: 0 });
    await cluster.resetOffsets('readers', { topics: ['split'], partition: 0, to: 'latest' });
    await cluster.broker(must(await cluster.store().getPartition('split', 1), 'a partition').leader).kill();
    await onPage({ hash: '#/groups/readers', expected }, async (page) => {
      await press(page, 'Reset offsets');
      await page.getByRole('alertdialog').getByText('Loading…').waitFor();
      await page.getByLabel('Topic', { exact: true }).selectOption('split');
      await page.getByRole('spinbutton', { name: 'Partition' }).fill('0');
      await page.getByText('1 of 1 offset will change').waitFor();
      await press(page, 'Reset');
      await page.getByRole('alertdialog').waitFor({ state: 'detached' });
    });
    const moved = await cluster.resetOffsets('readers', { shiftBy: 1 });
    assert.equal(moved, [{ topic: 'split', partition: 0, previous: 0, offset: 1 }]);
  },
);

test.run();
