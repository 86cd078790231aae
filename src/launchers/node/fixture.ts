/** Manages a cluster's lifecycle across the tests of a file, whichever runner calls the hooks. */
import { ClusterError } from '../../base/errors/errors.ts';
import { warnWithFrames } from '../../base/errors/user-frames.ts';
import { blameCallerOf } from './client/caller-stack.ts';
import { Isolation, type Hooks } from './isolation/isolation.ts';
import { KafkaCluster } from './clusters/kafka-cluster.ts';
import {
  MachineCluster,
  type FixtureName,
  type MachineTestClusterOptions,
  type TestStoreOptions,
} from './clusters/machine-cluster.ts';
import type { ClusterOwner, ManagedCluster } from './clusters/managed-cluster.ts';
import type { StartingCluster, TestClusterOptions } from './client/test-cluster.ts';
import { WaitLimit } from './client/wait-limit.ts';

export type FixtureOptions = TestClusterOptions | MachineTestClusterOptions | TestStoreOptions;

/** The timeout of each of our hooks. Jest's default is too short for a start on a busy machine. */
export const HOOK_TIMEOUT_MS = 60_000;

interface RunningTest {
  readonly name: string;
  readonly begun: Promise<void>;
}

/** `Handle`: the result of `testCluster`, whose type depends on the options. */
export class Fixture<Handle extends PromiseLike<object> = StartingCluster> {
  readonly cluster: Handle;
  /** A runner with timeouts tells it when the function of a test begins and ends. */
  readonly waitLimit = new WaitLimit();
  /** Called whenever the user's code uses the cluster. */
  onUse: (() => void) | null = null;
  readonly #managed: ManagedCluster;
  readonly #isolation: Isolation;
  /** There are several with subtests or concurrent tests. */
  readonly #running = new Map<object, RunningTest>();
  /** The running tests that may still see a failure of the cluster. */
  readonly #unchecked = new Set<object>();

  /** `entry`: the function that the test file has called. */
  constructor(options: FixtureOptions, entry: () => unknown, name: FixtureName = 'testCluster') {
    const owner: ClusterOwner = {
      catchUp: () => this.catchUp(),
      noteUse: () => {
        this.#managed.concurrentTests?.noteUse();
        this.onUse?.();
      },
      longestWaitMs: () => this.waitLimit.longestMs,
      noteStart: (keep) => this.#isolation.noteStart(keep),
      blame: blameCallerOf(entry),
    };
    this.#managed =
      name === 'testStore' || hasMachine(options)
        ? new MachineCluster(options, owner, name)
        : new KafkaCluster(options as TestClusterOptions, owner);
    this.#isolation = new Isolation(this.#managed);
    // A promise cannot resolve with an object that has `then`, so the started cluster is a second object without it.
    const started = this.#managed.createHandle();
    const then: PromiseLike<object>['then'] = (use, fail) =>
      this.start()
        .then(() => started)
        .then(use, fail);
    this.cluster = Object.assign(this.#managed.createHandle(), { then }) as Handle;
  }

  async start(): Promise<void> {
    await this.#managed.start();
  }

  /** Call it before the `beforeAll` or the `afterAll` hooks of a group. It never rejects. */
  beginHooks(token: object, hooks: Hooks): Promise<void> {
    return this.#isolation.beginHooks(token, hooks);
  }

  endHooks(token: object): Promise<void> {
    return this.#isolation.endHooks(token);
  }

  /** Adds changes made before the next test to the baseline, even though the runner announces no hooks. */
  expectSetUp(): Promise<void> {
    return this.#isolation.expectSetUp();
  }

  /** Call this after a set-up if hooks of the first test may run before `beginTest`. It never rejects. */
  expectTests(group: unknown): Promise<void> {
    return this.#isolation.expectTests(group);
  }

  /** `group`: anything that is the same for the tests of one `describe`. A second call gets the result of the first. */
  beginTest(test: object, name: string, group: unknown, timeoutMs: number): Promise<void> {
    const begin = async (): Promise<void> => {
      // Only node:test has subtests, and it begins their names with that of their parent.
      const isConcurrent = this.#running.values().some((other) => !name.startsWith(`${other.name} > `));
      this.waitLimit.beginTest(test, timeoutMs);
      await this.#isolation.beginTest(test, group);
      if (isConcurrent) this.#managed.concurrentTests?.noteOverlap();
      if (this.#running.has(test)) await this.#managed.announceTest?.(test, name);
    };
    const begun = this.#running.get(test)?.begun ?? begin();
    this.#running.set(test, { name, begun });
    this.#unchecked.add(test);
    return begun;
  }

  /**
   * Call this before `endTest`, and fail the test with the result, if there is one. Tests that overlap share their
   * cluster, so the last of them gets it.
   */
  async takeFailure(test: object): Promise<Error | undefined> {
    const isLast = this.#unchecked.delete(test) && this.#unchecked.size === 0;
    return isLast ? this.#managed.takeFailure?.() : undefined;
  }

  /** Runs the function of a concurrent test, so that its uses of the cluster count as its own. */
  runConcurrent<Result>(test: object, body: () => Result): Result {
    const { concurrentTests } = this.#managed;
    return concurrentTests === undefined ? body() : concurrentTests.run(test, body);
  }

  /** Replaces `takeFailure` where no hook can fail a test. The test's own error comes first. */
  async runChecked(test: object, body: () => unknown): Promise<void> {
    try {
      await body();
    } catch (error) {
      const failure = await this.takeFailure(test);
      if (failure !== undefined) warnWithFrames(failure);
      throw error;
    }
    const failure = await this.takeFailure(test);
    if (failure !== undefined) throw failure;
  }

  /** The lines to show with a failed test. It never rejects, since that would hide the test's own error. */
  explain(name: string): Promise<string[]> {
    return this.#managed.explain(name);
  }

  /** Call it after the test's own teardown. */
  async endTest(test: object): Promise<void> {
    await this.forgetTest(test);
    await this.#isolation.emptyIfIdle();
  }

  /** Replaces `endTest` if the test is probably the last. Call `catchUp` before any hook that does follow. */
  async endLastTest(test: object): Promise<void> {
    await this.forgetTest(test);
    this.#isolation.postponeEmptying();
  }

  /** Performs the postponed emptying. Null if nothing was postponed. Never rejects. */
  catchUp(): Promise<void> | null {
    return this.#isolation.catchUp();
  }

  /** For a test whose hooks may be skipped. */
  async forgetTest(test: object): Promise<void> {
    this.#running.delete(test);
    this.#unchecked.delete(test);
    this.#isolation.forgetTest(test);
    this.waitLimit.endTest(test);
    await this.#managed.announceEnd?.(test);
  }

  /** `advice` is added to the error of later calls. */
  async stop(advice = ''): Promise<void> {
    this.#isolation.forgetEmptying();
    await this.#managed.stop(new ClusterError('Stopped', `The cluster stopped when its tests ended.${advice}`));
  }
}

function hasMachine(options: FixtureOptions): boolean {
  return (options as Partial<MachineTestClusterOptions>).stateMachine !== undefined;
}
