/** Shows the measurements of a benchmark as tables and as a chart, and compares them with those of a checkout. Pure. */
import { coloursFor } from '../../src/cli/output/screen.js';
import { table } from '../../src/cli/output/tables.js';
import { oneLine } from '../../src/text/printable.js';
import { durationText } from '../load/latency.js';
import type { Change } from '../report/compare.js';
import { median, quantile } from '../report/figure.js';
import { colourOf, picture, round, text, width } from '../report/svg.js';
import { nameOf } from './benchmark.js';
import type { BenchmarkResult, Measurement } from './types.js';

/** With this length, a table fits 100 columns. */
const MAX_NAME_LENGTH = 18;
const PLAIN = coloursFor({ write: () => true }, {});

const countText = (count: number): string => Math.round(count).toLocaleString('en-US');
const timeText = (us: number | null | undefined): string => (typeof us === 'number' ? durationText(us) : '-');

function shortened(name: string): string {
  const line = oneLine(name);
  return line.length > MAX_NAME_LENGTH ? `${line.slice(0, MAX_NAME_LENGTH - 1)}…` : line;
}

/** One row for each measurement, and then a line for each one in which operations have failed. */
export function formatTable({ measurements }: BenchmarkResult): string {
  const numbers = ['OPS/S', 'P50', 'P99', 'CPU/OP', 'SPREAD'].map((heading) => [heading, 'right'] as const);
  const rows = measurements.map((each) => [
    shortened(each.load),
    String(each.nodes),
    countText(each.clients),
    each.durability,
    countText(each.operationsPerSecond),
    timeText(each.latency?.p50Us),
    timeText(each.latency?.p99Us),
    timeText(each.cpuUs),
    `±${Math.round(each.spreadPercent)} %`,
  ]);
  const headings = [['OPERATION'], ['NODES', 'right'], ['CLIENTS', 'right'], ['STORAGE'], ...numbers] as const;
  return [table(headings, rows, PLAIN), ...measurements.flatMap(describeFailures)].join('\n');
}

export function describeFailures(measurement: Measurement): string[] {
  const sides = [
    ['', measurement],
    [' in the checkout', measurement.checkout],
  ] as const;
  return sides.flatMap(([where, side]) => {
    if (side === undefined || side.failed === 0) return [];
    const failed = `${countText(side.failed)} failed${where}, and are not counted`;
    return [`\n${oneLine(nameOf(measurement))}: ${failed}. The first:\n  ${oneLine(side.firstError ?? '')}`];
  });
}

/**
 * The two builds ran in turns, so each pair of runs gives a ratio that a drift of the machine hardly changes. A change
 * counts if the median ratio is beyond the threshold, and three in four ratios are on its side of 1.
 */
export function compareWithCheckout(measurement: Measurement, thresholdPercent: number): Change {
  const { repeats, operationsPerSecond: now, checkout } = measurement;
  const ratios = repeats.map((rate, run) => rate / (checkout?.repeats[run] ?? Number.NaN));
  const changePercent = (median(ratios) - 1) * 100;
  const isWorse = changePercent < -thresholdPercent && quantile(ratios, 0.75) < 1;
  const isBetter = changePercent > thresholdPercent && quantile(ratios, 0.25) > 1;
  return {
    question: '',
    name: nameOf(measurement),
    unit: 'ops/s',
    before: checkout?.operationsPerSecond ?? null,
    now,
    changePercent: Number.isFinite(changePercent) ? changePercent : null,
    verdict: isWorse ? 'worse' : isBetter ? 'better' : '',
  };
}

const AREA = { margin: 18, left: 330, right: 80, top: 62, row: 20 };

/** An SVG with one bar for each measurement. A line across its end spans the slowest and the fastest run. */
export function drawChart({ measurements }: BenchmarkResult): string {
  const title = 'Operations a second';
  const bars = measurements.flatMap((each) => {
    const label = nameOf({ ...each, load: shortened(each.load) });
    const own = { ...each, label, series: `${each.clients} ${each.durability}` };
    return each.checkout === undefined ? [own] : [own, { ...each.checkout, label: '  in the checkout', series: '' }];
  });
  const series = [...new Set(bars.map((bar) => bar.series))];
  const fastest = Math.max(1, ...bars.flatMap(({ repeats }) => repeats));
  const toX = (rate: number): number => round(AREA.left + (rate / fastest) * (width - AREA.left - AREA.right));
  return picture(title, AREA.top + bars.length * AREA.row + AREA.margin, [
    text(AREA.margin, 26, title, 'class="title"'),
    text(AREA.margin, 46, 'Each bar is the median. Its line spans the slowest and the fastest run.', ''),
    ...bars.flatMap(({ label, operationsPerSecond, repeats, series: own }, row) => {
      const top = AREA.top + row * AREA.row;
      const size = `width="${round(toX(operationsPerSecond) - AREA.left)}" height="${AREA.row - 6}"`;
      const end = toX(Math.max(...repeats));
      return [
        text(AREA.left - 8, top + 11, label, 'text-anchor="end"'),
        `<rect x="${AREA.left}" y="${top}" ${size} fill="${colourOf(series.indexOf(own))}"/>`,
        `<path class="line mark" d="M${toX(Math.min(...repeats))} ${top + 7}H${end}"/>`,
        text(end + 6, top + 11, countText(operationsPerSecond), ''),
      ];
    }),
  ]);
}
