/**
 * Formats metrics as text for Prometheus (exposition format 0.0.4, served as `text/plain; version=0.0.4`). Pure.
 * `metric-families.ts` lists the metrics.
 */
import type { HistogramCounts } from '../../consensus/metrics/histogram.ts';
import { metricFamilies, type MetricFamily } from './metric-families.ts';
import type { Labels, Sample } from './metric-samples.ts';
import type { ClusterMetrics } from './metrics.ts';

/** The body of `GET /metrics`. Families without samples are left out. */
export function prometheusText(metrics: ClusterMetrics): string {
  return `${metricFamilies.flatMap((family) => familyLines(family, family.samples(metrics))).join('\n')}\n`;
}

/** @internal Its declaration would bring the types of the metric families into the package. */
export function familyLines({ name, type, help }: Omit<MetricFamily, 'samples'>, samples: readonly Sample[]): string[] {
  if (samples.length === 0) return [];
  const lines = [`# HELP ${name} ${escapeHelp(help)}`, `# TYPE ${name} ${type}`];
  for (const { labels, value } of samples) {
    if (typeof value === 'number') lines.push(sampleLine(name, labelText(labels), value));
    else lines.push(...histogramLines(name, labelText(labels), value));
  }
  return lines;
}

function histogramLines(name: string, labels: string, { bounds, counts, sum }: HistogramCounts): string[] {
  const before = labels === '' ? '' : `${labels},`;
  let total = 0;
  const buckets = counts.map((count, bucket) => {
    total += count;
    const le = numberText(bounds[bucket] ?? Number.POSITIVE_INFINITY);
    return sampleLine(`${name}_bucket`, `${before}le="${le}"`, total);
  });
  return [...buckets, sampleLine(`${name}_sum`, labels, sum), sampleLine(`${name}_count`, labels, total)];
}

function sampleLine(name: string, labels: string, value: number): string {
  return `${name}${labels === '' ? '' : `{${labels}}`} ${numberText(value)}`;
}

function labelText(labels: Labels): string {
  return Object.entries(labels)
    .map(([label, value]) => `${label}="${typeof value === 'number' ? value : escapeLabel(value)}"`)
    .join(',');
}

function numberText(value: number): string {
  if (value === Number.POSITIVE_INFINITY) return '+Inf';
  return value === Number.NEGATIVE_INFINITY ? '-Inf' : String(value);
}

function escapeHelp(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
}

function escapeLabel(text: string): string {
  return escapeHelp(text).replaceAll('"', '\\"');
}
