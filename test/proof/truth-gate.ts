/** Generated services that know what they did: each verdict of a drill and each statement of a report must be true. */
import type { Checked } from '../drill/generated/checked.ts';
import { checkCommands, checkFaults, checkMistakes, summaryOf, textOf } from '../drill/generated/oracle.ts';
import type { Gate } from './gate.ts';

const RUNS = {
  quick: { faults: 12, programs: 6, mistakes: 14 },
  full: { faults: 188, programs: 100, mistakes: 112 },
  long: { faults: 2_000, programs: 1_000, mistakes: 1_000 },
};

export const gate: Gate = async ({ size, progress, tell }) => {
  const { faults, programs, mistakes } = RUNS[size];
  const onRun = (checked: Checked): void =>
    checked.errors.length > 0 ? tell(textOf(checked)) : progress(checked.name);
  const all = [
    ...(await checkFaults({ from: 1, runs: faults, atOnce: 4, onRun })),
    ...(await checkCommands({ from: 1, runs: programs, atOnce: 4, onRun })),
    ...(await checkMistakes({ from: 1, runs: mistakes, atOnce: 4, onRun })),
  ];
  return [
    {
      gate: 'truth',
      goal: `${faults + programs + mistakes} generated runs: no harm permitted, no harmless pass failed, no false statement`,
      reached: summaryOf(all),
      anchor: 'none states one',
      passed: all.every(({ errors }) => errors.length === 0),
    },
  ];
};
