/**
 * Ratios as groups of bars in SVG text. The axis is logarithmic and each bar starts at 1, so a loss points to the left.
 * Pure.
 */
import { quantity } from './figure.ts';
import { colourOf, legendEntry, picture, round, scale, text, width } from './svg.ts';

export interface BarGroup {
  readonly name: string;
  /** All values are above 0. */
  readonly bars: readonly { readonly series: string; readonly value: number }[];
  readonly goal: number | undefined;
}

export interface BarChart {
  readonly title: string;
  readonly horizontal: string;
  readonly groups: readonly BarGroup[];
}

const area = { margin: 18, left: 290, right: 18, top: 92, bottom: 52 };
const rowHeight = 16;
const gap = 18;
const labelWidth = 40;
/** Rows for a group's name and its goal. */
const minRows = 2;
/** The value of the longest bar needs room beside it. */
const spare = 1.35;

export function drawBars({ title, horizontal, groups }: BarChart): string {
  const series = [...new Set(groups.flatMap(({ bars }) => bars.map((bar) => bar.series)))];
  const values = groups.flatMap(({ bars, goal = 1 }) => [1, goal, ...bars.map(({ value }) => value)]);
  const least = Math.min(...values) / spare;
  const most = Math.max(...values) * spare;
  const toX = scale([least, most], area.left, width - area.right);
  const tops = [area.top];
  for (const { bars } of groups) tops.push((tops.at(-1) ?? 0) + Math.max(minRows, bars.length) * rowHeight + gap);
  const bottom = (tops.at(-1) ?? 0) - gap / 2;
  const ticks = [0.01, 0.1, 1, 10, 100].flatMap((power) => [power, 2 * power, 5 * power]);
  return picture(title, bottom + area.bottom, [
    text(area.margin, 26, title, 'class="title"'),
    text((area.left + width - area.right) / 2, bottom + area.bottom - 12, horizontal, 'text-anchor="middle"'),
    ...ticks
      .filter((tick) => tick >= least && tick <= most)
      .flatMap((tick) => [
        `<path class="grid" d="M${toX(tick)} ${area.top - gap / 2}V${bottom}"/>`,
        text(toX(tick), bottom + 18, String(tick), 'text-anchor="middle"'),
      ]),
    ...series.map((name, at) => legendEntry(name, at, area.margin, (x, y) => bar(x, x + 20, y - rowHeight / 2, at))),
    ...(groups.some(({ goal }) => goal !== undefined)
      ? [legendEntry('goal on disk', series.length, area.margin, (x, y) => goalMark(x + 10, y - 7, y + 7))]
      : []),
    ...groups.flatMap((group, at) => drawGroup(group, tops[at] ?? 0, series, toX)),
  ]);
}

function drawGroup(
  { name, bars, goal }: BarGroup,
  top: number,
  series: readonly string[],
  toX: (value: number) => number,
): string[] {
  const baseOf = (row: number): number => top + row * rowHeight + 12;
  const labels = [name, ...(goal === undefined ? [] : [`goal: ${quantity(goal, 'x')}`])];
  const goalX = goal === undefined ? Number.NaN : toX(goal);
  return [
    ...labels.map((label, row) => text(area.margin, baseOf(row), label, row === 0 ? 'style="font-weight: 600"' : '')),
    ...bars.flatMap(({ series: own, value }, row) => {
      const end = toX(value);
      const label = quantity(value, 'x').replace(' x', '');
      const side = value < 1 ? -1 : 1;
      // A value must not stand on the mark of the goal.
      const toGoal = side * (goalX - end);
      const x = (toGoal > 0 && toGoal < labelWidth ? goalX : end) + side * 4;
      return [
        bar(toX(1), end, top + row * rowHeight, series.indexOf(own)),
        text(x, baseOf(row), label, side < 0 ? 'text-anchor="end"' : ''),
      ];
    }),
    ...(goal === undefined ? [] : [goalMark(goalX, top - 3, top + bars.length * rowHeight + 3)]),
  ];
}

function bar(from: number, to: number, top: number, series: number): string {
  const size = `width="${round(Math.max(1, Math.abs(to - from)))}" height="${rowHeight - 4}"`;
  return `<rect x="${round(Math.min(from, to))}" y="${top + 2}" ${size} fill="${colourOf(series)}"/>`;
}

function goalMark(x: number, from: number, to: number): string {
  return `<path class="line mark" d="M${round(x)} ${from}V${to}"/>`;
}
