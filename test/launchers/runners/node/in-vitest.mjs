/** The table's scenarios in Vitest. */
import { testCluster } from 'conclave/vitest';
import * as vitest from 'vitest';
import { defineConcurrentGroups, defineScenarios, fail } from './scenarios.cjs';

const { beforeAll, beforeEach, describe, test } = vitest;
const common = defineScenarios({
  ...vitest,
  testCluster,
  slowTest: (name, timeoutMs, body) => test(name, body, timeoutMs),
  concurrently: (tests) => Object.entries(tests).forEach(([name, body]) => test.concurrent(name, body)),
});
const { scenario, verbs } = common;

beforeAll(() => () => verbs('clean-up-of-set-up').look('clean-up'));

defineConcurrentGroups(common, (...groups) => {
  for (const define of groups)
    describe.concurrent('at once', () => void describe('in turn', { concurrent: false, sequential: true }, define));
});

scenario('automatic-fixture', ({ leave, look, lookAndLeave }) => {
  const own = async ({ task: _ }, use) => {
    await leave('own');
    await use();
    await lookAndLeave('after', 'late');
  };
  const withFixture = test.extend({ own: [own, { auto: true }] });
  for (const step of ['first', 'next']) withFixture(step, () => look(step));
});

const prepared = ({}, use) => verbs('fixture-of-file').leave('prepared').then(use);
const withFileFixture = test.extend({ prepared: [prepared, { auto: true, scope: 'file' }] });
scenario('fixture-of-file', ({ leave, look }) => {
  withFileFixture('first', () => leave('left'));
  withFileFixture('next', () => look('next'));
});

scenario('clean-up-of-test', ({ leave, look, lookAndLeave }) => {
  const cleanUp = () => lookAndLeave('clean-up', 'late');
  describe('returned', () => {
    beforeEach(() => cleanUp);
    test('leaves', () => leave('own'));
  });
  test('registered', ({ onTestFinished }) => {
    onTestFinished(cleanUp);
    return leave('own');
  });
  describe.runIf('aroundEach' in vitest)('around', () => {
    vitest.aroundEach?.((run) => leave('own').then(run).then(cleanUp));
    test('runs', () => undefined);
  });
  test('next', () => look('next'));
});

scenario('skip', ({ leave, look, lookAndLeave }) => {
  test('leaves', ({ skip }) => leave('left').then(() => skip()));
  test('next', ({ skip }) => lookAndLeave('next', 'left').then(() => skip()));
  describe('later', () => test('later', () => look('later')));
});

scenario('retry', ({ lookAndLeave }) => {
  const steps = ['first', 'again'];
  test('fails twice', { retry: 1 }, () => lookAndLeave(steps.shift(), 'left').then(fail));
});
