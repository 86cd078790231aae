/** Draws throughput and latency against each dimension that a benchmark has swept. Pure. */
import { cutText } from '../../src/cli/output/text-width.ts';
import { oneLine } from '../../src/base/text/printable.ts';
import { counted } from '../../src/base/text/words.ts';
import { drawLines, type Line, type LineChart } from '../report/svg-lines.ts';
import { colours } from '../report/svg.ts';
import { BUSY_PERCENT } from './other-programs.ts';
import { sidesOf } from './sides.ts';
import type { BenchmarkResult, Measurement, Throughput } from './types.ts';

interface Dimension {
  readonly field: 'nodes' | 'clients' | 'durability' | 'linkDelayMs' | 'rate';
  /** The end of the names of its files. */
  readonly name: string;
  readonly axis: string;
  /** A row's value in a title or a legend. Empty if it has none. */
  readonly label: (row: Measurement) => string;
}

interface Figure {
  readonly title: string;
  readonly vertical: string;
  readonly read: (side: Throughput) => number;
}

const DIMENSIONS: readonly Dimension[] = [
  { field: 'nodes', name: 'nodes', axis: 'Raft nodes', label: ({ nodes }) => counted(nodes, 'node') },
  { field: 'clients', name: 'clients', axis: 'clients', label: ({ clients }) => counted(clients, 'client') },
  { field: 'durability', name: 'durability', axis: 'durability', label: ({ durability }) => durability },
  {
    field: 'linkDelayMs',
    name: 'link-delay',
    axis: 'link delay in each direction, in ms',
    label: ({ linkDelayMs }) => (linkDelayMs === undefined ? '' : `${linkDelayMs} ms delay`),
  },
  {
    field: 'rate',
    name: 'rate',
    axis: 'operations offered a second',
    label: ({ rate }) => (rate === undefined ? '' : `at ${rate.toLocaleString('en-US')}/s`),
  },
];

const FIGURES: Readonly<Record<'throughput' | 'latency', readonly Figure[]>> = {
  throughput: [{ title: 'Throughput', vertical: 'operations a second', read: (side) => side.operationsPerSecond }],
  latency: [
    { title: 'p50 latency', vertical: 'milliseconds', read: ({ latency }) => (latency?.p50Us ?? 0) / 1000 },
    { title: 'p99 latency', vertical: 'milliseconds', read: ({ latency }) => (latency?.p99Us ?? 0) / 1000 },
  ],
};

const MIN_VALUES = 3;
/** The characters that fit into a column of the legend, or beside the rest of a title. */
const MAX_NAME_LENGTH = 28;
/** If the largest value is more than this multiple of the smallest, the axis is logarithmic. */
const MAX_LINEAR_RATIO = 30;

/** SVGs by file name, such as `throughput-by-nodes.svg`, for each dimension that has three values or more. */
export function drawCurves({ measurements }: BenchmarkResult): Map<string, string> {
  const files = new Map<string, string>();
  const loads = [...new Set(measurements.map(({ load }) => load))];
  const rowsOfLoads = loads.map((name) => measurements.filter(({ load }) => load === name));
  for (const dimension of DIMENSIONS.filter((each) => valuesOf(measurements, each).length >= MIN_VALUES))
    for (const [kind, figures] of Object.entries(FIGURES)) {
      const charts = rowsOfLoads.flatMap((rows) => figures.flatMap((figure) => chartsOf(rows, dimension, figure)));
      if (charts.length > 0) files.set(`${kind}-by-${dimension.name}.svg`, drawLines(...charts));
    }
  return files;
}

function valuesOf(rows: readonly Measurement[], { field }: Dimension): (number | string)[] {
  const values = [...new Set(rows.flatMap((row) => row[field] ?? []))];
  return field === 'durability' ? values : values.sort((a, b) => Number(a) - Number(b));
}

/** `rows`: those of one load. The title names what they share. A chart has at most one line of each colour. */
function chartsOf(rows: readonly Measurement[], dimension: Dimension, figure: Figure): LineChart[] {
  const [first] = rows;
  if (first === undefined) return [];
  const others = DIMENSIONS.filter((each) => each !== dimension);
  const varied = others.filter((each) => valuesOf(rows, each).length > 1);
  const shared = describe(
    first,
    others.filter((each) => !varied.includes(each)),
  );
  const load = cutText(oneLine(first.load), MAX_NAME_LENGTH);
  const lines = linesOf(rows, dimension, figure, (row) => describe(row, varied) || load);
  const points = lines.flatMap((line) => line.points);
  const ys = points.map(({ y }) => y);
  const isLinear = Math.max(...ys) <= MAX_LINEAR_RATIO * Math.min(...ys);
  const doubt = first.rate === undefined ? 'still warming up' : 'still warming up, or rate not reached';
  const hollow = points.some(({ isHollow }) => isHollow) ? ` (hollow point: ${doubt})` : '';
  const busy = rows.some(({ otherCpuPercent = 0 }) => otherCpuPercent >= BUSY_PERCENT) ? ', on a busy machine' : '';
  return Array.from({ length: Math.ceil(lines.length / colours.length) }, (_, chart) => ({
    title: `${figure.title} of ${load}${shared && `: ${shared}`}`,
    horizontal: dimension.axis + hollow,
    vertical: figure.vertical + (isLinear ? '' : ' (logarithmic)') + busy,
    categories: valuesOf(rows, dimension).map((value) => value.toLocaleString('en-US')),
    isLinear,
    hasLongNames: lines.some(({ name }) => name.length > MAX_NAME_LENGTH),
    lines: lines.slice(chart * colours.length, (chart + 1) * colours.length),
  }));
}

function describe(row: Measurement, dimensions: readonly Dimension[]): string {
  return dimensions.flatMap(({ label }) => label(row) || []).join(', ');
}

/** A row in which no operation has succeeded has no point. */
function linesOf(
  rows: readonly Measurement[],
  dimension: Dimension,
  { read }: Figure,
  nameOf: (row: Measurement) => string,
): Line[] {
  const lines = new Map<string, Line['points'][number][]>();
  const add = (name: string, x: number, side: Throughput): void => {
    const point = { x, y: read(side), isHollow: side.isLevel === false || side.schedule?.isReached === false };
    if (point.y > 0) lines.getOrInsert(name, []).push(point);
  };
  for (const [x, value] of valuesOf(rows, dimension).entries())
    for (const row of rows.filter((each) => each[dimension.field] === value))
      for (const { name, side } of sidesOf(row, nameOf(row))) add(name, x, side);
  return Array.from(lines, ([name, points]) => ({ name, points }));
}
