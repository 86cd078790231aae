/** A cluster's faults of calls, and its chaos. Their code is loaded by the first call. */
import { invalid, type ClusterError } from '../../base/errors/errors.ts';
import { captureSite, userFramesOf, withFrames } from '../../base/errors/user-frames.ts';
import type { RaftCluster } from '../cluster.ts';
import type { ClusterHost } from '../hosts/cluster-host.ts';
import { describeMachine } from '../machine-name.ts';
import { describeCallFault } from './call-fault-text.ts';
import { CallObserver, type OnCall } from './call-observer.ts';
import type { CallInjector } from './call-injector.ts';
import type { RunningChaos } from './chaos.ts';
import type { CallFault, Chaos, DisturbedCalls } from './disturbed-calls.ts';

const CHAOS_CALLS = { rate: 0.1 };
const CHAOS_SLOW_CALLS = { delayMs: 2_000, pauseMs: 5_000 };
const REPORTED_STEPS = 20;

/** @internal Its declaration would bring the types of all hosts into the package. */
export class TestFaults {
  readonly #cluster: RaftCluster;
  readonly #host: ClusterHost;
  #injector: CallInjector | null = null;
  #observer: CallObserver | null = null;
  #chaos: RunningChaos | null = null;
  /** The counted faults of the running test, each with the user's frames of the call that began it. */
  readonly #counted = new Map<DisturbedCalls, readonly string[]>();

  constructor(cluster: RaftCluster, host: ClusterHost) {
    this.#cluster = cluster;
    this.#host = host;
  }

  get lastChaos(): RunningChaos | null {
    return this.#chaos;
  }

  async disturbCalls(given: unknown): Promise<DisturbedCalls> {
    this.#host.checkRuns();
    const site = captureSite();
    const { stateMachine, seed } = this.#host.options;
    const { callsOfMachine, callsOfStore, checkCallFault } = await import('./call-faults.ts');
    const known =
      stateMachine === null ? callsOfStore() : callsOfMachine((await describeMachine(stateMachine)).definition);
    const fault: CallFault = checkCallFault(given, known);
    const injector = await this.#loadInjector();
    // Faults with one seed would all draw the same errors.
    const begun = injector.selector.add(fault, (id) => seed + id);
    for (const other of this.#counted.keys()) if (!isUnused(other)) this.#counted.delete(other);
    if (fault.rate === undefined) this.#counted.set(begun, userFramesOf(site));
    return begun;
  }

  /** Returns the function that ends it. */
  observeCalls(onCall: OnCall): () => void {
    const { router } = this.#host;
    this.#observer = new CallObserver(onCall, () => this.#injector);
    router.interceptor = this.#observer;
    return () => {
      this.#observer = null;
      router.interceptor = this.#injector;
    };
  }

  listInForce(): DisturbedCalls[] {
    return this.#injector?.selector.list().filter(({ left }) => left > 0) ?? [];
  }

  async startChaos(given: unknown): Promise<Chaos> {
    const [{ checkChaos }, { RunningChaos }] = await Promise.all([import('./chaos-plan.ts'), import('./chaos.ts')]);
    const host = this.#host;
    const options = checkChaos(given, host.options.seed, this.#cluster.nodeIds.length);
    const injector = options.faults.includes('calls') ? await this.#loadInjector() : null;
    host.checkRuns();
    if (this.#chaos?.hasEnded === false) throw invalid('A chaos is already running. Await its stop() first.');
    const calls = injector?.selector.add(CHAOS_CALLS, () => options.seed, CHAOS_SLOW_CALLS) ?? null;
    const chaos = new RunningChaos(options, {
      cluster: this.#cluster,
      electionTimeoutMs: host.options.electionTimeoutMs,
      hasStopped: () => host.stopped,
      calls,
      settleCalls: async () => (calls === null ? undefined : injector?.settle(calls.id)),
    });
    this.#chaos = chaos;
    await chaos.begun();
    return chaos;
  }

  /** Never rejects. */
  async endChaos(): Promise<void> {
    await this.#chaos?.end();
  }

  /** Sends the late writes now, and waits for them and for the slow calls. Never rejects. */
  async settleCalls(): Promise<void> {
    await this.#injector?.settle();
  }

  /** No delayed or late write is sent afterwards. */
  async endAll(): Promise<void> {
    for (const fault of this.listInForce()) fault.end();
    this.#injector?.interruptAll('Timeout');
    await this.endChaos();
  }

  /** Call it before each test. Removes what has ended from its report, and the faults of a set-up from its check. */
  beginTest(): void {
    this.#counted.clear();
    this.#injector?.selector.forgetEnded();
    if (this.#chaos?.hasEnded === true) this.#chaos = null;
  }

  /** Ends the test's counted faults that have hit nothing, and returns the error that fails it for them. */
  takeUnusedFaults(): ClusterError | undefined {
    const unused = [...this.#counted].filter(([fault]) => isUnused(fault));
    const texts = unused.map(([fault]) => describeCallFault(fault)).join('; ');
    for (const [fault] of unused) fault.end();
    if (unused.length === 0) return undefined;
    const message =
      `A fault of disturbCalls() has hit no call, so the test has not tried its error: ${texts}. ` +
      "Check its options, and await the call. If no call is meant to be hit, call the fault's end() before the test ends.";
    return withFrames(invalid(message), unused[0]?.[1]);
  }

  /** The lines for a failed test. Empty if there were no such faults. */
  report(): string[] {
    const { seed } = this.#host.options;
    const lines = (this.#injector?.selector.list() ?? []).map(
      (fault) => `  Fault ${fault.id}  ${describeCallFault(fault)}; hits: ${fault.hits}`,
    );
    if (this.#chaos !== null) lines.unshift(...describeChaos(this.#chaos));
    return lines.length === 0
      ? []
      : [`Conclave: the injected faults of this test (the cluster's seed is ${seed})`, ...lines];
  }

  async #loadInjector(): Promise<CallInjector> {
    const { CallInjector } = await import('./call-injector.ts');
    if (this.#injector !== null) return this.#injector;
    const { router, options, ended } = this.#host;
    const injector = new CallInjector(router, options.electionTimeoutMs);
    void ended.then(() => injector.interruptAll('Stopped'));
    router.interceptor = this.#observer ?? injector;
    this.#injector = injector;
    return injector;
  }
}

function isUnused({ hits, left }: DisturbedCalls): boolean {
  return hits === 0 && left > 0;
}

function describeChaos({ seed, faults, history }: Chaos): string[] {
  const steps = history.slice(-REPORTED_STEPS).map(({ fault, nodes }) => `${fault} ${nodes.join(' and ')}`);
  return [
    `  Chaos    repeat it with chaos({ seed: ${seed}, faults: ['${faults.join("', '")}'] })`,
    ...(steps.length === 0 ? [] : [`  Caused   ${history.length > steps.length ? '…, ' : ''}${steps.join(', ')}`]),
  ];
}
