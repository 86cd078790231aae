/** Judges the pairs of many seeds, and shrinks those with a difference. */
import { formatNumbers } from '../../src/simulation/shrink.ts';
import { check, type Difference } from './pair.ts';
import { describePlan, drawPlan, keepOnly, numbersOf, type Plan } from './plan.ts';
import type { OnStage } from './stage.ts';

export interface Search {
  readonly onStage: OnStage;
  readonly from: number;
  readonly count: number;
  /** Pairs with real clients mostly wait. */
  readonly atOnce?: number;
  readonly draw?: (seed: number) => Plan;
  readonly found?: (plan: Plan, difference: Difference) => unknown;
}

/** Returns the seeds that have a difference. */
export async function search({ onStage, from, count, atOnce = 1, draw = drawPlan, found }: Search): Promise<number[]> {
  const seeds = Array.from({ length: count }, (_, at) => from + at).values();
  const different: number[] = [];
  const work = async () => {
    for (const seed of seeds) {
      const plan = draw(seed);
      const difference = await checkSafely(onStage, plan);
      if (difference === null) continue;
      different.push(seed);
      await found?.(plan, difference);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  return different;
}

export function checkSafely(onStage: OnStage, plan: Plan): Promise<Difference | null> {
  return check(onStage, plan).catch((error: unknown) => ({
    what: 'an exception',
    afterFirst: (error as Error).stack ?? String(error),
    alone: 'unknown',
  }));
}

/** Leaves out one client or step after another, as long as the same result differs. */
export async function shrink(onStage: OnStage, whole: Plan, first: Difference) {
  let plan = whole;
  let difference = first;
  for (let before = Infinity; numbersOf(plan).length < before;) {
    before = numbersOf(plan).length;
    for (const left of numbersOf(plan).reverse()) {
      const smaller = keepOnly(plan, new Set(numbersOf(plan).filter((number) => number !== left)));
      const found = await checkSafely(onStage, smaller);
      if (found !== null && kindOf(found) === kindOf(first)) [plan, difference] = [smaller, found];
    }
  }
  return { plan, difference };
}

function kindOf({ what }: Difference) {
  return what.replace(/ (after )?\d+$| at the end$/, '');
}

/** `flags`: those of `main.ts` that choose the stage. */
export function report(plan: Plan, { what, afterFirst, alone }: Difference, flags: readonly string[]) {
  const replay = ['--replay', plan.seed, '--only', formatNumbers(numbersOf(plan)), ...flags].join(' ');
  const lines = [
    `after the first test: ${afterFirst}`,
    `alone: ${alone}`,
    ...describePlan(plan),
    `node test/pairs/main.ts ${replay}`,
  ];
  return [`seed ${plan.seed} differs in: ${what}`, ...lines].join('\n  ');
}
