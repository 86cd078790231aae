/** `conclave/node-test`, for Node's own test runner. */
import { AsyncResource } from 'node:async_hooks';
import { relative } from 'node:path';
import { after, afterEach, before, beforeEach, type TestContext } from 'node:test';
import { Fixture } from './fixture.js';
import type { StartingCluster, TestCluster, TestClusterOptions } from './test-cluster.js';

export type { TestCluster, TestClusterOptions };

type Test = TestContext & { readonly passed: boolean };

/** Gives the tests of this file or `describe` a cluster, which is emptied between them. */
export function testCluster(options: TestClusterOptions = {}): StartingCluster {
  const fixture = new Fixture(options, testCluster);
  // Hooks run in their order, and the file's own `after` still needs the cluster. So the first test adds ours.
  const addStop = AsyncResource.bind(() => after(() => fixture.stop()));
  let hasBegun = false;
  before(() => fixture.start());
  beforeEach((context) => {
    const test = context as Test;
    if (!hasBegun) addStop();
    hasBegun = true;
    test.signal.addEventListener('abort', () => void fixture.forgetTest(test));
    return fixture.beginTest(test, nameOf(test), test.fullName.slice(0, -test.name.length), Infinity);
  });
  afterEach(async (context) => {
    const test = context as Test;
    test.after(() => fixture.endTest(test));
    if (test.passed) return;
    for (const line of await fixture.explain(nameOf(test))) test.diagnostic(line);
  });
  return fixture.cluster;
}

function nameOf(test: Test): string {
  return `${relative('.', process.argv[1] ?? '.')} ${test.fullName}`;
}
