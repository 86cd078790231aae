/** Faults never become part of a baseline. This records those of set-ups, so that they do not end in silence. */
import { listFaults, type FaultInForce } from '../../cluster/kafka/faults/faults-in-force.ts';
import type { Cluster } from '../../index.ts';
import { printable } from '../../base/text/printable.ts';
import { withPartitionAsOne } from '../results/network-partition.ts';

const MAX_NAMED = 4;

export const NODE_EACH_TEST_HOOK = 'the hook before each test (beforeEach, or before.each in uvu)';

export class SetUpFaults {
  readonly #cluster: Cluster;
  /** The paths of the faults that began during a set-up. */
  #paths = new Set<string>();
  /** The descriptions of those that were in force at `restoreNodes()`. */
  #endedEarly: string[] = [];

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** The injected faults that are in force. It never rejects, since a note must not fail a test. */
  async list(): Promise<readonly FaultInForce[]> {
    const cluster = this.#cluster;
    try {
      const [status, metrics] = await Promise.all([cluster.status(), cluster.metrics({ metadata: false })]);
      // A crash is no injected fault, and has its own report.
      const nodes = status.nodes.filter(({ stopReason = 'stopped' }) => ['stopped', 'killed'].includes(stopReason));
      return withPartitionAsOne(listFaults(cluster, { ...status, nodes }, metrics), metrics);
    } catch {
      return [];
    }
  }

  /** Call it when a set-up ends. `before`: the result of `list()` at its beginning. */
  async noteSetUp(before: readonly FaultInForce[]): Promise<void> {
    const inherited = new Set(before.map(({ path }) => path));
    const paths = (await this.list()).map(({ path }) => path);
    this.#paths = new Set(paths.filter((path) => this.#paths.has(path) || !inherited.has(path)));
  }

  /** Ends the faults of the Raft nodes and their links now. Resolves with false if set-ups have left no fault. */
  async restoreNodes(): Promise<boolean> {
    if (this.#paths.size === 0) return false;
    this.#endedEarly = await this.#take();
    const cluster = this.#cluster;
    await cluster.heal();
    for (const { id, role, paused } of (await cluster.status()).nodes) {
      if (role === 'stopped') await cluster.node(id).restart();
      else if (paused) await cluster.node(id).resume();
    }
    return true;
  }

  /** Call it before the faults are ended. `hook`: where the user's runner prepares each test. */
  async takeNotes(hook: string): Promise<string[]> {
    const texts = await this.#take();
    if (texts.length === 0) return [];
    const more = texts.length > MAX_NAMED ? `; and ${texts.length - MAX_NAMED} more` : '';
    const faults = printable(texts.slice(0, MAX_NAMED).join('; ')) + more;
    return [
      `Conclave starts each test with a healthy cluster, so it has ended the faults that began during a set-up: ${faults}. Inject them in ${hook}.`,
    ];
  }

  forget(): void {
    this.#paths = new Set();
    this.#endedEarly = [];
  }

  async #take(): Promise<string[]> {
    const inForce = this.#paths.size === 0 ? [] : (await this.list()).filter(({ path }) => this.#paths.has(path));
    const texts = new Set([...this.#endedEarly, ...inForce.map(({ text }) => text)]);
    this.forget();
    return [...texts];
  }
}
