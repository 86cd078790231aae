/** Finds the leader and the busiest thread of a row, from the threads' counters before and after each run. */
import { ThreadMeter } from '../../src/consensus/metrics/thread-meter.ts';
import type { Cluster, ClusterMetrics } from '../../src/index.ts';
import { actorsBetween } from '../../src/service/results/actors.ts';
import { timePolledMs } from '../load/clock.ts';
import type { LoopResult } from '../load/closed-loop.ts';
import { sum } from '../report/figure.ts';
import type { Throughput } from './types.ts';

type ThreadSummary = Pick<Throughput, 'leader' | 'busiest'>;

interface WatchedRun {
  readonly before: ClusterMetrics;
  readonly after: ClusterMetrics;
  readonly tookMs: number;
}

export class ThreadWatch {
  readonly #cluster: Pick<Cluster, 'metrics'>;
  readonly #host = new ThreadMeter();
  readonly #runs: Promise<WatchedRun | null>[] = [];

  constructor(cluster: Pick<Cluster, 'metrics'>) {
    this.#cluster = cluster;
  }

  /** It waits for no reading, since that wait could hide a stall. */
  readonly record = async (loop: () => Promise<LoopResult>): Promise<LoopResult> => {
    const atStart = this.#read();
    const result = await loop();
    const readings = Promise.all([atStart, this.#read()]);
    this.#runs.push(readings.then(([before, after]) => before && after && { before, after, tookMs: result.tookMs }));
    return result;
  };

  async summarize(): Promise<ThreadSummary> {
    return summarizeThreads((await Promise.all(this.#runs)).filter((run) => run !== null));
  }

  /** Null if the load has stopped its cluster. */
  async #read(): Promise<ClusterMetrics | null> {
    // The cluster reads the host's counter only after all threads have responded, when a hook may already run.
    const { activeSeconds, idleSeconds, ...memory } = this.#host.read();
    const polledSeconds = timePolledMs() / 1_000;
    const thread = {
      ...memory,
      activeSeconds: activeSeconds - polledSeconds,
      idleSeconds: idleSeconds + polledSeconds,
    };
    const metrics = await this.#cluster.metrics({ metadata: false }).catch(() => null);
    return metrics && { ...metrics, process: { ...metrics.process, thread } };
  }
}

/** A thread's share covers the runs after which it has responded. */
function summarizeThreads(runs: readonly WatchedRun[]): ThreadSummary {
  const samples = runs.flatMap(({ before, after, tookMs }) =>
    actorsBetween(before, after, true).flatMap(({ kind, id, busy }) =>
      busy === null || tookMs === 0 ? [] : [{ thread: `${kind} ${id}`.trim(), busyMs: busy * tookMs, tookMs }],
    ),
  );
  const [busiest] = Array.from(
    Map.groupBy(samples, ({ thread }) => thread),
    ([thread, own]) => ({
      thread,
      share: sum(own.map(({ busyMs }) => busyMs)) / sum(own.map(({ tookMs }) => tookMs)),
    }),
  ).sort((one, other) => other.share - one.share);
  const leader = runs.map(({ after }) => leaderIn(after)).findLast((id) => id !== undefined);
  return { ...(leader !== undefined && { leader }), ...(busiest && { busiest }) };
}

/** A node that is cut off may still lead an earlier term. */
function leaderIn({ nodes }: ClusterMetrics): number | undefined {
  const leaders = nodes.flatMap(({ node, raft }) => (raft?.role === 'leader' ? [{ node, term: raft.term }] : []));
  return leaders.sort((one, other) => other.term - one.term)[0]?.node;
}
