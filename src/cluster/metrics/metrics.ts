/** The metrics of a cluster as plain data. Types only. `gather.ts` collects them, and `prometheus.ts` prints them. */
import type { BrokerMetrics } from '../kafka-types.ts';
import type { DirectionReport } from '../../consensus/transport/messages.ts';
import type { MetadataHealth } from '../../metadata/queries/health.ts';
import type { MetadataStoreMetrics } from '../../consensus/metrics/metadata-store-meters.ts';
import type { RaftNodeMetrics } from '../../consensus/metrics/raft-node-meters.ts';
import type { ThreadUsage } from '../../consensus/metrics/thread-meter.ts';
import type { ClientMetrics } from '../../consensus/client/client-metrics.ts';
import type { TimerMetrics } from '../../definitions/timers/readings.ts';
import type { LinkStatus } from '../status.ts';

export interface NodeMetrics {
  readonly node: number;
  /** Whether its threads run. */
  readonly up: boolean;
  readonly paused: boolean;
  /** Null if the node is dead or paused, or did not respond. Each restart resets the counters. */
  readonly raft: RaftNodeMetrics | null;
  readonly store: MetadataStoreMetrics | null;
}

export interface LinkMetrics {
  readonly ends: readonly [number, number];
  readonly state: LinkStatus['state'];
  readonly reconnects: number;
  readonly directions: readonly DirectionReport[];
  readonly thread: ThreadUsage;
}

export interface ProcessMetrics {
  /** Unix time. */
  readonly startSeconds: number;
  readonly cpuSeconds: number;
  readonly residentBytes: number;
  /** The thread in which the cluster was started. */
  readonly thread: ThreadUsage;
}

export interface ClusterMetrics {
  readonly process: ProcessMetrics;
  readonly client: ClientMetrics;
  readonly nodes: readonly NodeMetrics[];
  /** The brokers of this process. Brokers that exist only as metadata records are not included. */
  readonly brokers: readonly BrokerMetrics[];
  /** The links whose threads responded. */
  readonly links: readonly LinkMetrics[];
  /** As in `ClusterStatus`. Also null if it was not asked for. */
  readonly metadata: MetadataHealth | null;
  /** Absent unless your definition has timers. */
  readonly timers?: readonly TimerMetrics[];
}
