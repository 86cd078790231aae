/** `conclave/jest`. Jest runs hooks in the order of their declaration, so this puts ours around those of the file. */
import { relative } from 'node:path';
import { Fixture, HOOK_TIMEOUT_MS } from './fixture.ts';
import { encloseConcurrentTests } from './runners/jest-concurrent.ts';
import {
  blocksIn,
  check,
  checkBlock,
  findState,
  hookOf,
  type Block,
  type CircusState,
  type Hook,
  type Work,
} from './runners/jest-state.ts';
import type { MachineCluster } from '../../index.ts';
import type {
  FixtureName,
  MachineTestCluster,
  MachineTestClusterOptions,
  StartingMachineCluster,
  TestStoreOptions,
} from './clusters/machine-cluster.ts';
import type { StartingCluster, TestCluster, TestClusterOptions } from './client/test-cluster.ts';

export type { MachineTestCluster, MachineTestClusterOptions, TestCluster, TestClusterOptions, TestStoreOptions };
// A user's declarations must be able to name the results.
export type { StartingCluster, StartingMachineCluster };
export type * from './public-types.ts';

type Globals = Record<
  'beforeAll' | 'beforeEach' | 'afterEach' | 'afterAll',
  (work: Work, timeoutMs: number) => void
> & {
  readonly expect: { getState(): { currentTestName?: string; testPath?: string } };
};

interface EnclosedTests {
  /** Stands for the present attempt of a test. Null between tests. */
  running(): object | null;
  /** Removes the hooks around each test. */
  leave(): void;
}

const globals = globalThis as unknown as Globals;

/** Options of the type `any` may ask for brokers, so their cluster keeps every call. */
export function testCluster(options: { stateMachine: never }): StartingMachineCluster;
/** Gives each test new Raft nodes that run your own state machine. */
export function testCluster(options: MachineTestClusterOptions): StartingMachineCluster<MachineCluster>;
/** Gives the tests of this file or `describe` a cluster, which is emptied between them. */
export function testCluster(options?: TestClusterOptions): StartingCluster;
export function testCluster(options: object = {}): PromiseLike<object> {
  return attachFixture(options, 'testCluster');
}

/** Gives each test three new Raft nodes with an empty metadata store, and no brokers. */
export function testStore(options: TestStoreOptions = {}): StartingMachineCluster {
  return attachFixture(options, 'testStore') as StartingMachineCluster;
}

function attachFixture(options: object, name: FixtureName): PromiseLike<object> {
  const state = findState();
  const { currentDescribeBlock: own, rootDescribeBlock: root } = state;
  const fixture = new Fixture(options, { testCluster, testStore }[name], name);
  const explain: Work = async () => {
    const test = state.currentlyRunningTest;
    if (test === null || test.errors.length === 0) return;
    const report = (await fixture.explain(nameOf())).join('\n');
    if (report !== '') test.errors.push({ message: report, stack: report });
  };
  let waits: Hook[] | null = null;
  let tests: EnclosedTests | null = null;
  // All hooks are declared when the first one runs.
  const arrange: Work = () => {
    checkBlock(root);
    for (const block of blocksIn(own).slice(1)) encloseHooks(fixture, block);
    for (const block of blocksIn(own)) timeBodies(fixture, block, state, () => tests?.running() ?? null);
    waits = encloseConcurrentTests(fixture, own, state, (test) => nameOf(test.name));
    return Promise.resolve();
  };
  const start: Work = () => {
    check.expectCall("the launcher's beforeAll hook", waits !== null);
    tests = encloseTests(fixture, state, waits ?? []);
    return fixture.start();
  };
  const stop: Work = () => {
    tests?.leave();
    return fixture.stop();
  };
  const expectTest: Work = () => {
    check.expectCall("the launcher's beforeEach hook", (tests?.running() ?? null) !== null);
    return Promise.resolve();
  };
  root.hooks.unshift(hookOf(root, 'beforeAll', arrange));
  globals.beforeAll(start, HOOK_TIMEOUT_MS);
  globals.beforeEach(expectTest, HOOK_TIMEOUT_MS);
  globals.afterEach(explain, HOOK_TIMEOUT_MS);
  globals.afterAll(stop, HOOK_TIMEOUT_MS);
  insertLaterHooksBefore(stop, own);
  return fixture.cluster;
}

function nameOf(test = globals.expect.getState().currentTestName ?? ''): string {
  return `${relative('.', globals.expect.getState().testPath ?? '')} ${test}`;
}

/** The hooks of outer blocks belong to a test too, so ours go on the outermost block. */
function encloseTests(fixture: Fixture, state: CircusState, waits: readonly Hook[]): EnclosedTests {
  const { rootDescribeBlock: root } = state;
  let running: object | null = null;
  const begin = hookOf(root, 'beforeEach', () => {
    check.expectCall("the launcher's afterEach hook", running === null);
    const test = state.currentlyRunningTest;
    running = {};
    return fixture.beginTest(running, nameOf(), test?.parent, test?.timeout ?? state.testTimeout);
  });
  const end = hookOf(root, 'afterEach', async () => {
    const ended = running;
    running = null;
    // After a failed `beforeAll`, Jest calls only the hooks after a test.
    if (ended === null) return;
    const failure = await fixture.takeFailure(ended);
    await fixture.endTest(ended);
    if (failure !== undefined) throw failure;
  });
  root.hooks = [...waits, begin, ...root.hooks, end];
  return {
    running: () => running,
    leave: () => (root.hooks = root.hooks.filter((hook) => ![...waits, begin, end].includes(hook))),
  };
}

/** The file's own teardown still needs the cluster. */
function insertLaterHooksBefore(work: Work, { hooks }: Block): void {
  hooks.push = (...later) => {
    const at = hooks.findIndex(({ fn }) => fn === work);
    hooks.splice(at, 0, ...later);
    return hooks.length;
  };
}

/** A test's function, to which its timeout applies, runs between the innermost hooks of its own block. */
function timeBodies({ waitLimit }: Fixture, block: Block, state: CircusState, running: () => object | null): void {
  const marking = (type: Hook['type'], mark: 'beginBody' | 'endBody'): Hook =>
    hookOf(block, type, () => {
      const test = running();
      if (test !== null && state.currentlyRunningTest?.parent === block) waitLimit[mark](test);
      return Promise.resolve();
    });
  block.hooks = [marking('afterEach', 'endBody'), ...block.hooks, marking('beforeEach', 'beginBody')];
}

function encloseHooks(fixture: Fixture, block: Block): void {
  for (const type of ['beforeAll', 'afterAll'] as const) {
    if (!block.hooks.some((hook) => hook.type === type)) continue;
    const begin = hookOf(block, type, () => fixture.beginHooks(block, type === 'beforeAll' ? 'set-up' : 'teardown'));
    block.hooks = [begin, ...block.hooks, hookOf(block, type, () => fixture.endHooks(block))];
  }
}
