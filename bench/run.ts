/**
 * The benchmark runner: `npm run bench -- [flags]` or `conclave bench [flags]`; `--help` lists the flags and exit
 * codes. With a load, see `load-command.ts`. The suite runs its questions one after another, each alone on the machine.
 * It prints all figures with the machine and the settings, and the goals at the end.
 */
import { writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { coloursFor, type Colours } from '../src/cli/output/screen.ts';
import { ClusterError, messageOf } from '../src/base/errors/errors.ts';
import { endWithReader } from '../src/base/platform/closed-output.ts';
import { oneLine } from '../src/base/text/printable.ts';
import { importLoads } from './harness/load-module.ts';
import { DefinitionWithoutLoad } from './harness/sample-load.ts';
import { isLoad, runLoadCommand } from './load-command.ts';
import { drawCharts } from './report/charts.ts';
import { compareAnswers, type Answer } from './report/compare.ts';
import { openFiles, writeJson, type SavedRun } from './report/files.ts';
import { isMet } from './report/figure.ts';
import { circumstancesText, describeCircumstances, warnOfDifferences } from './report/machine.ts';
import { createProgress } from './report/progress.ts';
import { questions, questionsFor, refuseUnusedFlags, type Question } from './questions.ts';
import { ExitCode, parseSettings, UsageError, type Settings } from './settings.ts';
import { changeTable, figureTable, goalTable } from './report/tables.ts';

interface Run extends SavedRun {
  /** How long each benchmark took. */
  readonly seconds: Readonly<Record<string, number>>;
  /** Benchmarks that ended in an error. */
  readonly failed: readonly string[];
}

const EXPLANATION = `A write counts once it is committed, applied and answered. Each figure is measured in turns with
what it is compared with, so that a busy machine slows both down. "floor" is the same number of threads passing on the
same messages without Raft or stored state: the best that Node's worker threads allow on this machine.`;

const names = questions.map(({ name }) => name);

/** After a signal, a load has this long for its teardown. */
const TEARDOWN_MS = 5_000;

const commandLine = process.argv.slice(2);
const end = new AbortController();
let signalExitCode: number | undefined;
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.once(signal, () => {
    // A second Ctrl-C skips the teardown, but the `exit` handlers must still remove the temporary folder.
    if (signal !== 'SIGTERM') process.on(signal, () => process.exit(signalExitCode));
    signalExitCode ??= 128 + constants.signals[signal];
    end.abort(new Error('Interrupted.'));
    // `exit` ends everything that was started.
    if (!isLoad(commandLine[0])) process.exit(signalExitCode);
    setTimeout(() => {
      console.error(`bench: The teardown has not finished within ${TEARDOWN_MS} ms of the interruption.`);
      process.exit(signalExitCode);
    }, TEARDOWN_MS);
  });
}
// A SIGTERM to the process group arrives twice, since `conclave` relays it. The second must not end the teardown.
process.on('SIGTERM', () => undefined);
endWithReader('bench');
const exitCode = await main(commandLine);
for (const stream of [process.stdout, process.stderr]) await new Promise((resolve) => stream.write('', resolve));
process.exitCode = signalExitCode ?? exitCode;
// A timer or a socket of a load must not keep the command alive, but its `beforeExit` handlers may finish.
if (signalExitCode !== undefined || process.listenerCount('beforeExit') === 0) process.exit();
const exitTimer = setTimeout(() => process.exit(), TEARDOWN_MS).unref();
process.once('beforeExit', () => {
  clearTimeout(exitTimer);
  // A handler that starts work would otherwise be called again and again.
  process.prependOnceListener('beforeExit', () => process.exit());
});

async function main(words: readonly string[]): Promise<number> {
  try {
    await refuseStateMachine(words);
    if (!isLoad(words[0])) return await runSuite(words);
    process.on('uncaughtException', endAfterUncaught);
    return await runLoadCommand(words[0] ?? '', words.slice(1), end);
  } catch (error) {
    const isUsage = error instanceof UsageError || (error instanceof ClusterError && error.code === 'InvalidArgument');
    const isOwn = isUsage || error instanceof ClusterError || signalExitCode !== undefined;
    // Any other error comes from a user's load, so its stack helps.
    console.error(isOwn ? `bench: ${oneLine(messageOf(error))}` : error);
    if (error instanceof DefinitionWithoutLoad) console.error(`\n${error.sample}`);
    else if (isUsage) adviseOnOrder(words);
    return isUsage ? ExitCode.usage : ExitCode.worse;
  }
}

function stateMachineIn(words: readonly string[]): string | boolean | undefined {
  const options = { 'state-machine': { type: 'string' } } as const;
  return parseArgs({ args: [...words], options, strict: false }).values['state-machine'];
}

/** Throws if the words have `--state-machine`. For a definition, the error has a load to copy. */
async function refuseStateMachine(words: readonly string[]): Promise<void> {
  const path = stateMachineIn(words);
  if (path === undefined) return;
  const refusal = typeof path === 'string' && (await importLoads(path).catch((error: unknown) => error));
  if (refusal instanceof DefinitionWithoutLoad) throw refusal;
  throw new UsageError(
    '--state-machine belongs to conclave up. To measure a state machine, write a load that exports its URL as ' +
      'stateMachine, and an operation() that calls it. Then run: conclave bench ./load.mjs',
  );
}

function adviseOnOrder(words: readonly string[]): void {
  const load = words.find((word) => /^(ops|[^-].*\.[cm]?[jt]s)$/.test(word));
  if (load !== undefined && !isLoad(words[0]) && stateMachineIn(words) === undefined)
    console.error(`The load must come before the flags: conclave bench ${oneLine(load)} [flags]`);
}

function endAfterUncaught(error: Error, origin: NodeJS.UncaughtExceptionOrigin): void {
  // A load may handle such errors itself.
  if (end.signal.aborted || process.listenerCount('uncaughtException') > 1) return;
  end.abort(error);
  if (origin !== 'unhandledRejection') return;
  console.error('\nbench: A promise that the load did not await was rejected, so its figures may be wrong.');
  console.error('Await or return every call in operation(), and stop background work in teardown().');
}

async function runSuite(words: readonly string[]): Promise<number> {
  const [first = '--'] = words;
  if (!first.startsWith('-'))
    throw new UsageError(`Unknown load "${first}". Use ops, or the path of a module, such as ./load.mjs.`);
  const settings = parseSettings(words, names, (text) => process.stdout.write(text));
  if (settings === undefined) return ExitCode.ok;
  const asked = questionsFor(settings);
  refuseUnusedFlags(asked, settings);
  const before = await openFiles(settings);
  const run: Run = { ...describeCircumstances(settings.quick), ...(await answerAll(asked, settings)) };
  writeFiles(run, settings);
  const isMissed = run.figures.some((figure) => !isMet(figure));
  const isWorse = report(run, before, settings);
  return run.failed.length > 0 || (before === null ? isMissed : isWorse) ? ExitCode.worse : ExitCode.ok;
}

/** Prints everything. Returns whether a figure is worse than before by more than the threshold. */
function report(run: Run, before: SavedRun | null, { only, thresholdPercent }: Settings): boolean {
  const colours = coloursFor(process.stdout, process.env);
  console.log(`${circumstancesText(run)}\n\n${EXPLANATION}\n\n${figureTable(run.figures, colours)}`);
  const isWorse = before === null ? false : printChanges(before, run, thresholdPercent, colours);
  const leftOut = only === null ? names.filter((name) => !(name in run.seconds)) : [];
  if (leftOut.length > 0) console.log(`\nnot part of a quick run: ${leftOut.join(', ')}`);
  console.log(`\n${goalTable(run.figures, colours)}\n\n${verdictOfRun(run, before === null)}`);
  return isWorse;
}

/** `countsGoals`: without an earlier run to compare with, missed goals decide the exit code. */
function verdictOfRun({ figures, failed }: Run, countsGoals: boolean): string {
  const goals = figures.filter(({ goal }) => goal !== undefined);
  const missed = goals.filter((figure) => !isMet(figure)).length;
  const result = `${goals.length - missed} of ${goals.length} goals reached`;
  if (failed.length > 0) return `${result}; exit code 1, because these questions failed: ${failed.join(', ')}`;
  return missed > 0 && countsGoals ? `${result}; exit code 1, because a goal was missed` : result;
}

async function answerAll(
  asked: readonly Question[],
  settings: Settings,
): Promise<Pick<Run, 'seconds' | 'failed' | 'figures'>> {
  const steps = asked.map(({ name, seconds, quickSeconds }) => {
    return { name, seconds: settings.quick ? (quickSeconds ?? seconds / 5) : seconds };
  });
  const progress = createProgress(process.stderr, steps);
  process.once('exit', () => progress.end()); // Ctrl-C must not leave the bar before the prompt
  const figures: Answer[] = [];
  const seconds: Record<string, number> = {};
  const failed: string[] = [];
  try {
    for (const [step, { name, measure }] of asked.entries()) {
      progress.begin(step);
      const startedAt = performance.now();
      try {
        const answered = await measure(settings);
        figures.push(...answered.map((figure) => ({ question: name, ...figure })));
      } catch (error) {
        // One failure must not cost the results of the other benchmarks, which took minutes.
        failed.push(name);
        figures.push({ question: name, name: `${name} failed`, value: Number.NaN, unit: 'x', note: String(error) });
      }
      seconds[name] = Number(((performance.now() - startedAt) / 1000).toFixed(1));
    }
  } finally {
    progress.end();
  }
  return { seconds, failed, figures };
}

function writeFiles(run: Run, { json, charts }: Settings): void {
  if (json !== null) {
    const figures = run.figures.map((figure) => ({ ...figure, ...(figure.goal && { met: isMet(figure) }) }));
    writeJson(json, { ...run, figures });
  }
  if (charts === null) return;
  for (const [name, svg] of drawCharts(run.figures)) writeFileSync(join(charts, name), svg);
}

function printChanges(before: SavedRun, now: Run, thresholdPercent: number, colours: Colours): boolean {
  warnOfDifferences(before, now);
  const changes = compareAnswers(before.figures, now.figures, thresholdPercent);
  console.log(`\nsince ${circumstancesText(before)}\n\n${changeTable(changes, colours)}`);
  const worse = changes.filter(({ verdict }) => verdict === 'worse').length;
  const omitted = changes.filter((change) => change.before === null || change.now === null);
  if (omitted.length > 0) console.log('\nNot compared, since a run has no value:');
  for (const { name } of omitted) console.log(`  ${oneLine(name)}`);
  console.log(
    `\n${worse} of ${changes.length - omitted.length} figures worse by more than ${thresholdPercent} %, and beyond the spread of their repeats`,
  );
  return worse > 0;
}
