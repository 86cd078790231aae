/** Causes the faults of `chaos-plan.ts`, one at a time, through the cluster's public methods. */
import { randomInt } from 'node:crypto';
import { ClusterError } from '../../base/errors/errors.ts';
import { throwAtCaller } from '../../base/errors/user-frames.ts';
import { createRandom } from '../../base/random/random.ts';
import { Date } from '../../base/time/real-time.ts';
import { sleep } from '../../base/time/sleep.ts';
import type { Wait } from '../../consensus/client/options.ts';
import { MAX_DELAY_MS } from '../../consensus/client/start-options.ts';
import { callerDeadline, deadlineIn, endsBy, remainingMs, stepTimeoutMs } from '../../consensus/client/waiting.ts';
import type { NodeHandle, RaftCluster } from '../cluster.ts';
import { mayBeTransient } from '../status.ts';
import { drawStep, type PlannedStep } from './chaos-plan.ts';
import type { ChaosFault, ChaosOptions, ChaosStep, DisturbedCalls, NumberedChaos } from './disturbed-calls.ts';
import { restoreFaults } from './restore-faults.ts';

interface Surroundings {
  readonly cluster: RaftCluster;
  readonly electionTimeoutMs: number;
  readonly hasStopped: () => boolean;
  /** The fault of calls, which ends with the chaos. */
  readonly calls: DisturbedCalls | null;
  /** Resolves once the slow calls of that fault have ended, and its late writes have landed. */
  readonly settleCalls: () => Promise<void>;
}

const UNDONE = "the chaos's restarts, slow calls and late writes";

export class RunningChaos implements NumberedChaos {
  readonly id = randomInt(1, 2 ** 31);
  readonly seed: number;
  readonly faults: readonly ChaosFault[];
  readonly history: ChaosStep[] = [];
  failure: NumberedChaos['failure'] = null;
  waitsSince: number | null = null;
  readonly #surroundings: Surroundings;
  readonly #ending = new AbortController();
  /** Resolves once the first fault of nodes or links is in force. */
  readonly #struck = Promise.withResolvers<void>();
  /** Resolves once the last fault of nodes or links is undone. Never rejects. */
  readonly #finished: Promise<void>;

  constructor({ seed, faults }: Required<ChaosOptions>, surroundings: Surroundings) {
    this.seed = seed;
    this.faults = faults;
    this.#surroundings = surroundings;
    this.#finished = this.#run().catch((error: unknown) => {
      this.failure = { error };
      void this.#undo();
    });
    void surroundings.cluster.ended.then(() => this.#undo());
  }

  get calls(): DisturbedCalls | null {
    return this.#surroundings.calls;
  }

  get hasEnded(): boolean {
    return this.#ending.signal.aborted;
  }

  /** Waits for the first fault, unless the test's own faults keep the cluster unhealthy. Never rejects. */
  async begun(): Promise<void> {
    const { cluster } = this.#surroundings;
    const waitForFault = async (): Promise<void> => {
      const status = await cluster.status();
      if (!status.healthy && !mayBeTransient(status)) return;
      // This wait has a timeout, unlike that before each fault.
      if (!status.healthy) await cluster.waitForHealthy({ signal: this.#ending.signal });
      await this.#struck.promise;
    };
    await Promise.race([this.#struck.promise, this.#finished, waitForFault().catch(() => undefined)]);
  }

  /** A restart that takes longer than its default time continues by itself. */
  async end(): Promise<void> {
    await endsBy(this.#undo(), deadlineIn(stepTimeoutMs(0), null, UNDONE)).catch(() => undefined);
  }

  /** Without a `timeoutMs`, the undoing gets the time of a `restart()`, and the wait for health its own default. */
  async stop(options?: Wait): Promise<void> {
    const { cluster, hasStopped } = this.#surroundings;
    const deadline = callerDeadline(options, stepTimeoutMs(0), UNDONE);
    const failure = await endsBy(this.#undo(), deadline).catch((error: unknown) => ({ error }));
    if (hasStopped()) return;
    if (failure !== null) throw failure.error;
    const rest = options?.timeoutMs === undefined ? {} : { timeoutMs: Math.max(1, remainingMs(deadline)) };
    await cluster.waitForHealthy({ ...options, ...rest }).catch((error: unknown) => this.#explain(error));
  }

  async #undo(): Promise<NumberedChaos['failure']> {
    this.#ending.abort();
    this.#surroundings.calls?.end();
    await Promise.all([this.#finished, this.#surroundings.settleCalls()]);
    return this.failure;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #explain(error: unknown): Promise<never> {
    if (!(error instanceof ClusterError) || error.code !== 'Timeout') throw error;
    const { nodes } = await this.#surroundings.cluster.status();
    const names = nodes.filter(({ role, paused }) => role === 'stopped' || paused).map(({ id }) => `node ${id}`);
    if (names.length === 0) throw error;
    const cause = `The chaos undoes only its own faults, and it has not stopped ${names.join(' or ')}. Call restart() or resume() before chaos.stop().`;
    return throwAtCaller(new ClusterError('Timeout', `${error.message} ${cause}`, error.details));
  }

  async #run(): Promise<void> {
    const { cluster } = this.#surroundings;
    const faults = this.faults.filter((fault) => fault !== 'calls');
    const random = createRandom(this.seed);
    while (faults.length > 0) {
      this.waitsSince = Date.now();
      // In memory, a killed node loses its log. Only a healthy cluster has every acknowledged write on all nodes again.
      const status = await cluster
        .waitForHealthy({ timeoutMs: MAX_DELAY_MS, signal: this.#ending.signal })
        .catch((error: unknown) => {
          if (this.hasEnded) return null;
          throw error;
        });
      this.waitsSince = null;
      const leader = status?.leader ?? null;
      if (this.hasEnded || leader === null) return;
      const step = drawStep(random, faults, { leader, followers: cluster.nodeIds.filter((id) => id !== leader) });
      if (step.nodes.length > 0) await this.#cause(step);
      else this.#struck.resolve();
      await this.#sleep(1);
    }
  }

  async #cause({ fault, nodes, electionTimeouts }: PlannedStep): Promise<void> {
    this.history.push({ at: Date.now(), fault, nodes });
    const undo = await (fault === 'kill' || fault === 'pause'
      ? this.#strikeNodes(fault, nodes)
      : this.#strikeLinks(fault, nodes));
    this.#struck.resolve();
    await this.#sleep(electionTimeouts);
    await undo();
  }

  /** The test may have restarted or removed a node meanwhile. */
  async #strikeNodes(fault: 'kill' | 'pause', ids: readonly number[]): Promise<() => Promise<unknown>> {
    const { cluster } = this.#surroundings;
    await Promise.all(ids.map((id) => cluster.node(id)[fault]()));
    const revive = async (node: NodeHandle): Promise<void> => {
      const { stopReason, paused } = await node.status();
      if (fault === 'kill' && stopReason === 'killed') await node.restart({ timeoutMs: MAX_DELAY_MS });
      if (fault === 'pause' && paused) await node.resume();
    };
    return () => Promise.all(ids.filter((id) => cluster.nodeIds.includes(id)).map((id) => revive(cluster.node(id))));
  }

  /** Afterwards the links get back the faults that the test has set. */
  async #strikeLinks(fault: 'partition' | 'delay', ids: readonly number[]): Promise<() => Promise<unknown>> {
    const { cluster, electionTimeoutMs } = this.#surroundings;
    const { links: all } = await cluster.metrics({ metadata: false });
    const links = all.filter(({ ends: [a, b] }) => ids.includes(a) !== ids.includes(b));
    if (fault === 'partition') await cluster.partition([ids, cluster.nodeIds.filter((id) => !ids.includes(id))]);
    else
      await Promise.all(
        links.map(({ ends }) =>
          cluster.link(...ends).setFaults({ delayMs: [electionTimeoutMs / 4, electionTimeoutMs] }),
        ),
      );
    const exists = ({ ends }: (typeof links)[number]): boolean => ends.every((id) => cluster.nodeIds.includes(id));
    return () => Promise.all(links.filter(exists).map((link) => restoreFaults(cluster, link)));
  }

  /** Resolves early when the chaos ends. */
  #sleep(electionTimeouts: number): Promise<void> {
    const ms = electionTimeouts * this.#surroundings.electionTimeoutMs;
    return sleep(ms, this.#ending.signal, { ref: false }).catch(() => undefined);
  }
}
