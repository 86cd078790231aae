/** `conclave/bench`: the harness of `conclave bench`, for scripts. */
/// <reference types="node" preserve="true" />
export { benchmark } from './harness/benchmark.js';
export { compare, formatTable, type CompareOptions, type RowComparison } from './harness/comparison-report.js';
export type { Change } from './report/compare.js';
export { formatCsv } from './harness/csv.js';
export { drawCurves } from './harness/curves.js';
export { formatProfile, type ActorProfile } from './harness/profile.js';
export { drawLatencyChart } from './harness/report.js';
export { storeLoads } from './harness/store-loads.js';
export { drawChart } from './harness/throughput-chart.js';
export { drawTimeline } from './harness/timeline-chart.js';
export type {
  BenchmarkOptions,
  BenchmarkResult,
  Durability,
  Load,
  LoadContext,
  Loads,
  LoadSource,
  Measurement,
  Throughput,
  TimelineEvent,
} from './harness/types.js';
export type { ErrorCount } from './load/error-counts.js';
export type { Latency } from './load/latency.js';
export type { TimelinePoint } from './load/timeline.js';
export type { WarmUpProgress } from './load/warm-up.js';
