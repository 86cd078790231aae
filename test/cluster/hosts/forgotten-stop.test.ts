/** A test process whose cluster is never stopped: it ends after `unref()`, but not before its calls have settled. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';

const index = new URL('../../../src/index.ts', import.meta.url).href;
/** Runs the file as `node --test` does. */
const program = `
  import { test } from 'node:test';
  import { startCluster } from '${index}';
  test('nobody stops the cluster', async () => {
    const cluster = await startCluster({ nodes: 3, brokers: 1, schemaRegistry: true });
    cluster.unref();
    const store = cluster.store();
    await store.createTopic('orders', { partitions: 2, replicationFactor: 1 });
    await cluster.broker(1).kill();
    await cluster.broker(1).restart();
    await cluster.node(1).kill();
    await cluster.node(1).restart();
    console.log((await store.listTopics()).map(({ name }) => name).sort().join());
    await cluster.chaos({ faults: ['delay'] });
  });
`;

const test = suite('a forgotten stop');

test('after unref() the process ends with its tests, even during a chaos, and waits for open calls', async () => {
  const words = ['--input-type=module', '--eval', program];
  const { stdout } = await promisify(execFile)(process.execPath, words, { timeout: 60_000 });
  assert.match(stdout, /^_schemas,orders$/m);
  assert.match(stdout, /pass 1$/m);
});

test.run();
