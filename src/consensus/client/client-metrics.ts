/** The counters of a host's calls: pending ones, and writes that ended without a response. */
import type { ErrorCode, ErrorValue } from '../../base/errors/errors.ts';
import { Histogram, type HistogramCounts } from '../metrics/histogram.ts';
import { performance } from '../../base/time/real-time.ts';

/** Counts the calls of all stores in this process. */
export interface ClientMetrics {
  /** Calls that are currently waiting for a response. */
  readonly writesPending: number;
  readonly readsPending: number;
  /** Responses since the cluster was started, including refusals by the state machine. */
  readonly writesAnswered: number;
  readonly readsAnswered: number;
  /** The time from call to response, sampled once for each batch of responses. */
  readonly writeSeconds: HistogramCounts;
  readonly readSeconds: HistogramCounts;
  /** Writes that ended without a response, by error code. A refusal by the state machine counts as a response. */
  readonly writesFailed: Readonly<Record<string, number>>;
}

export class FailureCounts {
  /** Includes every code that can end a call, starting at 0. */
  readonly #counts = new Map<ErrorCode, number>(
    (['Aborted', 'NoLeader', 'NotLeader', 'OutcomeUnknown', 'Overloaded', 'Stopped', 'Timeout'] as const).map(
      (code) => [code, 0],
    ),
  );

  counted(error: ErrorValue): ErrorValue {
    this.#counts.set(error.code, (this.#counts.get(error.code) ?? 0) + 1);
    return error;
  }

  read(): Record<string, number> {
    return Object.fromEntries(this.#counts);
  }
}

/** From 16 µs to 17 s, with four buckets for each doubling. */
const FIRST_BOUND_SECONDS = 0.000_016;
const BUCKETS = 81;
const GROWTH = 2 ** 0.25;

/** Counts completed calls, and measures the latency of a sample. */
export class ResultMeter {
  readonly #seconds = new Histogram(FIRST_BOUND_SECONDS, BUCKETS, GROWTH);
  #answered = 0;
  #samples = 0;

  /**
   * Counts this many responses, and returns the position of the one to measure. The position rotates, since calls at
   * the front have waited longest.
   */
  answer(calls: number): number {
    this.#answered += calls;
    this.#samples += 1;
    return this.#samples % calls;
  }

  sample(calledAtMs: number): void {
    this.#seconds.observe((performance.now() - calledAtMs) / 1_000);
  }

  get answered(): number {
    return this.#answered;
  }

  seconds(): HistogramCounts {
    return this.#seconds.read();
  }
}

interface Counted {
  readonly pending: number;
  readonly answers: ResultMeter;
}

export function readClientMetrics(
  writes: Counted & { readonly failures: FailureCounts },
  reads: Counted,
): ClientMetrics {
  return {
    writesPending: writes.pending,
    readsPending: reads.pending,
    writesAnswered: writes.answers.answered,
    readsAnswered: reads.answers.answered,
    writeSeconds: writes.answers.seconds(),
    readSeconds: reads.answers.seconds(),
    writesFailed: writes.failures.read(),
  };
}
