/**
 * The traffic on the links: rates between two dashboard states, and a few messages to draw for the many that were
 * counted. Only counted messages are drawn.
 */
import type { DirectionReport } from '../../index.ts';
import type { DashboardState } from '../../service/live/dashboard-state.ts';

/** The shape of a drawn message, which stands for one or more kinds. */
export type Shape = 'append' | 'acknowledge' | 'heartbeat' | 'vote' | 'snapshot' | 'read' | 'transfer' | 'lost';

export const SHAPES: Readonly<Record<keyof DirectionReport['kinds'], Shape>> = {
  requestVote: 'vote',
  requestPreVote: 'vote',
  voteResponse: 'vote',
  preVoteResponse: 'vote',
  appendEntries: 'append',
  appendResponse: 'acknowledge',
  heartbeat: 'heartbeat',
  heartbeatResponse: 'heartbeat',
  installSnapshot: 'snapshot',
  installSnapshotResponse: 'snapshot',
  timeoutNow: 'transfer',
  readIndexRequest: 'read',
  readIndexResponse: 'read',
};

/** Rare shapes come first, since users look for them. */
const BY_RARITY: readonly Shape[] = [
  'transfer',
  'vote',
  'snapshot',
  'lost',
  'read',
  'append',
  'acknowledge',
  'heartbeat',
];

export interface DirectionTraffic {
  readonly report: DirectionReport;
  readonly deliveredPerSecond: number;
  readonly droppedPerSecond: number;
  /** Message counts by shape, since the previous dashboard state. */
  readonly counts: ReadonlyMap<Shape, number>;
}

/** Stands for this many messages of the same shape. */
export interface DrawnMessage {
  readonly from: number;
  readonly to: number;
  readonly shape: Shape;
  readonly messages: number;
}

export function directionKey(from: number, to: number): string {
  return `${from}-${to}`;
}

/** Keyed by direction. The counts are those since `earlier`, and the rates those since `windowStart`. */
export function trafficBetween(
  earlier: DashboardState | null,
  later: DashboardState,
  windowStart: DashboardState | null,
): Map<string, DirectionTraffic> {
  const seconds = windowStart === null ? Infinity : Math.max(0.001, (later.at - windowStart.at) / 1_000);
  const previous = reportsOf(earlier);
  const first = reportsOf(windowStart);
  const traffic = new Map<string, DirectionTraffic>();
  for (const report of reportsOf(later)) {
    const base = findBase(first, report);
    traffic.set(directionKey(report.from, report.to), {
      report,
      deliveredPerSecond: (report.delivered - (base?.delivered ?? 0)) / seconds,
      droppedPerSecond: Math.max(0, report.dropped - (base?.dropped ?? 0)) / seconds,
      counts: countsBetween(findBase(previous, report), report, earlier === null),
    });
  }
  return traffic;
}

/** The earlier report of this direction. Null if its counters have restarted, as for a new link. */
function findBase(
  earlier: readonly DirectionReport[],
  { from, to, delivered }: DirectionReport,
): DirectionReport | null {
  return earlier.find((each) => each.from === from && each.to === to && each.delivered <= delivered) ?? null;
}

/**
 * Selects at most `limit` messages for each direction: one of each shape, and the rest from the most frequent shape.
 */
export function sampleMessages(traffic: Iterable<DirectionTraffic>, limit: number): DrawnMessage[] {
  const drawn: DrawnMessage[] = [];
  for (const { report, counts } of traffic) {
    const { from, to } = report;
    const shares = shareOut(counts, limit);
    for (const [shape, dots] of shares) {
      const messages = (counts.get(shape) ?? 0) / dots;
      for (let dot = 0; dot < dots; dot += 1) drawn.push({ from, to, shape, messages });
    }
  }
  return drawn;
}

function reportsOf(dashboard: DashboardState | null): DirectionReport[] {
  return dashboard === null ? [] : dashboard.links.flatMap(({ directions }) => directions);
}

/** In the first dashboard state, nothing counts as new. */
function countsBetween(base: DirectionReport | null, report: DirectionReport, isFirst: boolean): Map<Shape, number> {
  const counts = new Map<Shape, number>();
  if (isFirst) return counts;
  const add = (shape: Shape, count: number): void => {
    if (count > 0) counts.set(shape, (counts.get(shape) ?? 0) + count);
  };
  for (const [kind, shape] of Object.entries(SHAPES) as [keyof typeof SHAPES, Shape][]) {
    add(shape, report.kinds[kind] - (base?.kinds[kind] ?? 0));
  }
  add('lost', report.dropped - (base?.dropped ?? 0));
  return counts;
}

function shareOut(counts: ReadonlyMap<Shape, number>, limit: number): Map<Shape, number> {
  const shares = new Map<Shape, number>();
  for (const shape of BY_RARITY) if (counts.has(shape) && shares.size < limit) shares.set(shape, 1);
  for (let left = limit - shares.size; left > 0; left -= 1) {
    let most: Shape | null = null;
    let mostEach = 1;
    for (const [shape, dots] of shares) {
      const each = (counts.get(shape) ?? 0) / (dots + 1);
      if (each >= mostEach) {
        most = shape;
        mostEach = each;
      }
    }
    if (most === null) break;
    shares.set(most, (shares.get(most) ?? 0) + 1);
  }
  return shares;
}
