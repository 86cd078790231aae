/** The complete state of the page, and how each update changes it. Pure: `feed.ts` delivers the updates. */
import { isHandshake } from '../../base/text/handshakes.ts';
import type { ClusterEvent } from '../../index.ts';
import type { DashboardState } from '../../service/live/dashboard-state.ts';
import { eventLine, MAX_LINES, restartLine, type EventLine } from './event-line.ts';
import { addToHistory, emptyHistory, type History } from './history.ts';
import { sampleMessages, trafficBetween, type DirectionTraffic, type DrawnMessage } from './traffic.ts';

export type Connection =
  | { readonly kind: 'connecting' }
  | { readonly kind: 'live' }
  /** The page reconnects automatically. */
  | { readonly kind: 'lost'; readonly why: string }
  /** `problem`: what was wrong with the token, or '' if the user has entered none. */
  | { readonly kind: 'tokenNeeded'; readonly problem: string };

export interface PageState {
  readonly connection: Connection;
  /** The latest dashboard state from the service. Null before the first. */
  readonly dashboard: DashboardState | null;
  /** The latest dashboard states, over which the links' rates are measured. The oldest comes first. */
  readonly recent: readonly DashboardState[];
  /** Keyed by direction. */
  readonly traffic: ReadonlyMap<string, DirectionTraffic>;
  /** The messages to draw now, for the traffic between the last two dashboard states. */
  readonly drawn: readonly DrawnMessage[];
  /** The time over which those messages start. */
  readonly drawnOverMs: number;
  readonly history: History;
  /** The newest comes first. */
  readonly events: readonly EventLine[];
  /** The voters and learners, by the last event about them. Null before the first. */
  readonly memberIds: readonly number[] | null;
  /** The time of the last event in the cluster's history, up to which the stream may repeat an event. */
  readonly rememberedUntil: number;
}

export type PageEvent =
  | { readonly kind: 'connection'; readonly connection: Connection }
  | { readonly kind: 'picture'; readonly dashboard: DashboardState }
  | { readonly kind: 'event'; readonly event: ClusterEvent }
  /** What the cluster remembers, the oldest first. */
  | { readonly kind: 'history'; readonly events: readonly ClusterEvent[] };

export const initialState: PageState = {
  connection: { kind: 'connecting' },
  dashboard: null,
  recent: [],
  traffic: new Map(),
  drawn: [],
  drawnOverMs: 0,
  history: emptyHistory,
  events: [],
  memberIds: null,
  rememberedUntil: 0,
};

/** The most messages to draw for each direction between two dashboard states. */
const DRAWN_EACH = 3;
const LONGEST_DRAWN_MS = 1_000;
/** An idle leader sends a heartbeat only every 800 ms, so a shorter time would often have no message. */
const RATE_WINDOW_MS = 2_000;

export function withNews(state: PageState, pageEvent: PageEvent): PageState {
  switch (pageEvent.kind) {
    case 'connection':
      if (pageEvent.connection.kind === 'live' && state.connection.kind === 'live') return state;
      // What an earlier token has read must not show while the next one is tried.
      if (pageEvent.connection.kind === 'tokenNeeded') return { ...initialState, connection: pageEvent.connection };
      return { ...state, connection: pageEvent.connection, drawn: [] };
    case 'picture':
      return withDashboard(state, pageEvent.dashboard);
    case 'event':
      return withEvent(state, pageEvent.event);
    case 'history':
      return pageEvent.events.reduce(withEvent, { ...state, rememberedUntil: pageEvent.events.at(-1)?.at ?? 0 });
  }
}

/** A repeated or late dashboard state changes nothing. */
function withDashboard(state: PageState, dashboard: DashboardState): PageState {
  const earlier = state.dashboard;
  const isNewRun = earlier !== null && dashboard.startedAt !== earlier.startedAt;
  // After a restart of the service, its counters start again.
  const base = earlier === null || isNewRun || dashboard.upMs < earlier.upMs ? null : earlier;
  if (base !== null && dashboard.at <= base.at) return state;
  const recent = base === null ? [] : state.recent.filter(({ at }) => dashboard.at - at <= RATE_WINDOW_MS);
  const traffic = trafficBetween(base, dashboard, recent[0] ?? base);
  return {
    ...(isNewRun ? withLine(state, restartLine(nextNumber(state), dashboard.startedAt)) : state),
    dashboard,
    recent: [...recent, dashboard],
    traffic,
    drawn: sampleMessages(traffic.values(), DRAWN_EACH),
    drawnOverMs: base === null ? 0 : Math.min(LONGEST_DRAWN_MS, dashboard.at - base.at),
    history: addToHistory(base === null ? emptyHistory : state.history, dashboard),
  };
}

/** The history overlaps with the stream, and with what an earlier connection has delivered. */
function withEvent(before: PageState, event: ClusterEvent): PageState {
  if (isHandshake(event) || isEndOfRemovedNode(before, event)) return before;
  const members = [event['voters'], event['learners']].flat() as readonly { readonly id: number }[];
  const state = event.kind === 'membership' ? { ...before, memberIds: members.map(({ id }) => id) } : before;
  const line = eventLine(nextNumber(state), event);
  const isShown = state.events.some(({ at, text }) => at === line.at && text === line.text);
  return isShown && line.at <= state.rememberedUntil ? state : withLine(state, line);
}

/** A node that has left the cluster stops as planned, and the event of its removal follows. */
function isEndOfRemovedNode({ memberIds }: PageState, { kind, change, node, stopReason }: ClusterEvent): boolean {
  const isStop = kind === 'node' && change === 'stopped' && stopReason === 'stopped';
  return isStop && memberIds?.includes(node as number) === false;
}

function nextNumber({ events }: PageState): number {
  return Math.max(0, ...events.map(({ number }) => number)) + 1;
}

function withLine(state: PageState, line: EventLine): PageState {
  const events = [line, ...state.events].sort((one, other) => other.at - one.at);
  return { ...state, events: events.slice(0, MAX_LINES) };
}
