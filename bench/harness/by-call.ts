/** The further run of `byCall`, which measures each method that a load calls on a store or a typed client. */
import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import { observeCalls } from '../../src/cluster/internals.ts';
import type { ObservedCall } from '../../src/consensus/client/call-interceptor.ts';
import type { Cluster, ClusterMetrics } from '../../src/index.ts';
import type { LoopResult } from '../load/closed-loop.ts';
import { percentilesOf, recordMs } from '../load/latency.ts';
import type { CallFigures } from './types.ts';

/** Runs the load once more. `around` wraps only the measured part. */
export type RunAgain = (around: (loop: () => Promise<LoopResult>) => Promise<LoopResult>) => Promise<void>;

interface Tally extends Pick<ObservedCall, 'name' | 'isWatched'> {
  readonly histogram: RecordableHistogram;
  failed: number;
}

/** The most frequent call comes first. */
export async function measureCalls(cluster: Cluster, runAgain: RunAgain): Promise<CallFigures[]> {
  const called = new Map<string, Tally>();
  const watched = new Map<string, Tally>();
  const record = ({ name, isWatched, hasFailed, latencyMs }: ObservedCall): void => {
    const tally = (isWatched ? watched : called).getOrInsertComputed(name, () => ({
      name,
      isWatched,
      failed: 0,
      histogram: createHistogram(),
    }));
    recordMs(tally.histogram, latencyMs);
    if (hasFailed) tally.failed += 1;
  };
  let figures: CallFigures[] = [];
  await runAgain(async (loop) => {
    const before = await cluster.metrics({ metadata: false });
    const end = observeCalls(cluster, record);
    const startedAt = performance.now();
    const result = await loop().finally(end);
    const seconds = (performance.now() - startedAt) / 1_000;
    const after = await cluster.metrics({ metadata: false });
    const tallies = [...called.values(), ...watched.values()];
    const total = tallies.reduce((sum, { histogram }) => sum + histogram.count, 0);
    figures = tallies.map(({ name, isWatched, failed, histogram }) => ({
      name,
      ...(isWatched && { isWatched }),
      share: histogram.count / total,
      callsPerSecond: histogram.count / seconds,
      failed,
      latency: percentilesOf([histogram]),
      ...handlerTimeOf(name, before, after),
    }));
    return result;
  });
  return figures.sort((one, other) => other.share - one.share);
}

/** A command runs on every replica, and a query on one. A node that has restarted counts from 0 again. */
function handlerTimeOf(name: string, before: ClusterMetrics, after: ClusterMetrics): Pick<CallFigures, 'handlerUs'> {
  const find = ({ nodes }: ClusterMetrics, id: number): { calls: number; ms: number } | undefined =>
    nodes.find(({ node }) => node === id)?.store?.handlers?.find((each) => each.name === name);
  let calls = 0;
  let ms = 0;
  for (const { node } of after.nodes) {
    const later = find(after, node);
    const earlier = find(before, node);
    if (later === undefined) continue;
    const base = earlier !== undefined && earlier.calls <= later.calls && earlier.ms <= later.ms ? earlier : undefined;
    calls += later.calls - (base?.calls ?? 0);
    ms += later.ms - (base?.ms ?? 0);
  }
  return calls === 0 ? {} : { handlerUs: (1_000 * ms) / calls };
}
