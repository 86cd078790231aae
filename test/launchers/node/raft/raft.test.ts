/**
 * `testCluster()` without brokers. The recipes install Jest, so its scenarios run there.
 * @long Each runner is a process, and each test starts a cluster.
 */
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Fixture } from '../../../../src/launchers/node/fixture.ts';
import type { StartingMachineCluster } from '../../../../src/launchers/node/clusters/machine-cluster.ts';
import { inRepository } from '../../programs.ts';
import { checkRaftScenarios } from '../expected-output.ts';

const test = suite('testCluster() without brokers');
const FOLDER = 'test/launchers/node/raft';
const stateMachine = pathToFileURL(inRepository(`${FOLDER}/sum.cjs`));

test('uvu', () => checkRaftScenarios([`${FOLDER}/in-uvu.js`], /Total: +7\n +Passed: +4\n/));

test('node:test', () =>
  checkRaftScenarios(['--test-reporter=spec', `${FOLDER}/in-node-test.js`], /pass 4\n. fail 3\n/));

test('Vitest', () =>
  checkRaftScenarios(
    ['node_modules/vitest/vitest.mjs', 'run', `--config=${FOLDER}/vitest.config.js`],
    /Tests +3 failed \| 4 passed/,
  ));

test('with keep, the tests share one machine', async () => {
  const fixture = new Fixture<StartingMachineCluster>(
    { stateMachine, nodes: 1, betweenTests: 'keep' },
    () => undefined,
  );
  assert.throws(() => fixture.cluster.node(1), /has not started yet/);
  try {
    await fixture.cluster.propose(Uint8Array.of(2));
    await fixture.beginTest({}, 'a test', null, Infinity);
    assert.is(await fixture.cluster.query(new Uint8Array()), 2);
  } finally {
    await fixture.stop();
  }
});

test('options that do not fit a state machine are refused', async () => {
  const refusal = (options: object): Promise<string> =>
    new Fixture({ stateMachine, ...options }, () => undefined).start().then(() => 'it started', String);
  assert.match(await refusal({ brokers: 1 }), 'Remove brokers');
  assert.match(await refusal({ dataDir: 'data' }), 'takes no dataDir');
  assert.match(await refusal({ topics: ['orders'] }), 'Unknown option "topics"');
});

test('the members of a set-up return, even if a test has replaced them all', async () => {
  const fixture = new Fixture({ brokers: 0 }, () => undefined);
  const { cluster } = fixture;
  try {
    await cluster.addNode();
    await fixture.beginTest(test, 'a test', null, Infinity);
    await cluster.addNode();
    await cluster.removeNode(1);
    await cluster.removeNode(2);
    await fixture.endTest(test);
    const { healthy, nodes, links } = await cluster.inProcess.waitForHealthy();
    assert.equal([healthy, nodes.map(({ id }) => id), links.map(({ ends }) => ends)], [true, [1, 2], [[1, 2]]]);
  } finally {
    await fixture.stop();
  }
});

test.run();
