/** Tells whether a reset and a restart of the service would only bring back the state that the cluster has now. */

import { listFaults } from '../../cluster/kafka/faults/faults-in-force.ts';
import { contentOf } from '../../cluster/kafka/isolation/baseline.ts';
import type { Freshness } from '../../drill/service/service.ts';
import type { Baseline, Cluster } from '../../index.ts';
import { baselinesOf, SCHEMAS_TOPIC } from '../../service/isolation/baselines.ts';

/** A cluster's state, serialized so that equal states give equal strings. */
interface State {
  readonly faults: string;
  /** What a baseline would contain. */
  readonly parts: string;
  /** The log end offsets, the groups and the transactions. */
  readonly work: string;
  readonly hasMessages: boolean;
}

/** Implements `Freshness` for a cluster. A state that cannot be read counts as changed. */
export class FreshStart implements Freshness {
  readonly #cluster: Cluster;
  #starts = 0;
  #partsBefore: string | null = null;
  #ready: State | null = null;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async noteStart(): Promise<void> {
    const baselines = baselinesOf(this.#cluster);
    this.#starts += 1;
    this.#ready = null;
    // A drill has removed the baseline that the test of its last run may have set.
    if (this.#starts === 1) await baselines.replace(null).catch(() => undefined);
    this.#partsBefore = await baselines.snapshot().then(describe, () => null);
  }

  async noteReady(): Promise<void> {
    const state = await this.#state().catch(() => null);
    // Messages at the first start may be leftovers, such as rows that an earlier run left in an outbox.
    this.#ready = this.#starts === 1 && state?.hasMessages === true ? null : state;
  }

  async isUntouched(): Promise<boolean> {
    const ready = this.#ready;
    const { baseline } = baselinesOf(this.#cluster);
    if (ready === null || ![this.#partsBefore, ready.parts].includes(describe(baseline))) return false;
    try {
      // Check the faults first, since under a new fault the other reads might block for long.
      if ((await this.#faults()) !== ready.faults) return false;
      const { parts, work } = await this.#state();
      return parts === ready.parts && work === ready.work;
    } catch {
      return false;
    }
  }

  async #faults(): Promise<string> {
    const cluster = this.#cluster;
    const [status, metrics] = await Promise.all([cluster.status(), cluster.metrics({ metadata: false })]);
    return JSON.stringify([listFaults(cluster, status, metrics), cluster.brokerIds, cluster.nodeIds]);
  }

  async #state(): Promise<State> {
    const cluster = this.#cluster;
    const store = cluster.store();
    try {
      const topics = (await store.listTopics()).filter(({ name }) => name !== SCHEMAS_TOPIC);
      const ends = await Promise.all(topics.map(({ name }) => cluster.topic(name).offsets()));
      // Ignore commits of offset 0, which some clients send before they have read anything.
      const groups = (await cluster.consumerGroups()).map(({ groupId, members, offsets }) => [
        groupId,
        members,
        offsets.filter(({ offset }) => offset > 0),
      ]);
      const { value: transactions } = await store.query({ type: 'list_transactions' });
      return {
        faults: await this.#faults(),
        parts: describe(await baselinesOf(cluster).snapshot()),
        work: JSON.stringify([topics.map(({ id }) => id), ends, groups, transactions]),
        hasMessages: ends.flat().some(({ end }) => end > 0),
      };
    } finally {
      await store.close();
    }
  }
}

function describe(baseline: Baseline | null): string {
  const { metadata, schemas = [] } = baseline === null ? {} : contentOf(baseline);
  // Leave out the leader epochs, which every reset raises.
  const topics = (metadata?.topics ?? []).map(({ firstLeaderEpoch: _, ...topic }) => topic);
  return JSON.stringify([topics.filter(({ name }) => name !== SCHEMAS_TOPIC), metadata?.settings ?? [], schemas]);
}
