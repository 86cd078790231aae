/**
 * G12: mutated frames, records, segments, snapshots, operations and files. Each is refused by name or accepted
 * correctly.
 */
import { tryInputs } from '../malformed/campaign.ts';
import type { Gate } from './gate.ts';

const MIB = 1024 * 1024;
const SEED = 1;

export const gate: Gate = async ({ size, progress, tell }) => {
  const inputs = { quick: 100_000, full: 2_000_000, long: 50_000_000 }[size];
  const result = await tryInputs({ inputs: inputs, seed: SEED }, progress);
  for (const { kind, seed, number, problem } of result.failures) {
    tell(`${kind} ${number}: ${problem}`);
    tell(`  again: node test/malformed/replay.ts ${kind} ${seed} ${number}`);
  }
  const isSound = result.failures.length === 0;
  const count = (value: number): string => value.toLocaleString('en');
  return [
    {
      gate: 'G12',
      goal: `${count(inputs)} mutated inputs: typed refusals only, state unchanged, no hang, at most 64 MiB more`,
      reached:
        `${count(result.inputs)} of ${result.kinds} kinds, ${count(result.refused)} refused, ` +
        `${result.failures.length} failures, ${(result.extraBytes / MIB).toFixed(0)} MiB more`,
      anchor: 'etcd: 3 fuzz functions, on the validation of requests',
      passed: isSound && result.inputs >= inputs,
    },
  ];
};
