/**
 * Builds the dashboard state for the live page. The leader, the nodes' states, their faults and the health all come
 * from one status, so they cannot contradict each other. That status costs more than the metrics, which add the
 * counters and tell when it is out of date. `event-streams.ts` sends the result.
 */
import type {
  BrokerMetrics,
  ClusterMetrics,
  ClusterStatus,
  EtcdStatus,
  HistogramCounts,
  NodeStatus,
} from '../../index.ts';
import { faultsInForce } from '../results/faults-in-force.ts';
import { partitionIn, withPartitionAsOne } from '../results/network-partition.ts';
import { describeNode, indexesIn, isOutdated, type LogIndexes } from './node-states.ts';
import { latencyBetween } from './latency.ts';
import type { ServiceLimits } from '../limits.ts';
import type {
  DashboardBroker,
  DashboardClient,
  DashboardLink,
  DashboardNode,
  DashboardState,
} from './dashboard-state.ts';
import type { FaultInForce } from '../../cluster/kafka/faults/faults-in-force.ts';
import { summarizeDivergence } from '../../cluster/status.ts';
import { isEtcd } from '../../etcd/is-etcd.ts';
import type { Served, ServedStatus } from '../served.ts';
import { clusterInternals } from '../../cluster/internals.ts';
import { kafkaInternals } from '../../cluster/kafka/internals.ts';

interface Sources {
  readonly served: Served;
  readonly options: { readonly version: string; readonly readOnly: boolean };
  readonly limits: Pick<ServiceLimits, 'pictureHealthMs' | 'pictureFaults' | 'pictureFaultRows'>;
  readonly startedAtMs: number;
}

export class DashboardBuilder {
  readonly #sources: Sources;
  #status: ServedStatus | null = null;
  #statusAtMs = 0;
  #writeSeconds: HistogramCounts | null = null;
  #readSeconds: HistogramCounts | null = null;
  /** The last log indexes that each node has reported. */
  readonly #lastIndexes = new Map<number, LogIndexes>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  async make(): Promise<DashboardState> {
    const { served, options, limits, startedAtMs } = this.#sources;
    const { status, metrics } = await this.#gather();
    const { healthy, reasons, metadata } = status;
    const advice = reasons.find((each) => each.advice !== undefined)?.advice;
    const faults = withChaosFirst(withPartitionAsOne(faultsInForce(served, status, metrics), metrics));
    return {
      at: Date.now(),
      version: options.version,
      readOnly: options.readOnly,
      bootstrapServers: served.cluster?.bootstrapServers ?? [],
      schemaRegistryUrl: served.cluster?.schemaRegistryUrl ?? null,
      startedAt: Math.round(performance.timeOrigin),
      ...optionsOf(served),
      upMs: Math.round(performance.now() - startedAtMs),
      ...(isEtcd(status) ? withoutNodes(status, metrics) : this.#members(status, metrics)),
      ...(advice !== undefined && { advice }),
      stateMachine: served.machine && { name: served.machine.name, version: status.version ?? null },
      ...(status.timers && { timers: status.timers }),
      partition: partitionIn(metrics),
      healthy,
      reasons,
      metadata,
      brokers: metrics.brokers.map(describeBroker),
      groupedFaults: { total: faults.length, texts: faults.slice(0, limits.pictureFaults).map(({ text }) => text) },
      faults: faults.slice(0, limits.pictureFaultRows),
      client: this.#describeClient(metrics),
    };
  }

  /** Uses the cached status, unless it is old or the metrics contradict it. */
  async #gather(): Promise<{ status: ServedStatus; metrics: ClusterMetrics }> {
    const { served, limits } = this.#sources;
    const readMetrics = (): Promise<ClusterMetrics> => served.handle.metrics({ metadata: false });
    const metrics = await readMetrics();
    const fitsMetrics = (status: ServedStatus): boolean => isEtcd(status) || !isOutdated(status, metrics);
    const now = performance.now();
    const isOld = now - this.#statusAtMs >= limits.pictureHealthMs;
    if (this.#status !== null && !isOld && fitsMetrics(this.#status)) return { status: this.#status, metrics };
    const status = await served.handle.status();
    this.#status = status;
    this.#statusAtMs = now;
    // If the cluster has changed between the two calls, the metrics are the older one.
    return { status, metrics: fitsMetrics(status) ? metrics : await readMetrics() };
  }

  #members(status: ClusterStatus, metrics: ClusterMetrics): Members {
    const divergenceSummary = summarizeDivergence(status);
    return {
      engine: null,
      leader: status.leader,
      term: status.term,
      nodes: status.nodes.map((node) => this.#describeNode(node, metrics)),
      links: status.links.map((link) => describeLink(link, metrics)),
      ...(divergenceSummary !== undefined && { divergenceSummary }),
      ...(status.divergence && { soundNodes: status.divergence.soundNodes }),
    };
  }

  #describeNode(node: NodeStatus, { nodes }: ClusterMetrics): DashboardNode {
    const metrics = nodes.find((each) => each.node === node.id);
    const indexes = indexesIn(metrics);
    if (indexes !== null) this.#lastIndexes.set(node.id, indexes);
    return describeNode(node, metrics, this.#lastIndexes.get(node.id));
  }

  #describeClient({ client }: ClusterMetrics): DashboardClient {
    const { writesPending, readsPending, writesAnswered, readsAnswered, writeSeconds, readSeconds } = client;
    const writeLatency = latencyBetween(this.#writeSeconds, writeSeconds);
    const readLatency = latencyBetween(this.#readSeconds, readSeconds);
    this.#writeSeconds = copyOf(writeSeconds);
    this.#readSeconds = copyOf(readSeconds);
    return { writesPending, readsPending, writesAnswered, readsAnswered, writeLatency, readLatency };
  }
}

function optionsOf({ cluster }: Served): Pick<DashboardState, 'hasAdvice' | 'preferredLeaders'> {
  return {
    hasAdvice: (cluster && kafkaInternals.get(cluster)?.hasAdvice()) ?? false,
    preferredLeaders: (cluster && clusterInternals.get(cluster)?.preferredLeaders) ?? [],
  };
}

type Members = Pick<
  DashboardState,
  'engine' | 'leader' | 'term' | 'nodes' | 'links' | 'divergenceSummary' | 'soundNodes'
>;

/** Leaves out what each dashboard update counts anyway. */
function withoutNodes(status: EtcdStatus, { nodes: [counted] }: ClusterMetrics): Members {
  const appliedIndex = counted?.store?.appliedIndex ?? status.appliedIndex;
  return { engine: { ...status, appliedIndex }, leader: null, term: status.head.term, nodes: [], links: [] };
}

/** The faults that a chaos causes come and go, and would move its row in a list. */
function withChaosFirst(faults: readonly FaultInForce[]): FaultInForce[] {
  const rank = ({ path }: FaultInForce): number => (path.startsWith('/v1/chaos/') ? 0 : 1);
  return faults.toSorted((one, other) => rank(one) - rank(other));
}

/** Copies the histogram, since the host's own thread continues to count in the original. */
function copyOf({ bounds, counts, sum }: HistogramCounts): HistogramCounts {
  return { bounds, counts: [...counts], sum };
}

function describeBroker({ broker: id, state, counts }: BrokerMetrics): DashboardBroker {
  if (counts === null) return { id, state, counts };
  const { messagesInPerSecond, messagesOutPerSecond, partitionsLed } = counts;
  return { id, state, counts: { messagesInPerSecond, messagesOutPerSecond, partitionsLed } };
}

/** If the link's thread does not respond, the state from the last status is shown. */
function describeLink(checked: ClusterStatus['links'][number], { links }: ClusterMetrics): DashboardLink {
  const { ends, state, reconnects, lastError } = checked;
  const [a, b] = ends;
  const reported = links.find((link) => link.ends[0] === a && link.ends[1] === b);
  return {
    ends,
    state: reported?.state ?? state,
    reconnects: reported?.reconnects ?? reconnects,
    ...(lastError === undefined ? {} : { lastError }),
    directions: reported?.directions ?? [],
  };
}
