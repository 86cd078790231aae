/**
 * Conclave and a peer under the same closed loop: runs with their cost in CPU time, and the figures made of them. Each
 * run is warmed up first. CPU time counts all processes that take part, so it stays comparable on a machine with other
 * load.
 */
import type { ChartPoint } from '../report/chart-list.ts';
import type { LoopResult } from '../load/closed-loop.ts';
import { median, quantity, type Figure } from '../report/figure.ts';
import { rateFigure, rateOf, ratios, type Contender } from '../load/in-turns.ts';
import type { ServerProcesses } from './server-processes.ts';

/** `cpuUs` is the CPU time of all of Conclave, or of the peer's client. */
export interface Run extends LoopResult {
  /**
   * CPU time of the peer's servers for each operation; null where there are no servers, or the platform does not report
   * it.
   */
  readonly serversCpuUs?: number | null;
}

/** Adds the servers' CPU time to each result. */
export function withServers(run: Contender, servers: ServerProcesses): Contender {
  return async (clients, durationMs): Promise<Run> => {
    const beforeMs = servers.cpuMs();
    const result = await run(clients, durationMs);
    const afterMs = servers.cpuMs();
    const serversMs = beforeMs === null || afterMs === null ? null : afterMs - beforeMs;
    return { ...result, serversCpuUs: serversMs === null ? null : (serversMs * 1000) / result.latencyNs.count };
  };
}

export interface Comparison {
  /** The measured work, with its conditions. */
  readonly work: string;
  readonly peer: string;
  /** The runs of each round. */
  readonly ofConclave: readonly Run[];
  readonly ofPeer: readonly Run[];
  /** Goal as a multiple of the peer's rate; absent where there is no goal. */
  readonly timesAtLeast?: number;
  readonly charts?: { readonly ofConclave?: ChartPoint; readonly ofPeer: ChartPoint };
}

/** The peer's rate, Conclave's, and their ratio. */
export function compareRates({ work, peer, ofConclave, ofPeer, timesAtLeast, charts }: Comparison): Figure[] {
  const goal = timesAtLeast === undefined ? {} : { goal: { atLeast: timesAtLeast } };
  const chartOf = (chart: ChartPoint | undefined): Partial<Figure> => (chart === undefined ? {} : { chart });
  return [
    rateFigure(`${work}: ${peer}`, ofPeer, { ...chartOf(charts?.ofPeer), ...serversNote(ofPeer), isReference: true }),
    rateFigure(`${work}: Conclave`, ofConclave, chartOf(charts?.ofConclave)),
    {
      name: `${work}: times ${peer}`,
      unit: 'x',
      ...ratios(ofConclave, ofPeer, rateOf),
      ...goal,
      note: `an operation there costs ${quantity(cpuUs(ofPeer) / cpuUs(ofConclave), 'x')} the CPU time`,
    },
  ];
}

function cpuUs(runs: readonly Run[]): number {
  return median(runs.map((run) => run.cpuUs + (run.serversCpuUs ?? 0)));
}

/** The client's CPU load shows whether the client or the servers are the limit. */
function serversNote(runs: readonly Run[]): Partial<Figure> {
  if (runs.every(({ serversCpuUs = null }) => serversCpuUs === null)) return {};
  const busyPercent = median(runs.map((run) => (run.cpuUs * run.operationsPerSecond) / 1e4));
  const serversUs = median(runs.map(({ serversCpuUs }) => serversCpuUs ?? 0));
  const client = `that is the client, ${quantity(busyPercent, '%')} of a core`;
  return { note: `${client}; the servers ${quantity(serversUs, 'µs')} more` };
}
