/** Draws the throughput and the p99 of each row over time, with the changes of leaders and nodes. Pure. */
import { cutText } from '../../src/cli/output/text-width.ts';
import { oneLine } from '../../src/base/text/printable.ts';
import type { TimelinePoint } from '../load/timeline.ts';
import { shortNumber, stepsUpTo } from '../report/svg-lines.ts';
import { colourOf, picture, scale, text, width } from '../report/svg.ts';
import { nameOf } from './measurement.ts';
import { sidesOf } from './sides.ts';
import type { BenchmarkResult, Throughput, TimelineEvent } from './types.ts';

type Scale = (value: number) => number;

interface Plot {
  readonly label: string;
  readonly top: number;
  readonly bottom: number;
  readonly read: (point: TimelinePoint) => number | null;
}

const AREA = { left: 78, right: width - 24, height: 400 };
const RATE: Plot = { label: 'operations a second', top: 84, bottom: 234, read: (point) => point.operationsPerSecond };
const P99: Plot = { label: 'p99 in ms', top: 258, bottom: 348, read: ({ p99Us }) => p99Us && p99Us / 1000 };
const LABELS = { top: 46, rows: 3, rowHeight: 13, characterWidth: 7 };
const MAX_TITLE_LENGTH = 80;

/** An SVG with one panel for each row, and for its other side. The two sides of a row share their scales. */
export function drawTimeline({ measurements }: BenchmarkResult): string {
  const panels = measurements.flatMap((row) => {
    const sides = sidesOf(row, oneLine(nameOf(row)));
    const all = sides.flatMap(({ side }) => side.timeline ?? []);
    return sides.map(({ side, name }) => drawPanel(name, side, all));
  });
  const parts = panels.flatMap((panel, at) => [`<g transform="translate(0 ${at * AREA.height})">`, ...panel, '</g>']);
  return picture('Throughput and p99 over time', panels.length * AREA.height, parts);
}

function drawPanel(name: string, { timeline = [], events = [] }: Throughput, all: readonly TimelinePoint[]): string[] {
  const intervalMs = timeline[1]?.atMs ?? 100;
  const endMs = Math.max(0, ...all.map(({ atMs }) => atMs)) + intervalMs;
  const toX = scale([0, endMs], AREA.left, AREA.right, true);
  const failures = timeline.filter(({ failed }) => failed > 0);
  const caption = `seconds, with the runs laid end to end${failures.length > 0 ? ' (shaded: operations failed)' : ''}`;
  const shade = `width="${(toX(intervalMs) - AREA.left).toFixed(1)}" height="${RATE.bottom - RATE.top}" opacity="0.25"`;
  return [
    text(AREA.left, 24, cutText(name, MAX_TITLE_LENGTH), 'class="title"'),
    ...failures.map(({ atMs }) => `<rect x="${toX(atMs)}" y="${RATE.top}" ${shade} fill="${colourOf(1)}"/>`),
    ...[RATE, P99].flatMap((plot) => drawPlot(plot, timeline, all, (atMs) => toX(atMs + intervalMs / 2))),
    ...stepsUpTo(endMs)
      .filter((ms) => ms <= endMs)
      .map((ms) => text(toX(ms), P99.bottom + 18, shortNumber(ms / 1000), 'text-anchor="middle"')),
    text((AREA.left + AREA.right) / 2, P99.bottom + 38, caption, 'text-anchor="middle"'),
    ...drawEvents(events, toX),
  ];
}

/** An interval without a value leaves a gap in the line. */
function drawPlot(plot: Plot, points: readonly TimelinePoint[], all: readonly TimelinePoint[], toX: Scale): string[] {
  const { label, top, bottom, read } = plot;
  const ticks = stepsUpTo(Math.max(0, ...all.map((point) => read(point) ?? 0)) || 1);
  const toY = scale(ticks, bottom, top, true);
  const values = points.map(read);
  const path = points.map(({ atMs }, at) => {
    const value = values[at] ?? null;
    if (value === null) return '';
    return (values[at - 1] ?? null) === null ? `M${toX(atMs)} ${toY(value)}h0` : `L${toX(atMs)} ${toY(value)}`;
  });
  return [
    text(-(top + bottom) / 2, 16, label, 'text-anchor="middle" transform="rotate(-90)"'),
    ...ticks
      .filter((_, at) => ticks.length <= 6 || at % 2 === 0)
      .flatMap((tick) => [
        `<path class="grid" d="M${AREA.left} ${toY(tick)}H${AREA.right}"/>`,
        text(AREA.left - 8, toY(tick) + 4, shortNumber(tick), 'text-anchor="end"'),
      ]),
    `<path class="line" stroke-linecap="round" stroke="${colourOf(plot === RATE ? 0 : 2)}" d="${path.join('')}"/>`,
  ];
}

/** A label takes the first row that has room for it. Without one, only the line's tooltip names the event. */
function drawEvents(events: readonly TimelineEvent[], toX: Scale): string[] {
  const freeFrom = Array.from({ length: LABELS.rows }, () => 0);
  return events.flatMap(({ atMs, text: label }) => {
    const x = Math.min(toX(atMs), AREA.right);
    const length = label.length * LABELS.characterWidth;
    const left = Math.min(x + 4, width - length);
    const row = freeFrom.findIndex((from) => from <= left);
    const y = row < 0 ? RATE.top : LABELS.top + row * LABELS.rowHeight;
    const line = `<path class="mark" stroke-dasharray="2 3" d="M${x} ${y - 9}V${P99.bottom}"><title>${label}</title></path>`;
    if (row < 0) return [line];
    freeFrom[row] = left + length;
    return [line, text(left, y, label, '')];
  });
}
