/** The view of a trace. The lanes, the list and the details share one filter and one selected request. */
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { EventKind, Lane, Trace, TraceEvent } from '../../drill/trace/model.ts';
import { Checkbox } from '../components/fields.tsx';
import { Panel } from '../components/panel.tsx';
import { SearchField } from '../components/search.tsx';
import { useQuery } from '../location.ts';
import { visibleName } from '../state/message-text.ts';
import { inSeconds, moved, nearest, showing, zoomed, type Span } from '../state/time-window.ts';
import { countsOf, Details, Summary } from './facts.tsx';
import { KINDS } from './lane.tsx';
import { Rows } from '../components/rows.tsx';
import { nameOf, Timeline } from './timeline.tsx';

const LIST = { rowHeight: 26, most: 14 };
/** "Zoom to it" shows this many requests on each side. */
const NEIGHBOURS = 20;
const HINT =
  'Drag to pan, and double-click or Ctrl+scroll to zoom. Keys: ↑ ↓ in the list, ← → in the lane, Shift+← → to pan, + − 0 to zoom.';

export function Viewer({ trace }: { readonly trace: Trace }): JSX.Element {
  const whole = useMemo(() => ({ from: -0.005 * trace.durationMs, to: 1.005 * trace.durationMs + 5 }), [trace]);
  const [span, setSpan] = useState<Span>(whole);
  const [selected, setSelected] = useState(() => firstOf(trace));
  const isQuiet = isOfQuiet(trace, selected);
  const [wantsQuiet, setWantsQuiet] = useState(trace.lanes.length <= 8);
  const { events, filter } = useFilter(trace, selected);
  const ofRun = (quiet: boolean): TraceEvent[] => events.filter((event) => isOfQuiet(trace, event) === quiet);
  const listed = useMemo(() => ofRun(isQuiet), [events, isQuiet]);
  const counts = useMemo(() => countsOf(trace, isQuiet, listed.length), [trace, isQuiet, listed]);
  const select = (event: TraceEvent | undefined): void => {
    if (event === undefined) return;
    setSelected(event);
    setSpan((now) => showing(now, event.at, whole));
  };
  const switchRun = (): void => select(nearest(ofRun(!isQuiet), selected?.at ?? 0));
  const showQuiet = (isWanted: boolean): void => {
    setWantsQuiet(isWanted);
    if (isQuiet && !isWanted) switchRun();
  };
  const showDifference = (): void => {
    const index = trace.difference?.event ?? 0;
    setSpan(spanAround(trace.events, index, whole));
    select(trace.events[index]);
  };
  const keys = keysOf({ listed, selected, select, whole, setSpan });
  const onKeyDown = (event: KeyboardEvent): void => press(event, keys);
  const isDrill = trace.difference !== null;
  const hasQuiet = wantsQuiet || isQuiet;
  const other = isDrill && (
    <button type="button" class="link" onClick={switchRun}>
      {isQuiet ? 'Show the run with the fault' : 'Show the quiet run'}
    </button>
  );
  return (
    <div class="view">
      <Summary trace={trace} onShow={showDifference} />
      <section class="panel" aria-label="Timeline">
        <div class="toolbar">
          {filter}
          {isDrill && <Checkbox name="Quiet run" isChecked={hasQuiet} onChange={showQuiet} />}
          <ZoomButtons keys={keys} />
        </div>
        <div onKeyDown={onKeyDown}>
          <Timeline
            trace={trace}
            events={events}
            hasQuiet={hasQuiet}
            selected={selected}
            span={span}
            whole={whole}
            onSpan={setSpan}
            onSelect={select}
          />
        </div>
        <p class="note wide-only">{trace.lanes.length === 0 ? 'No Kafka client has sent a request.' : HINT}</p>
      </section>
      <div class="halves">
        <Panel title={isQuiet ? 'Events of the quiet run' : 'Events'} aside={other}>
          <EventList trace={trace} listed={listed} selected={selected} select={select} onKeyDown={onKeyDown} />
          <p class="note">{counts}</p>
        </Panel>
        <Details trace={trace} event={selected} />
      </div>
      <Output trace={trace} />
    </div>
  );
}

function Output({ trace: { output } }: { readonly trace: Trace }): JSX.Element | null {
  if (!output) return null;
  return (
    <Panel title="End of the output">
      <pre>{output}</pre>
    </Panel>
  );
}

function isOfQuiet({ lanes }: Trace, event: TraceEvent | undefined): boolean {
  return event !== undefined && lanes[event.lane]?.isQuiet === true;
}

function spanAround(events: readonly TraceEvent[], index: number, whole: Span): Span {
  const times = events.slice(Math.max(0, index - NEIGHBOURS), index + NEIGHBOURS).map(({ at }) => at);
  return zoomed({ from: Math.min(...times) - 1, to: Math.max(...times) + 1 }, 1.1, events[index]?.at ?? 0, whole);
}

/** What is selected at first: always a request of the run that failed. */
function firstOf({ events, lanes, difference }: Trace): TraceEvent | undefined {
  const own = events.filter(({ lane }) => lanes[lane]?.isQuiet === false);
  const last = (wanted: (event: TraceEvent) => boolean): TraceEvent | undefined => own.findLast(wanted);
  const different = events[difference?.event ?? -1];
  const struck = difference && (last((event) => event === different) ?? own.find(({ isHit }) => isHit));
  return struck ?? last(({ kind }) => kind === 'error') ?? last(({ kind }) => kind !== 'other') ?? own.at(-1);
}

/** Returns the filter's controls, and the events that contain all search words and have a selected kind or a fault. */
function useFilter(
  { events: all, lanes }: Trace,
  first: TraceEvent | undefined,
): { events: readonly TraceEvent[]; filter: JSX.Element } {
  const text = useQuery()['find'] ?? '';
  const [unwanted, setUnwanted] = useState<readonly EventKind[]>(first?.kind === 'other' ? [] : ['other']);
  const events = useMemo(() => {
    const words = text.toLowerCase().split(' ').filter(Boolean);
    const lineOf = (event: TraceEvent): string =>
      `${nameOf(lanes[event.lane] as Lane)} ${event.api} ${event.text}`.toLowerCase();
    return all.filter(
      (event) => (event.isHit ?? !unwanted.includes(event.kind)) && words.every((word) => lineOf(event).includes(word)),
    );
  }, [all, lanes, text, unwanted]);
  const choices = (Object.keys(KINDS) as EventKind[]).map((kind) => (
    <span key={kind} class={`kind-${kind}`}>
      <Checkbox
        name={KINDS[kind].name}
        isChecked={!unwanted.includes(kind)}
        onChange={(is) => setUnwanted(is ? unwanted.filter((each) => each !== kind) : [...unwanted, kind])}
      />
    </span>
  ));
  return {
    events,
    filter: (
      <>
        <SearchField name="Filter by client, API or text" />
        {choices}
      </>
    ),
  };
}

interface Selection {
  readonly listed: readonly TraceEvent[];
  readonly selected: TraceEvent | undefined;
  readonly select: (event: TraceEvent | undefined) => void;
}

function keysOf({
  listed,
  selected,
  select,
  whole,
  setSpan,
}: Selection & { whole: Span; setSpan: (change: (span: Span) => Span) => void }): Record<string, () => void> {
  const at = selected?.at ?? 0;
  const step = (among: readonly TraceEvent[], by: number): void => {
    const index = among.indexOf(selected as TraceEvent);
    select(index === -1 ? nearest(among, at) : among[Math.max(0, Math.min(among.length - 1, index + by))]);
  };
  const inLane = (): TraceEvent[] => listed.filter(({ lane }) => lane === selected?.lane);
  const zoom = (factor: number) => (): void =>
    setSpan((now) => zoomed(now, factor, at >= now.from && at <= now.to ? at : (now.from + now.to) / 2, whole));
  const pan = (share: number) => (): void => setSpan((now) => moved(now, share * (now.to - now.from), whole));
  return {
    ArrowUp: () => step(listed, -1),
    ArrowDown: () => step(listed, 1),
    PageUp: () => step(listed, -LIST.most),
    PageDown: () => step(listed, LIST.most),
    Home: () => select(listed[0]),
    End: () => select(listed.at(-1)),
    ArrowLeft: () => step(inLane(), -1),
    ArrowRight: () => step(inLane(), 1),
    'Shift+ArrowLeft': pan(-0.2),
    'Shift+ArrowRight': pan(0.2),
    '+': zoom(0.5),
    '=': zoom(0.5),
    '-': zoom(2),
    '0': () => setSpan(() => whole),
  };
}

function press(event: KeyboardEvent, keys: Record<string, () => void>): void {
  const act = keys[event.shiftKey && event.key.startsWith('Arrow') ? `Shift+${event.key}` : event.key];
  if (act === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
  event.preventDefault();
  act();
}

function ZoomButtons({ keys }: { readonly keys: Record<string, () => void> }): JSX.Element {
  return (
    <div class="actions" onKeyDown={(event) => press(event, keys)}>
      <button type="button" aria-label="Zoom out" onClick={keys['-']}>
        −
      </button>
      <button type="button" aria-label="Zoom in" onClick={keys['+']}>
        +
      </button>
      <button type="button" onClick={keys['0']}>
        Fit
      </button>
    </div>
  );
}

function EventList({
  trace,
  listed,
  selected,
  select,
  onKeyDown,
}: Selection & { readonly trace: Trace; readonly onKeyDown: (event: KeyboardEvent) => void }): JSX.Element {
  const current = useMemo(() => listed.indexOf(selected as TraceEvent), [listed, selected]);
  const different = trace.events[trace.difference?.event ?? -1];
  const show = (event: TraceEvent, index: number): JSX.Element => (
    <div
      key={index}
      id={`event-${index}`}
      role="option"
      aria-selected={event === selected}
      class={`kind-${event.kind}`}
      onClick={() => select(event)}
    >
      <span class="soft">{inSeconds(event.at)}</span>
      <bdi>{visibleName(nameOf(trace.lanes[event.lane] as Lane))}</bdi>
      <span class="api">{event.api}</span>
      <span>
        {event.isHit && <span class="badge warn">fault</span>}
        {event === different && <span class="badge accent">first difference</span>}
        {event.text}
      </span>
    </div>
  );
  const roles = { role: 'listbox', 'aria-label': 'Events', 'aria-activedescendant': `event-${current}` } as const;
  return (
    <Rows class="event-list" rows={listed} {...LIST} {...roles} current={current} show={show} onKeyDown={onKeyDown} />
  );
}
