/**
 * The baseline of a served cluster, and the scopes that launchers open around a class or a module. A cluster does not
 * say which baseline it has, so everything that sets one for launchers does it here.
 */
import type { Baseline, Cluster } from '../index.js';
import { invalid, Refusal } from './error-response.js';
import { serviceLimits } from './limits.js';

const known = new WeakMap<Cluster, Baselines>();

export function baselinesOf(cluster: Cluster): Baselines {
  const baselines = known.get(cluster) ?? new Baselines(cluster);
  known.set(cluster, baselines);
  return baselines;
}

class Baselines {
  readonly #cluster: Cluster;
  #present: Baseline | null = null;
  /** By id: the baseline that was in force when the scope was opened. */
  readonly #scopes = new Map<number, Baseline | null>();
  #lastId = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Makes the present state of the cluster its baseline. */
  async take(): Promise<void> {
    this.#present = await this.#cluster.setBaseline();
  }

  /** For the next user of the cluster, who inherits no scope. */
  async replace(baseline: Baseline | null): Promise<void> {
    this.#scopes.clear();
    this.#present = await this.#cluster.setBaseline(baseline);
  }

  open(): number {
    if (this.#scopes.size >= serviceLimits.scopes)
      throw invalid(`${serviceLimits.scopes} scopes are open; end some with DELETE /v1/scopes/ID`);
    this.#lastId += 1;
    this.#scopes.set(this.#lastId, this.#present);
    return this.#lastId;
  }

  async close(id: number): Promise<void> {
    const before = this.#scopes.get(id);
    if (before === undefined) throw new Refusal('NotFound', `there is no open scope ${id}`);
    this.#scopes.delete(id);
    this.#present = await this.#cluster.setBaseline(before);
  }
}
