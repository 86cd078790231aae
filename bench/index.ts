/** `conclave/bench`: the harness of `conclave bench`, for scripts. */
/// <reference types="node" preserve="true" />
export { benchmark } from './harness/benchmark.js';
export { formatCsv } from './harness/csv.js';
export { drawCurves } from './harness/curves.js';
export { formatProfile, type ActorProfile } from './harness/profile.js';
export { drawChart, drawLatencyChart, formatTable } from './harness/report.js';
export { storeLoads } from './harness/store-loads.js';
export type {
  BenchmarkOptions,
  BenchmarkResult,
  Durability,
  Load,
  LoadContext,
  Loads,
  Measurement,
  Throughput,
} from './harness/types.js';
export type { Latency } from './load/latency.js';
export type { WarmUpProgress } from './load/warm-up.js';
