/**
 * An open loop: calls arrive at a fixed rate, at times that are fixed beforehand, however long the responses take. Each
 * latency counts from the intended arrival, so every call that was due during a stall sees that stall. A closed loop
 * would see it only once ("coordinated omission").
 */
import { realClock } from './clock.js';
import { CALLS_PER_TURN, loopResultOf, type LoopOptions, type LoopResult } from './closed-loop.js';
import { histogramOf } from './latency.js';

interface ArrivalOptions extends Omit<LoopOptions, 'countsFailures'> {
  /** Calls a second. */
  readonly rate: number;
  /** How long overdue calls are still issued after the run. The remaining ones are dropped. */
  readonly drainMs: number;
}

/** At most `clients` calls are in flight. The backlog is only a position in the schedule, so it takes no memory. */
export async function runArrivals(
  clients: number,
  durationMs: number,
  call: () => PromiseLike<unknown>,
  { rate, drainMs, maxCalls = Number.POSITIVE_INFINITY, signal, clock = realClock }: ArrivalOptions,
): Promise<LoopResult> {
  const count = Math.min(maxCalls, Math.ceil((rate * durationMs) / 1000));
  const startedAt = clock.now();
  const dueAt = (position: number): number => startedAt + (position * 1000) / rate;
  // In the order of the schedule, with null for a call that has not succeeded.
  const outcomesMs: (number | null)[] = [];
  const latenessMs: number[] = [];
  const inFlight = new Set<number>();
  let queued = 0;
  let failed = 0;
  let firstError: unknown;
  let onCallEnded: (() => void) | undefined;
  const callEnded = (): Promise<void> => new Promise((resolve) => (onCallEnded = resolve));
  const issue = async (position: number): Promise<void> => {
    inFlight.add(position);
    outcomesMs.push(null);
    latenessMs.push(clock.now() - dueAt(position));
    try {
      await call();
      outcomesMs[position] = clock.now() - dueAt(position);
    } catch (error) {
      if ((failed += 1) === 1) firstError = error;
    }
    inFlight.delete(position);
    onCallEnded?.();
  };
  for (let position = 0; position < count; position += 1) {
    if (clock.now() < dueAt(position) || (position + 1) % CALLS_PER_TURN === 0) await clock.waitUntil(dueAt(position));
    if (inFlight.size === clients) {
      queued += 1;
      await callEnded();
    }
    if (signal?.aborted === true || clock.now() > startedAt + durationMs + drainMs) break;
    void issue(position);
  }
  const issued = outcomesMs.length;
  while (inFlight.size > 0) await callEnded();
  await clock.waitUntil(dueAt(issued));
  const latenciesMs = outcomesMs.filter((latencyMs) => latencyMs !== null);
  const tookMs = Math.max(dueAt(count), dueAt(issued) + finalLagMs(latenciesMs)) - startedAt;
  // The CPU time would mostly be that of polling the clock.
  const result = loopResultOf({ latenciesMs, tookMs, cpuMs: Number.NaN });
  return { ...result, failed, firstError, queued, dropped: count - issued, latenessNs: histogramOf(latenessMs) };
}

/**
 * How far the server has fallen behind the schedule: the growth of the least latency, by the last percent of the calls.
 * Neither a constant latency nor a single slow call is a lag.
 */
function finalLagMs(latenciesMs: readonly number[]): number {
  if (latenciesMs.length === 0) return 0;
  const least = (values: readonly number[]): number => values.reduce((a, b) => Math.min(a, b));
  return least(latenciesMs.slice(-1 - Math.ceil(latenciesMs.length / 100))) - least(latenciesMs);
}
