/** The table's scenarios in Jest. */
/* oxlint-disable typescript/no-require-imports -- Jest loads it as CommonJS */
const { testCluster } = require('conclave/jest');
const { defineScenarios, fail } = require('./scenarios.cjs');

const { scenario } = defineScenarios({
  testCluster,
  test,
  describe: (name, define) => describe(name, () => void define()),
  beforeAll,
  afterAll,
  beforeEach,
  afterEach,
  slowTest: (name, timeoutMs, body) => test(name, body, timeoutMs),
  concurrently: (tests) => Object.entries(tests).forEach(([name, body]) => test.concurrent(name, body)),
});

scenario('retry', ({ lookAndLeave }) => {
  const steps = ['first', 'again'];
  beforeAll(() => void jest.retryTimes(1));
  test('fails twice', () => lookAndLeave(steps.shift(), 'left').then(fail));
});
