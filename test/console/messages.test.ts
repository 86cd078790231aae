/**
 * The messages of topics on the page, in a real browser with real brokers, and their schemas.
 * @long It starts a browser, and waits until the page is drawn.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Locator, Page } from 'playwright-core';
import { must } from '../../src/base/errors/assert.ts';
import type { Cluster } from '../../src/index.ts';
import { startTestCluster } from '../support/clusters.ts';
import { assertNoSidewaysScroll, browsing, follow, press } from '../support/service/browser.ts';
import { eventually } from '../support/deadline.ts';
import { isInFull } from '../support/in-full.ts';

const test = suite('page: messages and schemas');

let cluster: Cluster;
const { inBrowser, onPage } = browsing(test, async () => {
  cluster = await startTestCluster({ nodes: 1, brokers: 3, schemaRegistry: true });
  return cluster;
});

async function onTopic(topic: string, body: (page: Page) => Promise<void>, expected = /^$/): Promise<void> {
  if ((await cluster.store().getTopic(topic)) === undefined) {
    await cluster.store().createTopic(topic, { partitions: 2, replicationFactor: 3 });
  }
  await onPage({ hash: `#/topics/${topic}`, expected }, body);
}

/** Waits until the list has this many rows, and the first one ends with this text. */
async function listed(page: Page, count: number, first: string): Promise<void> {
  await eventually(async () => {
    const texts = await page.locator('.message-list tbody tr').allInnerTexts();
    return texts.length === count && texts[0]?.trimEnd().endsWith(first) === true;
  }, `${count} messages from ${first} on`);
}

inBrowser('writes a message with a key and headers, and shows it', async () => {
  await onTopic('orders', async (page) => {
    await page.getByText('This topic has no messages.').waitFor();
    await press(page, 'Write a message');
    await page.getByLabel('Message key').fill('a');
    await page.getByLabel('To partition').fill('1');
    await page.getByLabel('Value', { exact: true }).fill('{"total":5}');
    await press(page, 'Add a header');
    await page.getByLabel('Header name').fill('trace');
    await page.getByLabel('Header value').fill('7');
    await press(page, 'Write');
    await page.getByText('Written to partition 1 at offset 0.').waitFor();
    const { leader, isr } = must((await cluster.store().listPartitions('orders'))[1], 'partition 1');
    const path = await page.getByRole('img', { name: /^Broker/ }).getAttribute('aria-label');
    const followers = isr.filter((id) => id !== leader).map((id) => `broker ${id} after [\\d.]+ m?s`);
    assert.match(path ?? '', new RegExp(`^Broker ${leader} leads, ${followers.join(', ')}; committed after`));
    await press(page, 'Show offset 0 of partition 1');
    const message = page.getByRole('region', { name: 'Offset 0 of partition 1' });
    assert.match(await message.innerText(), /key\s+a\s+header trace\s+7/);
    assert.is(await message.locator('pre').innerText(), '{\n  "total": 5\n}');
    await message.getByLabel('Hex').check();
    assert.match(await message.locator('pre').innerText(), /^000000 {2}7b 22 74 .*\{"total":5\}$/);
  });
});

if (isInFull)
  inBrowser('writes a message without a value, which deletes its key', async () => {
    const config = { extra: { 'cleanup.policy': 'compact' } };
    await cluster.store().createTopic('states', { partitions: 1, replicationFactor: 1, config });
    await onTopic(
      'states',
      async (page) => {
        const row = (offset: number): Locator =>
          page
            .getByRole('row')
            .filter({ has: page.getByRole('button', { name: `Show offset ${offset} of partition 0` }) });
        await press(page, 'Write a message');
        await page.getByLabel('Message key').fill('a');
        await press(page, 'Write');
        await row(0).getByRole('cell', { name: 'empty', exact: true }).waitFor();
        await page.getByLabel('Value', { exact: true }).fill('never written');
        await page.getByLabel('No value (deletes the key)').check();
        assert.ok(await page.getByLabel('Value', { exact: true }).isDisabled());
        await press(page, 'Write');
        await row(1).getByRole('cell', { name: 'no value', exact: true }).waitFor();
        await page.getByLabel('Message key').fill('');
        await press(page, 'Write');
        await page.getByText('A compacted topic takes no messages without a key').waitFor();
        const values = (await cluster.topic('states').messages()).map(({ value }) => value);
        assert.equal(values, ['', null]);
      },
      /status of 400/,
    );
  });

inBrowser('finds messages by text, offset, time, partition and key, also after a reload', async () => {
  await cluster.store().createTopic('numbers', { partitions: 2, replicationFactor: 1 });
  const noon = new Date(2020, 0, 1, 12).getTime();
  const messages = Array.from({ length: 70 }, (_, number) => ({
    key: number % 2 === 0 ? 'even' : 'odd',
    value: `number ${number}`,
    partition: number === 0 ? 1 : 0,
    timestamp: noon + number * 1_000,
  }));
  await cluster.topic('numbers').send(messages);
  await onTopic('numbers', async (page) => {
    await listed(page, 50, 'number 69');
    await press(page, 'Show more');
    await listed(page, 70, 'number 69');
    await page.getByLabel('Partition', { exact: true }).fill('1');
    await listed(page, 1, 'number 0');
    await page.getByLabel('Partition', { exact: true }).fill('');
    await page.getByLabel('Show', { exact: true }).selectOption('from an offset');
    await page.getByRole('spinbutton', { name: 'Offset' }).fill('64');
    await listed(page, 5, 'number 65');
    await page.getByLabel('Key', { exact: true }).fill('even');
    await listed(page, 2, 'number 66');
    await page.getByLabel('Show', { exact: true }).selectOption('from a time');
    await page.getByLabel('Time').fill('2020-01-01T12:00:30');
    await listed(page, 20, 'number 30');
    await page.getByLabel('Find text in messages').fill('ber 4');
    await listed(page, 5, 'number 40');
    await page.reload();
    await listed(page, 5, 'number 40');
    assert.is(await page.getByLabel('Find text in messages').inputValue(), 'ber 4');
  });
});

if (isInFull)
  inBrowser('follows new messages unless told not to, and links to one that the list does not have', async () => {
    await onTopic('news', async (page) => {
      const send = (value: string): Promise<unknown> => cluster.topic('news').send({ value, partition: 0 });
      await page.getByText('This topic has no messages.').waitFor();
      await send('first');
      await listed(page, 1, 'first');
      await page.getByLabel('Follow').uncheck();
      // The count above the list goes on, so time enough has passed once it has changed twice.
      for (const count of [2, 3]) {
        await send(`number ${count}`);
        await page
          .locator('.facts div')
          .filter({ hasText: `Offsets${count}` })
          .waitFor();
      }
      await listed(page, 1, 'first');
      await page.getByLabel('Follow').check();
      await listed(page, 3, 'number 3');
      await page.goto(`${page.url()}?count=1&open=0-0`);
      await page.getByRole('region', { name: 'Offset 0 of partition 0' }).getByText('first').waitFor();
      await press(page, 'Empty topic news');
      await press(page, 'Empty');
      await page.getByText('This topic has no messages.').waitFor();
      await page.getByText('The topic does not have this message.').waitFor();
    });
  });

async function register(subject: string, body: object): Promise<void> {
  const answer = await fetch(`${cluster.schemaRegistryUrl}/subjects/${encodeURIComponent(subject)}/versions`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
  });
  assert.ok(answer.ok, await answer.text());
}

const record = (name: string, ...fields: object[]): string => JSON.stringify({ type: 'record', name, fields });

if (isInFull)
  inBrowser('writes a message for a subject, decodes it, and says why another one cannot be decoded', async () => {
    await register('bills-value', { schema: record('Bill', { name: 'total', type: 'int' }) });
    await onTopic(
      'bills',
      async (page) => {
        await press(page, 'Write a message');
        await page.locator('datalist option[value="bills-value"]').waitFor({ state: 'attached' });
        await page.getByLabel('To partition').fill('0');
        await page.getByLabel('Value', { exact: true }).fill('{"total":"five"}');
        await press(page, 'Write');
        await page.getByRole('alert').filter({ hasText: 'InvalidArgument' }).waitFor();
        await page.getByLabel('Value', { exact: true }).fill('{"total": 5}');
        await press(page, 'Write');
        await listed(page, 1, '{"total":5}');
        await cluster.topic('bills').send({ value: Uint8Array.of(0, 0, 0, 3, 231, 2), partition: 0 });
        await press(page, 'Show offset 1 of partition 0');
        await page.getByText(/^Not decoded: .*999/).waitFor();
        assert.match(await page.locator('.message pre').innerText(), /^000000 {2}00 00 00 03 e7 02/);
        await press(page, 'Show offset 0 of partition 0');
        await page.getByText(/^Avro, schema \d+$/).waitFor();
        assert.is(await page.locator('.message pre').innerText(), '{\n  "total": 5\n}');
        await page.getByLabel('Hex').check();
        assert.match(await page.locator('.message pre').innerText(), /^000000 {2}00 00 00 00 0. 0a /);
      },
      /status of 400/,
    );
  });

inBrowser(
  'registers a schema and its next version, and shows the difference and the reasons of a refusal',
  async () => {
    const grams = { name: 'grams', type: 'int' };
    const text = 'Text of the schema';
    await onPage({ hash: '#/schemas', expected: /status of 400/ }, async (page) => {
      await press(page, 'Register a schema');
      await page.getByLabel('Subject', { exact: true }).fill('parcels-value');
      await page.getByLabel(text).fill(record('Parcel', grams));
      await press(page, 'Register');
      await press(page, 'Register a version');
      await page.getByLabel(text).fill(record('Parcel', grams, { name: 'to', type: 'string' }));
      await press(page, 'Register');
      await page
        .getByRole('alert')
        .filter({ hasText: /incompatible.*\bto\b.*default/ })
        .waitFor();
      await page.getByLabel(text).fill(record('Parcel', grams, { name: 'to', type: 'string', default: '<b>' }));
      await press(page, 'Register');
      await page.getByText('From version 1 to 2: 5 lines added, 0 removed.').waitFor();
      assert.match((await page.locator('.difference ins').allInnerTexts()).join(), /"name": "to".*"default": "<b>"/);
    });
  },
);

if (isInFull)
  inBrowser('encodes keys and values for the subjects of the topic, and marks those without a schema', async () => {
    await register('tips-key', { schema: '"int"' });
    await register('tips-value', { schema: record('Tip', { name: 'cents', type: 'int' }) });
    await onTopic('tips', async (page) => {
      await press(page, 'Write a message');
      await page.getByLabel('Message key').fill('7');
      await page.getByLabel('Value', { exact: true }).fill('{"cents":5}');
      await press(page, 'Write');
      await listed(page, 1, '{"cents":5}');
      const [first] = await cluster.topic('tips').messages({ as: 'schema' });
      assert.equal([first?.decodedKey, first?.value], [7, { cents: 5 }]);
      assert.is(await page.getByText('no schema', { exact: true }).count(), 0);
      await page.getByLabel('Encode the JSON value for a subject').fill('');
      await press(page, 'Write');
      await listed(page, 2, 'no schema{"cents":5}');
      assert.is(await page.getByText('no schema', { exact: true }).count(), 1);
      await press(page, `Show offset 1 of partition ${first?.partition}`);
      await page.getByText(/^Written without a schema/).waitFor();
    });
  });

if (isInFull)
  inBrowser('lists subjects, and shows the versions, references and compatibility level of one', async () => {
    const common = 'common/money?.avsc';
    const money = { name: 'price', type: 'Money' };
    const references = [{ name: 'Money', subject: common, version: 1 }];
    await register(common, { schema: record('Money', { name: 'cents', type: 'long' }) });
    await register('offers-value', { schema: record('Offer', money), references });
    const note = { name: 'note', type: 'string', default: '' };
    await register('offers-value', { schema: record('Offer', money, note), references });
    await onPage({}, async (page) => {
      await page.getByText(must(cluster.schemaRegistryUrl, 'a registry')).waitFor();
      await follow(page, 'Schemas');
      await page.getByRole('link', { name: common }).waitFor();
      await page.getByLabel('Find subjects').fill('offers');
      await page.getByText('1 subject', { exact: true }).waitFor();
      await follow(page, 'offers-value');
      const schema = page.getByLabel('Schema', { exact: true });
      await schema.filter({ hasText: '"name": "note"' }).waitFor();
      assert.match(await page.locator('.facts').innerText(), /Avro\s+Versions\s+2\s+Compatibility\s+BACKWARD/);
      await page.getByLabel('Version', { exact: true }).selectOption('1');
      await page.reload();
      await schema.filter({ hasText: '"name": "price"', hasNotText: 'note' }).waitFor();
      await follow(page, common);
      await schema.filter({ hasText: '"name": "cents"' }).waitFor();
    });
  });

if (isInFull)
  inBrowser('shows keys, headers and values that are no text as hex', async () => {
    const key = Uint8Array.of(0xff, 0x3c, 0);
    const value = Uint8Array.of(0xfe, 0x41);
    const headers = { constructor: 'x', trace: ['1', value], ['__proto__']: key };
    await cluster.store().createTopic('bytes', { partitions: 1, replicationFactor: 1 });
    await cluster.topic('bytes').send([
      { key, value, headers },
      {
        key: 'ff 3c 00',
        value: new Uint8Array(900_000).fill(0xff),
        headers: { long: new Uint8Array(90_000).fill(0xff) },
      },
    ]);
    await onTopic('bytes', async (page) => {
      await page.getByRole('cell', { name: 'hex ff 3c 00', exact: true }).waitFor();
      await page.getByRole('cell', { name: 'hex fe 41', exact: true }).waitFor();
      await page.getByRole('cell', { name: 'ff 3c 00', exact: true }).waitFor();
      await press(page, 'Show offset 0 of partition 0');
      const message = page.getByRole('region', { name: 'Offset 0 of partition 0' });
      const fields = (await message.locator('dl').innerText()).replace(/\s+/g, ' ');
      const shown = 'header constructor x header trace hex 31 header trace hex fe 41 header __proto__ hex ff 3c 00';
      assert.is(fields, `key hex ff 3c 00 ${shown}`);
      await press(page, 'Show offset 1 of partition 0');
      await page.getByRole('region', { name: 'Offset 1 of partition 0' }).getByText('900,000 bytes').waitFor();
    });
  });

/** The boxes of hex that reach beyond their cells. */
const CUT_HEX = `[...document.querySelectorAll('.preview')].filter((box) => box.scrollWidth > box.clientWidth).length`;

if (isInFull)
  inBrowser('shows numbers and UUIDs as hex up to their last byte, even if they are valid UTF-8', async () => {
    const long = '00 00 00 00 00 00 00 2a';
    const uuid = '12 3e 45 67 e8 9b 12 d3 a4 56 42 66 14 17 40 01';
    const bytes = (hex: string): Buffer => Buffer.from(hex.replaceAll(' ', ''), 'hex');
    await cluster.store().createTopic('longs', { partitions: 1, replicationFactor: 1 });
    await cluster.topic('longs').send([
      { key: bytes(long), value: bytes('00 00 00 0a'), headers: { attempt: bytes('00 03') } },
      { key: bytes(uuid), value: 'a\tb' },
    ]);
    await onTopic('longs', async (page) => {
      await page.setViewportSize({ width: 360, height: 740 });
      for (const name of [`hex ${long}`, `hex ${uuid}`, 'hex 00 00 00 0a', 'a b'])
        await page.getByRole('cell', { name, exact: true }).waitFor();
      assert.is(await page.evaluate(CUT_HEX), 0);
      await press(page, 'Show offset 0 of partition 0');
      const message = page.getByRole('region', { name: 'Offset 0 of partition 0' });
      const fields = (await message.locator('dl').innerText()).replace(/\s+/g, ' ');
      assert.is(fields, `key hex ${long} header attempt hex 00 03`);
      assert.match(await message.locator('pre').innerText(), /^000000 {2}00 00 00 0a /);
    });
  });

const STRANGE = [
  '<img src=x onerror="document.title=1"><script>document.title = 2</script><style>*{display:none}</style>',
  '\u202eesrever \u2066\u0000\u0007\u001b[2J\u0085',
  'x'.repeat(300_000),
  '{"unfinished": [',
  `{"long":"${'é'.repeat(499_000)}"}`,
  `a${'\u0301'.repeat(500)}`,
];

inBrowser('no message runs, or breaks the page', async () => {
  await cluster.store().createTopic('strange', { partitions: 1, replicationFactor: 1 });
  const headers = { ['<b>'.repeat(50)]: 'y'.repeat(3_000) };
  await cluster.topic('strange').send(STRANGE.map((value) => ({ key: value.slice(0, 2_000), value, headers })));
  await cluster.topic('strange').send({ value: Uint8Array.of(0xff, 0xfe, 0) });
  await onTopic('strange', async (page) => {
    for (const [offset, value] of STRANGE.entries()) {
      await press(page, `Show offset ${offset} of partition 0`);
      const message = page.getByRole('region', { name: `Offset ${offset} of partition 0` });
      await message.getByText(`${Buffer.byteLength(value).toLocaleString('en-US')} bytes`).waitFor();
      for (const form of ['Text', 'JSON', 'Hex']) {
        await message.getByLabel(form, { exact: true }).check();
        await assertNoSidewaysScroll(page, `message ${offset} as ${form}`);
      }
    }
    await press(page, 'Show offset 4 of partition 0');
    const long = page.getByRole('region', { name: 'Offset 4 of partition 0' });
    await long.getByRole('button', { name: 'Show all' }).click();
    await eventually(async () => ((await long.locator('pre').textContent()) ?? '').length > 499_000, 'the whole value');
    assert.is(await page.title(), 'strange · Conclave');
  });
});

if (isInFull)
  inBrowser('writes many messages until it is stopped', async () => {
    await onTopic('busy', async (page) => {
      await press(page, 'Write a message');
      await page.getByRole('spinbutton', { name: 'Per second' }).fill('200');
      await press(page, 'Start');
      await page.getByText(/^\d+ messages written so far\.$/).waitFor();
      await press(page, 'Stop');
      const text = await page.getByText(/^\d+ messages written\.$/).innerText();
      await eventually(async () => (await cluster.topic('busy').messages()).length >= Number.parseInt(text, 10), 'all');
    });
  });

test.run();
