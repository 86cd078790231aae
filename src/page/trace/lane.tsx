/** Draws the events of one client. Each kind has its own height in the lane, so that colour is not all there is to see. */
import type { JSX } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { EventKind, TraceEvent } from '../../drill/trace/model.js';
import { shareOf, type Span } from '../state/time-window.js';

export const LANE_HEIGHT = 46;

/** The name of each kind, and its top and height in pixels. The style sheet has its colour. */
export const KINDS: Record<EventKind, { readonly name: string; readonly top: number; readonly height: number }> = {
  delivery: { name: 'Deliveries', top: 4, height: 8 },
  write: { name: 'Writes', top: 13, height: 8 },
  commit: { name: 'Commits', top: 22, height: 8 },
  rebalance: { name: 'Rebalances', top: 31, height: 6 },
  error: { name: 'Errors', top: 2, height: 41 },
  other: { name: 'Other', top: 39, height: 4 },
};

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
    const [size, colours] = [new ResizeObserver(redraw), matchMedia('(prefers-color-scheme: dark)')];
    size.observe(canvas.current as HTMLCanvasElement);
    colours.addEventListener('change', redraw);
    return () => {
      size.disconnect();
      colours.removeEventListener('change', redraw);
    };
  }, []);
  useLayoutEffect(() => draw(canvas.current as HTMLCanvasElement, events, span), [events, span, look]);
  return <canvas ref={canvas} />;
}

function draw(canvas: HTMLCanvasElement, events: readonly TraceEvent[], span: Span): void {
  const [width, style] = [canvas.clientWidth, getComputedStyle(canvas)];
  [canvas.width, canvas.height] = [width * devicePixelRatio, LANE_HEIGHT * devicePixelRatio];
  const pen = canvas.getContext('2d') as CanvasRenderingContext2D;
  pen.scale(devicePixelRatio, devicePixelRatio);
  // Errors come last, on top of the rest.
  for (const kind of ['other', 'rebalance', 'commit', 'write', 'delivery', 'error'] as const) {
    const { top, height } = KINDS[kind];
    pen.fillStyle = style.getPropertyValue(`--${kind}`);
    // No pixel is painted twice, however many events share it.
    let [marked, waited] = [-Infinity, 0];
    for (const event of events) {
      if (event.at > span.to) break;
      if (event.kind !== kind) continue;
      const x = Math.round(shareOf(span, event.at) * width);
      const end = event.api === 'Fetch' ? x : Math.min(width, Math.round(shareOf(span, event.at + event.ms) * width));
      if (end > Math.max(waited, x + MARK_WIDTH)) {
        pen.fillRect(Math.max(x, waited), top + height / 2 - 1, end - Math.max(x, waited), 2);
        waited = end;
      }
      if (x > marked && x >= 0) pen.fillRect((marked = x) - 1, top, MARK_WIDTH, height);
    }
  }
}

/** The event nearest to a point of the lane. Undefined: none is within reach. */
export function eventAt(
  events: readonly TraceEvent[],
  span: Span,
  box: DOMRect,
  point: MouseEvent,
): TraceEvent | undefined {
  let [best, least] = [undefined as TraceEvent | undefined, Infinity];
  for (const event of events) {
    const { top, height } = KINDS[event.kind];
    const across = Math.abs(box.left + shareOf(span, event.at) * box.width - point.clientX);
    const distance = across + Math.max(0, Math.abs(box.top + top + height / 2 - point.clientY) - height / 2);
    if (across <= REACH && distance < least) [best, least] = [event, distance];
  }
  return best;
}
