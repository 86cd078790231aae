/** The scenarios in Node's own runner, and those that only it has. */
import assert from 'node:assert/strict';
import { after, afterEach, before, describe, mock, test } from 'node:test';
import { testCluster } from 'conclave/node-test';
import { defineScenarios, options } from './scenarios.cjs';

const cluster = await testCluster(options);

defineScenarios(cluster, {
  // This runner does not tell a hook the limit of its test, so the wait keeps its own default.
  test: (name, timeout, body) => test(name, { timeout: name === 'fails by a wait' ? Infinity : timeout }, body),
  describe,
  beforeAll: before,
  afterAll: after,
  afterEach,
  fakeTimers: () => mock.timers.enable(),
  realTimers: () => mock.timers.reset(),
});

test('a subtest has the messages of its parent, which then skips itself', async (context) => {
  await cluster.topic('orders').send('tea');
  await context.test('inside', async () => assert.equal((await cluster.topic('orders').messages()).length, 1));
  context.skip();
});

test('the cluster is emptied after that too', async () => {
  assert.deepEqual(await cluster.topic('orders').messages(), []);
});
