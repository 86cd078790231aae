/**
 * The test runner. uvu alone would run all files in one process, without time-outs. Here the short files of a folder in
 * `test` share a few processes, and so do its long ones: it takes long to load the code and to start threads.
 * `options.ts` has its command line. A path that matches no file is a failure.
 * A test that lacks a program prints a line that begins with `skipped:`. The run ends with these lines, and each is a
 * failure where the variable `CI` is set.
 * The last line is always `N passed, N failed`. The exit code is 1 when a test failed or none ran.
 * The opening comment of a file says what it needs, with the reason. `@long` means more time than `npm test` has, and
 * `@proof` more than CI has: such a file runs only by its whole name, and in `npm run proof`. `@first` means
 * minutes, so the file starts before the others. Those two, and a file with `@alone`, get a process of their own.
 */
import { basename, join } from 'node:path';
import { readOptions, toArguments } from './options.ts';
import { runSideBySide } from './support/runner/side-by-side.ts';
import { killTestProcesses, NAME_FILTER, runTestFiles, summarizeFailure } from './support/runner/test-process.ts';
import type { TestReport } from './support/runner/test-process.ts';
import { findTestFiles, groupByProcess, needBundles, type TestFile } from './test-files.ts';
import { watchAndRun } from './watch.ts';
import { watchSilence } from './support/runner/silence.ts';

/** Ends a process that hangs. On an idle machine, each should take less than a fifth of this. */
const timeoutMs = 900_000;
/** After this time without output, the runner says which test it waits for. */
const SILENCE_MS = { short: 20_000, long: 120_000 };
const COSTLIEST = 20;
const isCi = !['', '0', 'false'].includes(process.env['CI'] ?? '');

const startedAt = performance.now();
const options = readOptions();
const { filters } = options;

const reports = new Map<string, TestReport>();
const cpuMsOfFiles = new Map<string, number>();

const placeOf = ({ path }: TestFile): string => join(import.meta.dirname, path);
const hasBailed = (): boolean => options.bail && [...reports.values()].some(({ failed }) => failed > 0);

async function runGroup(path: string, members: readonly TestFile[]): Promise<void> {
  if (hasBailed()) return;
  const silence = watchSilence(
    SILENCE_MS[members.some(({ isLong, isProof }) => isLong || isProof) ? 'long' : 'short'],
    (line) => console.log(`wait  test/${path}  ${line}`),
  );
  const report = await runTestFiles(members.map(placeOf), timeoutMs, undefined, silence.onOutput);
  silence.stop();
  // The processes that a bail has ended have no verdict.
  if (hasBailed()) return;
  reports.set(path, report);
  for (const [place, file] of members.entries()) cpuMsOfFiles.set(file.path, report.cpuMsOfFiles[place] ?? 0);
  const summary = `test/${path}  ${report.passed} passed, ${report.elapsedMs} ms, CPU ${report.cpuMs} ms`;
  const problem = report.problem === undefined ? '' : `: ${report.problem}`;
  if (report.failed === 0) console.log(`ok    ${summary}${options.verbose ? `\n${report.output.trimEnd()}` : ''}`);
  else console.log(`FAIL  ${summary}, ${report.failed} failed${problem}\n${report.output.trimEnd()}`);
  if (hasBailed()) killTestProcesses();
}

/** The reasons may follow uvu's dots on the same line. */
function listSkipped(path: string, { output, skipped }: TestReport): string[] {
  return (
    output.match(/\bskipped: .*/g) ?? (skipped > 0 ? [`skipped: ${skipped} of test/${path}, without a reason`] : [])
  );
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.once(signal, () => {
    killTestProcesses();
    process.exit(130);
  });
}

if (options.watch) await watchAndRun(toArguments(options));
if (options.name !== undefined) process.env[NAME_FILTER] = options.name;

const allFiles = findTestFiles();
const matches = ({ path, isProof }: TestFile, filter: string): boolean =>
  `test/${path}`.includes(filter) && (!isProof || filter.includes(basename(path, '.test.ts')));
const isUsual = ({ isLong, isProof }: TestFile): boolean => !isProof && (options.all || !isLong);
const files = allFiles.filter((file) =>
  filters.length === 0 ? isUsual(file) : filters.some((filter) => matches(file, filter)),
);
// Each process would otherwise check the bundles itself, and hide the build's output.
if (needBundles(files.map(placeOf))) await import('../src/base/platform/build-if-stale.ts');
// The slowest files and the largest groups begin first, so that the small ones keep all cores busy until the end.
const weightOf = ({ startsFirst, isLong }: TestFile): number => (startsFirst ? files.length : isLong ? 5 : 1);
const sizeOf = ([, members]: [string, TestFile[]]): number => members.reduce((sum, file) => sum + weightOf(file), 0);
const queue = [...groupByProcess(files)].sort((one, other) => sizeOf(other) - sizeOf(one));
await runSideBySide(queue.map((group) => () => runGroup(...group)));

for (const [path, report] of reports) {
  if (report.failed > 0) console.log(`\nFAIL  test/${path}\n${summarizeFailure(report)}`);
}
if (options.all) {
  console.log(`\nThe ${COSTLIEST} costliest files, in seconds of CPU time:`);
  for (const [path, cpuMs] of [...cpuMsOfFiles].sort(([, one], [, other]) => other - one).slice(0, COSTLIEST))
    console.log(`${(cpuMs / 1000).toFixed(0).padStart(5)}  test/${path}`);
}
if (reports.size < queue.length) console.log(`left out: ${queue.length - reports.size} processes, because of --bail`);
const unmatched = filters.filter((filter) => !files.some((file) => matches(file, filter)));
for (const filter of unmatched) console.log(`FAIL  no test file matches ${filter}`);
const longFiles = allFiles.filter(({ isLong }) => isLong).length;
if (filters.length === 0 && !options.all)
  console.log(`left out: ${longFiles} long files, which npm test -- --all runs`);
if (filters.length === 0)
  console.log(`left out: ${allFiles.filter(({ isProof }) => isProof).length} files, which npm run proof runs`);
const skipped = new Set([...reports].flatMap(([path, report]) => listSkipped(path, report)));
for (const line of skipped) console.log(isCi ? `FAIL  nothing may be left out in CI, but it ${line}` : line);
const sum = (field: 'passed' | 'failed' | 'skipped' | 'cpuMs'): number =>
  [...reports.values()].reduce((total, report) => total + report[field], 0);
const isNameUnmatched = options.name !== undefined && sum('passed') + sum('failed') === 0;
if (isNameUnmatched) console.log(`FAIL  no test name contains "${options.name}"`);
const failed = sum('failed') + (isCi ? skipped.size : 0) + unmatched.length + Number(isNameUnmatched);
const elapsedSeconds = ((performance.now() - startedAt) / 1000).toFixed(1);
const cpuSeconds = (sum('cpuMs') / 1000).toFixed(1);
console.log(`\nNode ${process.version}, files: ${files.length}, seconds: ${elapsedSeconds}, of CPU: ${cpuSeconds}`);
console.log(`${sum('passed')} passed, ${failed} failed`);
process.exitCode = failed > 0 || sum('passed') + sum('skipped') === 0 ? 1 : 0;
