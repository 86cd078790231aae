/**
 * The messages of topics on the live page, in a real browser with real brokers.
 * @long It starts a browser, and waits until the page is drawn.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Browser, Locator, Page } from 'playwright-core';
import { must } from '../../src/assert.js';
import { startCluster, type Cluster } from '../../src/index.js';
import { findChromium, openBrowser, withPage } from '../support/browser.js';
import { eventually } from '../support/deadline.js';
import { withService } from '../support/service.js';

const test = suite('messages on the live page');
const executable = findChromium();
if (executable === null)
  console.log('skipped: messages in a browser: no chromium (apt-get install chromium-headless-shell)');
const inBrowser = (name: string, body: () => Promise<void>): void => {
  if (executable === null) test.skip(name, body);
  else test(name, body);
};

let browser: Browser;
let cluster: Cluster;
test.before(async () => {
  if (executable === null) return;
  cluster = await startCluster({ nodes: 3, brokers: 3 });
  browser = await openBrowser(executable);
});
test.after(async () => {
  if (executable === null) return;
  await browser.close();
  await cluster.stop();
});

async function onTopic(topic: string, body: (page: Page) => Promise<void>, expected = /^$/): Promise<void> {
  if ((await cluster.store().getTopic(topic)) === undefined) {
    await cluster.store().createTopic(topic, { partitions: 2, replicationFactor: 3 });
  }
  await withService(cluster, {}, ({ url }) =>
    withPage(browser, { url, expected }, async (page) => {
      await page.getByLabel('Topic', { exact: true }).fill(topic);
      await page.getByRole('heading', { name: `Partitions of ${topic}` }).waitFor();
      await body(page);
    }),
  );
}

const press = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();

inBrowser('writes a message with a key and headers, and shows it', async () => {
  await onTopic('orders', async (page) => {
    await page.getByText('There are no such messages.').waitFor();
    await page.getByLabel('Message key').fill('a');
    await page.getByLabel('To partition').fill('1');
    await page.getByLabel('Value', { exact: true }).fill('{"total":5}');
    await page.getByLabel('Headers, such as trace: 1').fill('trace: 7');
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

inBrowser('finds messages by offset, time, partition and key', async () => {
  const key = (number: number): string => (number % 2 === 0 ? 'even' : 'odd');
  await cluster.store().createTopic('numbers', { partitions: 1, replicationFactor: 1 });
  const messages = Array.from({ length: 70 }, (_, number) => ({ key: key(number), value: `number ${number}` }));
  await cluster.topic('numbers').send(messages);
  await onTopic('numbers', async (page) => {
    const shown = async (expected: readonly [first: string, rows: number]): Promise<void> => {
      const rows = page.locator('.message-list tbody tr');
      await eventually(async () => {
        const texts = await rows.allInnerTexts();
        return texts.length === expected[1] && texts[0]?.endsWith(expected[0]) === true;
      }, `${expected[1]} messages from ${expected[0]} on`);
    };
    await shown(['number 69', 50]);
    await page.getByLabel('Show', { exact: true }).selectOption('from an offset');
    await page.getByRole('spinbutton', { name: 'Offset' }).fill('65');
    await shown(['number 65', 5]);
    await page.getByLabel('Key', { exact: true }).fill('even');
    await shown(['number 66', 2]);
    await page.getByLabel('Show', { exact: true }).selectOption('from a time');
    await page.getByLabel('Time').fill('2020-01-01T00:00:00');
    await shown(['number 0', 35]);
  });
});

inBrowser('shows keys, headers and values that are no text as hex', async () => {
  const [key, value] = [Uint8Array.of(0xff, 0x3c, 0), Uint8Array.of(0xfe, 0x41)];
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
    const width = (): Promise<number[]> => page.evaluate<number[]>('[document.body.scrollWidth, innerWidth]');
    for (const [offset, value] of STRANGE.entries()) {
      await press(page, `Show offset ${offset} of partition 0`);
      const message = page.getByRole('region', { name: `Offset ${offset} of partition 0` });
      await message.getByText(`${Buffer.byteLength(value).toLocaleString('en-US')} bytes`).waitFor();
      for (const form of ['Text', 'JSON', 'Hex']) {
        await message.getByLabel(form, { exact: true }).check();
        const [scrolled, shown] = await width();
        assert.is(scrolled, shown, `message ${offset} as ${form}: nothing to scroll sideways`);
      }
    }
    await press(page, 'Show offset 4 of partition 0');
    const long = page.getByRole('region', { name: 'Offset 4 of partition 0' });
    await long.getByRole('button', { name: 'Show all' }).click();
    await eventually(async () => ((await long.locator('pre').textContent()) ?? '').length > 499_000, 'the whole value');
    assert.is(await page.title(), 'Conclave');
  });
});

inBrowser('writes many messages until it is stopped', async () => {
  await onTopic('busy', async (page) => {
    await page.getByRole('spinbutton', { name: 'Per second' }).fill('200');
    await press(page, 'Start');
    await page.getByText(/^\d+ messages written so far\.$/).waitFor();
    await press(page, 'Stop');
    const text = await page.getByText(/^\d+ messages written\.$/).innerText();
    await eventually(async () => (await cluster.topic('busy').messages()).length >= Number.parseInt(text, 10), 'all');
  });
});

inBrowser('shows who reads which partition of a group, also without a commit', async () => {
  await cluster.store().createTopic('read', { partitions: 2, replicationFactor: 1 });
  await cluster.topic('read').send(['a', 'b', 'c'].map((value) => ({ value, partition: 1 })));
  const { groups } = cluster.store();
  const { memberId, generation } = await groups.join({
    ...{ groupId: 'billing', memberId: '', protocolType: 'consumer', sessionTimeoutMs: 60_000 },
    rebalanceTimeoutMs: 60_000,
    protocols: [{ name: 'range', metadata: '{"topics":["read"]}' }],
  });
  const member = { groupId: 'billing', memberId, generation };
  await groups.sync(member);
  await groups.commitOffsets({ ...member, offsets: [{ topic: 'read', partition: 0, offset: 0 }] });
  await onTopic('read', async (page) => {
    await press(page, 'Lag of billing by partition');
    await page.getByRole('row', { name: `read 0 0 0 0 ${memberId}` }).waitFor();
    await page.getByRole('row', { name: `read 1 no commit 3 3 waiting ${memberId}` }).waitFor();
  });
});

test.run();
