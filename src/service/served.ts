/**
 * What the service serves: a cluster of Raft nodes in this process, or a store whose entries etcd orders. Both have
 * health, counters and events, and either the metadata or a user's state machine. Only the cluster has nodes and links
 * that users can inspect and control.
 */
import type {
  Cluster,
  ClusterEvent,
  ClusterMetrics,
  ClusterStatus,
  ConnectedStateMachine,
  ConnectedStore,
  ConsumerGroup,
  DisturbedRegistry,
  DisturbedRequests,
  EtcdStatus,
  GroupOptions,
  MetadataStore,
  RequestRecord,
} from '../index.js';
import type { StateMachineDefinition } from '../typed/definition.js';
import { eventsOf } from './replica-events.js';

/** A user's state machine, with the cluster or the replica on etcd that runs it. */
export interface ServedMachine {
  readonly name: string;
  /** Null for a state machine with bytes. */
  readonly definition: StateMachineDefinition | null;
  readonly runner: Cluster | ConnectedStateMachine;
}

export type Servable = Cluster | ConnectedStore | ServedMachine;

export interface Served {
  /** Exactly one of these two is null. The store follows the leader. */
  readonly store: MetadataStore | null;
  readonly machine: ServedMachine | null;
  /** Null: etcd orders the entries. */
  readonly cluster: Cluster | null;
  status(): Promise<ServedStatus>;
  metrics(options?: { metadata?: boolean }): Promise<ClusterMetrics>;
  consumerGroups(options?: GroupOptions): Promise<ConsumerGroup[]>;
  events(options: { signal: AbortSignal }): AsyncIterable<ClusterEvent>;
  /** Faults and recordings that clients of the service have started, and that end with the service. */
  readonly begun: Begun;
  /** Releases what was created for the service. The served cluster continues. */
  close(): Promise<void>;
}

export interface TestTrace {
  /** Resolves with the HTML of the requests so far. */
  page(title: string): Promise<string>;
  stop(): Promise<void>;
}

interface Begun {
  record: RequestRecord | null;
  trace: TestTrace | null;
  /** This map and the next are keyed by id. */
  readonly disturbances: Map<number, BegunDisturbance>;
  readonly registryDisturbances: Map<number, BegunDisturbance>;
}

export interface BegunDisturbance {
  /** As the client has sent it. */
  readonly fault: Readonly<Record<string, unknown>>;
  readonly requests: DisturbedRequests | DisturbedRegistry;
}

export type ServedStatus = ClusterStatus | EtcdStatus;

export function servedOf(given: Servable): Served {
  const source = 'runner' in given ? given.runner : given;
  const cluster = 'nodeIds' in source ? source : null;
  const ownStore = 'nodeIds' in given ? given.store() : null;
  const feed = 'events' in source ? source : eventsOf(source);
  const begun: Begun = { record: null, trace: null, disturbances: new Map(), registryDisturbances: new Map() };
  return {
    store: 'listBrokers' in given ? given : ownStore,
    machine: 'runner' in given ? given : null,
    begun,
    cluster,
    status: () => source.status(),
    metrics: (options) => source.metrics(options),
    consumerGroups: async (options) => ('runner' in given ? [] : given.consumerGroups(options)),
    events: (options) => feed.events(options),
    async close() {
      for (const { requests } of [...begun.disturbances.values(), ...begun.registryDisturbances.values()])
        requests.end();
      await begun.record?.stop();
      await begun.trace?.stop();
      await ownStore?.close();
    },
  };
}

/** Decides from the status alone. */
export function isEtcd(status: ServedStatus): status is EtcdStatus {
  return 'engine' in status;
}
