/**
 * How launchers change the baseline of a served cluster. A set-up adds its changes, and a scope around a class, a
 * module or a fixture reverts them when it ends.
 */
import { uncounted } from '../../consensus/client/uncounted.ts';
import type { FaultInForce } from '../../cluster/kafka/faults/faults-in-force.ts';
import { contentOf, makeBaseline } from '../../cluster/kafka/isolation/baseline.ts';
import { clusterInternals } from '../../cluster/internals.ts';
import { kafkaInternals } from '../../cluster/kafka/internals.ts';
import type { Baseline, Cluster, MetadataStore } from '../../index.ts';
import { changesOf, differences, joinParts, partsOf, takingOver, topicOf, type Parts } from './baseline-parts.ts';
import { invalid, Refusal } from '../requests/error-response.ts';
import { serviceLimits } from '../limits.ts';
import { readRegistrations, restoreRegistrations, withChanges, type Registrations } from './registered-brokers.ts';
import { SetUpFaults } from './set-up-faults.ts';
import { SetUpMessages, type MessageCounts } from './set-up-messages.ts';

/** This topic belongs to the registry, and to no scope. */
export const SCHEMAS_TOPIC = '_schemas';

interface Scope {
  readonly id: number;
  /** The baseline that was in force when the scope was opened. */
  before: Baseline | null;
  readonly nodeIds: readonly number[];
  /** Null if they were not known yet, until a set-up begins. */
  brokers: Registrations | null;
}

interface State {
  readonly parts: Parts;
  /** The names of the topics, by id. A topic that was deleted and created again has another id. */
  readonly topics: ReadonlyMap<string, string>;
  readonly messages: MessageCounts;
  readonly brokers: Registrations;
  readonly nodeIds: readonly number[];
}

const known = new WeakMap<Cluster, Baselines>();

export function baselinesOf(cluster: Cluster): Baselines {
  return known.getOrInsertComputed(cluster, () => new Baselines(cluster));
}

class Baselines {
  readonly messages: SetUpMessages;
  readonly faults: SetUpFaults;
  readonly #cluster: Cluster;
  /** Closed together with the cluster. */
  readonly #store: MetadataStore;
  /** The oldest is first. */
  #scopes: Scope[] = [];
  /** By the id of each open set-up: the state in which it began. */
  readonly #setUps = new Map<number, State & { readonly faults: readonly FaultInForce[] }>();
  /** The baseline before the first set-up. */
  #original: Parts | null = null;
  /** The topics of scopes that have ended before later ones. */
  #endedTopics: string[] = [];
  /** The Raft members with which each test begins. */
  #nodeIds: readonly number[];
  /** The registered brokers with which each test begins. Null until a baseline, a set-up or a test has begun. */
  #brokers: Registrations | null = null;
  #lastId = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#nodeIds = cluster.nodeIds;
    this.#store = cluster.store(uncounted());
    this.messages = new SetUpMessages(cluster);
    this.faults = new SetUpFaults(cluster);
  }

  get baseline(): Baseline | null {
    return kafkaInternals.get(this.#cluster)?.baseline() ?? null;
  }

  /** Makes the present state of the cluster its baseline. */
  async take(): Promise<void> {
    await this.#cluster.setBaseline();
    this.#nodeIds = this.#cluster.nodeIds;
    this.#brokers = await readRegistrations(this.#cluster, this.#store);
  }

  /**
   * Undoes what a test has registered or unregistered. Call it after the emptying, which brings Raft's nodes back. That
   * cannot place the baseline's topics on missing brokers, so they are deleted. Resolves with true if another emptying
   * must restore them.
   */
  async restoreBrokers(): Promise<boolean> {
    this.#brokers ??= await readRegistrations(this.#cluster, this.#store);
    const missing = await restoreRegistrations(this.#cluster, this.#store, this.#brokers);
    if (missing.length === 0 || this.baseline === null) return false;
    const { topics } = contentOf(this.baseline).metadata;
    const misplaced = topics.filter(({ replicas }) => replicas?.flat().some((id) => missing.includes(id)) === true);
    await Promise.all(misplaced.map(({ name }) => this.#store.deleteTopic(name)));
    return misplaced.length > 0;
  }

  /** Undoes the membership changes of a test, in a cluster that has only Raft nodes. */
  async restoreMembers(): Promise<void> {
    if (this.#cluster.brokerIds.length === 0) await clusterInternals.get(this.#cluster)?.restoreMembers(this.#nodeIds);
  }

  /** Replaces the baseline for the cluster's next user, who inherits no scope and no set-up. */
  async replace(baseline: Baseline | null): Promise<void> {
    this.#scopes = [];
    this.#setUps.clear();
    this.messages.forget();
    this.faults.forget();
    this.#original = null;
    this.#endedTopics = [];
    await this.#cluster.setBaseline(baseline);
  }

  /** A baseline of the present state, which is not put in force. */
  async snapshot(): Promise<Baseline> {
    const { baseline } = this;
    const state = await this.#cluster.setBaseline();
    await this.#cluster.setBaseline(baseline);
    return state;
  }

  async beginSetUp(): Promise<number> {
    const [state, faults] = await Promise.all([this.#state(), this.faults.list()]);
    // Drops the oldest set-up instead of refusing: a launcher cannot end a set-up while the cluster is broken, so a
    // refusal would hit a later, innocent one.
    const [oldest = 0] = this.#setUps.keys();
    if (this.#setUps.size >= serviceLimits.setUps) this.#setUps.delete(oldest);
    this.#original ??= partsIn(this.baseline);
    this.#brokers ??= state.brokers;
    for (const scope of this.#scopes) scope.brokers ??= this.#brokers;
    this.#lastId += 1;
    this.#setUps.set(this.#lastId, { ...state, faults });
    return this.#lastId;
  }

  /** The baseline gets what has changed since the set-up began. A teardown changes only what set-ups have changed. */
  async endSetUp(id: number, isTeardown: boolean): Promise<void> {
    const before = this.#setUps.get(id);
    if (before === undefined) throw new Refusal('NotFound', `Set-up ${id} is not open.`);
    this.#setUps.delete(id);
    if (!isTeardown) await this.faults.noteSetUp(before.faults);
    const after = await this.#state().catch(async (error: unknown) => {
      // The set-up may have taken Raft's majority, without which its changes cannot be read.
      if (await this.faults.restoreNodes()) return this.#state();
      throw error;
    });
    if (String(before.nodeIds) !== String(after.nodeIds)) this.#nodeIds = after.nodeIds;
    // A teardown may remove brokers, but those that it registers are not for later tests.
    const left = new Map([...after.brokers].filter(([brokerId]) => !isTeardown || this.#brokers?.has(brokerId)));
    this.#brokers = withChanges(this.#brokers ?? before.brokers, before.brokers, left);
    if (!isTeardown) this.messages.noteSetUp(before.messages, after.messages);
    const baseline = partsIn(this.baseline);
    const created = [...after.topics].filter(([topicId]) => !before.topics.has(topicId)).map(([, name]) => name);
    const prepared = isTeardown ? differences(this.#original ?? baseline, baseline) : null;
    const changes = [...changesOf(baseline, before.parts, after.parts, created)].filter(
      (key) => prepared?.has(key) ?? true,
    );
    if (changes.length > 0) await this.#cluster.setBaseline(baselineWith(takingOver(baseline, changes, after.parts)));
  }

  open(): number {
    if (this.#scopes.length >= serviceLimits.scopes)
      throw invalid(`${serviceLimits.scopes} scopes are open, which is the limit. End some with DELETE /v1/scopes/ID`);
    this.#lastId += 1;
    this.#scopes.push({ id: this.#lastId, before: this.baseline, nodeIds: this.#nodeIds, brokers: this.#brokers });
    return this.#lastId;
  }

  /**
   * A scope may end before a later one, as when pytest first needs a fixture of the session in the middle of a module.
   * The later baselines then lose what changed between the two openings, unless it has changed again.
   */
  async close(id: number): Promise<void> {
    const at = this.#scopes.findIndex((each) => each.id === id);
    const [scope, ...later] = at === -1 ? [] : this.#scopes.slice(at);
    if (scope === undefined) throw new Refusal('NotFound', `Scope ${id} is not open.`);
    this.#scopes.splice(at, 1);
    const [next] = later;
    if (next === undefined) {
      this.#nodeIds = scope.nodeIds;
      this.#brokers = scope.brokers ?? this.#brokers;
      await this.#cluster.setBaseline(scope.before);
      return;
    }
    const without = partsIn(scope.before);
    const within = partsIn(next.before);
    const changes = [...differences(without, within)].filter((key) => topicOf(within, key) !== SCHEMAS_TOPIC);
    const undo = (baseline: Baseline | null): Baseline => {
      const parts = partsIn(baseline);
      const changedAgain = differences(within, parts);
      const own = changes.filter((key) => !changedAgain.has(key));
      return baselineWith(takingOver(parts, own, without));
    };
    this.#endedTopics.push(...changes.flatMap((key) => topicOf(within, key) ?? []));
    for (const each of later) each.before = undo(each.before);
    await this.#cluster.setBaseline(undo(this.baseline));
  }

  /**
   * Call it after each reset or clear. It deletes the topics of a scope that has ended early, even if they are in use.
   */
  async afterEmptying(): Promise<void> {
    await this.messages.noteEmptying();
    if (this.#endedTopics.length === 0) return;
    const kept = topicsIn(this.baseline);
    for (const name of this.#endedTopics.splice(0))
      if (!kept.has(name) && (await this.#store.getTopic(name)) !== undefined) await this.#store.deleteTopic(name);
  }

  async #state(): Promise<State> {
    const parts = partsIn(await this.snapshot());
    const topics = new Map((await this.#store.listTopics()).map(({ id, name }) => [id ?? name, name]));
    const ofUsers = [...topics.values()].filter((name) => name !== SCHEMAS_TOPIC);
    const brokers = await readRegistrations(this.#cluster, this.#store);
    return { parts, topics, brokers, messages: await this.messages.count(ofUsers), nodeIds: this.#cluster.nodeIds };
  }
}

export function topicsIn(baseline: Baseline | null): Set<string> {
  return new Set(baseline === null ? [] : contentOf(baseline).metadata.topics.map(({ name }) => name));
}

function partsIn(baseline: Baseline | null): Parts {
  return baseline === null ? new Map() : partsOf(contentOf(baseline));
}

function baselineWith(parts: Parts): Baseline {
  return makeBaseline(joinParts(parts));
}
