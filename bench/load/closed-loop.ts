/**
 * A closed loop: each of a number of clients issues its next call once the last one is answered. The same loop drives
 * a user's load, the floor, the cluster and its peers, so that its own cost cancels out of their ratios. Only calls
 * that have succeeded count.
 */
import type { RecordableHistogram } from 'node:perf_hooks';
import { realClock, type Clock } from './clock.ts';
import type { ErrorCounter } from './error-counts.ts';
import { Timeline } from './timeline.ts';

export interface LoopResult {
  readonly operationsPerSecond: number;
  readonly medianUs: number;
  readonly p99Us: number;
  readonly longestUs: number;
  /** CPU time of all threads of this process, for each operation. */
  readonly cpuUs: number;
  readonly latencyNs: RecordableHistogram;
  /** The time on which the rate is based. */
  readonly tookMs: number;
  /** In an open loop: the calls that were due, but never issued. */
  readonly dropped?: number;
  /** In an open loop: the calls that had to wait for a free client. */
  readonly queued?: number;
  /** In an open loop: how late the calls were issued. */
  readonly latenessNs?: RecordableHistogram;
  /** In the suite: whether the warm-up before this run has reached a level cost. */
  readonly isLevel?: boolean;
}

/** The successful calls of one loop, and its total times. */
interface TimedCalls {
  readonly latencyNs: RecordableHistogram;
  readonly tookMs: number;
  readonly cpuMs: number;
}

export interface LoopOptions {
  /** Counts the rejected calls. Without it, the first one ends a closed loop. */
  readonly errors?: ErrorCounter;
  readonly timeline?: Timeline | undefined;
  /** The loop ends early after this many calls. */
  readonly maxCalls?: number;
  /** Once it is aborted, no further call is issued. */
  readonly signal?: AbortSignal;
  readonly clock?: Clock;
}

/** Calls that settle at once would starve timers and Ctrl-C, so a client yields to the event loop after this many. */
export const CALLS_PER_TURN = 1_024;

export async function runClosedLoop(
  clients: number,
  durationMs: number,
  call: () => PromiseLike<unknown>,
  {
    errors,
    timeline = new Timeline(),
    maxCalls = Number.POSITIVE_INFINITY,
    signal,
    clock = realClock,
  }: LoopOptions = {},
): Promise<LoopResult> {
  const cpuBeforeMs = clock.cpuMs();
  const startedAt = clock.now();
  const endsAt = startedAt + durationMs;
  let calls = 0;
  timeline.beginRun(startedAt);
  const times = { clients: 0, activeMs: 0, firstCallsMs: 0 };
  const client = async (): Promise<void> => {
    let ownCalls = 0;
    while (calls < maxCalls) {
      const issuedAt = clock.now();
      if (issuedAt >= endsAt) break;
      if (signal?.aborted === true) return;
      calls += 1;
      try {
        await call();
        const endedAt = clock.now();
        timeline.addSuccess(endedAt, endedAt - issuedAt);
      } catch (error) {
        if (errors === undefined) throw error;
        errors.add(error);
        timeline.addFailure(clock.now());
      }
      if ((ownCalls += 1) === 1) times.firstCallsMs += clock.now() - startedAt;
      if (ownCalls % CALLS_PER_TURN === 0) await clock.waitUntil(0);
    }
    if (ownCalls === 0) return;
    times.clients += 1;
    times.activeMs += clock.now() - startedAt;
  };
  await Promise.all(Array.from({ length: clients }, client));
  const endedAt = clock.now();
  const cpuMs = clock.cpuMs() - cpuBeforeMs;
  const tookMs = Math.min(endedAt - startedAt, timeAtFullLoadMs(calls, times));
  return loopResultOf({ latencyNs: timeline.endRun(endedAt), tookMs, cpuMs });
}

/**
 * How long the calls take while all clients are busy, by Little's law. The elapsed time is longer, since clients idle
 * while the last call ends. The clients' first calls find the server's queue empty, so they count as no faster than the
 * later calls. Without later calls there is no estimate. The times are sums over the clients.
 */
function timeAtFullLoadMs(calls: number, times: Record<'clients' | 'activeMs' | 'firstCallsMs', number>): number {
  const { clients, activeMs, firstCallsMs } = times;
  if (calls === clients) return Number.POSITIVE_INFINITY;
  const laterCallMs = (activeMs - firstCallsMs) / (calls - clients);
  return Math.max(activeMs, calls * laterCallMs) / clients;
}

export function loopResultOf({ latencyNs, tookMs, cpuMs }: TimedCalls): LoopResult {
  return {
    operationsPerSecond: (latencyNs.count / tookMs) * 1000,
    medianUs: latencyNs.percentile(50) / 1000,
    p99Us: latencyNs.percentile(99) / 1000,
    longestUs: latencyNs.max / 1000,
    cpuUs: (cpuMs * 1000) / latencyNs.count,
    latencyNs,
    tookMs,
  };
}
