/**
 * A measured figure and its goal. Types and formatting only: every benchmark of this folder returns figures, and
 * `run.ts` prints them as tables.
 */
import type { ChartBar, ChartLine, ChartPoint } from './chart-list.ts';
import { latencyText, type Latency } from '../load/latency.ts';

type Unit = 'ms' | 'µs' | 'ns' | 'ops/s' | 'MB/s' | 'x' | '%' | 'MB' | 'kB' | 'B' | 'entries' | 'calls';

export interface Figure {
  /**
   * What was measured, with its conditions. It must be clear on its own in the table, and `--compare` finds the figure
   * by it.
   */
  readonly name: string;
  /** `NaN` where nothing could be measured; the note says why. */
  readonly value: number;
  readonly unit: Unit;
  /** Absent where the figure only serves for comparison. */
  readonly goal?: { readonly atMost: number } | { readonly atLeast: number };
  /** Set for a floor or a peer. It runs none of Conclave's code, so its change is never a regression. */
  readonly isReference?: boolean;
  /** The result of each repeat; `value` is their median. */
  readonly repeats?: readonly number[];
  /** Latency of single operations, over all repeats. */
  readonly latency?: Latency;
  /** False if the warm-up has ended before the cost of an operation was level. */
  readonly isLevel?: boolean;
  readonly chart?: ChartPoint;
  readonly line?: ChartLine;
  readonly bar?: ChartBar;
  /** Related numbers, such as counts and conditions. */
  readonly note: string;
}

export function isMeasured({ value }: Figure): boolean {
  return !Number.isNaN(value);
}

/** A figure that was not measured has not missed its goal. */
export function isMet({ value, goal }: Figure): boolean {
  if (goal === undefined || Number.isNaN(value)) return true;
  return 'atMost' in goal ? value <= goal.atMost : value >= goal.atLeast;
}

export function goalText({ goal, unit }: Figure): string {
  if (goal === undefined) return '';
  return 'atMost' in goal ? `<= ${quantity(goal.atMost, unit)}` : `>= ${quantity(goal.atLeast, unit)}`;
}

/** A value that narrowly misses its goal gets more digits. Rounded, it would look like the goal. */
export function reachedText(figure: Figure): string {
  const { value, unit } = figure;
  if (!isMeasured(figure)) return '-';
  const rounded = quantity(value, unit);
  return !isMet(figure) && goalText(figure).endsWith(` ${rounded}`)
    ? `${Number(value.toPrecision(5))} ${unit}`
    : rounded;
}

export function verdictText(figure: Figure): string {
  if (!isMeasured(figure)) return 'not measured';
  if (figure.goal === undefined) return '';
  return isMet(figure) ? 'ok' : 'missed';
}

/** Spread, latency and note. */
export function detailText({ repeats = [], latency, unit, note, isLevel }: Figure): string {
  const least = Math.min(...repeats);
  const most = Math.max(...repeats);
  const spread = `${quantity(least, unit)} to ${quantity(most, unit)} in ${repeats.length}`;
  const parts = [repeats.length > 1 ? spread : '', latency === undefined ? '' : latencyText(latency), note];
  if (isLevel === false) parts.unshift('not yet level after the warm-up');
  return parts.filter((part) => part !== '').join('; ');
}

/** Three significant digits below a thousand; above, integers with separators. */
export function quantity(value: number, unit: Unit): string {
  const digits = value >= 100 ? Math.round(value).toLocaleString('en-US') : String(Number(value.toPrecision(3)));
  return `${digits} ${unit}`;
}

/** The value below which that share (0..1) of the sample lies. */
export function quantile(sample: readonly number[], share: number): number {
  const sorted = [...sample].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN;
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

export function median(sample: readonly number[]): number {
  const sorted = sample.toSorted((a, b) => a - b);
  const middle = sorted.slice(Math.ceil(sorted.length / 2) - 1, Math.floor(sorted.length / 2) + 1);
  return sum(middle) / middle.length;
}
