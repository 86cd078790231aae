/** Runs the harness on a simulated clock, with loads whose true rate and latency are known. */
import * as assert from 'uvu/assert';
import { prepareLoad, type PreparedLoad } from '../../bench/harness/load-runs.ts';
import { measure } from '../../bench/harness/measurement.ts';
import { resolveOptions } from '../../bench/harness/options.ts';
import { formatTable, type BenchmarkOptions, type Load, type Measurement } from '../../bench/index.ts';
import type { Clock } from '../../bench/load/clock.ts';
import { WarmUp } from '../../bench/load/warm-up.ts';
import type { Cluster } from '../../src/index.ts';

/** Returns how long a call takes. */
export type Service = (nowMs: number, sequence: number) => number;

export interface Scenario extends Pick<BenchmarkOptions, 'warmUpMs' | 'runMs' | 'repeats' | 'onWarmUp'> {
  readonly clients: number;
  readonly rate?: number;
  readonly load?: Pick<Load, 'maxOperations' | 'isRepeatable'>;
  /** The memory of the replica's thread. */
  readonly bytesAt?: (nowMs: number) => number;
  readonly fails?: (sequence: number) => boolean;
}

/** Whenever the work waits, the time jumps to the next timer. */
export async function simulate<Result>(work: (clock: Clock) => Promise<Result>): Promise<Result> {
  let nowMs = 0;
  const timers: { timeMs: number; resolve: () => void }[] = [];
  const waitUntil = (timeMs: number): Promise<void> => new Promise((resolve) => void timers.push({ timeMs, resolve }));
  const result = work({ now: () => nowMs, cpuMs: () => 0, waitUntil });
  for (;;) {
    await new Promise((resolve) => setImmediate(resolve));
    const next = timers.sort((a, b) => a.timeMs - b.timeMs).shift();
    if (next === undefined) return result;
    nowMs = Math.max(nowMs, next.timeMs);
    next.resolve();
  }
}

/** `services`: this build's, and then the checkout's. */
export function measureServices(
  services: readonly Service[],
  { clients, rate, load, fails, bytesAt = () => 0, ...given }: Scenario,
): Promise<Measurement> {
  const options = resolveOptions({
    ...given,
    ...(rate !== undefined && { rate: [rate] }),
    ...(services.length > 1 && { checkout: 'simulated' }),
  });
  return simulate(async (clock) => {
    const sides: PreparedLoad[] = [];
    const metrics = () =>
      Promise.resolve({ nodes: [{ store: { thread: { heapUsedBytes: bytesAt(clock.now()), externalBytes: 0 } } }] });
    for (const service of services) {
      const operation = async (_: unknown, sequence: number): Promise<void> => {
        await clock.waitUntil(clock.now() + service(clock.now(), sequence));
        if (fails?.(sequence) === true) throw new Error('refused');
      };
      sides.push(
        await prepareLoad({ name: 'service', ...load, operation }, { metrics } as unknown as Cluster, {}, clock),
      );
    }
    const row = { load: 'service', nodes: 1, clients, durability: 'memory' } as const;
    return measure(sides, rate === undefined ? row : { ...row, rate }, options, {
      warmUp: new WarmUp(1, clock),
      clock,
    });
  });
}

export function assertNear(result: number | undefined, truth: number): void {
  assert.ok(Math.abs((result ?? 0) / truth - 1) <= 0.05, `${result} is not within 5 % of ${truth}`);
}

export const tableOf = (row: Measurement): string => formatTable({ measurements: [row] });
