/** The scenarios in Vitest. */
import { testCluster } from 'conclave/vitest';
import { afterAll, afterEach, beforeAll, describe, test, vi } from 'vitest';
import { defineScenarios, options } from './scenarios.cjs';

defineScenarios(testCluster(options), {
  test: (name, timeoutMs, body) => test(name, body, timeoutMs),
  describe,
  beforeAll: (work) => beforeAll(async () => void (await work())),
  afterAll,
  afterEach,
  fakeTimers: () => vi.useFakeTimers(),
  realTimers: () => void vi.useRealTimers(),
});
