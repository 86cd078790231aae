/** The visible part of a trace's time, in milliseconds. It always stays within the trace. */
import { niceCeiling } from './numbers.ts';

export interface Span {
  readonly from: number;
  readonly to: number;
}

const MIN_MS = 5;

export function moved({ from, to }: Span, byMs: number, whole: Span): Span {
  const start = Math.max(whole.from, Math.min(from + byMs, whole.to - (to - from)));
  return { from: start, to: Math.min(whole.to, start + to - from) };
}

/** Zooms around the time `at`, which keeps its position. A factor below 1 zooms in. */
export function zoomed({ from, to }: Span, factor: number, at: number, whole: Span): Span {
  const scale = Math.max(factor, MIN_MS / (to - from));
  return moved({ from: at - (at - from) * scale, to: at + (to - at) * scale }, 0, whole);
}

export function showing(span: Span, at: number, whole: Span): Span {
  return at >= span.from && at <= span.to ? span : moved(span, at - (span.from + span.to) / 2, whole);
}

/** From 0 at the left edge to 1 at the right one. */
export function shareOf({ from, to }: Span, at: number): number {
  return (at - from) / (to - from);
}

export function ticksOf({ from, to }: Span, most: number): { at: number; text: string }[] {
  const step = niceCeiling((to - from) / most);
  const digits = Math.max(0, 3 - Math.floor(Math.log10(step)));
  const first = Math.ceil(from / step);
  return Array.from({ length: Math.floor(to / step) - first + 1 }, (_, index) => {
    const at = (first + index) * step;
    return { at, text: `${(at / 1_000).toFixed(digits)} s` };
  });
}

export function inSeconds(ms: number): string {
  return `${(ms / 1_000).toFixed(3)} s`;
}

/** Undefined only if there are none. */
export function nearest<Each extends { readonly at: number }>(all: readonly Each[], at: number): Each | undefined {
  return all.reduce((best, each) => (best && Math.abs(best.at - at) <= Math.abs(each.at - at) ? best : each), all[0]);
}
