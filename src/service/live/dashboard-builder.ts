/**
 * Builds the dashboard state for the live page. Counters are read from the threads each time. Health is evaluated less
 * often, since that costs more when much changes. `event-streams.ts` sends the result.
 */
import type {
  BrokerMetrics,
  ClusterMetrics,
  ClusterStatus,
  EtcdStatus,
  HistogramCounts,
  NodeMetrics,
  NodeStatus,
} from '../../index.ts';
import { faultsInForce } from '../results/faults-in-force.ts';
import { partitionIn, withPartitionAsOne } from '../results/network-partition.ts';
import { latencyBetween } from './latency.ts';
import type { ServiceLimits } from '../limits.ts';
import type {
  DashboardBroker,
  DashboardClient,
  DashboardLink,
  DashboardNode,
  DashboardState,
} from './dashboard-state.ts';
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
  #checkedStates = '';
  #writeSeconds: HistogramCounts | null = null;
  #readSeconds: HistogramCounts | null = null;
  /** The last known state of nodes that are not responding. */
  readonly #lastKnown = new Map<number, DashboardNode>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  async make(): Promise<DashboardState> {
    const { served, options, limits, startedAtMs } = this.#sources;
    const metrics = await served.handle.metrics({ metadata: false });
    const status = await this.#judgement(metrics);
    const { healthy, reasons, metadata } = status;
    const advice = reasons.find((each) => each.advice !== undefined)?.advice;
    const divergenceSummary = isEtcd(status) ? undefined : summarizeDivergence(status);
    const faults = withPartitionAsOne(faultsInForce(served, status, metrics), metrics);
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
      ...(divergenceSummary !== undefined && { divergenceSummary }),
      stateMachine: served.machine && { name: served.machine.name, version: status.version ?? null },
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

  #members(status: ClusterStatus, metrics: ClusterMetrics): Members {
    const nodes = metrics.nodes.map((node) => this.#describeNode(node, status));
    return {
      engine: null,
      leader: leaderAmong(nodes)?.id ?? null,
      term: Math.max(0, ...nodes.map(({ term }) => term)),
      nodes,
      links: status.links.map((link) => describeLink(link, metrics)),
    };
  }

  /** Returns the cached status, unless it is old or nodes and links have changed since. */
  async #judgement(metrics: ClusterMetrics): Promise<ServedStatus> {
    const now = performance.now();
    const states = statesOf(metrics);
    const isOld = now - this.#statusAtMs >= this.#sources.limits.pictureHealthMs;
    if (this.#status === null || isOld || states !== this.#checkedStates) {
      this.#statusAtMs = now;
      this.#checkedStates = states;
      this.#status = await this.#sources.served.handle.status();
    }
    return this.#status;
  }

  #describeNode(metrics: NodeMetrics, status: ClusterStatus): DashboardNode {
    const checked = status.nodes.find(({ id }) => id === metrics.node);
    const known = describeNode(metrics, checked, this.#lastKnown.get(metrics.node));
    this.#lastKnown.set(metrics.node, known);
    return { ...known, ...(checked?.region !== undefined && { region: checked.region }) };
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

type Members = Pick<DashboardState, 'engine' | 'leader' | 'term' | 'nodes' | 'links'>;

/** Leaves out what each dashboard update counts anyway. */
function withoutNodes(status: EtcdStatus, { nodes: [counted] }: ClusterMetrics): Members {
  const appliedIndex = counted?.store?.appliedIndex ?? status.appliedIndex;
  return { engine: { ...status, appliedIndex }, leader: null, term: status.head.term, nodes: [], links: [] };
}

/** The states that health depends on, which rarely change. */
function statesOf({ nodes, links }: ClusterMetrics): string {
  return JSON.stringify([
    nodes.map(({ node, up, paused, raft }) => [node, up, paused, raft?.role, raft?.voter]),
    links.map(({ ends, state }) => [ends, state]),
  ]);
}

/** Copies the histogram, since the host's own thread continues to count in the original. */
function copyOf({ bounds, counts, sum }: HistogramCounts): HistogramCounts {
  return { bounds, counts: [...counts], sum };
}

function describeNode(
  metrics: NodeMetrics,
  checked: NodeStatus | undefined,
  known: DashboardNode | undefined,
): DashboardNode {
  const { node: id, up, paused, raft, store } = metrics;
  if (raft !== null && store !== null) {
    const { role, voter, term, commitIndex, lastLogIndex, snapshotIndex } = raft;
    const { appliedIndex } = store;
    return {
      id,
      role,
      voter,
      paused,
      term,
      commitIndex,
      appliedIndex,
      lastLogIndex,
      snapshotIndex,
      answers: true,
    };
  }
  const last = known ?? checked;
  const silent = { ...NOTHING_KNOWN, ...(last === undefined ? {} : countsOf(last)), id, paused, answers: false };
  // The status knows if another node has replaced a leader that does not respond.
  if (up) return { ...silent, role: runningRoleOf(paused ? last : (checked ?? known)) };
  return {
    ...silent,
    role: 'stopped',
    ...(checked?.stopReason === undefined ? {} : { stopReason: checked.stopReason }),
  };
}

function runningRoleOf(last: DashboardNode | NodeStatus | undefined): NodeStatus['role'] {
  return last === undefined || last.role === 'stopped' ? 'follower' : last.role;
}

const NOTHING_KNOWN = { voter: false, term: 0, commitIndex: 0, appliedIndex: 0, lastLogIndex: 0, snapshotIndex: 0 };

function countsOf(known: DashboardNode | NodeStatus): typeof NOTHING_KNOWN {
  const { voter, term, commitIndex, appliedIndex, lastLogIndex, snapshotIndex } = known;
  return { voter, term, commitIndex, appliedIndex, lastLogIndex, snapshotIndex };
}

/** The leader with the highest term. Another node may still believe that it leads. */
function leaderAmong(nodes: readonly DashboardNode[]): DashboardNode | null {
  const leaders = nodes.filter(({ role, paused }) => role === 'leader' && !paused);
  return leaders.sort((one, other) => other.term - one.term)[0] ?? null;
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
