/**
 * An open loop: calls arrive at a fixed rate, at times that are fixed beforehand, however long the responses take. Each
 * latency counts from the intended arrival, so every call that was due during a stall sees that stall. A closed loop
 * would see it only once ("coordinated omission").
 */
import { createHistogram } from 'node:perf_hooks';
import { realClock } from './clock.ts';
import { CALLS_PER_TURN, loopResultOf, type LoopOptions, type LoopResult } from './closed-loop.ts';
import type { ErrorCounter } from './error-counts.ts';
import { recordMs } from './latency.ts';
import { Timeline } from './timeline.ts';

interface ArrivalOptions extends LoopOptions {
  readonly errors: ErrorCounter;
  /** Calls a second. */
  readonly rate: number;
  /** How long overdue calls are still issued after the run. The remaining ones are dropped. */
  readonly drainMs: number;
}

/** The most calls at the end of a run whose latencies tell its lag. */
const LAST_CALLS = 1_024;

/** At most `clients` calls are in flight. The backlog is only a position in the schedule, so it takes no memory. */
export async function runArrivals(
  clients: number,
  durationMs: number,
  call: () => PromiseLike<unknown>,
  options: ArrivalOptions,
): Promise<LoopResult> {
  const { rate, drainMs, errors, signal, timeline = new Timeline(), clock = realClock } = options;
  const count = Math.min(options.maxCalls ?? Number.POSITIVE_INFINITY, Math.ceil((rate * durationMs) / 1000));
  const startedAt = clock.now();
  const dueAt = (position: number): number => startedAt + (position * 1000) / rate;
  // A ring in the order of the schedule, with Infinity for a call that has not succeeded.
  const lastLatenciesMs = new Float64Array(LAST_CALLS);
  const latenessNs = createHistogram();
  let issued = 0;
  let inFlight = 0;
  let queued = 0;
  let onCallEnded: (() => void) | undefined;
  const callEnded = (): Promise<void> => new Promise((resolve) => (onCallEnded = resolve));
  const issue = async (position: number): Promise<void> => {
    inFlight += 1;
    lastLatenciesMs[position % LAST_CALLS] = Number.POSITIVE_INFINITY;
    recordMs(latenessNs, clock.now() - dueAt(position));
    try {
      await call();
      const endedAt = clock.now();
      timeline.addSuccess(endedAt, endedAt - dueAt(position));
      if (issued - position <= LAST_CALLS) lastLatenciesMs[position % LAST_CALLS] = endedAt - dueAt(position);
    } catch (error) {
      errors.add(error);
      timeline.addFailure(clock.now());
    }
    inFlight -= 1;
    onCallEnded?.();
  };
  timeline.beginRun(startedAt);
  for (; issued < count; issued += 1) {
    if (clock.now() < dueAt(issued) || (issued + 1) % CALLS_PER_TURN === 0) await clock.waitUntil(dueAt(issued));
    if (inFlight === clients) {
      queued += 1;
      await callEnded();
    }
    if (signal?.aborted === true || clock.now() > startedAt + durationMs + drainMs) break;
    void issue(issued);
  }
  while (inFlight > 0) await callEnded();
  await clock.waitUntil(dueAt(issued));
  const latencyNs = timeline.endRun(clock.now());
  const lagMs = finalLagMs(lastLatenciesMs, issued, latencyNs.min / 1e6);
  const tookMs = Math.max(dueAt(count), dueAt(issued) + lagMs) - startedAt;
  // The CPU time would mostly be that of polling the clock.
  return { ...loopResultOf({ latencyNs, tookMs, cpuMs: Number.NaN }), queued, dropped: count - issued, latenessNs };
}

/**
 * How far the server has fallen behind the schedule: the growth of the least latency, by the last percent of the calls.
 * Neither a constant latency nor a single slow call is a lag.
 */
function finalLagMs(ring: Float64Array, issued: number, leastMs: number): number {
  const length = Math.min(LAST_CALLS, issued, 1 + Math.ceil(issued / 100));
  const lastMs = Math.min(...Array.from({ length }, (_, back) => ring[(issued - 1 - back) % LAST_CALLS] ?? 0));
  return Number.isFinite(lastMs) ? Math.max(0, lastMs - leastMs) : 0;
}
