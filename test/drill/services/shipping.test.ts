/**
 * The fixed shipping service, when its first batches are refused. The fault `outage` causes that only rarely.
 * @proof It runs a real client.
 * @quick
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { startCluster } from '../../../src/index.ts';
import { SERVICES } from './services.ts';

const test = suite('the shipping service');

const shipping = must(
  SERVICES.find(({ name }) => name === 'shipping'),
  'the shipping service',
);

test('loses no message if its first batches are refused', async () => {
  const command = await shipping
    .find(shipping.name)
    .catch((error: unknown) => console.log(`skipped: shipping: ${String(error)}`));
  if (!command) return;
  const cluster = await startCluster({ nodes: 1, brokers: { count: 3, strict: true } });
  try {
    await cluster.disturbRequests({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', count: 2, delayMs: 100 });
    const env = { ...process.env, KAFKA_BOOTSTRAP_SERVERS: cluster.bootstrapServers.join() };
    // The service's own test reads the topic, and fails if a message is missing.
    const failure = await promisify(execFile)(must(command[0], 'a program'), command.slice(1), { env }).then(
      () => null,
      String,
    );
    assert.is(failure, null);
  } finally {
    await cluster.stop();
  }
});

test.run();
