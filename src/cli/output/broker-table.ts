/** The columns for a broker's current work: whether it runs, the partitions that it leads, and its message rates. */

import type { BrokerCounts, BrokerMetrics } from '../../index.ts';
import type { Column } from './tables.ts';

export interface RunningState {
  /** `record` means that the broker exists only in the metadata, so no Kafka client can connect to it. */
  state: BrokerMetrics['state'] | 'record';
  /** Null if the broker does not respond. */
  counts: BrokerCounts | null;
}

export const STATE_COLUMN: Column<Partial<RunningState>> = {
  heading: 'STATE',
  text: ({ state }) => state ?? '-',
  colour: ({ state }) => (state === undefined ? undefined : STATE_COLOURS[state]),
};

const STATE_COLOURS = {
  running: 'green',
  paused: 'yellow',
  stopped: 'red',
  killed: 'red',
  failed: 'red',
  record: 'dim',
} as const;

export const TRAFFIC_COLUMNS: readonly Column<Partial<RunningState>>[] = [
  { heading: 'LEADS', text: ({ counts }) => counts?.partitionsLed ?? '-', align: 'right' },
  { heading: 'IN/S', text: ({ counts }) => rateText(counts?.messagesInPerSecond), align: 'right' },
  { heading: 'OUT/S', text: ({ counts }) => rateText(counts?.messagesOutPerSecond), align: 'right' },
  { heading: 'MESSAGES IN', text: ({ counts }) => counts?.messagesIn ?? '-', align: 'right', wide: true },
  { heading: 'MESSAGES OUT', text: ({ counts }) => counts?.messagesOut ?? '-', align: 'right', wide: true },
];

export const RUNNING_BROKER_COLUMNS: readonly Column<BrokerMetrics>[] = [
  { heading: 'BROKER', text: ({ broker }) => broker },
  { heading: 'ADDRESS', text: ({ address }) => address },
  STATE_COLUMN,
  ...TRAFFIC_COLUMNS,
];

export function rateText(perSecond: number | undefined): string {
  return perSecond === undefined ? '-' : String(Math.round(perSecond));
}
