/** Uses the launcher in a process whose network and clock were replaced before the import. The last test must fail. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import http from 'node:http';
import { createRequire } from 'node:module';
import net from 'node:net';
import { mock, test } from 'node:test';
import { promisify } from 'node:util';

function refuse() {
  throw new Error('a mock has caught the launcher');
}
Object.assign(http, { request: refuse, get: refuse, ClientRequest: refuse });
Object.assign(globalThis, { fetch: refuse });
net.Socket.prototype.connect = refuse;
mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'setImmediate', 'Date'] });

// As Sinon's fakes do.
const { nextTick } = process;
const heldTicks = [];
const clock = { _nextTick: nextTick, methods: ['nextTick'] };
const fakeTick = Object.assign((...given) => heldTicks.push(given), { clock });
process.nextTick = fakeTick;
performance.now = () => 0;

// Bundles are read with `openSync` if their compiled code is kept, and are then not in `require.cache`.
const opened = mock.method(fs, 'openSync').mock;

const { testCluster } = await import('conclave/node-test');
const cluster = testCluster({ brokers: 1, topics: ['orders'], schemaRegistry: true });
const isBorrowed = 'CONCLAVE_TEST_CLUSTER' in process.env;
const hasHttpCode = () =>
  [...opened.calls.map((call) => String(call.arguments[0])), ...Object.keys(createRequire(import.meta.url).cache)].some(
    (path) => path.endsWith('http-app.cjs'),
  );

test('helpers work, and waits end', async () => {
  assert.equal(process.nextTick, fakeTick);
  process.nextTick = nextTick;
  for (const given of heldTicks) nextTick(...given);
  await cluster.registerSchema('orders-value', '"string"');
  await cluster.topic('orders').send('tea');
  await cluster.waitForIdle();
  const [{ value }] = await cluster.topic('orders').messages();
  assert.equal(value, 'tea');
  await assert.rejects(cluster.topic('orders').messages({ atLeast: 2, timeoutMs: 50 }), { code: 'Timeout' });
  const abort = new AbortController();
  const waiting = cluster.topic('orders').messages({ atLeast: 2, timeoutMs: 600_000, signal: abort.signal });
  await cluster.listTopics();
  abort.abort();
  await assert.rejects(waiting, { code: 'Aborted' });
  if (isBorrowed) await assert.rejects(cluster.disturbRequests({ when: () => true }), /when cannot be sent/);
});

test('the code for HTTP is loaded when a child process uses CONCLAVE_URL', async () => {
  assert.equal(hasHttpCode(), false);
  const script = "fetch(process.env.CONCLAVE_URL + '/v1/topics/orders').then((got) => console.log(got.status))";
  assert.match((await promisify(execFile)(process.execPath, ['-e', script])).stdout, /200/);
  assert.equal(hasHttpCode(), !isBorrowed);
});

test('fails without a cluster', async () => {
  if (!isBorrowed) await cluster.inProcess.stop();
  throw new Error('the error of the test');
});
