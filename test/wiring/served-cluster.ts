/** A Raft cluster from its start to its stop, with its service, and the events that it must have reported. */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import {
  startCluster,
  type Cluster,
  type ClusterEvent,
  type ClusterOptions,
  type MetadataStore,
} from '../../src/index.ts';
import type { Service } from '../../src/service/service.ts';
import { eventually } from '../support/deadline.ts';
import { accountsOf, moduleOf, type Accounts } from '../support/machines/accounts-machine.ts';
import { PATIENT, send } from './calls.ts';
import type { Endpoint } from './roles.ts';
import { serve } from './serve.ts';

const REMEMBERED_KINDS = ['leader', 'node', 'link', 'membership'];
const REMEMBERED_EVENTS = 200;

const OPTIONS = {
  durability: 'os',
  reuseThreads: true,
  startTimeoutMs: PATIENT.timeoutMs,
  // Longer than a step may take, so a call whose own timeout gets lost fails the test.
  proposalTimeoutMs: 3_600_000,
  brokerSessionTimeoutMs: 3_600_000,
  snapshotEntries: 100,
  trailingEntries: 20,
} as const;

function namesVoters(event: ClusterEvent | undefined, ids: readonly number[]): boolean {
  if (event?.kind !== 'membership') return false;
  const voters = (event['voters'] as { id: number }[]).map(({ id }) => id).sort((a, b) => a - b);
  return isDeepStrictEqual([voters, event['learners']], [ids, []]);
}

export class ServedCluster {
  readonly cluster: Cluster;
  readonly service: Service;
  /** Two, so that the metadata has two sessions. */
  readonly writers: readonly Endpoint[];
  /** The events of nodes that the faults so far must have caused, such as "2 stopped". */
  readonly expectedEvents: string[] = [];
  readonly #definition: Accounts;
  readonly #events: ClusterEvent[] = [];
  readonly #unsubscribe = new AbortController();
  readonly #collecting: Promise<void>;

  /** `version`: that of the definition, or null for the metadata. */
  static async start(dataDir: string, version: number | null, more: ClusterOptions = {}): Promise<ServedCluster> {
    const machine = version === null ? {} : { stateMachine: moduleOf(version) };
    const cluster = await startCluster({ ...OPTIONS, dataDir, ...machine, ...more });
    const definition = accountsOf(version ?? 1);
    const service = await serve(version === null ? cluster : { name: 'accounts', definition, runner: cluster });
    return new ServedCluster(cluster, service, definition);
  }

  constructor(cluster: Cluster, service: Service, definition: Accounts) {
    this.cluster = cluster;
    this.service = service;
    this.#definition = definition;
    this.writers = [this.endpointAt(null), this.endpointAt(null)];
    this.#collecting = this.#collectEvents();
  }

  /** Without a node, it follows the leader. */
  endpointAt(node: number | null): Endpoint {
    const bound = node === null ? {} : { node };
    let store: MetadataStore | undefined;
    return {
      url: node === null ? this.service.url : null,
      store: () => (store ??= this.cluster.store(bound)),
      client: (options) => this.cluster.client(this.#definition, { ...options, ...bound }),
      watch: (options) => this.cluster.watch(this.#definition, options),
    };
  }

  /** Runs a change of the members, after which these nodes must be reported as the voters. */
  async changeMembers(voters: readonly number[], change: () => Promise<void>): Promise<void> {
    const before = this.#events.length;
    await change();
    assert.deepEqual(this.cluster.nodeIds, voters);
    const event = await eventually(
      () => this.#events.slice(before).findLast((each) => namesVoters(each, voters)),
      `an event names the voters ${voters.join(', ')}`,
    );
    const recent = await send<ClusterEvent[]>(this.service.url, 'GET /v1/events/recent');
    const isDisplaced = this.#events.length - before >= REMEMBERED_EVENTS;
    assert.ok(isDisplaced || recent.some((each) => isDeepStrictEqual(each, event)), 'the change is a recent event');
  }

  /** Call this once, when the cluster is healthy. */
  async checkEvents(voters: readonly number[]): Promise<void> {
    const recent = this.cluster.recentEvents();
    this.#unsubscribe.abort();
    await this.#collecting;
    const streamed = this.#events.slice(-REMEMBERED_EVENTS);
    assert.deepEqual(recent.slice(recent.length - streamed.length), streamed);
    const ofNodes = this.#events.filter(({ kind }) => kind === 'node');
    assert.deepEqual(
      ofNodes.map(({ node, change }) => `${String(node)} ${String(change)}`),
      this.expectedEvents,
    );
    const last = this.#events.findLast(({ kind }) => kind === 'membership');
    assert.ok(last === undefined || namesVoters(last, voters), 'the last change of members names the voters');
  }

  async stop(): Promise<void> {
    await this.service.close();
    await this.cluster.stop();
  }

  async #collectEvents(): Promise<void> {
    for await (const event of this.cluster.events({ signal: this.#unsubscribe.signal }))
      if (REMEMBERED_KINDS.includes(event.kind)) this.#events.push(event);
  }
}
