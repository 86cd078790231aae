/** `conclave/bench`: the harness of `conclave bench`, for scripts. */
/// <reference types="node" preserve="true" />
export { benchmark } from './harness/benchmark.ts';
export { compare, formatTable, type CompareOptions, type RowComparison } from './harness/comparison-report.ts';
export type { Change } from './report/compare.ts';
export { formatCsv } from './harness/csv.ts';
export { drawCurves } from './harness/curves.ts';
export { formatProfile, type ActorProfile } from './harness/profile.ts';
export { drawLatencyChart } from './harness/report.ts';
export { storeLoads } from './harness/store-loads.ts';
export { drawChart } from './harness/throughput-chart.ts';
export { drawTimeline } from './harness/timeline-chart.ts';
export type {
  BenchmarkOptions,
  CallFigures,
  BenchmarkResult,
  Durability,
  Load,
  LoadContext,
  Loads,
  LoadSource,
  Measurement,
  Throughput,
  TimelineEvent,
} from './harness/types.ts';
export type { ErrorCount } from './load/error-counts.ts';
export type { Latency } from './load/latency.ts';
export type { TimelinePoint } from './load/timeline.ts';
export type { WarmUpProgress } from './load/warm-up.ts';
