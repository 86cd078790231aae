/**
 * A closed loop: each of a number of clients issues its next call once the last one is answered. The same loop drives
 * a user's load, the floor, the cluster and its peers, so that its own cost cancels out of their ratios. Only calls
 * that have succeeded count.
 */
import type { RecordableHistogram } from 'node:perf_hooks';
import { realClock, type Clock } from './clock.js';
import { histogramOf } from './latency.js';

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
  readonly failed: number;
  readonly firstError: unknown;
}

/** The successful calls of one loop, and its total times. */
export interface TimedCalls {
  readonly latenciesMs: readonly number[];
  readonly tookMs: number;
  readonly cpuMs: number;
}

export interface LoopOptions {
  /** Whether a rejected call is counted. By default it ends the measurement. */
  readonly countsFailures?: boolean;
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
  { countsFailures = false, maxCalls = Number.POSITIVE_INFINITY, signal, clock = realClock }: LoopOptions = {},
): Promise<LoopResult> {
  // A growing array costs the host a tenth more than a histogram. But the reference bare-thread baseline keeps an
  // array, and only a baseline of the same cost gives valid ratios.
  const latenciesMs: number[] = [];
  const cpuBeforeMs = clock.cpuMs();
  const startedAt = clock.now();
  const endsAt = startedAt + durationMs;
  let calls = 0;
  let failed = 0;
  let firstError: unknown;
  const times = { clients: 0, activeMs: 0, firstCallsMs: 0 };
  const client = async (): Promise<void> => {
    let ownCalls = 0;
    while (calls < maxCalls && clock.now() < endsAt) {
      if (signal?.aborted === true) return;
      calls += 1;
      const issuedAt = clock.now();
      try {
        await call();
        latenciesMs.push(clock.now() - issuedAt);
      } catch (error) {
        if (!countsFailures) throw error;
        if ((failed += 1) === 1) firstError = error;
      }
      if ((ownCalls += 1) === 1) times.firstCallsMs += clock.now() - startedAt;
      if (ownCalls % CALLS_PER_TURN === 0) await clock.waitUntil(0);
    }
    if (ownCalls === 0) return;
    times.clients += 1;
    times.activeMs += clock.now() - startedAt;
  };
  await Promise.all(Array.from({ length: clients }, client));
  const tookMs = Math.min(clock.now() - startedAt, timeAtFullLoadMs(calls, times));
  return { ...loopResultOf({ latenciesMs, tookMs, cpuMs: clock.cpuMs() - cpuBeforeMs }), failed, firstError };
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

export function loopResultOf({ latenciesMs, tookMs, cpuMs }: TimedCalls): LoopResult {
  const latencyNs = histogramOf(latenciesMs);
  return {
    operationsPerSecond: (latenciesMs.length / tookMs) * 1000,
    medianUs: latencyNs.percentile(50) / 1000,
    p99Us: latencyNs.percentile(99) / 1000,
    longestUs: latencyNs.max / 1000,
    cpuUs: (cpuMs * 1000) / latenciesMs.length,
    latencyNs,
    tookMs,
    failed: 0,
    firstError: undefined,
  };
}
