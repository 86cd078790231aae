/** Manages a cluster's lifecycle across the tests of a file, whichever runner calls the hooks. */
import { mkdir, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Acquired } from '../../cli/launch/acquire.js';
import { must } from '../../errors/assert.js';
import { ClusterError, invalid, messageOf } from '../../errors/errors.js';
import { clearTimeout, setTimeout } from '../../time/real-time.js';
import { blameCallerOf } from './caller-stack.js';
import { Client } from './client.js';
import { Isolation, type Hooks } from './isolation.js';
import { launchHere } from './launch.js';
import { TestCluster, type StartingCluster, type TestClusterOptions } from './test-cluster.js';

/** The timeout of each of our hooks. Jest's default is too short for a start on a busy machine. */
export const HOOK_TIMEOUT_MS = 60_000;
const REPORT_TIMEOUT_MS = 20_000;
/** The share of a test's timeout that a wait leaves for the steps before it, and for finding the cause of a failure. */
const SPARE_SHARE = 0.2;
const NOT_STARTED =
  'The cluster has not started yet. Read its addresses in a test or a hook, or write: const cluster = await testCluster()';

export class Fixture {
  readonly cluster: StartingCluster;
  readonly #options: TestClusterOptions;
  readonly #traces: string;
  /** For the calls of tests. */
  readonly #client = new Client(async () => {
    await this.catchUp();
    this.#wasUsed = true;
    return this.#acquire();
  });
  /** For the fixture's own calls, which are part of the start or of a step between tests. */
  readonly #ownClient = new Client(() => Promise.resolve(must(this.#acquired, 'the cluster has started')));
  readonly #blame: (error: unknown) => never;
  #acquiring: Promise<Acquired> | null = null;
  #acquired: Acquired | null = null;
  /** Whether a test has made a call, or has accessed `inProcess`. */
  #wasUsed = false;
  #formerVariables: NodeJS.ProcessEnv = {};
  readonly #isolation = new Isolation({
    start: () => this.#acquire(),
    empty: () => this.#mark(this.#isUntouched() ? 'keep' : (this.#options.betweenTests ?? 'clear')),
    watchChanges: (hooks) => this.#watchChanges(hooks),
  });
  /** The start-up promise of each running test. There are several with subtests or concurrent tests. */
  readonly #running = new Map<object, Promise<void>>();
  /** The names of the running tests that were announced to `conclave run` or `drill`. */
  readonly #announced = new Map<object, string>();

  /** `entry`: the function that the test file has called. */
  constructor(options: TestClusterOptions, entry: () => unknown) {
    this.#options = options;
    this.#traces = options.traces ?? process.env['CONCLAVE_TRACES'] ?? '';
    this.#blame = blameCallerOf(entry);
    const running = (): Acquired => {
      if (this.#acquired === null) throw invalid(NOT_STARTED);
      return this.#acquired;
    };
    const noteUse = (): void => void (this.#wasUsed = true);
    // A promise cannot resolve with an object that has `then`, so the started cluster is a second object without it.
    const started = new TestCluster(this.#client, running, noteUse);
    const then: StartingCluster['then'] = (use, fail) =>
      this.start()
        .then(() => started)
        .then(use, fail);
    this.cluster = Object.assign(new TestCluster(this.#client, running, noteUse), { then });
  }

  async start(): Promise<void> {
    await this.#acquire();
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
      this.#client.longestWaitMs = timeoutMs > 0 ? timeoutMs * (1 - SPARE_SHARE) : Infinity;
      await this.#isolation.beginTest(test, group);
      if (this.#acquired?.launched.isGiven !== true || !this.#running.has(test)) return;
      this.#announced.set(test, name);
      await this.#announce({ name });
    };
    const begun = this.#running.get(test) ?? begin();
    this.#running.set(test, begun);
    return begun;
  }

  /** The lines to show with a failed test. It never rejects, since that would hide the test's own error. */
  async explain(name: string): Promise<string[]> {
    if (this.#acquired === null) return [];
    const lines = await this.#askInTime<{ lines: string[] }>('GET /v1/tests/report', {}).then(
      (report) => report.lines,
      (error: unknown) => [`Conclave cannot report on this test: ${messageOf(error)}`],
    );
    if (this.#traces === '') return lines;
    const place = await this.#keepTrace(name).catch((error: unknown) => `was not written: ${messageOf(error)}`);
    return [...lines, `  Trace    ${place}`];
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
    this.#isolation.forgetTest(test);
    if (this.#running.size === 0) this.#client.longestWaitMs = Infinity;
    const name = this.#announced.get(test);
    this.#announced.delete(test);
    if (name !== undefined) await this.#announce({ name, hasEnded: true });
  }

  /** `advice` is added to the error of later calls. */
  async stop(advice = ''): Promise<void> {
    this.#isolation.forgetEmptying();
    await this.#acquiring?.catch(() => null);
    this.#acquiring = Promise.reject(new ClusterError('Stopped', `The cluster stopped when its tests ended.${advice}`));
    this.#acquiring.catch(() => undefined);
    setVariables(this.#formerVariables);
    this.#formerVariables = {};
    await this.#acquired?.release();
  }

  /** Whether the cluster is still as it started, so that there is nothing to keep and nothing to remove. */
  #isUntouched(): boolean {
    return !this.#wasUsed && this.#acquired?.mayHaveClients() === false;
  }

  #acquire(): Promise<Acquired> {
    this.#acquiring ??= this.#launch().catch(this.#blame);
    return this.#acquiring;
  }

  async #launch(): Promise<Acquired> {
    const { betweenTests = 'clear', ...options } = this.#options;
    if (!['clear', 'reset', 'keep'].includes(betweenTests)) throw invalid('betweenTests must be clear, reset or keep.');
    if (betweenTests === 'reset' && (options.keptTopics?.length ?? 0) > 0)
      throw invalid("A reset also empties keptTopics. Set betweenTests to 'clear', or pass them to waitForIdle().");
    const acquired = await launchHere(options);
    this.#formerVariables = setVariables(acquired.launched.variables);
    this.#acquired = acquired;
    // A failed `beforeAll` gets a report too.
    await this.#mark('keep');
    this.#isolation.noteStart(await this.#watchChanges('set-up'));
    return acquired;
  }

  /** Resolves with a function that adds to the baseline whatever has changed since this call. */
  async #watchChanges(hooks: Hooks): Promise<() => Promise<void>> {
    if (this.#options.betweenTests === 'keep') return () => Promise.resolve();
    const begun = await this.#ownClient.call<{ id: number }>('POST /v1/set-ups', [], {}).catch(() => null);
    const end = async (): Promise<void> => {
      if (this.#isUntouched()) return;
      if (begun !== null)
        await this.#ownClient.call('POST /v1/set-ups/{}/end', [begun.id], { isTeardown: hooks === 'teardown' });
      // An older command lacks the route.
      else if (hooks === 'set-up') await this.#ownClient.call('POST /v1/baseline', [], {});
    };
    return hooks === 'set-up' ? end : () => end().catch(() => undefined);
  }

  /** The report and the trace begin here. */
  async #mark(betweenTests: string): Promise<void> {
    const fields = { betweenTests, clearOption: "betweenTests to 'clear'", keepsTrace: this.#traces !== '' };
    const { notes } = await this.#ownClient.call<{ notes: string[] }>('POST /v1/tests', [], fields);
    for (const note of notes) process.stderr.write(`${note}\n`);
  }

  /** Errors are ignored: an older command lacks the route, and the test's own calls report a broken cluster. */
  async #announce(mark: { name: string; hasEnded?: boolean }): Promise<void> {
    await this.#ownClient.call('POST /v1/tests/marks', [], mark).catch(() => undefined);
  }

  /** Calls with a time limit: a hung cluster must not keep the runner from showing the test's own error. */
  async #askInTime<Result>(route: string, fields: object): Promise<Result> {
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), REPORT_TIMEOUT_MS);
    try {
      return await this.#ownClient.call<Result>(route, [], { ...fields, signal: late.signal });
    } catch (error) {
      throw late.signal.aborted
        ? new Error(`The cluster did not respond within ${REPORT_TIMEOUT_MS / 1_000} s.`)
        : error;
    } finally {
      clearTimeout(timer);
    }
  }

  async #keepTrace(name: string): Promise<string> {
    const { file, html } = await this.#askInTime<{ file: string; html: string }>('GET /v1/tests/trace', { name });
    const path = resolve(this.#traces, file);
    await mkdir(this.#traces, { recursive: true });
    await writeFile(path, html);
    return path;
  }
}

/** Sets environment variables, and returns their previous values. */
function setVariables(variables: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const former: NodeJS.ProcessEnv = {};
  for (const [name, value] of Object.entries(variables)) {
    former[name] = process.env[name];
    if (value === undefined) Reflect.deleteProperty(process.env, name);
    else process.env[name] = value;
  }
  return former;
}
