/**
 * The snapshot of one broker that a clear or a wait for idleness needs. It omits whatever is unchanged since the last
 * clear.
 */
import type { Broker } from '../broker.ts';
import type { Activity } from '../clients/activity.ts';
import type { Connections } from '../clients/connections.ts';
import type { NamedPartition, PartitionKey, PartitionState } from '../log/partition-state.ts';
import type { Replica } from '../replication/replica.ts';

export interface LogRange {
  readonly start: number;
  readonly committed: number;
  readonly written: number;
  /** The high watermark cannot advance, since fewer replicas than `min.insync.replicas` are in sync. */
  readonly isBelowMinIsr?: boolean;
}

export interface TouchedLog extends NamedPartition {
  readonly key: PartitionKey;
  /** Null if this broker does not lead the partition or does not know its high watermark yet. */
  readonly range: LogRange | null;
}

export interface BrokerSnapshot {
  /** The logs that changed since the last clear. All other logs are empty, and end where that clear left them. */
  readonly touched: readonly TouchedLog[];
  /** The connection records, without fetches that only wait on unchanged logs. */
  readonly activity: Activity;
  readonly lastActivityAt: number;
}

export function takeBrokerSnapshot(broker: Broker, connections: Connections): BrokerSnapshot {
  const touched = [
    ...Array.from(broker.unopened, (state) => logOf(state, null)),
    ...broker.cleared.findChanged().map((replica) => logOf(replica.state, rangeOf(replica))),
  ];
  const keys = new Set(touched.map(({ key }) => key));
  const isIdleAt = (key: PartitionKey): boolean => !keys.has(key) && Boolean(broker.replicaAt(key)?.leadership);
  return { touched, activity: connections.outline(isIdleAt), lastActivityAt: broker.activityTracker.lastAt };
}

function rangeOf({ log, leadership, highWatermark, state }: Replica): LogRange | null {
  const isBelowMinIsr = state.isr.length < state.minInsyncReplicas;
  return leadership?.hasReliableHighWatermark === true
    ? { start: log.startOffset, committed: highWatermark, written: log.endOffset, isBelowMinIsr }
    : null;
}

function logOf({ key, topic, partition }: PartitionState, range: LogRange | null): TouchedLog {
  return { key, topic, partition, range };
}
