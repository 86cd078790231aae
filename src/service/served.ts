/**
 * What the service serves: a cluster of Raft nodes in this process, or a store whose entries etcd orders. Both have
 * metadata, health, counters and events, but only the cluster has nodes and links that users can inspect and control.
 */
import type {
  Cluster,
  ClusterEvent,
  ClusterMetrics,
  ClusterStatus,
  ConnectedStore,
  ConsumerGroup,
  DisturbedRegistry,
  DisturbedRequests,
  EtcdStatus,
  GroupOptions,
  MetadataStore,
  RequestRecord,
} from '../index.js';

export interface Served {
  readonly store: MetadataStore;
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

export function servedOf(given: Cluster | ConnectedStore): Served {
  const isCluster = 'nodeIds' in given;
  const store = isCluster ? given.store() : given;
  const begun: Begun = { record: null, trace: null, disturbances: new Map(), registryDisturbances: new Map() };
  return {
    store,
    begun,
    cluster: isCluster ? given : null,
    status: () => given.status(),
    metrics: (options) => given.metrics(options),
    consumerGroups: (options) => given.consumerGroups(options),
    events: (options) => given.events(options),
    async close() {
      for (const { requests } of [...begun.disturbances.values(), ...begun.registryDisturbances.values()])
        requests.end();
      await begun.record?.stop();
      await begun.trace?.stop();
      if (isCluster) await store.close();
    },
  };
}

/** Decides from the status alone. */
export function isEtcd(status: ServedStatus): status is EtcdStatus {
  return 'engine' in status;
}
