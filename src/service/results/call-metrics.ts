/** Counts and times the calls that arrive over HTTP, by name and outcome. */
import { familyLines } from '../../cluster/metrics/prometheus.ts';
import { must } from '../../base/errors/assert.ts';
import { Histogram } from '../../consensus/metrics/histogram.ts';
import { callNamesOf, versionsOf } from '../../definitions/calls/methods.ts';
import type { StateMachineDefinition } from '../../definitions/definition.ts';

/** Callers choose unknown names, so a label for each would grow without a limit. */
const UNKNOWN = '(unknown)';
const OUTCOMES = ['ok', 'failed', 'refused', 'unavailable'] as const;
type Outcome = (typeof OUTCOMES)[number];

const COUNT = { name: 'conclave_http_calls_total', type: 'counter', help: 'Calls over HTTP that have ended.' } as const;
const DURATION = {
  name: 'conclave_http_call_duration_seconds',
  type: 'histogram',
  help: 'Time from the headers of a call to its response, without calls that wait for a change.',
} as const;

interface Series {
  count: number;
  readonly durations: Histogram;
}

export class CallMetrics {
  readonly #series = new Map<string, ReadonlyMap<Outcome, Series>>();

  constructor(definition: StateMachineDefinition) {
    const createSeries = (): Series => ({ count: 0, durations: new Histogram(0.0005, 15) });
    for (const name of [...versionsOf(definition).flatMap(callNamesOf), UNKNOWN])
      this.#series.set(name, new Map(OUTCOMES.map((outcome) => [outcome, createSeries()])));
  }

  observe(name: string, status: number, durationMs: number): void {
    const series = this.#seriesOf(name, status);
    series.count += 1;
    series.durations.observe(durationMs / 1_000);
  }

  /** For a call that waits for a change, whose duration says nothing about the service. */
  count(name: string, status: number): void {
    this.#seriesOf(name, status).count += 1;
  }

  /** Counters begin at 0, so that Prometheus sees a first failure as an increase. Empty histograms are left out. */
  prometheusText(): string {
    const all = [...this.#series].flatMap(([name, byOutcome]) =>
      [...byOutcome].map(([outcome, series]) => ({ labels: { name, outcome }, ...series })),
    );
    const counts = all.map(({ labels, count }) => ({ labels, value: count }));
    const durations = all.map(({ labels, durations: histogram }) => ({ labels, value: histogram.read() }));
    const observed = durations.filter(({ value }) => value.counts.some((count) => count > 0));
    return `${[...familyLines(COUNT, counts), ...familyLines(DURATION, observed)].join('\n')}\n`;
  }

  #seriesOf(name: string, status: number): Series {
    const byOutcome = this.#series.get(name) ?? this.#series.get(UNKNOWN);
    return must(byOutcome?.get(outcomeOf(status)), 'a series for each outcome');
  }
}

function outcomeOf(status: number): Outcome {
  if (status < 400) return 'ok';
  if (status === 422) return 'failed';
  return status === 429 || status >= 500 ? 'unavailable' : 'refused';
}
