/**
 * The baseline of a served cluster, and the scopes that launchers open around a class, a module or a fixture. A cluster
 * does not say which baseline it has, so everything that sets one for launchers does it here.
 */
import type { Baseline, Cluster, MetadataStore } from '../index.js';
import { invalid, Refusal } from './error-response.js';
import { takeInventory, type Inventory, type Removal } from './inventory.js';
import { serviceLimits } from './limits.js';

interface KnownBaseline {
  readonly baseline: Baseline | null;
  /** Its parts, without those that have ended. */
  readonly parts: Inventory;
  /** Removes the parts that belong to scopes which have ended. */
  readonly ended: readonly Removal[];
}

interface Scope {
  readonly id: number;
  /** The baseline that was in force when the scope was opened. */
  before: KnownBaseline;
}

const NONE: KnownBaseline = { baseline: null, parts: new Map(), ended: [] };
const known = new WeakMap<Cluster, Baselines>();

export function baselinesOf(cluster: Cluster): Baselines {
  const baselines = known.get(cluster) ?? new Baselines(cluster);
  known.set(cluster, baselines);
  return baselines;
}

class Baselines {
  readonly #cluster: Cluster;
  /** It ends with the cluster. */
  readonly #store: MetadataStore;
  #present = NONE;
  /** The oldest is first. */
  #scopes: Scope[] = [];
  #lastId = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#store = cluster.store();
  }

  get baseline(): Baseline | null {
    return this.#present.baseline;
  }

  /** Makes the present state of the cluster its baseline. */
  async take(): Promise<void> {
    const baseline = await this.#cluster.setBaseline();
    this.#present = { baseline, parts: await takeInventory(this.#cluster, this.#store), ended: [] };
  }

  /** For the next user of the cluster, who inherits no scope. */
  async replace(baseline: Baseline | null, parts: Inventory = NONE.parts): Promise<void> {
    this.#scopes = [];
    await this.#use({ ...NONE, baseline, parts });
  }

  /** A baseline of the present state, which is not put in force. */
  async snapshot(): Promise<Baseline> {
    const state = await this.#cluster.setBaseline();
    await this.#cluster.setBaseline(this.#present.baseline);
    return state;
  }

  /**
   * The state after the next reset. Null: an empty cluster. Undefined: parts of the baseline are still to be removed.
   */
  get next(): Baseline | null | undefined {
    return this.#present.ended.length === 0 ? this.#present.baseline : undefined;
  }

  open(): number {
    if (this.#scopes.length >= serviceLimits.scopes)
      throw invalid(`${serviceLimits.scopes} scopes are open; end some with DELETE /v1/scopes/ID`);
    this.#lastId += 1;
    this.#scopes.push({ id: this.#lastId, before: this.#present });
    return this.#lastId;
  }

  /**
   * A scope may end before a later one, as when pytest first needs a fixture of the session in the middle of a module.
   * The later baselines then lose what was added between the two openings.
   */
  async close(id: number): Promise<void> {
    const at = this.#scopes.findIndex((each) => each.id === id);
    const [scope, ...later] = at === -1 ? [] : this.#scopes.slice(at);
    if (scope === undefined) throw new Refusal('NotFound', `there is no open scope ${id}`);
    this.#scopes.splice(at, 1);
    const [next] = later;
    if (next === undefined) return this.#use(scope.before);
    const added = without(next.before.parts, scope.before.parts);
    for (const each of later) each.before = ending(each.before, added);
    this.#present = ending(this.#present, added);
  }

  /** Call it after each reset or clear, while the cluster is at its baseline. */
  async removeEnded(): Promise<void> {
    if (this.#present.ended.length === 0) return;
    for (const remove of this.#present.ended) await remove();
    await this.take();
  }

  async #use(next: KnownBaseline): Promise<void> {
    this.#present = next;
    await this.#cluster.setBaseline(next.baseline);
  }
}

function ending({ baseline, parts, ended }: KnownBaseline, added: Inventory): KnownBaseline {
  return { baseline, parts: without(parts, added), ended: [...added.values(), ...ended] };
}

function without(all: Inventory, others: Inventory): Inventory {
  return new Map([...all].filter(([key]) => !others.has(key)));
}
