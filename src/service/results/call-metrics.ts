/** Counts and times the calls that arrive over HTTP, by name and outcome. */
import { familyLines } from '../../cluster/metrics/prometheus.js';
import { Histogram } from '../../metrics/histogram.js';
import { callNamesOf, versionsOf } from '../../typed/calls/methods.js';
import type { StateMachineDefinition } from '../../typed/definition.js';

/** Callers choose unknown names, so a label for each would grow without a limit. */
const UNKNOWN = '(unknown)';
const OUTCOMES = ['ok', 'failed', 'refused', 'unavailable'] as const;
type Outcome = (typeof OUTCOMES)[number];

const COUNT = { name: 'conclave_http_calls_total', type: 'counter', help: 'Calls over HTTP that have ended.' } as const;
const DURATION = {
  name: 'conclave_http_call_duration_seconds',
  type: 'histogram',
  help: 'Time from the headers of a call to its response.',
} as const;

export class CallMetrics {
  readonly #durations = new Map<string, ReadonlyMap<Outcome, Histogram>>();

  constructor(definition: StateMachineDefinition) {
    for (const name of [...versionsOf(definition).flatMap(callNamesOf), UNKNOWN])
      this.#durations.set(name, new Map(OUTCOMES.map((outcome) => [outcome, new Histogram(0.0005, 15)])));
  }

  observe(name: string, status: number, durationMs: number): void {
    const byOutcome = this.#durations.get(name) ?? this.#durations.get(UNKNOWN);
    byOutcome?.get(outcomeOf(status))?.observe(durationMs / 1_000);
  }

  /** Counters begin at 0, so that Prometheus sees a first failure as an increase. Empty histograms are left out. */
  prometheusText(): string {
    const durations = [...this.#durations].flatMap(([name, byOutcome]) =>
      [...byOutcome].map(([outcome, histogram]) => ({ labels: { name, outcome }, value: histogram.read() })),
    );
    const counts = durations.map(({ labels, value }) => ({ labels, value: value.counts.reduce((a, b) => a + b) }));
    const observed = durations.filter(({ value }) => value.counts.some((count) => count > 0));
    return `${[...familyLines(COUNT, counts), ...familyLines(DURATION, observed)].join('\n')}\n`;
  }
}

function outcomeOf(status: number): Outcome {
  if (status < 400) return 'ok';
  if (status === 422) return 'failed';
  return status === 429 || status >= 500 ? 'unavailable' : 'refused';
}
