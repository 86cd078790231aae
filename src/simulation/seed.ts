/**
 * One seed of a run with many. The seed also decides what the cluster replicates, and which further runs follow.
 */
import { drawFraction } from '../base/random/random.ts';
import { randomOf } from './actions.ts';
import { INVARIANTS, type CheckCounts } from './checks/violation.ts';
import { createDifferingWorkload } from './workloads/differing-workload.ts';
import { digestWorkload } from './workloads/digest-workload.ts';
import { extendDigest } from './digest.ts';
import { FAULT_KINDS } from './faults.ts';
import { metadataWorkload } from './workloads/metadata-workload.ts';
import { simulateReplication, type ReplicationResult } from './replication/replication.ts';
import { simulateHelpers } from './replication/helper-calls.ts';
import { simulateOffsetFetches } from './replication/offset-fetches.ts';
import { simulate, type SimulationOptions, type SimulationResult } from './simulation.ts';

/** Selects a random sequence of its own. It is negative, so that it differs from all action numbers. */
const WORKLOAD_PURPOSE = -2;
const BROKERS_PURPOSE = -4;
const SHARES_PURPOSE = -5;
const DIVERGENCE_PURPOSE = -8;
const DIFFERENCES_PURPOSE = -9;
/** A run with metadata takes several times as long as one of the core alone, so it is less frequent. */
const METADATA_RATE = 0.2;
const DIVERGENCE_RATE = 0.2;
const BROKERS_RATE = 0.25;
/** The fraction of the seeds with brokers that also have a share group. */
const SHARES_RATE = 0.3;
/** Long enough for rare events: logs compacted many times, members replaced one after another. */
const MEAN_EVENTS = 30_000;
const MEAN_DIVERGENCE_EVENTS = 10_000;

type FurtherRun = Pick<ReplicationResult, 'events' | 'faults' | 'checks' | 'traceDigest' | 'failure'>;

export function simulateSeed(options: Omit<SimulationOptions, 'workload'>): SimulationResult {
  const draws = (purpose: number, rate: number): boolean => drawFraction(randomOf(options.seed, purpose)) < rate;
  const workload = draws(WORKLOAD_PURPOSE, METADATA_RATE) ? metadataWorkload : digestWorkload;
  let result = simulate({ meanEvents: MEAN_EVENTS, ...options, workload });
  if (result.failure === undefined && draws(DIVERGENCE_PURPOSE, DIVERGENCE_RATE))
    result = merge(result, simulateDivergence(options));
  if (result.failure !== undefined || !draws(BROKERS_PURPOSE, BROKERS_RATE)) return result;
  const replicated = merge(result, simulateReplication({ ...options, shares: draws(SHARES_PURPOSE, SHARES_RATE) }));
  if (replicated.failure !== undefined) return replicated;
  const helped = merge(replicated, simulateHelpers(options));
  return helped.failure === undefined ? merge(helped, simulateOffsetFetches(options)) : helped;
}

/** A cluster whose replicas differ on purpose. */
export function simulateDivergence(options: Omit<SimulationOptions, 'workload'>): FurtherRun {
  const workload = createDifferingWorkload(randomOf(options.seed, DIFFERENCES_PURPOSE));
  const result = simulate({ meanEvents: MEAN_DIVERGENCE_EVENTS, ...options, workload });
  return { ...result, traceDigest: parseInt(result.traceHash, 16) };
}

function merge(cluster: SimulationResult, further: FurtherRun): SimulationResult {
  const { events, faults, checks, traceDigest, failure } = further;
  const counts = FAULT_KINDS.map((kind) => [kind, (cluster.faults[kind] ?? 0) + (faults[kind] ?? 0)] as const);
  const sums = INVARIANTS.map((check) => [check, cluster.checks[check] + checks[check]] as const);
  return {
    ...cluster,
    events: cluster.events + events,
    faults: Object.fromEntries(counts.filter(([, count]) => count > 0)),
    checks: Object.fromEntries(sums) as CheckCounts,
    traceHash: extendDigest(parseInt(cluster.traceHash, 16), traceDigest).toString(16).padStart(8, '0'),
    ...(failure === undefined ? {} : { failure }),
  };
}
