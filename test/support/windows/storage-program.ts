/**
 * Runs in Node for Windows, and plays the scene that its argument names in the current folder. It throws if that fails.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import { Worker } from 'node:worker_threads';
import { must } from '../../../src/base/errors/assert.ts';
import { createNodeDisk } from '../../../src/consensus/storage/node-disk.ts';
import { startCluster, type Cluster } from '../../../src/index.ts';
import { eventually } from '../deadline.ts';

const dataDir = 'my data\\a\\b';
/** libuv's flag that shares a file with nobody. */
const EXCLUSIVE = 0x1000_0000;
const SCANNER = `const { parentPort, workerData } = require('node:worker_threads');
const fs = require('node:fs');
const file = fs.openSync(workerData, ${EXCLUSIVE});
parentPort.postMessage('open');
setTimeout(() => fs.closeSync(file), 200);`;

async function withCluster(body: (cluster: Cluster) => Promise<unknown>): Promise<void> {
  const cluster = await startCluster({ nodes: 1, brokers: 1, dataDir });
  try {
    await body(cluster);
  } finally {
    await cluster.stop();
  }
}

async function valuesOf(cluster: Cluster, topic: string): Promise<unknown[]> {
  return (await cluster.topic(topic).messages()).map(({ value }) => value);
}

async function oddNames(): Promise<void> {
  const names = ['orders', 'Orders', 'con', 'aux.events', 'nul.x', 'end.', 'x'.repeat(200)];
  await withCluster(async (cluster) => {
    for (const name of names) await cluster.topic(name).send(name);
    await assert.rejects(startCluster({ dataDir }), { message: new RegExp(`in use by process ${process.pid}\\.$`) });
  });
  await withCluster(async (cluster) => {
    for (const name of names) assert.deepEqual(await valuesOf(cluster, name), [name]);
    await cluster.reset();
    const logs = (): string[] => fs.readdirSync(`${dataDir}/broker-1`).filter((name) => !name.startsWith('logs.'));
    await eventually(() => logs().length === 0, 'the logs are deleted');
  });
}

async function compaction(): Promise<void> {
  const config = { segmentBytes: 16_384, extra: { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' } };
  const prices = ['1', '2', '3', '4'].map((digit) => digit.repeat(10_000));
  await withCluster(async (cluster) => {
    await cluster.store().createTopic('prices', { partitions: 1, replicationFactor: 1, config });
    for (const value of prices) await cluster.topic('prices').send({ key: 'tea', value });
    await eventually(
      async () => !(await valuesOf(cluster, 'prices')).includes(prices[0]),
      'the first price is gone',
      60_000,
    );
  });
  await withCluster(async (cluster) => assert.equal((await valuesOf(cluster, 'prices')).at(-1), prices.at(-1)));
}

/** The log gets the name that it would have if it belonged to a deleted topic with almost the same id. */
async function namesake(): Promise<void> {
  await withCluster((cluster) => cluster.topic('orders').send('old'));
  const folder = `${dataDir}/broker-1`;
  const name = must(
    fs.readdirSync(folder).find((each) => each.startsWith('orders-0.')),
    'the log',
  );
  fs.renameSync(`${folder}/${name}`, `${folder}/moved`);
  fs.renameSync(`${folder}/moved`, `${folder}/${name.toLowerCase()}`);
  await withCluster(async (cluster) => {
    await cluster.topic('orders').send('new');
    assert.deepEqual(await valuesOf(cluster, 'orders'), ['new']);
  });
}

async function lostSegment(): Promise<void> {
  await withCluster((cluster) => cluster.topic('orders').send('tea'));
  const files = fs.readdirSync(dataDir, { recursive: true, encoding: 'utf8' });
  fs.truncateSync(
    `${dataDir}/${must(
      files.find((path) => /orders-0.*\.log$/.test(path)),
      'the segment',
    )}`,
  );
  await withCluster(async (cluster) => {
    const isReported = async (): Promise<boolean> => /damaged|lost/.test(JSON.stringify(await cluster.status()));
    await eventually(isReported, 'the loss is reported', 30_000);
  });
}

async function scanner(): Promise<void> {
  const disk = createNodeDisk();
  const scan = async (path: string): Promise<void> => {
    fs.writeFileSync(path, path);
    await once(new Worker(SCANNER, { eval: true, workerData: path }), 'message');
  };
  disk.makeFolder('logs');
  await scan('logs/opened');
  disk.open('logs/opened', 'write').close();
  await scan('logs/replaced');
  disk.rename('logs/opened', 'logs/replaced');
  assert.equal(fs.readFileSync('logs/replaced', 'utf8'), 'logs/opened');
  await scan('logs/removed');
  disk.remove('logs');
  assert.equal(fs.existsSync('logs'), false);
}

const scenarios = { oddNames, compaction, namesake, lostSegment, scanner };
export type Scenario = keyof typeof scenarios;
await scenarios[process.argv[2] as Scenario]();
