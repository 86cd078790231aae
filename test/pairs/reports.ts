/** Judges the seeds from `from` on, and returns one text for each pair with a difference. */
import type { CopierName } from '../clients/copiers/copiers.ts';
import { drawSlowPlan } from './real/slow-copier.ts';
import { RealStages, REAL_PAIRS_AT_ONCE } from './real/stage.ts';
import { report, search } from './search.ts';
import { onSimulatedStage } from './simulated/stage.ts';

export async function checkSimulated(from: number, count: number) {
  const reports: string[] = [];
  await search({ onStage: onSimulatedStage, from, count, found: (...found) => reports.push(report(...found, [])) });
  return reports;
}

/** `client`: of a slow copier. */
export async function checkReal(from: number, count: number, client?: CopierName) {
  const stages = new RealStages(client);
  const flags = client === undefined ? ['--real'] : ['--client', client];
  const reports: string[] = [];
  const pairs = {
    onStage: stages.onStage,
    from,
    count,
    atOnce: REAL_PAIRS_AT_ONCE,
    ...(client && { draw: drawSlowPlan }),
  };
  await search({ ...pairs, found: (...found) => reports.push(report(...found, flags)) }).finally(() => stages.stop());
  return reports;
}
