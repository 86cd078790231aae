/** The rates and latencies of the last minute, in steps, for the charts. */
import type { DashboardLatency, DashboardState } from '../../service/live/dashboard-state.ts';

const STEP_MS = 500;
export const STEPS = 120;

export interface Step {
  /** The end of the step in Unix ms. */
  readonly at: number;
  /** Committed entries per second. */
  readonly commits: number;
  /** Messages per second that Kafka clients write and read, at all brokers together. */
  readonly messagesIn: number;
  readonly messagesOut: number;
  /** Null if there was no sample. */
  readonly writeMs: DashboardLatency | null;
}

export interface History {
  readonly steps: readonly Step[];
  /** The counters at the start of the current step. Null before the first dashboard state. */
  readonly began: Counters | null;
  readonly writes: readonly DashboardLatency[];
}

interface Counters {
  readonly at: number;
  readonly commitIndex: number;
}

export const emptyHistory: History = { steps: [], began: null, writes: [] };

export function addToHistory(history: History, dashboard: DashboardState): History {
  const now = countersOf(dashboard);
  const writes = withLatency(history.writes, dashboard.client.writeLatency);
  const { began } = history;
  // The counters of a cluster that lost its state start again.
  if (began === null || now.commitIndex < began.commitIndex) {
    return { ...history, began: now, writes: [] };
  }
  const elapsedMs = now.at - began.at;
  if (elapsedMs < STEP_MS) return { ...history, writes };
  const step: Step = {
    at: now.at,
    commits: ((now.commitIndex - began.commitIndex) * 1_000) / elapsedMs,
    messagesIn: dashboard.brokers.reduce((sum, { counts }) => sum + (counts?.messagesInPerSecond ?? 0), 0),
    messagesOut: dashboard.brokers.reduce((sum, { counts }) => sum + (counts?.messagesOutPerSecond ?? 0), 0),
    writeMs: summary(writes),
  };
  return { steps: [...history.steps, step].slice(-STEPS), began: now, writes: [] };
}

function countersOf({ at, nodes, engine }: DashboardState): Counters {
  return {
    at,
    commitIndex: Math.max(engine?.appliedIndex ?? 0, ...nodes.map((node) => node.commitIndex)),
  };
}

function withLatency(known: readonly DashboardLatency[], added: DashboardLatency | null): readonly DashboardLatency[] {
  return added === null ? known : [...known, added];
}

/** The median of the medians, and the worst of the high percentiles. */
function summary(latencies: readonly DashboardLatency[]): DashboardLatency | null {
  if (latencies.length === 0) return null;
  const medians = latencies.map(({ p50Ms }) => p50Ms).sort((a, b) => a - b);
  const p50Ms = medians[Math.floor(medians.length / 2)] ?? 0;
  return { p50Ms, p99Ms: Math.max(...latencies.map(({ p99Ms }) => p99Ms)) };
}
