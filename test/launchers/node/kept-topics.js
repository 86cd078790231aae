/** The options keptTopics and quietMs. The last test is refused on purpose. */
import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';
import { testCluster } from 'conclave/node-test';

describe('with clear', () => {
  const cluster = testCluster({ brokers: 1, keptTopics: ['pri*'], quietMs: 300 });
  before(() => cluster.topic('prices').send('tea'));

  for (const name of ['first', 'next']) {
    test(name, async () => {
      const start = performance.now();
      await cluster.waitForIdle();
      assert.ok(performance.now() - start >= 300);
      assert.equal((await cluster.topic('prices').messages()).length, 1);
    });
  }
});

describe('with reset', () => {
  testCluster({ brokers: 1, keptTopics: ['prices'], betweenTests: 'reset' });
  test('is refused', () => undefined);
});
