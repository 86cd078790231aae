/** Generated services that know what they did: each verdict of a drill and each statement of a report must be true. */
import { judgeFaults, judgeMistakes, summaryOf, textOf, type Judged } from '../drill/generated/judge.js';
import type { Gate } from './gate.js';

export const gate: Gate = async ({ long, progress, tell }) => {
  const [faults, mistakes] = long ? [2_000, 1_000] : [188, 112];
  const onRun = (judged: Judged): void => (judged.errors.length > 0 ? tell(textOf(judged)) : progress(judged.name));
  const all = [
    ...(await judgeFaults({ from: 1, runs: faults, atOnce: 4, onRun })),
    ...(await judgeMistakes({ from: 1, runs: mistakes, atOnce: 4, onRun })),
  ];
  return [
    {
      gate: 'truth',
      goal: `${faults + mistakes} generated runs: no harm permitted, no harmless pass failed, no false statement`,
      reached: summaryOf(all),
      anchor: 'none states one',
      passed: all.every(({ errors }) => errors.length === 0),
    },
  ];
};
