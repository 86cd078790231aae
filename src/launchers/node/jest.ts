/** `conclave/jest`. Jest tells a hook nothing about its test, so this reads the state of its runner, jest-circus. */
import { relative } from 'node:path';
import { invalid } from '../../errors/errors.js';
import { Fixture, HOOK_TIMEOUT_MS } from './fixture.js';
import type { StartingCluster, TestCluster, TestClusterOptions } from './test-cluster.js';

export type { TestCluster, TestClusterOptions };

type Work = () => Promise<void>;
type HookName = 'beforeAll' | 'beforeEach' | 'afterEach' | 'afterAll';
type Globals = Record<HookName, (work: Work, timeoutMs: number) => void> & {
  readonly expect: { getState(): { currentTestName?: string; testPath?: string } };
};

interface Block {
  readonly hooks: { readonly fn: unknown }[];
}

interface CircusState {
  readonly currentDescribeBlock: Block;
  readonly currentlyRunningTest: { readonly parent: Block; readonly timeout?: number; errors: unknown[] } | null;
  readonly testTimeout: number;
}

/** Gives the tests of this file or `describe` a cluster, which is emptied between them. */
export function testCluster(options: TestClusterOptions = {}): StartingCluster {
  const state = findState();
  const jest = globalThis as unknown as Globals;
  const fixture = new Fixture(options, testCluster);
  // The hooks of concurrent tests cannot tell them apart, so they only count them.
  const running: object[] = [];
  const nameOfTest = (): string => {
    const { testPath = '', currentTestName = '' } = jest.expect.getState();
    return `${relative('.', testPath)} ${currentTestName}`;
  };
  const begin: Work = () => {
    const test = state.currentlyRunningTest;
    const token = {};
    running.push(token);
    return fixture.beginTest(token, nameOfTest(), test?.parent, test?.timeout ?? state.testTimeout);
  };
  const explain: Work = async () => {
    const test = state.currentlyRunningTest;
    if (test === null || test.errors.length === 0) return;
    const report = (await fixture.explain(nameOfTest())).join('\n');
    if (report !== '') test.errors.push({ message: report, stack: report });
  };
  const end: Work = () => fixture.endTest(running.pop() ?? {});
  jest.beforeAll(() => fixture.start(), HOOK_TIMEOUT_MS);
  jest.beforeEach(begin, HOOK_TIMEOUT_MS);
  jest.afterEach(explain, HOOK_TIMEOUT_MS);
  jest.afterEach(end, HOOK_TIMEOUT_MS);
  jest.afterAll(() => fixture.stop(), HOOK_TIMEOUT_MS);
  insertLaterHooksBefore(end, state.currentDescribeBlock);
  return fixture.cluster;
}

function findState(): CircusState {
  const key = Object.getOwnPropertySymbols(globalThis).find(({ description }) => description === 'JEST_STATE_SYMBOL');
  if (key !== undefined && 'beforeAll' in globalThis) return Reflect.get(globalThis, key) as CircusState;
  throw invalid(
    "conclave/jest needs Jest's default runner and its globals; there are also conclave/vitest and conclave/node-test",
  );
}

/** Jest runs the hooks in their order, and the file's own teardown still needs the cluster. */
function insertLaterHooksBefore(work: Work, { hooks }: Block): void {
  hooks.push = (...later) => {
    const at = hooks.findIndex(({ fn }) => fn === work);
    hooks.splice(at, 0, ...later);
    return hooks.length;
  };
}
