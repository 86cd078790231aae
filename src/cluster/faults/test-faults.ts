/** A cluster's faults of calls, and its chaos. Their code is loaded by the first call. */
import { invalid } from '../../base/errors/errors.js';
import type { RaftCluster } from '../cluster.js';
import type { ClusterHost } from '../hosts/cluster-host.js';
import { describeMachine } from '../machine-name.js';
import { describeCallFault } from './call-fault-text.js';
import type { CallInjector } from './call-injector.js';
import type { RunningChaos } from './chaos.js';
import type { CallFault, Chaos, DisturbedCalls } from './disturbed-calls.js';

const CHAOS_CALLS = { rate: 0.1 };
const REPORTED_STEPS = 20;

/** @internal Its declaration would bring the types of all hosts into the package. */
export class TestFaults {
  readonly #cluster: RaftCluster;
  readonly #host: ClusterHost;
  #injector: CallInjector | null = null;
  #chaos: RunningChaos | null = null;
  #lastChaosId = 0;

  constructor(cluster: RaftCluster, host: ClusterHost) {
    this.#cluster = cluster;
    this.#host = host;
  }

  get lastChaos(): RunningChaos | null {
    return this.#chaos;
  }

  async disturbCalls(given: unknown): Promise<DisturbedCalls> {
    this.#host.checkRuns();
    const { stateMachine, seed } = this.#host.options;
    const { callsOfMachine, callsOfStore, checkCallFault } = await import('./call-faults.js');
    const known =
      stateMachine === null ? callsOfStore() : callsOfMachine((await describeMachine(stateMachine)).definition);
    const fault: CallFault = checkCallFault(given, known);
    const injector = await this.#loadInjector();
    // Faults with one seed would all draw the same errors.
    return injector.add(fault, (id) => seed + id);
  }

  listInForce(): DisturbedCalls[] {
    return this.#injector?.list().filter(({ left }) => left > 0) ?? [];
  }

  async startChaos(given: unknown): Promise<Chaos> {
    const [{ checkChaos }, { RunningChaos }] = await Promise.all([import('./chaos-plan.js'), import('./chaos.js')]);
    const host = this.#host;
    const options = checkChaos(given, host.options.seed, this.#cluster.nodeIds.length);
    const injector = options.faults.includes('calls') ? await this.#loadInjector() : null;
    host.checkRuns();
    if (this.#chaos?.hasEnded === false) throw invalid('A chaos is already running. Await its stop() first.');
    const chaos = new RunningChaos((this.#lastChaosId += 1), options, {
      cluster: this.#cluster,
      electionTimeoutMs: host.options.electionTimeoutMs,
      hasStopped: () => host.stopped,
      calls: injector?.add(CHAOS_CALLS, () => options.seed) ?? null,
    });
    this.#chaos = chaos;
    await chaos.begun();
    return chaos;
  }

  /** Never rejects. */
  async endChaos(): Promise<void> {
    await this.#chaos?.end();
  }

  async endAll(): Promise<void> {
    for (const fault of this.listInForce()) fault.end();
    await this.endChaos();
  }

  /** Removes what has ended from later reports. */
  forgetEnded(): void {
    this.#injector?.forgetEnded();
    if (this.#chaos?.hasEnded === true) this.#chaos = null;
  }

  /** The lines for a failed test. Empty if there were no such faults. */
  report(): string[] {
    const { seed } = this.#host.options;
    const lines = (this.#injector?.list() ?? []).map(
      (fault) => `  Fault ${fault.id}  ${describeCallFault(fault)}; hits: ${fault.hits}`,
    );
    if (this.#chaos !== null) lines.unshift(...describeChaos(this.#chaos));
    return lines.length === 0
      ? []
      : [`Conclave: the injected faults of this test (the cluster's seed is ${seed})`, ...lines];
  }

  async #loadInjector(): Promise<CallInjector> {
    const { CallInjector } = await import('./call-injector.js');
    this.#injector ??= new CallInjector();
    this.#host.router.injector = this.#injector;
    return this.#injector;
  }
}

function describeChaos({ seed, faults, history }: Chaos): string[] {
  const steps = history.slice(-REPORTED_STEPS).map(({ fault, nodes }) => `${fault} ${nodes.join(' and ')}`);
  return [
    `  Chaos    repeat it with chaos({ seed: ${seed}, faults: ['${faults.join("', '")}'] })`,
    ...(steps.length === 0 ? [] : [`  Caused   ${history.length > steps.length ? '…, ' : ''}${steps.join(', ')}`]),
  ];
}
