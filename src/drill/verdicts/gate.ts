/**
 * Decides which results fail a drill. Flaky tests, known failures and effects that at-least-once delivery permits may
 * be excused.
 */
import type { KnownFailures } from './known.ts';
import type { Options } from '../options.ts';
import type { DrillReport, DrillResult } from '../report.ts';
import { isBroken } from './verdict.ts';

interface Rules {
  readonly failOn: Options['failOn'];
  readonly known: Pick<KnownFailures, 'has'>;
}

/**
 * Whether the test broke once without a cause that the brokers saw, or just ran out of time. Only further runs can
 * tell if the fault caused it.
 */
export function isUnproven(result: DrillResult): boolean {
  const mayBeChance = !result.hasLoss && (!result.hasEvidence || result.isCutOff === true);
  return isBroken(result) && result.failures === 1 && mayBeChance;
}

/** Decides which failures count. `results` must include all runs of each place. */
export function gated(results: readonly DrillResult[], { failOn, known }: Rules): DrillResult[] {
  const all = results.map((checked): DrillResult => {
    const isUnnoticed = checked.hasLoss && !isBroken(checked);
    const result: DrillResult = isUnnoticed ? { ...checked, outcome: 'failed' } : checked;
    if (isUnproven(result) && result.runs > 1) return { ...result, outcome: 'flaky', remedy: null };
    if (!isBroken(result)) return result;
    if (known.has(result.id)) return { ...result, excused: 'known' };
    return failOn === 'harm' && result.permitted !== null && !result.hasLoss
      ? { ...result, excused: 'permitted' }
      : result;
  });
  return withCauses(all);
}

export function fails(result: DrillResult): boolean {
  return isBroken(result) && result.excused === null;
}

export function hasStruck({ results }: Pick<DrillReport, 'results'>): boolean {
  return results.some(({ outcome }) => outcome !== 'not-reached');
}

/** Whether some fault broke the test, or was survived by a test that waited for the client's recovery. */
export function hasRunItsCourse({ results }: Pick<DrillReport, 'results'>): boolean {
  return results.some(({ outcome }) => outcome !== 'not-reached' && outcome !== 'ended-before-recovery');
}

/** Says why a drill in which no fault ran its course is inconclusive. */
export function whyInconclusive(report: Pick<DrillReport, 'results'>): string {
  return `No fault ${hasStruck(report) ? 'ran its course' : 'struck'}, so this drill shows nothing.`;
}

/**
 * Gives each failure the id of the first failure with the same cause: the same remedy for the same client, or else the
 * same most severe evidence apart from its numbers.
 */
function withCauses(results: readonly DrillResult[]): DrillResult[] {
  const firsts = new Map<string, string>();
  return results.map((result) => {
    const { id, remedy, evidence, excused, permitted } = result;
    if (!isBroken(result) || !result.hasEvidence) return result;
    // Clients without an id may be different programs, so their failures are told apart by subject.
    const [, client, subject] = id.split(/[:/@]/);
    const fact = evidence[0]?.split('. ')[0]?.replace(/\d+ (\w+?)s?( was| were)?\b/g, '$1');
    const key = JSON.stringify([remedy === null ? fact : [remedy, client || subject], excused, permitted]);
    const sameCauseAs = firsts.get(key) ?? null;
    firsts.set(key, sameCauseAs ?? id);
    return { ...result, sameCauseAs };
  });
}
