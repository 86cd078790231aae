/** The part of the log that the strips of all nodes show on one scale, and each node's position in it. */
import type { DashboardNode } from '../../service/live/dashboard-state.ts';

export interface LogWindow {
  /** The last index below the visible part. */
  readonly from: number;
  readonly to: number;
}

const MIN_SPAN = 64;

/** Its size is a power of two that covers everything the slowest live node lacks, so that the scale rarely changes. */
export function logWindow(nodes: readonly DashboardNode[]): LogWindow {
  const to = Math.max(0, ...nodes.map(({ lastLogIndex }) => lastLogIndex));
  const lowest = Math.min(
    to,
    ...nodes.filter(({ role }) => role !== 'stopped').map(({ appliedIndex }) => appliedIndex),
  );
  let span = MIN_SPAN;
  while (span < (to - lowest) * 1.5) span *= 2;
  return { from: Math.max(0, to - span), to: Math.max(to, span) };
}

/** The horizontal position, from 0 (left) to 1. */
export function shareOf({ from, to }: LogWindow, index: number): number {
  return Math.min(1, Math.max(0, (index - from) / (to - from)));
}
