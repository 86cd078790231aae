/** The table's scenarios in Node's own runner. */
import { after, afterEach, before, beforeEach, describe, test } from 'node:test';
import { testCluster } from 'conclave/node-test';
import { defineConcurrentGroups, defineScenarios } from './scenarios.cjs';

const atOnce = (define) => describe('at once', { concurrency: true }, define);
const common = defineScenarios({
  testCluster,
  // A suite waits for the promise that its function returns.
  test: (name, body) => void test(name, body),
  describe: (name, define) => void describe(name, define),
  beforeAll: before,
  afterAll: after,
  beforeEach,
  afterEach,
  slowTest: (name, timeout, body) => test(name, { timeout }, body),
  concurrently: (tests) => atOnce(() => Object.entries(tests).forEach(([name, body]) => test(name, body))),
});
const { cluster, scenario, verbs } = common;

defineConcurrentGroups(common, (...groups) => {
  atOnce(() => groups.forEach((define) => describe('in turn', { concurrency: 1 }, define)));
});

scenario('clean-up-of-test', ({ leave, look, lookAndLeave }) => {
  test('leaves', (context) => {
    context.after(() => lookAndLeave('clean-up', 'late'));
    return leave('own');
  });
  test('next', () => look('next'));
});

scenario('skip', ({ leave, look, lookAndLeave }) => {
  test('leaves', (context) => leave('left').then(() => context.skip()));
  test('next', (context) => lookAndLeave('next', 'left').then(() => context.skip()));
  describe('later', () => void test('later', () => look('later')));
});

scenario('subtests', ({ leave, look }) => {
  test('around', async (context) => {
    await leave('own');
    await context.test('inside', () => look('inside'));
    await look('around');
  });
  test('next', () => look('next'));
});

const { leave, look } = verbs('awaited-tests');
await test('leaves', () => leave('left'));
before(() => leave('prepared'));
for (const step of ['first', 'next']) await test(step, () => look(step));

// The scenario work-between-tests: these calls go on until the cluster has ended.
let refusal = null;
while (refusal === null)
  refusal = await cluster.listTopics().then(
    () => null,
    (error) => (error.message.includes('stopped when its tests ended') ? error : null),
  );
process.stderr.write(`${refusal.message}\n`);
