/** Which results fail a drill: flaky tests, known failures and what at-least-once delivery permits need not. */
import type { Options } from './options.js';
import type { DrillReport, DrillResult } from './report.js';
import { isBroken } from './verdict.js';

type Rules = Pick<Options, 'failOn' | 'known'>;

/** The partition is left out, since the plan may choose another one in each drill. */
function keyOf(id: string): string {
  return id.replace(/\/\d+$/, '');
}

/** The test broke once, and the brokers saw no cause. Only further runs can tell whether the fault was one. */
export function isUnproven(result: DrillResult): boolean {
  return isBroken(result) && result.failures === 1 && !result.hasEvidence;
}

/** `results`: after all runs of each place. */
export function gated(results: readonly DrillResult[], { failOn, known }: Rules): DrillResult[] {
  const keys = new Set(known.map(keyOf));
  return results.map((judged) => {
    const isUnnoticed = failOn === 'harm' && judged.hasLoss && !isBroken(judged);
    const result: DrillResult = isUnnoticed ? { ...judged, outcome: 'failed' } : judged;
    if (isUnproven(result) && result.runs > 1) return { ...result, outcome: 'flaky', remedy: null };
    if (!isBroken(result)) return result;
    if (keys.has(keyOf(result.id))) return { ...result, excused: 'known' };
    return failOn === 'harm' && result.permitted !== null && !result.hasLoss
      ? { ...result, excused: 'permitted' }
      : result;
  });
}

export function fails(result: DrillResult): boolean {
  return isBroken(result) && result.excused === null;
}

export function hasStruck({ results }: Pick<DrillReport, 'results'>): boolean {
  return results.some(({ outcome }) => outcome !== 'not-reached');
}

/** Those that have passed, and those whose place is not among the `ids` that the test has. */
export function goneOf(known: readonly string[], results: readonly DrillResult[], ids: readonly string[]): string[] {
  const placeOf = (id: string): string => id.replace(/(\/\d+)?(@\w+)?$/, '');
  const places = new Set(ids.map(placeOf));
  const passed = new Set(results.filter(({ outcome }) => outcome === 'passed').map(({ id }) => keyOf(id)));
  return known.filter((id) => passed.has(keyOf(id)) || !places.has(placeOf(id)));
}
