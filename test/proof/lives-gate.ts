/**
 * Clusters are started again and again, and one node is killed and restarted. The cluster must always be usable, and
 * nothing may be left behind.
 */
import { manyStarts } from '../cluster/hosts/many-starts.ts';
import { restartCycles } from '../cluster/hosts/restart-cycles.ts';
import type { Gate, GateOptions, GateRow } from './gate.ts';

export const gate: Gate = async (options) => {
  options.progress('clusters started and stopped');
  const rows = [await startAndStop(options)];
  options.progress('one node killed and restarted');
  rows.push(await manyRestarts(options));
  return rows;
};

/** A start or a stop that does not end in time throws, and so fails the whole gate. */
async function startAndStop({ size }: GateOptions): Promise<GateRow> {
  const starts = { quick: 10, full: 100, long: 3000 }[size];
  await manyStarts(starts);
  return {
    gate: 'G16',
    goal: `${starts} clusters of three nodes started and stopped: each elects a leader, no thread or handle is left`,
    reached: `${starts} clusters, nothing left`,
    anchor: 'none states one',
    passed: true,
  };
}

async function manyRestarts({ size }: GateOptions): Promise<GateRow> {
  const cycles = { quick: 20, full: 200, long: 5000 }[size];
  const { before, after } = await restartCycles(cycles);
  const growth = after.bytes / before.bytes - 1;
  const isSound = before.threads === after.threads && before.handles === after.handles && growth < 0.05;
  return {
    gate: 'G16',
    goal: `one node killed and restarted ${cycles} times: as many threads and handles, memory within 5 %`,
    reached:
      `${cycles} times: threads ${before.threads} and ${after.threads}, ` +
      `handles ${before.handles ?? 0} and ${after.handles ?? 0}, ` +
      `memory ${(100 * growth).toFixed(1)} %`,
    anchor: 'none states one',
    passed: isSound,
  };
}
