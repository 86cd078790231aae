/**
 * Decides which figures make which chart. Pure: it takes the results, and returns the SVG of each chart that shows any.
 */
import { barChartTexts, chartTexts, type ChartName } from './chart-list.ts';
import type { Answer } from './compare.ts';
import { isMeasured } from './figure.ts';
import { drawBars, type BarGroup } from './svg-bars.ts';
import { drawLines, type Line } from './svg-lines.ts';

interface Dot extends Readonly<Record<'x' | 'y', number>> {
  readonly chart: ChartName;
  readonly series: string;
}

/** The charts by file name. */
export function drawCharts(answers: readonly Answer[]): Map<string, string> {
  const dots = [...answers.flatMap(ownDot), ...answers.flatMap(ownLine), ...answers.flatMap(latencyDots)];
  const charts = new Map<string, string>();
  for (const name of Object.keys(chartTexts) as ChartName[]) {
    const lines = linesOf(dots.filter(({ chart }) => chart === name));
    if (lines.length > 0) charts.set(`${name}.svg`, drawLines({ ...chartTexts[name], lines }));
  }
  for (const [name, texts] of Object.entries(barChartTexts)) {
    const groups = groupsOf(answers.filter(({ bar, value }) => bar?.chart === name && value > 0));
    if (groups.length > 0) charts.set(`${name}.svg`, drawBars({ ...texts, groups }));
  }
  return charts;
}

function ownDot(answer: Answer): Dot[] {
  const { chart, value } = answer;
  if (chart === undefined || !isMeasured(answer) || value <= 0) return [];
  return [{ chart: chart.chart, series: chart.series, x: chart.at, y: value }];
}

function ownLine({ line }: Answer): Dot[] {
  return line?.values.map((y, at) => ({ chart: line.chart, series: line.series, x: at + 1, y })) ?? [];
}

/** The percentiles of the figures that the chart of rates in memory shows. */
function latencyDots({ chart, latency }: Answer): Dot[] {
  if (chart?.chart !== 'throughput-by-clients' || latency === undefined) return [];
  const percentiles = { p50: latency.p50Us, p99: latency.p99Us, 'p99.9': latency.p999Us };
  return Object.entries(percentiles).map(([name, y]) => {
    return { chart: 'latency-by-clients', series: `${chart.series}, ${name}`, x: chart.at, y };
  });
}

function linesOf(dots: readonly Dot[]): Line[] {
  const names = [...new Set(dots.map(({ series }) => series))];
  return names.map((name) => {
    const points = dots.filter(({ series }) => series === name).sort((a, b) => a.x - b.x);
    return { name, points };
  });
}

function groupsOf(answers: readonly Answer[]): BarGroup[] {
  const all = answers.flatMap(({ bar, value, goal }) => (bar === undefined ? [] : { ...bar, value, goal }));
  return [...new Set(all.map(({ group }) => group))].map((name) => {
    const bars = all.filter(({ group }) => group === name);
    const { goal } = bars.find((bar) => bar.goal !== undefined) ?? {};
    return { name, bars, goal: goal && 'atLeast' in goal ? goal.atLeast : undefined };
  });
}
