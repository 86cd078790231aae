/** Runs generated services under faults and under mistakes, and checks what Conclave says about them. */
import { startCluster } from '../../../src/index.ts';
import { checkAccounts, remedyRules } from './account-rules.ts';
import type { Checked } from './checked.ts';
import { evidenceRules } from './evidence-rules.ts';
import { drillService, type Drilled } from './faults.ts';
import { MISTAKES, playMistake } from './mistakes.ts';
import { planOf } from './plan.ts';
import { checkPrograms } from './programs/oracle.ts';
import { programPlanOf } from './programs/plan.ts';
import { reportRules, type Planted } from './report-rules.ts';
import { checkStatements } from './statements.ts';
import { truthOf } from './truth.ts';
import { checkVerdict, countsAsFailure } from './verdicts.ts';
import type { WatchedTest } from './watched-test.ts';

export interface Campaign {
  readonly from: number;
  readonly runs: number;
  /** Runs mostly wait, so several share a core. */
  readonly atOnce: number;
  readonly onRun?: (checked: Checked) => void;
}

export async function checkService(seed: number, only?: string[]): Promise<Checked[]> {
  return (await drillService(planOf(seed), only)).map((drilled) => {
    const { id, outcome, permitted, evidence, remedy } = drilled.result;
    const checks = [
      { checked: 0, errors: checkVerdict(drilled) },
      ...evidence.map((text) => checkStatements(text, evidenceRules(drilled))),
      checkStatements(remedy ?? '', remedyRules(drilled)),
      checkAccounts(drilled),
      ...checkReports(drilled.test, drilled.result),
    ];
    return {
      name: `seed ${seed}, ${id}`,
      kind: kindOf(drilled),
      ...totalOf(checks),
      lines: [
        JSON.stringify(drilled.plan),
        `${outcome}, permitted: ${permitted}`,
        ...evidence,
        remedy ?? 'no remedy',
        ...drilled.test.said.flatMap(({ lines }) => lines),
      ],
    };
  });
}

function checkReports(test: WatchedTest, planted: Planted) {
  return test.said.flatMap((said) => {
    const rules = reportRules(test, said, planted);
    return said.lines.map((line) => checkStatements(line, rules));
  });
}

function totalOf(checks: readonly Pick<Checked, 'checked' | 'errors'>[]) {
  return {
    checked: checks.reduce((sum, each) => sum + each.checked, 0),
    errors: checks.flatMap((each) => each.errors),
  };
}

function kindOf(drilled: Drilled): string {
  const { losses, harms, isStalled } = truthOf(drilled.plan, drilled.ledger);
  const counts = countsAsFailure(drilled);
  if (drilled.hasPassed)
    return losses.length === 0 ? 'passed without a loss' : `passed with a loss, ${counts ? 'named' : 'unnamed'}`;
  if (harms.length > 0) return 'failed with harm';
  return `${isStalled ? 'failed with a stalled service' : 'failed without harm'}, ${counts ? 'unproven' : 'permitted'}`;
}

/** Drills services in this process, with `drill()`. */
export function checkFaults(campaign: Campaign): Promise<Checked[]> {
  return checkSeeds(campaign, checkService);
}

/** Drills services that are programs, with `conclave drill`. */
export function checkCommands(campaign: Campaign): Promise<Checked[]> {
  return checkSeeds(campaign, (seed) => checkPrograms(programPlanOf(seed)));
}

/** Each seed gives several runs. It goes on until it has at least `runs`. */
async function checkSeeds(
  { from, runs, atOnce, onRun }: Campaign,
  check: (seed: number) => Promise<Checked[]>,
): Promise<Checked[]> {
  const all: Checked[] = [];
  let seed = from;
  const serve = async () => {
    while (all.length < runs) {
      for (const checked of await check(seed++)) {
        all.push(checked);
        onRun?.(checked);
      }
    }
  };
  await Promise.all(Array.from({ length: atOnce }, serve));
  return all;
}

/** Each seed gives one run, and the mistakes take turns. */
export async function checkMistakes({ from, runs, atOnce, onRun }: Campaign): Promise<Checked[]> {
  const all: Checked[] = [];
  const mistakes = Object.entries(MISTAKES);
  const seeds = Array.from({ length: runs }, (_, at) => from + at).values();
  const serve = async () => {
    const cluster = await startCluster({ nodes: 1, brokers: { count: 1, eager: true, strict: true } });
    try {
      for (const seed of seeds) {
        const [name, mistake] = mistakes[seed % mistakes.length] as (typeof mistakes)[0];
        const test = await playMistake(cluster, { ...planOf(seed), ...mistake.needs }, mistake);
        const lines = test.said.flatMap((said) => said.lines);
        const checked = {
          name: `seed ${seed}, ${name}`,
          kind: mistake.shows.test(lines.join('\n')) ? 'mistake visible' : `mistake not visible (${name})`,
          ...totalOf(checkReports(test, mistake)),
          lines,
        };
        all.push(checked);
        onRun?.(checked);
        await cluster.reset();
      }
    } finally {
      await cluster.stop();
    }
  };
  await Promise.all(Array.from({ length: atOnce }, serve));
  return all;
}

export function summaryOf(all: readonly Checked[]): string {
  const kinds = all.map(({ kind }) => kind).sort();
  const counts = Array.from(new Set(kinds), (kind) => `${kinds.filter((each) => each === kind).length} ${kind}`);
  const statements = all.reduce((sum, { checked }) => sum + checked, 0);
  const wrong = all.filter(({ errors }) => errors.length > 0).length;
  return `${all.length} runs, ${statements} statements, ${wrong} runs with an error: ${counts.join('; ')}`;
}

export function textOf({ name, kind, errors, lines }: Checked): string {
  return [`${name}: ${kind}`, ...errors.map((error) => `  ERROR ${error}`), ...lines.map((line) => `    ${line}`)].join(
    '\n',
  );
}
