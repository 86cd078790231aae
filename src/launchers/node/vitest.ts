/**
 * `conclave/vitest`. Fixtures and returned clean-ups run outside of hooks, and a setting changes the order of hooks. So
 * this listens to Vitest's runner. Vitest cannot be required, so the build copies this file beside the bundles.
 */
import * as vitest from 'vitest';
import { Fixture, HOOK_TIMEOUT_MS } from './fixture.ts';
import type { MachineCluster } from '../../index.ts';
import type {
  FixtureName,
  MachineTestCluster,
  MachineTestClusterOptions,
  StartingMachineCluster,
  TestStoreOptions,
} from './clusters/machine-cluster.ts';
import type { StartingCluster, TestCluster, TestClusterOptions } from './client/test-cluster.ts';
import { check, checkEndedTasks, expectEnd, expectEvent, hasCustomRunner, noteEvent } from './vitest-events.ts';
import { checkScopedFixtures, watchScopedFixtures, type Collector } from './vitest-fixtures.ts';

export type { MachineTestCluster, MachineTestClusterOptions, TestCluster, TestClusterOptions, TestStoreOptions };
// A user's declarations must be able to name the results.
export type { StartingCluster, StartingMachineCluster };
export type * from './public-types.ts';

type Suite = vitest.RunnerTestSuite;
type Test = vitest.RunnerTestCase & { onFinished?: Hook[]; result?: { pending?: boolean } };
type Hook = (...given: unknown[]) => unknown;

interface Runner extends Record<'onBeforeRunSuite' | 'onAfterRunSuite', (suite: Suite) => unknown>, TestEvents {
  /** If it exists, the runner calls it instead of the test's function. */
  runTask?: (test: Test) => Promise<unknown>;
  readonly config: { readonly sequence: { readonly hooks: string } };
}

type TestEvents = Record<'onBeforeRunTask' | 'onBeforeTryTask' | 'onAfterRunTask', (test: Test) => unknown>;

interface Internals {
  readonly prototype: Runner;
  readonly getCurrentSuite: () => Collector & { on(kind: 'beforeAll', hook: Hook): void };
  readonly getTestFn?: ((test: Test) => () => unknown) | undefined;
  readonly getSuiteHooks: (suite: Suite) => { beforeAll: Hook[]; afterAll: Hook[]; aroundAll?: Hook[] };
}

/** The error of a timeout has the stack of the test's declaration, which passes through `watchScopedFixtures`. */
const OWN_FRAME = /\n.*(commonjs|launchers.node).vitest-fixtures\..*/;

const { prototype, getCurrentSuite, getSuiteHooks, getTestFn } = await loadInternals();
/** Each fixture, keyed by the hook that marks its suite. */
const declared = new WeakMap<Hook, Fixture>();
/** The fixtures of each running suite that declared any. */
const running = new Map<Suite, Fixture[]>();
const heard = new WeakSet<Runner>();

listen(prototype, 'onBeforeRunSuite', beginSuite);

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
  check.expectShape('suite', getCurrentSuite(), { on: 'function' });
  checkScopedFixtures(getCurrentSuite(), vitest.test);
  const fixture = new Fixture(options, { testCluster, testStore }[name], name);
  // A custom runner may not extend Vitest's, and then only these hooks are available.
  const isHeard = (): boolean => allRunning().includes(fixture);
  const marker: Hook = () => undefined;
  declared.set(marker, fixture);
  getCurrentSuite().on('beforeAll', marker);
  watchScopedFixtures(getCurrentSuite(), allRunning);
  vitest.beforeAll(() => {
    check.expectCall('onBeforeRunSuite', isHeard() || hasCustomRunner());
    return fixture.start();
  }, HOOK_TIMEOUT_MS);
  vitest.beforeEach(async ({ task, onTestFinished }) => {
    if (isHeard()) checkEvents(task);
    else onTestFinished(() => finish(fixture, task, () => true).then(() => fixture.expectSetUp()), HOOK_TIMEOUT_MS);
    await begin(fixture, task);
  }, HOOK_TIMEOUT_MS);
  vitest.afterAll(() => (isHeard() ? checkEndedTasks() : fixture.stop()), HOOK_TIMEOUT_MS);
  return fixture.cluster;
}

function checkEvents(test: Test): void {
  checkEndedTasks();
  expectEvent(test, 'onBeforeRunTask');
  expectEvent(test, 'onBeforeTryTask');
  expectEnd(test);
}

async function loadInternals(): Promise<Internals> {
  const internals = await findInternals().catch(() => {
    throw check.error('it exports neither TestRunner nor VitestTestRunner');
  });
  check.expectShape('TestRunner', internals, { getCurrentSuite: 'function', getSuiteHooks: 'function' });
  check.expectShape('TestRunner', internals.prototype, {
    onBeforeRunSuite: 'function',
    onAfterRunSuite: 'function',
    onBeforeRunTask: 'function',
    onBeforeTryTask: 'function',
    onAfterRunTask: 'function',
  });
  return internals;
}

/** Vitest 4.1 moved these internals, and warns about imports from their former locations. */
async function findInternals(): Promise<Internals> {
  const { TestRunner } = vitest as unknown as { TestRunner?: Internals };
  if (TestRunner !== undefined) return TestRunner;
  const load = (name: string): Promise<unknown> => import(/* @vite-ignore */ name);
  const runners = (await load('vitest/runners')) as { VitestTestRunner: Internals };
  const suites = (await load('vitest/suite')) as Internals & {
    getHooks: Internals['getSuiteHooks'];
    getFn: Internals['getTestFn'];
  };
  return {
    prototype: runners.VitestTestRunner.prototype,
    getCurrentSuite: suites.getCurrentSuite,
    getSuiteHooks: suites.getHooks,
    getTestFn: suites.getFn,
  };
}

/** The listener runs after the runner's own method, and must not reject. */
function listen<Event extends Exclude<keyof Runner, 'config' | 'runTask'>>(
  runner: Runner,
  event: Event,
  listener: (task: Parameters<Runner[Event]>[0], runner: Runner) => Promise<unknown>,
): void {
  const former = runner[event] as Hook;
  runner[event] = async function (this: Runner, ...given: Parameters<Runner[Event]>) {
    noteEvent(given[0], event);
    await former.apply(this, given);
    await listener(given[0], this);
  } as Hook;
}

function allRunning(): Fixture[] {
  return [...running.values()].flat();
}

function fixturesAround(task: Suite | Test): Fixture[] {
  const parent = task.suite ?? task.file;
  return parent === task ? [] : [...fixturesAround(parent), ...(running.get(parent) ?? [])];
}

/** A failure shows in the hooks of `testCluster`, which make the same calls. */
async function forEach(fixtures: readonly Fixture[], work: (fixture: Fixture) => Promise<void>): Promise<void> {
  for (const fixture of fixtures) await work(fixture).catch(() => undefined);
}

function willRun({ mode, result }: Suite | Test): boolean {
  return (mode === 'run' || mode === 'queued') && result?.state !== 'fail';
}

async function beginSuite(suite: Suite, runner: Runner): Promise<void> {
  if (!heard.has(runner)) {
    heard.add(runner);
    timeBodies(runner);
    listen(runner, 'onAfterRunSuite', endSuite);
    listen(runner, 'onBeforeRunTask', (test) => (willRun(test) ? beginTest(test) : Promise.resolve()));
    listen(runner, 'onBeforeTryTask', beginTry);
    listen(runner, 'onAfterRunTask', (test) => forEach(fixturesAround(test), (fixture) => fixture.endTest(test)));
  }
  if (!willRun(suite)) return;
  const hooks = getSuiteHooks(suite);
  check.expectShape('hooks', hooks, { beforeAll: 'array', afterAll: 'array' });
  const own = hooks.beforeAll.flatMap((hook) => declared.get(hook) ?? []);
  const outer = fixturesAround(suite);
  running.set(suite, own);
  expectEnd(suite);
  await forEach(outer, (fixture) => fixture.endHooks(suite.suite ?? suite.file));
  if (hooks.beforeAll.length + hooks.afterAll.length + (hooks.aroundAll?.length ?? 0) > 0) {
    await forEach(outer, (fixture) => fixture.beginHooks(suite, 'set-up'));
    let begun: Promise<void> | undefined;
    const beginTeardown = (): Promise<void> =>
      (begun ??= forEach(outer, (fixture) =>
        fixture.endHooks(suite).then(() => fixture.beginHooks(suite, 'teardown')),
      ));
    const later = hooks.afterAll.map(
      (hook): Hook =>
        (...given) =>
          beginTeardown().then(() => hook(...given)),
    );
    hooks.afterAll = [beginTeardown, ...later];
  }
  if (runner.config.sequence.hooks === 'parallel') await forEach(own, (fixture) => fixture.start());
}

/** No event marks the end of the `beforeEach` hooks, which is when a test's timeout starts. */
function timeBodies(runner: Runner): void {
  const run = runner.runTask?.bind(runner);
  const bodyOf = run === undefined ? getTestFn : (test: Test) => () => run(test);
  if (bodyOf === undefined) return;
  runner.runTask = (test) => {
    const limits = fixturesAround(test).map(({ waitLimit }) => waitLimit);
    for (const limit of limits) limit.beginBody(test);
    // As a callback of a promise, the test has no frame of this file in its stack.
    let runBody = (): Promise<unknown> => Promise.resolve().then(bodyOf(test));
    for (const fixture of test.concurrent === true ? fixturesAround(test) : []) {
      const inner = runBody;
      runBody = () => fixture.runConcurrent(test, inner);
    }
    return runBody().finally(() => limits.forEach((limit) => limit.endBody(test)));
  };
}

async function endSuite(suite: Suite): Promise<void> {
  await forEach(running.get(suite)?.toReversed() ?? [], (fixture) => fixture.stop());
  running.delete(suite);
  await forEach(fixturesAround(suite), (fixture) => fixture.endHooks(suite));
}

function beginTest(test: Test): Promise<void> {
  return forEach(fixturesAround(test), async (fixture) => {
    await fixture.endHooks(test.suite ?? test.file);
    await begin(fixture, test);
  });
}

async function beginTry(test: Test): Promise<void> {
  await beginTest(test);
  // An `aroundEach` still needs its messages, so a test ends with its task unless it is skipped or may run again.
  const isOver = ({ result, retry, repeats }: Test): boolean =>
    result?.pending === true ||
    result?.state === 'skip' ||
    Boolean(repeats) ||
    (result?.state === 'fail' && Boolean(retry));
  const finishAll = (): Promise<void> => {
    noteEvent(test, 'onFinished');
    return forEach(fixturesAround(test), (each) => finish(each, test, isOver));
  };
  // The first `onFinished` hook runs last.
  (test.onFinished ??= []).unshift(finishAll);
}

function begin(fixture: Fixture, test: Test): Promise<void> {
  return fixture.beginTest(test, nameOf(test), test.suite ?? test.file, test.timeout);
}

async function finish(fixture: Fixture, test: Test, isOver: (test: Test) => boolean): Promise<void> {
  const failure = await fixture.takeFailure(test);
  if (failure !== undefined && test.result !== undefined) {
    const { name, message, stack = '' } = failure;
    test.result.state = 'fail';
    (test.result.errors ??= []).push({ name, message, stack });
  }
  if (test.result?.state === 'fail') {
    for (const error of test.result.errors ?? []) if (error.stack) error.stack = error.stack.replace(OWN_FRAME, '');
    const report = (await fixture.explain(nameOf(test))).join('\n');
    // Vitest prints the name before the message.
    test.result.errors?.push({ name: 'Conclave', message: report.replace(/^Conclave: /, ''), stack: report });
  }
  if (isOver(test)) await fixture.endTest(test);
}

function nameOf({ file, suite, name }: Test): string {
  return `${file.name} ${suite?.name ?? ''} ${name}`.replace('  ', ' ');
}
