/**
 * Draws the events of one client. Each kind has its own height in the lane, so that colour is not all there is to see.
 */
import type { JSX } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { EventKind, TraceEvent } from '../../drill/trace/model.ts';
import { shareOf, type Span } from '../state/time-window.ts';

export const LANE_HEIGHT = 46;

/** The name of each kind, and its top and height in pixels. The style sheet has its colour. */
export const KINDS: Record<EventKind, { readonly name: string; readonly top: number; readonly height: number }> = {
  delivery: { name: 'Deliveries', top: 4, height: 8 },
  write: { name: 'Writes', top: 13, height: 8 },
  commit: { name: 'Commits', top: 22, height: 8 },
  rebalance: { name: 'Rebalances', top: 31, height: 6 },
  test: { name: 'Test', top: 15, height: 16 },
  error: { name: 'Errors', top: 2, height: 41 },
  other: { name: 'Other', top: 39, height: 4 },
};

/** Errors come last, on top of the rest. */
const PAINTED = ['other', 'rebalance', 'commit', 'write', 'delivery', 'test', 'error'] as const;
const MARK_WIDTH = 3;
const REACH = 12;

export function LaneCanvas({
  events,
  span,
}: {
  readonly events: readonly TraceEvent[];
  readonly span: Span;
}): JSX.Element {
  const canvas = useRef<HTMLCanvasElement>(null);
  const [look, setLook] = useState({});
  useEffect(() => {
    const redraw = (): void => setLook({});
    const size = new ResizeObserver(redraw);
    const colours = matchMedia('(prefers-color-scheme: dark)');
    size.observe(canvas.current as HTMLCanvasElement);
    colours.addEventListener('change', redraw);
    return () => {
      size.disconnect();
      colours.removeEventListener('change', redraw);
    };
  }, []);
  const tracks = useMemo(
    () => PAINTED.map((kind) => ({ kind, events: events.filter((event) => event.kind === kind) })),
    [events],
  );
  useLayoutEffect(() => draw(canvas.current as HTMLCanvasElement, tracks, span), [tracks, span, look]);
  return <canvas ref={canvas} />;
}

function draw(
  canvas: HTMLCanvasElement,
  tracks: readonly { kind: EventKind; events: TraceEvent[] }[],
  span: Span,
): void {
  const width = canvas.clientWidth;
  const style = getComputedStyle(canvas);
  canvas.width = width * devicePixelRatio;
  canvas.height = LANE_HEIGHT * devicePixelRatio;
  const pen = canvas.getContext('2d') as CanvasRenderingContext2D;
  pen.scale(devicePixelRatio, devicePixelRatio);
  const scale = width / (span.to - span.from);
  for (const { kind, events } of tracks) {
    const { top, height } = KINDS[kind];
    const marks: number[] = [];
    const waits: number[] = [];
    for (const { at, ms, api } of events) {
      if (at > span.to) break;
      const x = (at - span.from) * scale;
      const end = (at + ms - span.from) * scale;
      if (x >= 0) cover(marks, Math.round(x) - 1, Math.round(x) - 1 + MARK_WIDTH);
      if (end > 0 && !/^(Share)?Fetch$/.test(api)) cover(waits, Math.max(0, x), Math.min(width, end));
    }
    pen.fillStyle = style.getPropertyValue(`--${kind}`);
    paint(pen, marks, top, height);
    paint(pen, waits, top + height / 2 - 1, 2);
  }
}

/**
 * Adds a bar to `edges`, which holds each bar's left and right edge. Touching bars merge, so there are never more bars
 * than pixels.
 */
function cover(edges: number[], left: number, right: number): void {
  const last = edges[edges.length - 1] ?? -Infinity;
  if (left > last + 1) edges.push(left, right);
  else if (right > last) edges[edges.length - 1] = right;
}

function paint(pen: CanvasRenderingContext2D, edges: readonly number[], top: number, height: number): void {
  for (let at = 0; at < edges.length; at += 2) {
    const [left = 0, right = 0] = edges.slice(at, at + 2);
    pen.fillRect(left, top, right - left, height);
  }
}

/** The event nearest to a point of the lane. Undefined if none is within reach. */
export function eventAt(
  events: readonly TraceEvent[],
  span: Span,
  box: DOMRect,
  point: MouseEvent,
): TraceEvent | undefined {
  let best = undefined as TraceEvent | undefined;
  let least = Infinity;
  for (const event of events) {
    const { top, height } = KINDS[event.kind];
    const across = Math.abs(box.left + shareOf(span, event.at) * box.width - point.clientX);
    const distance = across + Math.max(0, Math.abs(box.top + top + height / 2 - point.clientY) - height / 2);
    if (across <= REACH && distance < least) {
      best = event;
      least = distance;
    }
  }
  return best;
}
