/**
 * No failure passes silently in uvu. `runners` has the scenarios that all runners share.
 * @long Each case is a process with a cluster.
 */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterError } from '../../../src/index.ts';
import { testCluster } from '../../../src/launchers/node/uvu.ts';
import { inRepository } from '../programs.ts';

const test = suite('conclave/uvu');

function outputOfFailure(name: string): string {
  const words = [inRepository('test/launchers/node/in-uvu.js'), name];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8', timeout: 120_000 });
  assert.is(status, 1, stdout + stderr);
  return stdout + stderr;
}

test('a ClusterError fails its test, later tests run, and a wrapped test gets the report', () => {
  const output = outputOfFailure('failures');
  assert.match(output, /"refused"\n.*already exists/);
  assert.match(output, /"reported"\n +no bill\n\n[^]*orders/);
  assert.match(output, /Total: +3\n +Passed: +1\n/);
});

test('a failed start fails the tests', () => assert.match(outputOfFailure('wrong option'), 'Unknown option "broker"'));

test('a set-up that throws fails the run', () =>
  assert.match(outputOfFailure('set-up throws'), /The hook before of.*\n.*missing/));

test('whatever a test throws is printed, and later tests run', () => {
  const output = outputOfFailure('unusual errors');
  for (const text of [
    'threw undefined',
    'threw null',
    'a string',
    'a symbol',
    'code: 42',
    'status: 402',
    'no stack',
    '2n',
  ])
    assert.is(output.split(text).length - 1, 2, `${text} is not twice in:\n${output}`);
  assert.match(output, /Total: +17\n +Passed: +1\n/);
});

test('teardowns that throw hide no error', () => {
  assert.match(outputOfFailure('teardowns throw'), /from the test[^]*from after\.each[^]*from after all/);
});

test('a uvu whose private state has changed is refused', () => {
  const changed = Object.assign(suite(), { run: () => undefined });
  testCluster(changed);
  assert.throws(() => changed.run(), /in uvu 0\.5\.\d+: suite\.tests is missing/);
});

test('the suite must be the first argument', () => {
  assert.throws(() => testCluster({ brokers: 1 } as never), /testCluster\(test, options\)/);
});

test('the details of an error stay plain data', () => {
  const { details } = new ClusterError('NotLeader', 'no', Object.freeze({ leader: 2 }));
  assert.equal(
    [JSON.stringify(details), Object.keys(details), structuredClone(details)],
    ['{"leader":2}', ['leader'], { leader: 2 }],
  );
  assert.is(Object.getPrototypeOf(details), Object.prototype);
});

test.run();
