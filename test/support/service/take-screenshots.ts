/**
 * Takes the pictures in `src/console/screenshots`, of a real cluster with clients: `node
 * test/support/service/take-screenshots.ts`. With a folder as its argument, it fills that instead with pictures to
 * look through: each view, light and dark, wide and narrow, of an empty cluster, a busy one, and one with 5,000 topics.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Kafka, logLevel, Partitioners, type Consumer } from 'kafkajs';
import type { Browser, Page } from 'playwright-core';
import { packageVersion } from '../../../src/base/versions/package-version.ts';
import { must } from '../../../src/base/errors/assert.ts';
import { startCluster, type Cluster, type DrillReport } from '../../../src/index.ts';
import bank from '../machines/bank-machine.ts';
import { findChromium, openBrowser, press, withPage } from './browser.ts';
import { runCommand } from '../cli/command.ts';
import { withCluster } from '../clusters.ts';
import { repositoryRoot } from '../project/repository.ts';
import { withService, type Subject } from './service.ts';

const MANUAL = fileURLToPath(new URL('src/console/screenshots/', repositoryRoot));
/** Time for the answers that a view waits for. */
const SETTLE_MS = 1_500;
const WIDE = { width: 1440, height: 900 };
const NARROW = { width: 360, height: 740 };

const TOPICS = [
  ['carts.events', 6, 1_840],
  ['customers.profiles', 3, 212],
  ['inventory.levels', 3, 96],
  ['orders.placed', 3, 0],
  ['orders.placed.dead-letters', 1, 3],
  ['payments.authorized', 3, 655],
  ['web.clickstream', 12, 12_408],
] as const;

const ORDER_FIELDS = [
  { name: 'id', type: 'long' },
  { name: 'customer', type: 'string' },
  { name: 'total', type: 'double' },
  { name: 'currency', type: 'string', default: 'EUR' },
];

/** The name of a picture, its route, and the buttons to press first. */
type Shot = readonly [name: string, route: string, ...buttons: string[]];

const LISTS: Shot[] = [
  ['overview', ''],
  ['topics', 'topics'],
];
const EMPTY: Shot[] = [...LISTS, ...['groups', 'schemas', 'clients', 'cluster'].map((view): Shot => [view, view])];
const BUSY: Shot[] = [
  ...EMPTY,
  ['create', 'topics', 'Create a topic'],
  ['messages', 'topics/orders.placed?from=offset&count=12&open=0-1', 'Write a message'],
  ['partitions', 'topics/orders.placed/partitions'],
  ['settings', 'topics/orders.placed/settings'],
  ['delete', 'topics/carts.events', 'Delete topic carts.events'],
  ['group', 'groups/billing'],
  ['reset', 'groups/analytics', 'Reset offsets'],
  ['subject', 'schemas/orders.placed-value'],
  ['broker-settings', 'cluster/settings'],
  ['acls', 'cluster/acls'],
  ['disturb', 'cluster', 'Disturb requests'],
];

async function fill(cluster: Cluster): Promise<void> {
  for (const [name, partitions, count] of TOPICS) {
    await cluster.store().createTopic(name, { partitions, replicationFactor: 3, config: { retentionMs: 86_400_000 } });
    const messages = Array.from({ length: count }, (_, id) => ({
      key: `user-${id % 97}`,
      value: { id, step: 'view' },
    }));
    await cluster.topic(name).send(messages);
  }
  for (const fields of [ORDER_FIELDS.slice(0, -1), ORDER_FIELDS]) {
    await fetch(`${cluster.schemaRegistryUrl}/subjects/orders.placed-value/versions`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ schema: JSON.stringify({ type: 'record', name: 'Order', fields }) }),
    });
  }
  const orders = Array.from({ length: 340 }, (_, id) => ({
    key: `order-${1_000 + id}`,
    value: { id: 1_000 + id, customer: `user-${(id * 31) % 97}`, total: ((id * 733) % 9_000) / 20, currency: 'EUR' },
    headers: { source: 'checkout' },
  }));
  await cluster.topic('orders.placed').send(orders, { subject: 'orders.placed-value' });
  await cluster.resetOffsets('analytics', { topics: ['web.clickstream'], to: 100 });
  await cluster.resetOffsets('search-indexer', { topics: ['customers.profiles'], to: 'latest' });
}

/** Consumers that join one after the other, and a producer with a bad habit and an error. Returns their end. */
async function connectClients(cluster: Cluster): Promise<() => Promise<unknown>> {
  const kafka = (clientId: string): Kafka =>
    new Kafka({ clientId, brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
  const producer = kafka('web-shop').producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  await producer.send({ topic: 'carts.events', acks: 1, messages: [{ value: '{"step":"add"}' }] });
  await producer.send({ topic: 'carts.events', messages: [{ value: 'x'.repeat(2 ** 21) }] }).catch(() => undefined);
  const consumers: Consumer[] = [];
  for (const clientId of ['billing-1', 'billing-2']) {
    const consumer = kafka(clientId).consumer({ groupId: 'billing', maxWaitTimeInMs: 500, heartbeatInterval: 500 });
    await consumer.subscribe({ topics: ['orders.placed'], fromBeginning: true });
    await consumer.run({ eachMessage: () => Promise.resolve() });
    consumers.push(consumer);
  }
  return () => Promise.all([producer, ...consumers].map((client) => client.disconnect()));
}

async function show(page: Page, url: string, [, route, ...buttons]: Shot): Promise<void> {
  await page.goto('about:blank');
  await page.goto(`${url}/#/${route}`);
  for (const name of buttons) await press(page, name);
  await page.getByRole('heading', { level: 1 }).waitFor({ state: 'attached' });
  await delay(SETTLE_MS);
}

async function inBothColours(page: Page, pathOf: (colours: string) => string, fullPage: boolean): Promise<void> {
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: pathOf(colorScheme), fullPage });
  }
}

async function takeAll(page: Page, url: string, prefix: string, shots: readonly Shot[]): Promise<void> {
  for (const shot of shots) {
    await show(page, url, shot);
    for (const [width, viewport] of Object.entries({ wide: WIDE, narrow: NARROW })) {
      await page.setViewportSize(viewport);
      const hasDialog = await page.locator('dialog').isVisible();
      await inBothColours(page, (colours) => `${prefix}-${shot[0]}-${width}-${colours}.png`, !hasDialog);
    }
  }
}

async function takeForManual(page: Page, url: string): Promise<void> {
  await page.setViewportSize({ width: 1280, height: 860 });
  await show(page, url, ['overview', '']);
  await inBothColours(page, (colours) => join(MANUAL, `${colours}.png`), false);
}

/** The pictures of what `up --brokers 0` and `up --state-machine` open. */
async function takeWithoutBrokers(browser: Browser): Promise<void> {
  const take = (served: Subject, name: string): Promise<void> =>
    withService(served, { version: packageVersion() }, ({ url }) =>
      withPage(browser, { url, viewport: { width: 1280, height: 800 } }, async (page) => {
        await delay(2 * SETTLE_MS);
        await inBothColours(page, (colours) => join(MANUAL, `${name}-${colours}.png`), false);
      }),
    );
  await withCluster('nodes', { nodes: 3 }, (nodes) => take(nodes, 'nodes'));
  await withCluster(
    'bank',
    { stateMachine: new URL('../machines/bank-machine.ts', import.meta.url) },
    async (runner) => {
      const client = runner.client(bank);
      for (const [at, account] of ['ann', 'bob', 'eve'].entries()) await client.deposit(account, 5 * (at + 1));
      await client.withdraw('bob', 3);
      await client.note({ account: 'bob', tags: new Set(['new', 'verified']) });
      await take({ name: 'bank', definition: bank, runner }, 'machine');
    },
  );
}

/** The picture for the README. */
async function takeElection(browser: Browser): Promise<void> {
  await withCluster('election', { nodes: 3 }, (nodes) =>
    withService(nodes, { version: packageVersion() }, ({ url }) =>
      withPage(browser, { url, viewport: { width: 860, height: 900 } }, async (page) => {
        await delay(2 * SETTLE_MS);
        await nodes.store().registerBroker({ id: 1, addr: 'broker-1:9092' });
        await (await nodes.waitForLeader()).kill();
        await delay(2 * SETTLE_MS);
        const panel = must(await page.locator('.panel-raft-messages').boundingBox(), 'a diagram');
        await page.screenshot({ path: join(MANUAL, 'election.png'), fullPage: true, clip: { ...panel, height: 385 } });
      }),
    ),
  );
}

async function takeWithFaults(cluster: Cluster, page: Page, url: string, folder: string): Promise<void> {
  await cluster.link(1, 2).setFaults({ delayMs: 20, dropRate: 0.05 });
  await cluster.broker(3).kill();
  await cluster.brokerLink(1, 2).delay(200);
  await cluster.disturbRequests({ api: 'Produce', topic: 'orders.placed', error: 'NOT_ENOUGH_REPLICAS', count: 5 });
  await takeAll(page, url, join(folder, 'faults'), [...LISTS, ['cluster', 'cluster']]);
  await cluster.reset();
  const create = (_: unknown, id: number): Promise<unknown> =>
    cluster.store().createTopic(`tenant-${id}.events`, { partitions: 1, replicationFactor: 1 }, { timeoutMs: 120_000 });
  await Promise.all(Array.from({ length: 5_000 }, create));
  await takeAll(page, url, join(folder, '5000'), [...LISTS, ['search', 'topics?find=123'], ['cluster', 'cluster']]);
}

/** The picture for `src/docs/guides/drills-in-ci.md`, of a real drill. */
async function takeTrace(browser: Browser): Promise<void> {
  const reports = mkdtempSync(join(tmpdir(), 'conclave-trace-'));
  const flags = ['--only', 'ack-lost:orders', '--report', reports, '-o', 'json'];
  process.chdir(fileURLToPath(new URL('test/drill/services/', repositoryRoot)));
  const { stdout } = await runCommand(['drill', ...flags, '--', 'node', 'orders.js', 'not-idempotent']);
  const file = must((JSON.parse(stdout) as DrillReport).results[0]?.traceFile, 'a trace');
  await withPage(browser, { url: pathToFileURL(reports).href, hash: basename(file) }, async (page) => {
    await page.setViewportSize({ width: 1280, height: 1020 });
    await page.getByRole('listbox').waitFor();
    await page.screenshot({ path: join(MANUAL, 'trace.png') });
  });
  rmSync(reports, { recursive: true });
}

const [folder] = process.argv.slice(2);
const browser = await openBrowser(must(findChromium(), 'chromium on PATH'));
const brokers = { count: 3, racks: ['rack-1', 'rack-2', 'rack-3'], advice: true };
const cluster = await startCluster({ nodes: 3, brokers, schemaRegistry: true });
await withService(cluster, { version: packageVersion(), deadlineMs: 900_000 }, ({ url }) =>
  withPage(browser, { url, expected: /./ }, async (page) => {
    if (folder !== undefined) await takeAll(page, url, join(folder, 'empty'), EMPTY);
    await fill(cluster);
    const disconnect = await connectClients(cluster);
    await (folder === undefined ? takeForManual(page, url) : takeAll(page, url, join(folder, 'busy'), BUSY));
    await disconnect();
    if (folder !== undefined) await takeWithFaults(cluster, page, url, folder);
  }),
);
await cluster.stop();
if (folder === undefined) await takeWithoutBrokers(browser);
if (folder === undefined) await takeElection(browser);
if (folder === undefined) await takeTrace(browser);
await browser.close();
