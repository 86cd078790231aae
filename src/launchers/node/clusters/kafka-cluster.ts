/** The cluster of `testCluster()` with Kafka's metadata. It lasts for all tests, and its service empties it. */
import { mkdir, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Acquired } from '../../../cli/launch/acquire.ts';
import { clusterInternals, type ClusterInternals } from '../../../cluster/internals.ts';
import { must } from '../../../base/errors/assert.ts';
import { invalid, messageOf } from '../../../base/errors/errors.ts';
import { clearTimeout, setTimeout } from '../../../base/time/real-time.ts';
import { Client } from '../client/client.ts';
import type { Hooks } from '../isolation/isolation.ts';
import { launchHere } from '../client/launch.ts';
import { checkBetweenTests, type ClusterOwner, type ManagedCluster } from './managed-cluster.ts';
import { TestCluster, type TestClusterOptions } from '../client/test-cluster.ts';

const REPORT_TIMEOUT_MS = 20_000;
const NOT_STARTED =
  'The cluster has not started yet. Read its addresses in a test or a hook, or write: const cluster = await testCluster()';

export class KafkaCluster implements ManagedCluster {
  readonly #options: TestClusterOptions;
  readonly #traces: string;
  /** For the calls of tests. */
  readonly #client = new Client(
    async () => {
      this.#owner.noteUse();
      await this.#owner.catchUp();
      this.#wasUsed = true;
      return this.start();
    },
    () => this.#owner.longestWaitMs(),
  );
  /** For the fixture's own calls, which are part of the start or of a step between tests. */
  readonly #ownClient = new Client(() => Promise.resolve(must(this.#acquired, 'the cluster has started')));
  readonly #owner: ClusterOwner;
  #acquiring: Promise<Acquired> | null = null;
  #acquired: Acquired | null = null;
  /** Whether a test has made a call, or has accessed `inProcess`. */
  #wasUsed = false;
  #formerVariables: NodeJS.ProcessEnv = {};
  /** The names of the running tests that were announced to `conclave run` or `drill`. */
  readonly #announced = new Map<object, string>();

  constructor(options: TestClusterOptions, owner: ClusterOwner) {
    this.#options = options;
    this.#traces = options.traces ?? process.env['CONCLAVE_TRACES'] ?? '';
    this.#owner = owner;
  }

  createHandle(): TestCluster {
    const running = (): Acquired => {
      this.#owner.noteUse();
      if (this.#acquired === null) throw invalid(NOT_STARTED);
      return this.#acquired;
    };
    const noteUse = (): void => void (this.#wasUsed = true);
    return new TestCluster(this.#client, running, noteUse);
  }

  start(): Promise<Acquired> {
    this.#acquiring ??= this.#launch().catch(this.#owner.blame);
    return this.#acquiring;
  }

  async empty(): Promise<void> {
    this.#testFaults()?.beginTest();
    await this.#mark(this.#isUntouched() ? 'keep' : (this.#options.betweenTests ?? 'clear'));
  }

  async watchChanges(hooks: Hooks): Promise<() => Promise<void>> {
    if (this.#options.betweenTests === 'keep') return () => Promise.resolve();
    const { id } = await this.#ownClient.call<{ id: number }>('POST /v1/set-ups', [], {});
    const end = async (): Promise<void> => {
      if (this.#isUntouched()) return;
      await this.#ownClient.call('POST /v1/set-ups/{}/end', [id], { isTeardown: hooks === 'teardown' });
    };
    return hooks === 'set-up' ? end : () => end().catch(() => undefined);
  }

  async announceTest(test: object, name: string): Promise<void> {
    if (this.#acquired?.launched.isGiven !== true) return;
    this.#announced.set(test, name);
    await this.#announce({ name });
  }

  async announceEnd(test: object): Promise<void> {
    const name = this.#announced.get(test);
    this.#announced.delete(test);
    if (name !== undefined) await this.#announce({ name, hasEnded: true });
  }

  takeFailure(): Promise<Error | undefined> {
    return Promise.resolve(this.#testFaults()?.takeUnusedFaults());
  }

  #testFaults(): ClusterInternals['testFaults'] | undefined {
    const cluster = this.#acquired?.cluster ?? null;
    return cluster === null ? undefined : clusterInternals.get(cluster)?.testFaults;
  }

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

  async stop(reason: Error): Promise<void> {
    await this.#acquiring?.catch(() => null);
    this.#acquiring = Promise.reject(reason);
    this.#acquiring.catch(() => undefined);
    setVariables(this.#formerVariables);
    this.#formerVariables = {};
    await this.#acquired?.release();
  }

  /** Whether the cluster is still as it started, so that there is nothing to keep and nothing to remove. */
  #isUntouched(): boolean {
    return !this.#wasUsed && this.#acquired?.mayHaveClients() === false;
  }

  async #launch(): Promise<Acquired> {
    const { betweenTests = 'clear', ...options } = this.#options;
    checkBetweenTests(betweenTests);
    if (betweenTests === 'reset' && (options.keptTopics?.length ?? 0) > 0)
      throw invalid("A reset also empties keptTopics. Set betweenTests to 'clear', or pass them to waitForIdle().");
    const acquired = await launchHere(options);
    this.#formerVariables = setVariables(acquired.launched.variables);
    this.#acquired = acquired;
    // A failed `beforeAll` gets a report too.
    await this.#mark('keep');
    this.#owner.noteStart(await this.watchChanges('set-up'));
    return acquired;
  }

  /** The report and the trace begin here. */
  async #mark(betweenTests: string): Promise<void> {
    const fields = { betweenTests, clearOption: "betweenTests to 'clear'", keepsTrace: this.#traces !== '' };
    const { notes } = await this.#ownClient.call<{ notes: string[] }>('POST /v1/tests', [], fields);
    for (const note of notes) process.stderr.write(`${note}\n`);
  }

  /** Errors are ignored, since the test's own calls report a broken cluster. */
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
