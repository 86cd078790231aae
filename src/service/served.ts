/**
 * What the service serves: a cluster of Raft nodes in this process, or a store whose entries etcd orders. Both have
 * health, counters and events, and either the metadata or a user's state machine. Only the cluster has nodes and links
 * that users can inspect and control.
 */
import { uncounted } from '../consensus/client/uncounted.ts';
import type {
  Cluster,
  ClusterStatus,
  ConnectedStateMachine,
  ConnectedStore,
  ConsumerGroup,
  DisturbedCalls,
  DisturbedRegistry,
  DisturbedRequests,
  EngineHandle,
  EtcdStatus,
  GroupOptions,
  MetadataStore,
  RequestRecord,
} from '../index.ts';
import type { NumberedChaos } from '../cluster/internals.ts';
import type { StateMachineDefinition } from '../definitions/definition.ts';

/** A user's state machine. */
export interface LoadedMachine {
  readonly name: string;
  /** Null for a state machine with bytes. */
  readonly definition: StateMachineDefinition | null;
}

export interface ServedMachine extends LoadedMachine {
  readonly runner: Cluster | ConnectedStateMachine;
}

/** Without `machine`, the handle replicates Kafka's metadata. */
export type Servable =
  | { readonly engine: 'embedded'; readonly handle: Cluster; readonly machine?: LoadedMachine }
  | { readonly engine: 'etcd'; readonly handle: ConnectedStore; readonly machine?: undefined }
  | { readonly engine: 'etcd'; readonly handle: ConnectedStateMachine; readonly machine: LoadedMachine };

export type ServedHandle = EngineHandle<ServedStatus>;

export interface Served {
  readonly handle: ServedHandle;
  hasEnded(): boolean;
  /** Exactly one of these two is null. The store follows the leader. */
  readonly store: MetadataStore | null;
  readonly machine: ServedMachine | null;
  /** Null: etcd orders the entries. */
  readonly cluster: Cluster | null;
  /** Null unless a user's state machine runs on etcd. */
  readonly replica: ConnectedStateMachine | null;
  consumerGroups(options?: GroupOptions): Promise<ConsumerGroup[]>;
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
  chaos: NumberedChaos | null;
  callFaults: readonly DisturbedCalls[];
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

function contentOf(given: Servable): Pick<Served, 'store' | 'machine' | 'consumerGroups'> {
  if (given.machine !== undefined)
    return {
      store: null,
      machine: { ...given.machine, runner: given.handle },
      consumerGroups: () => Promise.resolve([]),
    };
  const { engine, handle } = given;
  const store = engine === 'embedded' ? handle.store(uncounted()) : handle;
  return { store, machine: null, consumerGroups: (options) => handle.consumerGroups(options) };
}

export function servedOf(given: Servable): Served {
  const content = contentOf(given);
  const cluster = given.engine === 'embedded' ? given.handle : null;
  const begun: Begun = {
    record: null,
    trace: null,
    chaos: null,
    callFaults: [],
    disturbances: new Map(),
    registryDisturbances: new Map(),
  };
  const handle = given.handle;
  let hasEnded = false;
  void handle.ended.then(() => (hasEnded = true));
  return {
    ...content,
    handle,
    hasEnded: () => hasEnded,
    cluster,
    replica: given.engine === 'etcd' && given.machine !== undefined ? given.handle : null,
    begun,
    async close() {
      for (const { requests } of [...begun.disturbances.values(), ...begun.registryDisturbances.values()])
        requests.end();
      for (const fault of begun.callFaults) fault.end();
      await begun.chaos?.end();
      await begun.record?.stop();
      await begun.trace?.stop();
      if (cluster !== null) await content.store?.close();
    },
  };
}
