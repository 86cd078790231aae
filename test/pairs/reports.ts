/** Judges the seeds from `from` on, and returns one text for each pair with a difference. */
import { RealStages, REAL_PAIRS_AT_ONCE } from './real/stage.js';
import { report, search } from './search.js';
import { onSimulatedStage } from './simulated/stage.js';

export async function checkSimulated(from: number, count: number) {
  const reports: string[] = [];
  await search({ onStage: onSimulatedStage, from, count, found: (...found) => reports.push(report(...found, false)) });
  return reports;
}

export async function checkReal(from: number, count: number) {
  const stages = new RealStages();
  const reports: string[] = [];
  const pairs = { onStage: stages.onStage, from, count, atOnce: REAL_PAIRS_AT_ONCE };
  await search({ ...pairs, found: (...found) => reports.push(report(...found, true)) }).finally(() => stages.stop());
  return reports;
}
