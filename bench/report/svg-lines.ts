/** A line chart as SVG text, with a legend above. Pure. */
import { colourOf, colours, legend, legendEntry, picture, round, scale, text, width } from './svg.ts';

export interface Line {
  readonly name: string;
  readonly points: readonly { readonly x: number; readonly y: number; readonly isHollow?: boolean }[];
}

export interface LineChart {
  readonly title: string;
  readonly horizontal: string;
  readonly vertical: string;
  /** Whether the axes are linear. Otherwise both are logarithmic. */
  readonly isLinear?: boolean;
  /** Evenly spaced labels for the horizontal axis. The `x` of a point is then an index into them. */
  readonly categories?: readonly string[];
  /** Whether each entry of the legend needs a whole row. */
  readonly hasLongNames?: boolean;
  /** At least one, each with at least one point; all numbers above 0. */
  readonly lines: readonly Line[];
}

const plotHeight = 296;
const area = { left: 78, right: 18, top: 92, bottom: 52 };

/** Several charts stand one below the other. */
export function drawLines(...charts: readonly LineChart[]): string {
  const parts: string[] = [];
  let height = 0;
  for (const panel of charts.map(drawPanel)) {
    parts.push(`<g transform="translate(0 ${height})">`, ...panel.parts, '</g>');
    height += panel.height;
  }
  return picture(charts.map(({ title }) => title).join('; '), height, parts);
}

function drawPanel(chart: LineChart): { height: number; parts: string[] } {
  const { title, horizontal, vertical, isLinear, categories, hasLongNames, lines } = chart;
  const span = hasLongNames ? legend.columns : 1;
  const rows = Math.ceil((lines.length * span) / legend.columns);
  const top = area.top + (rows - 1) * legend.rowHeight;
  const height = top + plotHeight + area.bottom;
  const xs = lines.flatMap(({ points }) => points.map(({ x }) => x));
  const ys = lines.flatMap(({ points }) => points.map(({ y }) => y));
  const ticks = {
    x: [...new Set(categories?.keys() ?? xs)].sort((a, b) => a - b),
    y: isLinear ? stepsUpTo(Math.max(...ys)) : powersAround(ys),
  };
  const toX = scale(ticks.x, area.left + 16, width - area.right - 16, categories !== undefined || isLinear);
  const toY = scale(ticks.y, height - area.bottom, top, isLinear);
  const parts = [
    text(area.left, 26, title, 'class="title"'),
    text((area.left + width - area.right) / 2, height - 12, horizontal, 'text-anchor="middle"'),
    text(-(top + height - area.bottom) / 2, 16, vertical, 'text-anchor="middle" transform="rotate(-90)"'),
    ...ticks.y.flatMap((y) => [
      `<path class="grid" d="M${area.left} ${toY(y)}H${width - area.right}"/>`,
      text(area.left - 8, toY(y) + 4, shortNumber(y), 'text-anchor="end"'),
    ]),
    ...ticks.x.map((x) =>
      text(toX(x), height - area.bottom + 18, categories?.[x] ?? shortNumber(x), 'text-anchor="middle"'),
    ),
    ...lines.map((line, at) => legendEntry(line.name, at * span, area.left, (x, y) => stroke(at, `M${x} ${y}h20`))),
    ...lines.map((line, at) => drawLine(line, at, toX, toY)),
  ];
  return { height, parts };
}

/** The powers of ten from below the smallest value to above the largest. */
function powersAround(values: readonly number[]): number[] {
  const from = Math.floor(Math.log10(Math.min(...values)));
  const to = Math.max(from + 1, Math.ceil(Math.log10(Math.max(...values))));
  return Array.from({ length: to - from + 1 }, (_, step) => 10 ** (from + step));
}

/** Even steps from 0 to this value or above it. */
export function stepsUpTo(most: number): number[] {
  const power = 10 ** Math.floor(Math.log10(most));
  const step = most < 5 * power ? power / 2 : power;
  return Array.from({ length: Math.ceil(most / step) + 1 }, (_, at) => at * step);
}

function drawLine({ points }: Line, at: number, toX: (x: number) => number, toY: (y: number) => number): string {
  const colour = colourOf(at);
  const places = points.map(({ x, y }): [number, number] => [toX(x), toY(y)]);
  // A single point gets a short stroke, since only the dashes tell two lines of one colour apart.
  const path = `M${places.map(([x, y]) => (places.length === 1 ? `${round(x - 16)} ${y}h32` : `${x} ${y}`)).join('L')}`;
  const dots = points.map(({ x, y, isHollow = false }) => {
    const style = isHollow ? `r="4" class="back" stroke-width="2" stroke="${colour}"` : `r="3" fill="${colour}"`;
    return `<circle cx="${toX(x)}" cy="${toY(y)}" ${style}/>`;
  });
  return stroke(at, path) + dots.join('');
}

/** After the last colour, lines start again with the first one, dashed. */
function stroke(at: number, path: string): string {
  const dash = at < colours.length ? '' : ' stroke-dasharray="5 4"';
  return `<path class="line" stroke="${colourOf(at)}"${dash} d="${path}"/>`;
}

/** Formats numbers as 100, 1k, 2.5M. */
export function shortNumber(value: number): string {
  if (value >= 1e6) return `${round(value / 1e6)}M`;
  return value >= 1e4 ? `${round(value / 1e3)}k` : value.toLocaleString('en-US');
}
