/**
 * The state of the cluster that the live page receives several times a second: current facts, and counters that only
 * grow, from which the page computes rates. Its size depends only on the number of nodes and running brokers. Types
 * only.
 */
import type { FaultInForce } from '../../cluster/kafka/faults/faults-in-force.ts';
import type {
  BrokerCounts,
  BrokerMetrics,
  DirectionReport,
  EtcdStatus,
  HealthProblem,
  LinkStatus,
  MetadataHealth,
  NodeStatus,
  TimerStatus,
} from '../../index.ts';

export interface FaultSummary {
  readonly total: number;
  readonly texts: readonly string[];
}

export interface DashboardState {
  /** Unix ms. */
  readonly at: number;
  /** The version of the package. */
  readonly version: string;
  readonly readOnly: boolean;
  /** Empty: no broker runs here. */
  readonly bootstrapServers: readonly string[];
  /** Null: no schema registry runs here. */
  readonly schemaRegistryUrl: string | null;
  /** When the process started, in Unix ms. */
  readonly startedAt: number;
  /** Whether the findings include advice. */
  readonly hasAdvice: boolean;
  /** The option of that name. */
  readonly preferredLeaders: readonly number[];
  /** How long the service has been running. */
  readonly upMs: number;
  /** Null: the cluster's own nodes order the entries. */
  readonly engine: EtcdStatus | null;
  /** Null: the cluster replicates Kafka's metadata. `version` is the one in force, and null without a definition. */
  readonly stateMachine: { readonly name: string; readonly version: number | null } | null;
  /** Absent unless the definition has timers. */
  readonly timers?: readonly TimerStatus[];
  readonly leader: number | null;
  readonly term: number;
  readonly healthy: boolean;
  readonly reasons: readonly HealthProblem[];
  readonly metadata: MetadataHealth | null;
  /** What to do about a divergence among the `reasons`. */
  readonly advice?: string;
  /** Which Raft nodes have diverged, and which are sound. */
  readonly divergenceSummary?: string;
  /** The nodes that are known to have the acknowledged state. Absent unless a node has diverged. */
  readonly soundNodes?: readonly number[];
  readonly nodes: readonly DashboardNode[];
  readonly links: readonly DashboardLink[];
  /** The groups of nodes that cannot reach each other. Null if the network is not partitioned. */
  readonly partition: readonly (readonly number[])[] | null;
  /** The brokers that run in this process or can be restarted. */
  readonly brokers: readonly DashboardBroker[];
  /** The number of active faults, and the descriptions of the first few. A network partition counts as one. */
  readonly groupedFaults: FaultSummary;
  /** The same faults as `GET /v1/faults?grouped=true` lists them, up to a limit. A chaos comes first. */
  readonly faults: readonly FaultInForce[];
  readonly client: DashboardClient;
}

/** For a dead, paused or unresponsive node, the counters are the last known ones. */
export interface DashboardNode extends Omit<NodeStatus, 'leader' | 'firstLogIndex'> {
  /** Whether the node runs and responds. */
  readonly answers: boolean;
}

export interface DashboardBroker extends Pick<BrokerMetrics, 'state'> {
  readonly id: number;
  /** Null if the broker does not respond. */
  readonly counts: Pick<BrokerCounts, 'messagesInPerSecond' | 'messagesOutPerSecond' | 'partitionsLed'> | null;
}

export interface DashboardLink extends Pick<LinkStatus, 'ends' | 'state' | 'reconnects' | 'lastError'> {
  readonly directions: readonly DirectionReport[];
}

export interface DashboardClient {
  readonly writesPending: number;
  readonly readsPending: number;
  readonly writesAnswered: number;
  readonly readsAnswered: number;
  /** Since the previous update. Null if there were no writes. */
  readonly writeLatency: DashboardLatency | null;
  readonly readLatency: DashboardLatency | null;
}

/** In milliseconds, from a sample of the calls. */
export interface DashboardLatency {
  readonly p50Ms: number;
  readonly p99Ms: number;
}
