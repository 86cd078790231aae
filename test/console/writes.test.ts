/**
 * On brokers: the console's writes are harmless, and its counts and filters say what they count.
 * @long It starts a browser, and fetches a client of the schema registry.
 */
import { createRequire } from 'node:module';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import type { Cluster } from '../../src/index.ts';
import { startTestCluster } from '../support/clusters.ts';
import { installWithNpm } from '../support/project/downloads.ts';
import { browsing, follow, press } from '../support/service/browser.ts';
import { restartUnder } from './restarted-process.ts';

const test = suite('page: writes, counts and filters');

let cluster: Cluster;
const { inBrowser, onPage } = browsing(test, async () => {
  cluster = await startTestCluster({ nodes: 1, brokers: { count: 2, advice: true }, schemaRegistry: true });
  return cluster;
});

const expected = /status of 404/;

async function create(topic: string, partitions: number): Promise<void> {
  await cluster.store().createTopic(topic, { partitions, replicationFactor: 1 });
}

async function write(page: Page, fields: Record<string, string>): Promise<void> {
  const form = page.getByRole('form', { name: 'Write a message' });
  for (const [name, text] of Object.entries(fields)) await form.getByRole('textbox', { name, exact: true }).fill(text);
  await press(page, 'Write');
}

async function register(page: Page, subject: string, schema: object): Promise<void> {
  await page.evaluate(`location.hash = '#/schemas'`);
  await press(page, 'Register a schema');
  await page.getByLabel('Subject', { exact: true }).fill(subject);
  await page.getByLabel('Format').selectOption('AVRO');
  await page.getByLabel('Text of the schema').fill(JSON.stringify(schema));
  await press(page, 'Register');
  await page.getByRole('heading', { name: subject }).waitFor();
}

interface RegistryLibrary {
  SchemaRegistry: new (options: { host: string }) => { decode(bytes: Buffer): Promise<unknown> };
}

inBrowser('a real registry client decodes what the form has written', async () => {
  await create('pays', 1);
  await onPage({}, async (page) => {
    await register(page, 'pays-key', { type: 'string' });
    await register(page, 'pays-key', { type: 'string' });
    await page.getByText('No version was added').waitFor();
    await register(page, 'pays-value', { type: 'record', name: 'Pay', fields: [{ name: 'cents', type: 'int' }] });
    await page.evaluate(`location.hash = '#/topics/pays'`);
    await press(page, 'Write a message');
    await write(page, { 'Message key': '42', Value: '{"cents": 5,}' });
    await page.getByText('The value is not valid JSON').waitFor();
    await write(page, { Value: '{"cents": 5}' });
    await press(page, 'Show offset 0 of partition 0');
  });
  const folder = await installWithNpm('@kafkajs/confluent-schema-registry@4.1.0', 'kafkajs@2.2.4');
  const { SchemaRegistry } = createRequire(`${folder}/`)('@kafkajs/confluent-schema-registry') as RegistryLibrary;
  const registry = new SchemaRegistry({ host: must(cluster.schemaRegistryUrl, 'a registry') });
  const { key, value } = must((await cluster.topic('pays').messages<Uint8Array>({ as: 'bytes' }))[0], 'a message');
  const decoded = await Promise.all([registry.decode(Buffer.from(key ?? '')), registry.decode(Buffer.from(value))]);
  assert.is(JSON.stringify(decoded), '["42",{"cents":5}]');
});

inBrowser('what is shown can be found: decoded keys, hex and indented JSON', async () => {
  const topic = cluster.topic('pays');
  await topic.send([
    { key: Uint8Array.of(0, 255, 16), value: { a: [1, 2] } },
    { key: '10', value: 'plain' },
  ]);
  const searches = [
    ['key=42', 0],
    ['key=%2242%22', 0],
    ['contains=%7B+++%22cents%22:+5+%7D', 0],
    ['key=00+ff+10', 1],
    ['contains=ff+10', 1],
    ['contains=%22a%22:+[+++++1,', 1],
    ['key=10', 2],
  ] as const;
  await onPage({ hash: '#/topics/pays' }, async (page) => {
    await page.getByText('3 messages.').waitFor();
    for (const [search, offset] of searches) {
      const query = new URLSearchParams(search).toString();
      const responding = page.waitForResponse((response) => response.url().includes(query));
      await page.evaluate(`location.hash = '#/topics/pays?${query}'`);
      const found = (await (await responding).json()) as { offset: number }[];
      assert.equal(
        found.map((message) => message.offset),
        [offset],
        search,
      );
    }
  });
});

inBrowser('spreads messages without a key, follows a partitioner, and shows new messages first', async () => {
  await create('keys', 3);
  const topic = cluster.topic('keys');
  const [own] = await topic.send({ key: 'c', value: 'old' }, { partitioner: 'librdkafka' });
  await onPage({ hash: '#/topics/keys' }, async (page) => {
    await press(page, 'Write a message');
    const written = new Set<string>();
    for (const Value of ['1', '2', '3']) {
      await write(page, { Value });
      written.add((await page.getByText('Written to').innerText()).replace(/ at .*/, ''));
    }
    assert.is(written.size, 3);
    await page.getByLabel('No value').check();
    await write(page, { 'Message key': 'c' });
    await page.getByText(`This key also has a value in partition ${own?.partition}`).waitFor();
    await page.getByLabel('Partitioner').selectOption('librdkafka');
    await write(page, {});
    await page.getByText(`Written to partition ${own?.partition}`).waitFor();

    await topic.send({ value: 'newest', partition: own?.partition ?? 0 });
    await page.evaluate(`location.hash = '#/topics/keys?count=1'`);
    await page.waitForResponse(/offsets\?partial/);
    await page.getByText('The newest 1 message.').waitFor();
    await page.waitForResponse(/offsets\?partial/);
    await topic.send({ value: 'late', timestamp: 1, partition: ((own?.partition ?? 0) + 1) % 3 });
    await page.locator('tbody tr').first().getByText('late').waitFor();
  });
});

inBrowser('the old messages of a partition that gets its leader back do not count as new', async () => {
  await cluster.store().createTopic('back', { partitions: 2, replicationFactor: 1, assignment: [[1], [2]] });
  const topic = cluster.topic('back');
  await topic.send({ value: 'older', partition: 1, timestamp: 1_000 });
  await topic.send({ value: 'newer', partition: 0 });
  await cluster.broker(2).stop();
  await onPage({ hash: '#/topics/back' }, async (page) => {
    await page.waitForResponse(/offsets\?partial/);
    await cluster.broker(2).restart();
    await page.getByText('older').waitFor();
    for (let poll = 0; poll < 2; poll += 1) await page.waitForResponse(/offsets\?partial/);
    assert.match((await page.locator('tbody').innerText()).replace(/\s+/g, ' '), /newer.*older/);
  });
});

inBrowser('a list that is not followed is read again for a new run of the process', async () => {
  await onPage({ hash: '#/topics/back' }, async (page) => {
    await page.getByText('newer').waitFor();
    await page.getByLabel('Follow').uncheck();
    await cluster.topic('back').send('second run');
    await restartUnder(page);
    await page.getByText('second run').waitFor();
  });
});

inBrowser('neither a steady load nor a single message brings its deleted topic back', async () => {
  // With two partitions, the deletion can split a request, whose error then counts the written messages.
  await create('gone', 1);
  await onPage({ hash: '#/topics/gone', expected }, async (page) => {
    await press(page, 'Write a message');
    // The page must not learn of the deletion before its next write.
    await page.route(/browse\/topics/, () => undefined);
    await press(page, 'Start');
    await page.getByText(/[1-9]\d* messages written/).waitFor();
    await cluster.store().deleteTopic('gone');
    await page.getByRole('form', { name: 'Write many messages' }).getByText('TopicNotFound').waitFor();
    await write(page, { Value: 'one more' });
    const form = page.getByRole('form', { name: 'Write a message' });
    assert.match(await form.getByText(/TopicNotFound|Written to/).innerText(), 'TopicNotFound');
    assert.is(await cluster.store().getTopic('gone'), undefined);
  });
});

inBrowser('marks deleted lag, offers topics to a group without offsets, and searches in any case', async () => {
  const { groups } = cluster.store();
  await groups.commitOffsets({ groupId: 'Billing', offsets: [{ topic: 'pays', partition: 0, offset: 1 }] });
  await cluster.topic('pays').empty();
  await cluster.topic('pays').send('new');
  await create('short', 1);
  await groups.commitOffsets({ groupId: 'idle', offsets: [{ topic: 'short', partition: 0, offset: 0 }] });
  const joining = {
    groupId: 'idle',
    memberId: '',
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: '' }],
  };
  const { memberId } = await groups.join({ ...joining, sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 });
  await cluster.store().deleteTopic('short');
  await groups.leave({ groupId: 'idle', memberId });
  await onPage({ hash: '#/topics?find=PAY' }, async (page) => {
    await follow(page, 'pays');
    await page.locator('.facts').getByText('Offsets').waitFor();
    await page.evaluate(`location.hash = '#/groups?find=bILL'`);
    await page.getByRole('row', { name: /^Billing .* 3 2 deleted/ }).waitFor();
    await page.evaluate(`location.hash = '#/groups/idle'`);
    await press(page, 'Reset offsets');
    await page.getByLabel('Topic', { exact: true }).selectOption('pays');
    await page.getByText('1 of 1 offset will change').waitFor();
  });
});

inBrowser('a killed broker leaves the errors of its clients, and calls say what they did without it', async () => {
  const config = { extra: { 'max.message.bytes': '200' } };
  await cluster.store().createTopic('small', { partitions: 2, replicationFactor: 1, assignment: [[1], [2]], config });
  await cluster.topic('small').send(['a', 'b']);
  const kafka = new Kafka({
    clientId: 'shop',
    brokers: cluster.bootstrapServers,
    logLevel: logLevel.NOTHING,
    retry: { retries: 0 },
  });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  await producer.send({ topic: 'small', messages: [{ value: 'a'.repeat(300), partition: 1 }] }).catch(() => undefined);
  await cluster.broker(2).pause();
  const whilePaused = (await cluster.clients()).flatMap(({ errors }) => errors.map(({ error }) => error));
  assert.ok(whilePaused.includes('MESSAGE_TOO_LARGE'), 'the records of a paused broker');
  await cluster.broker(2).kill();
  await producer.disconnect();

  const emptied = await cluster.topic('small').empty({ timeoutMs: 1_000 }).then(String, String);
  assert.match(emptied, 'Emptied 1 of 2 partitions, all but 1.');
  const preview = cluster.resetOffsets('new', {
    to: 'earliest',
    topics: ['small'],
    validateOnly: true,
    timeoutMs: 100,
  });
  assert.is(await preview.then(String, (error: unknown) => (error as { code: string }).code), 'Timeout');

  await cluster.broker(2).restart();
  await onPage({ hash: '#/clients?find=SHOP' }, async (page) => {
    await page.getByRole('row', { name: /shop MESSAGE_TOO_LARGE .*broker 2 1$/ }).waitFor();
    await page.getByRole('row', { name: /shop connection closed The broker stopped. broker 2/ }).waitFor();
    await page.getByText('No matching client has one.', { exact: true }).waitFor();
  });
  await cluster.reset();
  assert.equal(await cluster.clients(), []);
});

test.run();
