/** `conclave/uvu`. uvu has no global hooks, so the cluster is given to its suites. */
import { relative } from 'node:path';
import { invalid } from '../../base/errors/errors.ts';
import { warn } from '../../base/errors/warn.ts';
import { Fixture } from './fixture.ts';
import type { MachineCluster } from '../../index.ts';
import type {
  FixtureName,
  MachineTestCluster,
  MachineTestClusterOptions,
  StartingMachineCluster,
  TestStoreOptions,
} from './clusters/machine-cluster.ts';
import type { StartingCluster, TestCluster, TestClusterOptions } from './client/test-cluster.ts';
import { printableError } from './runners/uvu-errors.ts';
import { hasRunBegun, runGuarded } from './runners/uvu-failures.ts';

export type { MachineTestCluster, MachineTestClusterOptions, TestCluster, TestClusterOptions, TestStoreOptions };
// A user's declarations must be able to name the results.
export type { StartingCluster, StartingMachineCluster };
export type * from './public-types.ts';

/** What uvu passes to each hook and test of a suite. */
export interface UvuContext {
  readonly __suite__: string;
  readonly __test__: string;
}

type AddHook = (hook: (context: UvuContext) => Promise<void>) => void;

/** The part of uvu's `test`, or of the result of its `suite()`, that the launcher uses. */
export interface UvuSuite {
  readonly before: AddHook & { each: AddHook };
  readonly after: AddHook & { each: AddHook };
  run(): void;
}

/** The fixtures of each suite that is running, by its context. */
const fixtures = new WeakMap<UvuContext, Fixture[]>();
/** The fixtures that one of their suites is using, from its first hook to its last. */
const inUse = new WeakSet<Fixture>();
/** The fixtures for which `run()` of a suite has been called. */
const queued = new WeakSet<Fixture>();

/** Options of the type `any` may ask for brokers, so their cluster keeps every call. */
export function testCluster(
  suites: UvuSuite | readonly UvuSuite[],
  options: { stateMachine: never },
): StartingMachineCluster;
/** Gives each test new Raft nodes that run your own state machine. */
export function testCluster(
  suites: UvuSuite | readonly UvuSuite[],
  options: MachineTestClusterOptions,
): StartingMachineCluster<MachineCluster>;
/**
 * Gives the tests of these suites one cluster, which is emptied between them. Call it before `run()`.
 *
 *     const cluster = testCluster(test, { topics: ['orders'] });
 */
export function testCluster(suites: UvuSuite | readonly UvuSuite[], options?: TestClusterOptions): StartingCluster;
export function testCluster(suites: UvuSuite | readonly UvuSuite[], options: object = {}): PromiseLike<object> {
  return attachFixture(suites, options, 'testCluster');
}

/** Gives each test three new Raft nodes with an empty metadata store, and no brokers. */
export function testStore(
  suites: UvuSuite | readonly UvuSuite[],
  options: TestStoreOptions = {},
): StartingMachineCluster {
  return attachFixture(suites, options, 'testStore') as StartingMachineCluster;
}

function attachFixture(
  suites: UvuSuite | readonly UvuSuite[],
  options: object,
  name: FixtureName,
): PromiseLike<object> {
  const all: readonly unknown[] = [suites].flat();
  if (all.length === 0 || !all.every(isSuite))
    throw invalid(`Pass uvu's test, or a suite, as the first argument: ${name}(test, options).`);
  const fixture = new Fixture(options, { testCluster, testStore }[name] as () => unknown, name);
  if ((options as TestStoreOptions).betweenTests !== 'keep') warnOfOtherSuites(fixture, name);
  const unfinished = new Set(all);
  for (const suite of all) {
    addHooks(suite, fixture, async () => {
      unfinished.delete(suite);
      if (unfinished.size === 0) await fixture.stop();
    });
  }
  return fixture.cluster;
}

/** uvu calls no hook for a suite that was not passed, so only its use of the cluster reveals it. */
function warnOfOtherSuites(fixture: Fixture, name: FixtureName): void {
  const message =
    `The cluster is used outside the suites that were passed to ${name}(), where tests are not isolated. ` +
    `Pass every suite that uses it, as in ${name}([test, otherSuite]).`;
  let wasUsedEarly = false;
  fixture.onUse = () => {
    if (inUse.has(fixture) || !hasRunBegun()) return;
    if (queued.has(fixture)) {
      fixture.onUse = null;
      warn(message);
    } else if (!wasUsedEarly) {
      // Under plain `node`, uvu runs earlier suites while the file awaits something. So this may be the file's set-up.
      wasUsedEarly = true;
      process.once('beforeExit', () => {
        if (!queued.has(fixture)) warn(message);
      });
    }
  };
}

/**
 * Wraps a test, so that its error also says what the brokers saw. uvu's hooks cannot tell whether a test has failed.
 *
 *     test('an order is billed', withReport(async () => { … }));
 */
export function withReport<Context extends UvuContext>(
  test: (context: Context) => unknown,
): (context: Context) => Promise<void> {
  return async (context) => {
    try {
      await test(context);
    } catch (error) {
      const reports = (fixtures.get(context) ?? []).map((fixture) => fixture.explain(nameOf(context)));
      const report = (await Promise.all(reports)).flat();
      if (report.length === 0) throw error;
      const copy = printableError(error);
      copy.message += `\n\n${report.join('\n')}`;
      // The message of a frozen error or a DOMException cannot be set.
      throw error instanceof Error && Reflect.set(error, 'message', copy.message) ? error : copy;
    }
  };
}

function addHooks(suite: UvuSuite, fixture: Fixture, end: () => Promise<void>): void {
  let test = {};
  suite.before(async (context) => {
    fixtures.getOrInsert(context, []).push(fixture);
    // uvu would swallow an error of this hook. A failed start fails each test instead.
    await fixture.beginHooks(suite, 'set-up');
  });
  suite.before.each((context) => {
    test = {};
    return fixture.beginTest(test, nameOf(context), suite, Infinity);
  });
  // Hooks run in the order of their declaration, so those that must be last are added just before the run.
  const run = suite.run.bind(suite);
  suite.run = () => {
    queued.add(fixture);
    suite.before(async () => {
      await fixture.endHooks(suite);
      await fixture.expectTests(suite);
    });
    suite.after.each(async () => {
      await fixture.endTest(test);
    });
    suite.after(async () => {
      await fixture.endHooks(suite);
      await end();
    });
    runGuarded(
      run,
      (body) => fixture.runChecked(test, body),
      (isRunning) => inUse[isRunning ? 'add' : 'delete'](fixture),
    );
  };
  suite.after(async (context) => {
    fixtures.delete(context);
    await fixture.forgetTest(test);
    await fixture.endHooks(suite);
    await fixture.beginHooks(suite, 'teardown');
  });
}

function isSuite(given: unknown): given is UvuSuite {
  return typeof given === 'function' && 'run' in given && 'before' in given && 'after' in given;
}

function nameOf({ __suite__: suite, __test__: test }: UvuContext): string {
  return [relative('.', process.argv[1] ?? '.'), suite, test].filter((part) => part !== '').join(' ');
}
