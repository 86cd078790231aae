/** Generated pairs of tests: after a clear or a reset, the second must get the results that it gets alone. */
import { withBusyCpu } from '../clients/copiers/busy-cpu.ts';
import { checkReal, checkSimulated } from '../pairs/reports.ts';
import type { Gate, GateRow } from './gate.ts';
import { inThread } from './in-thread.ts';

const REPORTS = import.meta.resolve('../pairs/reports.ts');
const PAIRS = {
  quick: { simulated: 200, real: 8, slow: 2 },
  full: { simulated: 5_000, real: 200, slow: 20 },
  long: { simulated: 50_000, real: 1_000, slow: 200 },
};

export const gate: Gate = async ({ size, progress, tell }) => {
  const { simulated, real, slow } = PAIRS[size];
  const rowOf = (count: number, kind: string, reports: readonly string[]): GateRow => {
    for (const each of reports) tell(each);
    return {
      gate: 'pairs',
      goal: `${count} pairs of tests ${kind}, no difference`,
      reached: `${count} pairs, ${reports.length} with a difference`,
      anchor: 'none states one',
      passed: reports.length === 0,
    };
  };
  progress('simulated pairs');
  const half = simulated / 2;
  const halves = await Promise.all([1, 1 + half].map((from) => inThread(REPORTS, checkSimulated, from, half)));
  progress('pairs with real clients');
  return [
    rowOf(simulated, 'in the simulator', halves.flat()),
    rowOf(real, 'with real clients', await checkReal(1, real)),
    rowOf(slow, 'with a slow librdkafka and a busy CPU', await withBusyCpu(() => checkReal(1, slow, 'librdkafka'))),
    rowOf(slow, 'with a slow Java client and a busy CPU', await withBusyCpu(() => checkReal(1, slow, 'java'))),
  ];
};
