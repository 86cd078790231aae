/** The scenarios in Jest, as CommonJS. */
/* oxlint-disable typescript/no-require-imports -- Jest loads it as CommonJS */
const { testCluster } = require('conclave/jest');
const { defineScenarios, options } = require('./scenarios.cjs');

jest.setTimeout(30_000);
// Jest leaves these on for our hooks too.
jest.useFakeTimers();

defineScenarios(testCluster(options), {
  test: (name, timeoutMs, body) => test(name, body, timeoutMs),
  describe,
  beforeAll,
  afterAll,
  afterEach,
  fakeTimers: () => jest.useFakeTimers(),
  realTimers: () => undefined,
});
