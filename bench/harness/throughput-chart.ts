/** Draws the throughput of each measurement as a bar, with the verdict of a comparison. Pure. */
import { oneLine } from '../../src/base/text/printable.ts';
import { colourOf, picture, round, text, width } from '../report/svg.ts';
import { compare, type CompareOptions, type RowComparison } from './comparison-report.ts';
import { nameOf } from './measurement.ts';
import { countText } from './report.ts';
import { otherSideOf } from './sides.ts';
import type { BenchmarkResult } from './types.ts';

const AREA = { margin: 18, left: 18, right: 80, top: 78, row: 44, bar: 14, line: 18 };

/** An SVG with one bar for each measurement. With `against` or `checkout`, it has both sides and the verdicts. */
export function drawChart(result: BenchmarkResult, options?: CompareOptions): string {
  return drawThroughput(result, result.measurements.some(otherSideOf) ? compare(result, options) : []);
}

/** `comparisons` begins with one row for each measurement, or is empty. */
export function drawThroughput({ measurements }: BenchmarkResult, comparisons: readonly RowComparison[]): string {
  const title = 'Operations a second';
  const bars = measurements.flatMap((each, row) => {
    const label =
      oneLine(nameOf(each)) +
      (each.schedule?.isReached === false ? ' (not reached)' : '') +
      (each.isLevel === false ? ' (not yet level)' : '') +
      (each.problems === undefined ? '' : ' (crashed or diverged)');
    const own = {
      ...each,
      label,
      verdict: verdictText(comparisons[row]),
      series: `${each.clients} ${each.durability}`,
    };
    const other = otherSideOf(each);
    return other === undefined ? [own] : [own, { ...other.side, label: `  ${other.label}`, verdict: '', series: '' }];
  });
  const series = [...new Set(bars.map((bar) => bar.series))];
  const fastest = Math.max(1, ...bars.flatMap(({ repeats }) => repeats));
  const toX = (rate: number): number => round(AREA.left + (rate / fastest) * (width - AREA.left - AREA.right));
  return picture(title, AREA.top + bars.length * AREA.row, [
    text(AREA.margin, 26, title, 'class="title"'),
    text(AREA.margin, 46, 'Each bar is the median. The line below it spans the slowest and the fastest run.', ''),
    ...bars.flatMap(({ label, verdict, operationsPerSecond, repeats, series: own }, row) => {
      const top = AREA.top + row * AREA.row;
      const median = toX(operationsPerSecond);
      const size = `width="${round(median - AREA.left)}" height="${AREA.bar}"`;
      return [
        text(AREA.left, top - 5, label, ''),
        ...(verdict === ''
          ? []
          : [text(width - AREA.margin, top - 5, verdict, 'text-anchor="end" style="font-weight: 600"')]),
        `<rect x="${AREA.left}" y="${top}" ${size} fill="${colourOf(series.indexOf(own))}"/>`,
        `<path class="line mark" d="M${toX(Math.min(...repeats))} ${top + AREA.line}H${toX(Math.max(...repeats))}"/>`,
        text(median + 6, top + 11, countText(operationsPerSecond), ''),
      ];
    }),
  ]);
}

/** Such as "worse: -64 %", or "worse: p99 +80 %" if a figure other than the throughput decides. */
function verdictText(comparison: RowComparison | undefined): string {
  if (comparison === undefined) return '';
  const { name, verdict, changes, reason } = comparison;
  if (reason !== undefined) return 'not compared';
  const deciding = changes.find((change) => change.verdict === verdict);
  const percent = Math.round(deciding?.changePercent ?? Number.NaN);
  const figure = deciding?.name.slice(`${name}: `.length) ?? '';
  const amount = Number.isFinite(percent) ? `${percent > 0 ? '+' : ''}${percent} %` : '';
  return [verdict || 'no clear change', `${figure} ${amount}`.trim()].filter(Boolean).join(': ');
}
