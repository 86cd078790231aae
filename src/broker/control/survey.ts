/** All that a clear or a wait for idleness needs of one broker. It leaves out what has rested since the last clear. */
import type { Broker } from '../broker.js';
import type { Activity } from '../clients/activity.js';
import type { Connections } from '../clients/connections.js';
import type { NamedPartition, PartitionKey, PartitionState } from '../log/partition-state.js';

export interface LogRange {
  readonly start: number;
  readonly committed: number;
  readonly written: number;
}

export interface TouchedLog extends NamedPartition {
  readonly key: PartitionKey;
  /** Null: this broker does not lead it, or does not know its committed messages. */
  readonly range: LogRange | null;
}

export interface Survey {
  /** Its other logs are empty, and end where the last clear has left them. */
  readonly touched: readonly TouchedLog[];
  /** Without the fetches that only wait at those other logs. */
  readonly activity: Activity;
  readonly stirredAt: number;
}

export function survey(broker: Broker, connections: Connections): Survey {
  const touched = Array.from(broker.unopened, (state) => logOf(state, null));
  for (const { state, log, leadership, highWatermark: committed } of broker.replicas) {
    const { startOffset: start, endOffset: written } = log;
    if (start === written && written === (broker.cleared.ends.get(state.key) ?? 0)) continue;
    touched.push(logOf(state, leadership?.knowsItsEnd === true ? { start, committed, written } : null));
  }
  const keys = new Set(touched.map(({ key }) => key));
  const rests = (key: PartitionKey): boolean => !keys.has(key) && broker.leads(key);
  return { touched, activity: connections.outline(rests), stirredAt: broker.stirs.lastAt };
}

function logOf({ key, topic, partition }: PartitionState, range: LogRange | null): TouchedLog {
  return { key, topic, partition, range };
}
