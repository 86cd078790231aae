/** Runs `conclave drill --fail-on harm` on the programs of a plan, and checks each verdict by their output. */
import { mkdtempDisposableSync, readFileSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { DrillReport, DrillResult } from '../../../../src/index.ts';
import { commandLine } from '../../../../src/base/platform/shell.ts';
import { startCommand } from '../../../support/cli/command.ts';
import type { Checked } from '../checked.ts';
import { countsAsFailure } from '../verdicts.ts';
import type { State } from './main.ts';
import { CLIENT, ORDERS, type ProgramPlan } from './plan.ts';

const PROGRAM = fileURLToPath(new URL('main.ts', import.meta.url));
const OF_KAFKA = ['ack-lost', 'write-refused', 'write-denied', 'evicted', 'rebalance', 'coordinator-moved'];
const OF_SERVICE = ['service-killed', 'service-stopped', 'service-doubled', 'service-frozen'];
const DEADLINE_MS = 850_000;

/** What the output of one run shows. */
interface Truth {
  readonly hasPassed: boolean;
  readonly wasEnded: boolean;
  readonly hasDied: boolean;
  readonly isCommitted: boolean;
  /** The orders that are committed and have no result. */
  readonly lost: readonly string[];
}

export async function checkPrograms(plan: ProgramPlan, only = faultsOf(plan)): Promise<Checked[]> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'conclave-generated-'));
  const folder = temporary.path;
  const { results } = await drill(plan, only, folder);
  const reached = results.filter(({ outcome }) => outcome !== 'not-reached');
  return reached.map((result) => {
    const truths = outputsOf(result, folder).map(truthIn);
    return {
      name: `seed ${plan.seed}, ${result.id}`,
      kind: kindOf(result, truths),
      checked: 0,
      errors: errorsOf(plan, result, truths),
      lines: [JSON.stringify(plan), `${result.outcome}, permitted: ${result.permitted}`, ...result.evidence],
    };
  });
}

function faultsOf({ isStarted }: ProgramPlan): string[] {
  return [...OF_KAFKA, ...(isStarted ? OF_SERVICE : [])];
}

async function drill(plan: ProgramPlan, only: readonly string[], folder: string): Promise<DrillReport> {
  const program = (role: string): string[] => [process.execPath, PROGRAM, role, JSON.stringify(plan), folder];
  const faults = ['--only', only.join(), '--skip', '*:checker'];
  const cluster = ['--brokers', '2', '--topic', `orders:${plan.partitions}`, '--topic', 'bills:1'];
  const service = plan.isStarted ? ['--service', commandLine(program('service'))] : [];
  const flags = ['-o', 'json', '--fail-on', 'harm', '--report', folder, ...faults, ...cluster, ...service];
  const running = startCommand(['drill', ...flags, '--', ...program('test')], {}, DEADLINE_MS);
  // The repetitions of failures with evidence would only cost time.
  running.child.stderr?.on('data', (text: string) => {
    if (text.includes('Repeating') && !running.child.killed) running.child.kill('SIGINT');
  });
  const { stdout, stderr } = await running.ended;
  if (stdout === '') throw new Error(`the drill of seed ${plan.seed} could not be run: ${stderr}`);
  return JSON.parse(stdout) as DrillReport;
}

/** Each fault has one place, so its name finds the output of its runs. */
function outputsOf({ fault, runs }: DrillResult, folder: string): string[] {
  const names = readdirSync(folder).filter((name) => new RegExp(`^run-\\d+-${fault}-${CLIENT}-`).test(name));
  return names
    .sort()
    .slice(0, runs)
    .map((name) => readFileSync(join(folder, name), 'utf8'));
}

function truthIn(output: string): Truth {
  const last = Array.from(output.matchAll(/^state (.*)$/gm)).at(-1)?.[1];
  const { results = [], committed = [] } = JSON.parse(last ?? '{}') as Partial<State>;
  const lost = committed.filter((order) => !results.includes(order));
  const isCommitted = committed.length === ORDERS.length;
  return {
    hasPassed: output.includes('the test has passed'),
    wasEnded: !output.includes('the test has '),
    // Another instance may have finished the work.
    hasDied: output.includes('the worker has died') && !isCommitted,
    isCommitted,
    lost,
  };
}

function isHarmful({ hasPassed, hasDied, lost }: Truth): boolean {
  return !hasPassed && (hasDied || lost.length > 0);
}

function kindOf(result: DrillResult, truths: readonly Truth[]): string {
  if (truths.every(({ hasPassed }) => hasPassed)) {
    const hasLoss = truths.some(({ lost }) => lost.length > 0);
    return hasLoss ? `passed with a loss, ${result.hasLoss ? 'named' : 'unnamed'}` : 'passed without a loss';
  }
  if (truths.some(({ hasDied }) => hasDied)) return 'failed with a dead worker';
  if (truths.some(isHarmful)) return 'failed with harm';
  return `failed without harm, ${countsAsFailure({ result }) ? 'unproven' : 'permitted'}`;
}

/** One sentence for each wrong decision. */
function errorsOf(plan: ProgramPlan, result: DrillResult, truths: readonly Truth[]): string[] {
  const isPermitted = result.permitted !== null;
  const hasLoss = truths.some(({ lost }) => lost.length > 0);
  const hasLostWrite = plan.output === 'topic' && result.fault === 'service-killed-after-delivery';
  const errors = {
    'the output of a run is missing': truths.length !== result.runs,
    'harm was permitted': isPermitted && truths.some(isHarmful),
    'a service without an output topic was permitted': isPermitted && plan.output === 'database',
    'a run that had to be ended was permitted': isPermitted && truths.some(({ wasEnded }) => wasEnded),
    'a loss is claimed, but there was none': result.hasLoss && !hasLoss,
    'a loss that can be named was not':
      hasLostWrite && !result.hasLoss && truths.some(({ isCommitted, lost }) => isCommitted && lost.length > 0),
  };
  return Object.entries(errors).flatMap(([error, isSo]) => (isSo ? error : []));
}
