/** The lanes of all clients over one axis of time, with the marks of the fault and of the first difference. */
import type { CSSProperties, HTMLAttributes, JSX, TargetedMouseEvent } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import type { Lane, Mark, Trace, TraceEvent } from '../../drill/trace/model.ts';
import { Name } from '../components/name.tsx';
import { moved, shareOf, ticksOf, zoomed, type Span } from '../state/time-window.ts';
import { eventAt, KINDS, LANE_HEIGHT, LaneCanvas } from './lane.tsx';
import { Rows } from '../components/rows.tsx';

interface TimelineProps {
  readonly trace: Trace;
  /** The events that pass the filter. */
  readonly events: readonly TraceEvent[];
  readonly hasQuiet: boolean;
  readonly selected: TraceEvent | undefined;
  readonly span: Span;
  readonly whole: Span;
  readonly onSpan: (change: (span: Span) => Span) => void;
  readonly onSelect: (event: TraceEvent | undefined) => void;
}

/** A pointer movement below this distance counts as a click. */
const DRAG_PIXELS = 4;

function clientOf({ client }: Lane): string {
  return client === '' ? '(no client id)' : client;
}

export function nameOf(lane: Lane): string {
  return lane.place === '' ? clientOf(lane) : `${clientOf(lane)} (${lane.place})`;
}

export function Timeline(props: TimelineProps): JSX.Element {
  const { trace, events, hasQuiet, selected, span } = props;
  const rows = useMemo(() => {
    const all = trace.lanes.map((lane, index) => ({ lane, index, events: [] as TraceEvent[] }));
    for (const event of events) all[event.lane]?.events.push(event);
    return all.filter(({ lane }) => hasQuiet || !lane.isQuiet);
  }, [trace, events, hasQuiet]);
  const gestures = useGestures(props);
  const ticks = ticksOf(span, innerWidth < 640 ? 3 : 10).filter(({ at }) => shareOf(span, at) < 0.96);
  const show = ({ lane, index, events: own }: (typeof rows)[number]): JSX.Element => (
    <div key={index} class={`lane ${lane.isQuiet ? 'of-quiet' : ''}`}>
      <div class="lane-name">
        <Name text={clientOf(lane)} />
        <span class="note">{[lane.isQuiet && 'quiet run', lane.place].filter(Boolean).join(', ')}</span>
      </div>
      <div class="track" {...gestures(own)}>
        <i class="life" style={placed(span, lane)} />
        {trace.marks.map(
          (mark, at) =>
            (!lane.isQuiet || mark.lane === index) && (
              <i key={at} class={`band ${mark.kind} ${mark.lane === index ? 'own' : ''}`} style={placed(span, mark)} />
            ),
        )}
        <LaneCanvas events={own} span={span} />
        {selected?.lane === index && <i class="ring-of-selected" style={ringOf(span, selected)} />}
      </div>
    </div>
  );
  const current = rows.findIndex(({ index }) => index === selected?.lane);
  return (
    <div class="timeline">
      <div class="ruler">
        <div class="track" {...gestures([])}>
          <div class="ticks">
            {ticks.map(({ at, text }) => (
              <span key={at} style={{ left: percent(shareOf(span, at)) }}>
                {text}
              </span>
            ))}
          </div>
          {trace.marks.map((mark, at) => (
            <Flag key={at} mark={mark} span={span} />
          ))}
        </div>
      </div>
      <Rows
        class="lanes"
        role="group"
        aria-label="Lanes"
        rowHeight={LANE_HEIGHT}
        most={8}
        rows={rows}
        current={current}
        show={show}
      />
    </div>
  );
}

/** The label of a mark. It stays in view, with an arrow if the mark itself is outside. */
function Flag({ mark, span }: { readonly mark: Mark; readonly span: Span }): JSX.Element {
  const share = Math.max(0, Math.min(1, shareOf(span, mark.from)));
  return (
    <div class={`flag ${mark.kind}`}>
      <i class="band own" style={placed(span, mark)} />
      <span style={share > 0.5 ? { right: percent(1 - share) } : { left: percent(share) }}>
        {`${mark.to < span.from ? '← ' : ''}${mark.text}${mark.from > span.to ? ' →' : ''}`}
      </span>
    </div>
  );
}

/** Returns the handlers for a track with these events. */
function useGestures({
  span,
  whole,
  onSpan,
  onSelect,
}: TimelineProps): (events: readonly TraceEvent[]) => HTMLAttributes<HTMLDivElement> {
  const drag = useRef({ x: 0, span, hasMoved: false });
  const zoom = (event: TargetedMouseEvent<HTMLDivElement>, factor: number): void => {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    onSpan((now) => zoomed(now, factor, now.from + ((event.clientX - left) / width) * (now.to - now.from), whole));
  };
  const pan = (start: Span, pixels: number, { clientWidth }: Element): Span =>
    moved(start, (pixels / clientWidth) * (start.to - start.from), whole);
  return (events) => ({
    onPointerDown(event) {
      event.currentTarget.setPointerCapture(event.pointerId);
      drag.current = { x: event.clientX, span, hasMoved: false };
    },
    onPointerMove({ currentTarget, pointerId, clientX }) {
      const start = drag.current;
      if (!currentTarget.hasPointerCapture(pointerId)) return;
      start.hasMoved ||= Math.abs(clientX - start.x) > DRAG_PIXELS;
      if (start.hasMoved) onSpan(() => pan(start.span, start.x - clientX, currentTarget));
    },
    onClick(event) {
      if (!drag.current.hasMoved) onSelect(eventAt(events, span, event.currentTarget.getBoundingClientRect(), event));
    },
    onDblClick: (event) => zoom(event, 0.25),
    onWheel(event) {
      const { deltaX, deltaY, currentTarget } = event;
      if (event.ctrlKey || event.metaKey) zoom(event, Math.exp(Math.max(-50, Math.min(50, deltaY)) / 100));
      else if (Math.abs(deltaX) > Math.abs(deltaY)) onSpan((now) => pan(now, deltaX, currentTarget));
      else return;
      event.preventDefault();
    },
  });
}

/** Formats a position as a clamped percentage, since browsers cannot place elements millions of pixels away. */
function percent(share: number): string {
  return `${100 * Math.max(-1, Math.min(2, share))}%`;
}

function placed(span: Span, { from, to }: Span): CSSProperties {
  return { left: percent(shareOf(span, from)), right: percent(1 - shareOf(span, to)) };
}

function ringOf(span: Span, { at, kind }: TraceEvent): CSSProperties {
  return { left: percent(shareOf(span, at)), top: `${KINDS[kind].top}px`, height: `${KINDS[kind].height}px` };
}
