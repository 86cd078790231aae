/**
 * The page in a real browser, on brokers with passwords and authorization: faults, traffic, settings and ACLs.
 * @long It starts a browser, and waits until the page is drawn.
 */
import kafkajs, { Kafka, logLevel, Partitioners } from 'kafkajs';
import type { Locator, Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/index.ts';
import { startTestCluster } from '../support/clusters.ts';
import { assertNoSidewaysScroll, browsing, follow, press } from '../support/service/browser.ts';
import { isInFull } from '../support/in-full.ts';

const test = suite('page: faults, settings and ACLs');

const PASSWORD = 'never-shown';
let cluster: Cluster;
const { inBrowser, onPage } = browsing(test, async () => {
  const security = { sasl: { users: { admin: PASSWORD } }, authorization: { superUsers: ['admin'] } };
  const brokers = { count: 2, ...security, config: { 'log.retention.hours': 2, 'num.io.threads': 5 } };
  cluster = await startTestCluster({ nodes: 1, brokers, brokerSessionTimeoutMs: 600_000 });
  return cluster;
});
const hash = '#/cluster';

function admin(): Kafka {
  const sasl = { mechanism: 'plain', username: 'admin', password: PASSWORD } as const;
  return new Kafka({ brokers: cluster.bootstrapServers, sasl, logLevel: logLevel.NOTHING, retry: { retries: 0 } });
}

const named = (page: Page, text: string): Locator =>
  page.getByRole('list', { name: 'Faults in force' }).getByText(text, { exact: true });
const row = (page: Page, name: string): Locator => page.getByRole('row', { name, exact: true });

inBrowser('the first form refuses writes; every view says so until the fault is ended', async () => {
  await cluster.topic('orders').send('first');
  const producer = admin().producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const write = (): Promise<unknown> => producer.send({ topic: 'orders', messages: [{ value: 'a' }] });
  await onPage({ hash }, async (page) => {
    await press(page, 'Disturb requests');
    await press(page, 'Start');
    const text = 'Produce requests get the error NOT_ENOUGH_REPLICAS';
    await named(page, text).waitFor();
    assert.match(await write().then(String, String), /fewer in-sync replicas/);
    for (const view of ['Overview', 'Topics', 'Groups', 'Schemas', 'Clients']) {
      await follow(page, view);
      await page.getByRole('heading', { name: view, level: 1 }).waitFor({ state: 'attached' });
      assert.ok(await named(page, text).isVisible(), view);
      assert.not.match(await page.locator('header').innerText(), /healthy/, view);
    }
    await follow(page, '1 fault');
    await page.getByRole('table', { name: 'faults' }).getByRole('cell', { name: '1', exact: true }).waitFor();
    await press(page, `End: ${text}`);
    await page.getByText('✓ healthy').waitFor();
    await producer.send({ topic: 'orders', messages: Array.from({ length: 500 }, () => ({ value: 'b' })) });
    await page.getByRole('img', { name: /^Messages\/s, now: in [1-9]/ }).waitFor();
    const headings = await page.getByRole('heading', { level: 2 }).allInnerTexts();
    assert.equal(headings.slice(0, 6), ['Brokers', 'Traffic', 'Links between brokers', 'Faults', 'Partitions', 'Raft']);
  }).finally(() => producer.disconnect());
});

/** Fills the open dialog, and submits it. */
async function start(page: Page, effect: string, fields: Record<string, string>): Promise<void> {
  await page.getByLabel('Effect', { exact: true }).selectOption(effect);
  for (const [name, text] of Object.entries(fields)) await page.getByLabel(name, { exact: true }).fill(text);
  await press(page, 'Start');
}

if (isInFull)
  inBrowser('starts each kind of fault, shows why one is refused, and keeps names as text', async () => {
    await onPage({ hash, viewport: { width: 360, height: 740 }, expected: /status of 400/ }, async (page) => {
      await press(page, 'Disturb requests');
      await start(page, 'error', { Error: 'NOT_ENOUGH_REPLICA' });
      await page.getByRole('alert').filter({ hasText: 'NOT_ENOUGH_REPLICAS' }).waitFor();
      await page.getByLabel('Broker', { exact: true }).selectOption('2');
      await page.getByLabel('When').selectOption('true');
      await start(page, 'disconnect', { 'Client id': '<b>\u202e', 'Transactional id': 't', 'Number of requests': '2' });
      const whose = 'of client "<b>\\u{202e}" to broker 2 for transactional id "t"';
      await named(page, `Produce requests ${whose} take effect, then lose their connection (2 left)`).waitFor();
      await press(page, 'Disturb requests');
      const slow = { 'Delay, ms': '20', 'Time from the first hit, ms': '900', 'From offset': '3' };
      await start(page, 'delay', { ...slow, APIs: 'OffsetCommit, TxnOffsetCommit', Group: 'g' });
      await press(page, 'Disturb requests');
      await start(page, 'endFetchAt', { 'End before offset': '7', Topic: 'orders', Partition: '0' });
      await named(page, 'Fetch requests for topic "orders" in partition 0 end before offset 7').waitFor();
      const api = ['OffsetCommit', 'TxnOffsetCommit'];
      const delay = { api, group: 'g', offset: 3, delayMs: 20, durationMs: 900, count: Infinity };
      assert.equal(cluster.disturbances()[1]?.fault, delay);
      await assertNoSidewaysScroll(page, 'the faults');
    });
  });

if (isInFull)
  inBrowser('cuts, slows and heals a link between brokers, and names a paused broker', async () => {
    await onPage({ hash }, async (page) => {
      const link = 'the link between brokers 1 and 2';
      await press(page, `Slow ${link}`);
      await press(page, 'Slow');
      await named(page, `${link} is slowed by 500 ms`).waitFor();
      await press(page, `Cut ${link}`);
      await named(page, `${link} is cut`).waitFor();
      assert.ok(cluster.brokerLink(1, 2).status().isCut);
      await press(page, `Heal ${link}`);
      await press(page, 'Pause broker 2');
      await named(page, 'broker 2 is paused').waitFor();
      await press(page, 'Resume: broker 2 is paused');
      await page.getByText('✓ healthy').waitFor();
    });
  });

if (isInFull)
  inBrowser('read-only with a token: it names the first faults, lists all, and offers no change', async () => {
    for (const error of [1, 2, 3, 4, 5]) await cluster.disturbRequests({ api: 'EndTxn', error });
    await onPage({ hash, service: { readOnly: true, token: 'key' }, expected: /status of 401/ }, async (page) => {
      await page.getByLabel('Token').fill('key');
      await press(page, 'Connect');
      await page.getByText('and 1 more').waitFor();
      await row(page, 'EndTxn requests get the error 5 (1 left) 0').waitFor();
      await row(page, '1 ↔ 2 no fault').waitFor();
      assert.is(await page.getByRole('button', { name: /^(Disturb|End|Slow|Cut|Heal)/ }).count(), 0);
    });
    for (const fault of cluster.disturbances()) fault.end();
  });

inBrowser('shows the ACLs, and the settings of each broker with their sources but no secret', async () => {
  const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } = kafkajs;
  const client = admin().admin();
  const acl = {
    resourceType: AclResourceTypes.TRANSACTIONAL_ID,
    resourceName: '<i>pay',
    host: '127.0.0.1',
    resourcePatternType: ResourcePatternTypes.PREFIXED,
    principal: 'User:bob',
    operation: AclOperationTypes.DESCRIBE,
    permissionType: AclPermissionTypes.DENY,
  };
  await client.createAcls({ acl: [acl] }).finally(() => client.disconnect());
  await cluster.broker(2).kill();
  await onPage({ hash, viewport: { width: 360, height: 740 } }, async (page) => {
    await follow(page, 'ACLs');
    await row(page, 'TRANSACTIONAL_ID <i>pay prefix User:bob from 127.0.0.1 DENY DESCRIBE').waitFor();
    await page.getByText('User:admin').waitFor();
    await assertNoSidewaysScroll(page, 'the ACLs');
    await follow(page, 'Settings');
    const setting = (text: RegExp): Locator => page.getByRole('row').filter({ hasText: text });
    await setting(/^log.retention.hours2\s*set at the start$/).waitFor();
    await setting(/^num.io.threads5 has no effect here/).waitFor();
    await setting(/^transaction.max.timeout.ms900000 15 minutesKafka's default$/).waitFor();
    await page.getByLabel('Broker', { exact: true }).selectOption('2');
    await setting(/^node.id2/).waitFor();
    assert.not.match(await page.locator('body').innerText(), PASSWORD);
    await assertNoSidewaysScroll(page, 'the settings');
  });
});

test.run();
