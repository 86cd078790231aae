/**
 * The charts that a run can draw. A figure names its chart, and is a point, a line or a bar in it. Each chart becomes
 * the file of its name.
 */

interface ChartText {
  readonly title: string;
  readonly horizontal: string;
  readonly vertical: string;
  /** Whether the axes are linear. Otherwise both are logarithmic. */
  readonly isLinear?: boolean;
}

export const chartTexts = {
  'throughput-by-clients': {
    title: 'Opaque entries of 128 bytes, three nodes',
    horizontal: 'clients',
    vertical: 'operations a second',
  },
  'latency-by-clients': {
    title: 'Latency of a write of 128 bytes, three nodes',
    horizontal: 'clients',
    vertical: 'microseconds',
  },
  'throughput-by-nodes': {
    title: 'Opaque entries of 128 bytes, by size of the cluster',
    horizontal: 'nodes',
    vertical: 'operations a second',
  },
  'latency-by-rate': {
    title: 'Latency of leader changes that arrive at a fixed rate',
    horizontal: 'arrivals a second',
    vertical: 'milliseconds',
  },
  'update-by-partitions': {
    title: 'One leader change in the state machine alone',
    horizontal: 'partitions',
    vertical: 'microseconds',
  },
  'kafka-by-size': {
    title: 'Producing with acks=all, three partitions, by size of the messages',
    horizontal: 'bytes of a message',
    vertical: 'MB a second',
  },
  'kafka-by-partitions': {
    title: 'Producing messages of 1 KiB with acks=all, by partitions',
    horizontal: 'partitions',
    vertical: 'MB a second',
  },
  'kafka-by-producers': {
    title: 'Producing messages of 1 KiB with acks=all, three partitions, by producers',
    horizontal: 'producers',
    vertical: 'MB a second',
  },
  'kafka-by-consumers': {
    title: 'Consuming messages of 1 KiB, three partitions, by consumers that each read everything',
    horizontal: 'consumers',
    vertical: 'MB a second, all consumers together',
  },
  'kafka-warming': {
    title: 'Warming up: the geometric mean of the loads with three partitions',
    horizontal: 'round',
    vertical: 'times a warm Apache Kafka',
    isLinear: true,
  },
} as const satisfies Record<string, ChartText>;

export const barChartTexts = {
  'kafka-warm': { title: "Three brokers with Kafka's Java client", horizontal: 'times a warm Apache Kafka' },
} as const;

export type ChartName = keyof typeof chartTexts;

export interface ChartPoint {
  readonly chart: ChartName;
  readonly series: string;
  readonly at: number;
}

export interface ChartLine {
  readonly chart: ChartName;
  readonly series: string;
  /** The values at x = 1, 2, 3 and so on. */
  readonly values: readonly number[];
}

/** A ratio. The goal of the figure is drawn across its group. */
export interface ChartBar {
  readonly chart: keyof typeof barChartTexts;
  readonly group: string;
  readonly series: string;
}
