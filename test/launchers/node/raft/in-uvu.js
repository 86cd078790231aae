/** The Raft scenarios in uvu. */
import { testCluster, testStore, withReport } from 'conclave/uvu';
import { test } from 'uvu';
import declare from './scenarios.cjs';

declare({
  testCluster: (options) => testCluster(test, options),
  testStore: (options) => testStore(test, options),
  test: (name, body) => test(name, withReport(body)),
  beforeAll: test.before,
  beforeEach: test.before.each,
});
test.run();
