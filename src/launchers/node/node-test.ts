/** `conclave/node-test`, for Node's own test runner. */
import { AsyncResource } from 'node:async_hooks';
import { relative } from 'node:path';
import { after, afterEach, before, beforeEach, type TestContext } from 'node:test';
import { setImmediate } from '../../base/time/real-time.ts';
import { Fixture } from './fixture.ts';
import type { MachineCluster } from '../../index.ts';
import type {
  FixtureName,
  MachineTestCluster,
  MachineTestClusterOptions,
  StartingMachineCluster,
  TestStoreOptions,
} from './clusters/machine-cluster.ts';
import {
  check,
  delayLaterSetUps,
  encloseIfConcurrent,
  groupOfRunningHook,
  hasBegunLastTest,
  isInside,
  watchHooks,
  type Group,
} from './runners/node-test-state.ts';
import { warnOfOtherRunner } from './runners/other-runner.ts';
import type { StartingCluster, TestCluster, TestClusterOptions } from './client/test-cluster.ts';

export type { MachineTestCluster, MachineTestClusterOptions, TestCluster, TestClusterOptions, TestStoreOptions };
// A user's declarations must be able to name the results.
export type { StartingCluster, StartingMachineCluster };
export type * from './public-types.ts';

type Test = TestContext & { readonly passed: boolean };

type Hook = (context: unknown) => Promise<void>;

/** Whether the runner has begun this test without going through `watchHooks`. */
type WasMissed = (context: unknown) => boolean;

const ENDED_EARLY =
  ' node:test ends a file once its declared tests have ended, so await other work in a hook, not between tests.';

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
  const fixture = new Fixture(options, { testCluster, testStore }[name], name);
  let own: Group | null = null;
  // Hooks run in their order, and the file's own `after` still needs the cluster. So the first test adds ours.
  let addStop: (() => void) | null = AsyncResource.bind(() => after(() => fixture.stop()));
  const begin = (context: unknown): Promise<void> => {
    const test = context as Test;
    addStop?.();
    addStop = null;
    // The hooks after a test do not run if one of them throws.
    test.signal.addEventListener('abort', () => void fixture.forgetTest(test));
    // Tests that a file declares later are a new group, since a set-up may have run before them.
    const group = `${own?.subtests.length ?? 0} ${test.fullName.slice(0, -test.name.length)}`;
    return fixture.beginTest(test, nameOf(test), group, Infinity);
  };
  let wasMissed: WasMissed = () => false;
  const ownHook = stoppingOnError(fixture, (context) => {
    check.expectCall('runHook', !wasMissed(context));
    return begin(context);
  });
  before(
    stoppingOnError(fixture, () => {
      own = groupOfRunningHook();
      if (own !== null) {
        warnOfOtherRunner(own);
        addStop = null;
        wasMissed = encloseHooks(fixture, own, ownHook);
      }
      return fixture.start();
    }),
  );
  beforeEach(ownHook);
  afterEach(async (context) => {
    const test = context as Test;
    test.after(async () => {
      const failure = await fixture.takeFailure(test);
      await (own !== null && hasBegunLastTest(own) ? fixture.endLastTest(test) : fixture.endTest(test));
      if (own === null || (test.fullName === test.name && mayDeclareMore(own))) await fixture.expectSetUp();
      if (failure === undefined) return;
      if (test.passed) throw failure;
      // Node shows only the first error of a test.
      test.diagnostic(String(failure.stack));
    });
    if (test.passed) return;
    for (const line of await fixture.explain(nameOf(test))) test.diagnostic(line);
  });
  // Node looks for the hooks of a file's end only if there is one.
  after(doNothing);
  return fixture.cluster;
}

/** After a failed check of the runner, no later hook can be trusted to stop the cluster and end the process. */
function stoppingOnError(fixture: Fixture, hook: Hook): Hook {
  return (context) => {
    try {
      return hook(context);
    } catch (error) {
      return fixture.stop().then(() => Promise.reject(error as Error));
    }
  };
}

/** `begin` is our `beforeEach`, which must run before those that were declared earlier or further out. */
function encloseHooks(fixture: Fixture, own: Group, begin: Hook): WasMissed {
  const watched = new WeakSet<object>();
  // A test that is running already may be past the watcher.
  let seesAll = own.subtests.every(({ startTime, endTime }) => startTime === null || endTime !== null);
  const prepared = new WeakSet<Group>();
  const around = async (group: Group, hooks: 'set-up' | 'teardown', run: () => Promise<void>): Promise<void> => {
    await fixture.beginHooks(group, hooks);
    await run().finally(() => fixture.endHooks(group));
  };
  const stop = async (): Promise<void> => {
    const isFile = own.parent === null;
    // Node ends a file whenever its declared tests have ended, even if the file has only awaited the last one.
    if (isFile) await new Promise((resolve) => setImmediate(resolve));
    if (isFile && own.subtests.at(-1)?.endTime === null) return;
    unwatch();
    seesAll = false;
    await fixture.stop(isFile ? ENDED_EARLY : '');
  };
  const tearDown = async (run: () => Promise<void>): Promise<void> => {
    if (own.hooks.after.some(({ fn }) => fn !== doNothing)) await fixture.catchUp();
    await run();
  };
  delayLaterSetUps(own, () => fixture.catchUp());
  const unwatch = watchHooks(own, (group, kind, context, run) => {
    if (kind === 'beforeEach' && context !== undefined && group.hooks.beforeEach.some(({ fn }) => fn === begin)) {
      const test = context as Test;
      watched.add(test);
      encloseIfConcurrent(group, test.signal, (body) => fixture.runConcurrent(test, body));
      return begin(context).then(run, run);
    }
    if (kind === 'after' && group === own) return tearDown(run).finally(stop);
    return isInside(group, own) ? runInside(group, kind, run) : run();
  });
  const runInside = async (group: Group, kind: string, run: () => Promise<void>): Promise<void> => {
    // Each child of a suite asks for its `before` again.
    if (kind === 'before' && group.hooks.before.length > 0 && !prepared.has(group)) {
      prepared.add(group);
      return around(group, 'set-up', run);
    }
    if (kind !== 'after') return run();
    await (group.hooks.after.length > 0 ? around(group, 'teardown', run) : run());
    if (group.parent === own && mayDeclareMore(own)) await fixture.expectSetUp();
  };
  return (context) => seesAll && !watched.has(context as object);
}

/** A file that awaits its tests can prepare more between them. Its `before` then runs at once. */
function mayDeclareMore({ parent, subtests }: Group): boolean {
  return parent === null && subtests.at(-1)?.startTime !== null;
}

function doNothing(): void {}

function nameOf(test: Test): string {
  return `${relative('.', process.argv[1] ?? '.')} ${test.fullName}`;
}
