/**
 * What does each further node cost? Opaque entries in memory on clusters of one, three, five and seven nodes, measured
 * one after another.
 */
import { benchmark } from './harness/benchmark.ts';
import type { Load } from './harness/types.ts';
import { countText, levelOf } from './load/in-turns.ts';
import { noOpMachine, opaqueEntry } from './load/opaque-entries.ts';
import { median, quantity, type Figure } from './report/figure.ts';

const load: Load = {
  name: 'writes of 128 bytes',
  stateMachine: noOpMachine,
  operation: ({ cluster }) => cluster.propose(opaqueEntry),
};

export async function measureNodes({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  const runs = quick ? { runMs: 300, repeats: 1 } : { runMs: 600, repeats: 3 };
  const { measurements } = await benchmark(load, { nodes: [1, 3, 5, 7], clients: [256, 1], ...runs });
  return measurements.map(({ nodes, clients, latency, latencyRepeats = [], firstError, ...row }): Figure => {
    if (firstError !== undefined || latency === null) throw new Error(firstError);
    const threads = `${2 * nodes + (nodes * (nodes - 1)) / 2} threads`;
    const name = `${nodes === 1 ? '1 node' : `${nodes} nodes`}, ${load.name}, ${countText(clients)}`;
    if (clients === 1) {
      const repeats = latencyRepeats.map(({ p50Us }) => p50Us);
      return {
        name: `${name}: median`,
        value: median(repeats),
        unit: 'µs',
        repeats,
        latency,
        ...levelOf([row]),
        note: threads,
      };
    }
    const chart = { chart: 'throughput-by-nodes', series: countText(clients), at: nodes } as const;
    const note = `CPU ${quantity(row.cpuUs ?? Number.NaN, 'µs')}; ${threads}`;
    return {
      name,
      value: row.operationsPerSecond,
      unit: 'ops/s',
      repeats: row.repeats,
      latency,
      ...levelOf([row]),
      chart,
      note,
    };
  });
}
