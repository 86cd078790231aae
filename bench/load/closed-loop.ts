/**
 * A closed loop: each of a number of clients issues its next call once the last one is answered. The same loop drives
 * a user's load, the floor, the cluster and its peers, so that its own cost cancels out of their ratios. Only calls
 * that have succeeded count.
 */
import type { RecordableHistogram } from 'node:perf_hooks';
import { histogramOf } from './latency.js';

export interface LoopResult {
  readonly operationsPerSecond: number;
  readonly medianUs: number;
  readonly p99Us: number;
  readonly longestUs: number;
  /** CPU time of all threads of this process, for each operation. Other programs on the machine hardly change it. */
  readonly cpuUs: number;
  readonly latencyNs: RecordableHistogram;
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
}

export async function runClosedLoop(
  clients: number,
  durationMs: number,
  call: () => PromiseLike<unknown>,
  { countsFailures = false, maxCalls = Number.POSITIVE_INFINITY }: LoopOptions = {},
): Promise<LoopResult> {
  // A growing array costs the host a tenth more than a histogram. But the reference bare-thread baseline keeps an
  // array, and only a baseline of the same cost gives valid ratios.
  const latenciesMs: number[] = [];
  const cpuBefore = process.cpuUsage();
  const startedAt = performance.now();
  const endsAt = startedAt + durationMs;
  let calls = 0;
  let failed = 0;
  let firstError: unknown;
  const client = async (): Promise<void> => {
    while (calls < maxCalls && performance.now() < endsAt) {
      calls += 1;
      const issuedAt = performance.now();
      try {
        await call();
        latenciesMs.push(performance.now() - issuedAt);
      } catch (error) {
        if (!countsFailures) throw error;
        if ((failed += 1) === 1) firstError = error;
      }
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
  const tookMs = performance.now() - startedAt;
  const { user, system } = process.cpuUsage(cpuBefore);
  return { ...loopResultOf({ latenciesMs, tookMs, cpuMs: (user + system) / 1000 }), failed, firstError };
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
    failed: 0,
    firstError: undefined,
  };
}
