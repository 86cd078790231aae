/**
 * Test files in a process of their own, under a watchdog. The verdict is read from uvu's totals and the exit code,
 * never from the exit code alone: uvu exits 0 when a `before` hook throws.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface TestReport {
  passed: number;
  failed: number;
  skipped: number;
  elapsedMs: number;
  /** Of the process, its threads and its child processes. A killed process lacks that of its last file. */
  cpuMs: number;
  /** In the order of the files. The process's exit comes last. */
  cpuMsOfFiles: number[];
  output: string;
  /** The reason why the process failed as a whole, if no single test shows it. */
  problem?: string;
}

/** Enough to see which tests failed, and why: a log that is cut in the middle still shows its end. */
export function summarizeFailure(report: TestReport): string {
  const tests = report.output.split(/^(?= {3}FAIL )/m).slice(1);
  const openings = tests.map((test) => test.trimEnd().split('\n', 8).join('\n'));
  return [report.problem ?? [], ...openings].flat().join('\n');
}

type Totals = Pick<TestReport, 'passed' | 'failed' | 'skipped' | 'cpuMs' | 'cpuMsOfFiles'>;

interface Ending {
  exitCode: number | null;
  signal: NodeJS.Signals | null;
  timedOut: boolean;
}

/** The variable that keeps what `NODE_EXTRA_CA_CERTS` was. */
export const CERTIFICATES = 'CONCLAVE_TEST_CERTIFICATES';

/** The variable that names the folder in which the test files of one run share their packages. */
export const PACKAGES = 'CONCLAVE_TEST_PACKAGES';

/** The variable that passes the runner's `--name` to the test processes. */
export const NAME_FILTER = 'CONCLAVE_TEST_NAME';

/** The folder is removed when this process ends. */
export function makePackagesFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-packages-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

const launcher = fileURLToPath(new URL('./launch.ts', import.meta.url));
const liveGroups = new Set<number>();

/** Ends every running test process, with all processes that it started. */
export function killTestProcesses(): void {
  for (const group of liveGroups) killGroup(group);
}

/** `watchdog` ends the process. `onOutput` gets each piece of its output at once. */
export async function runTestFiles(
  files: readonly string[],
  timeoutMs: number,
  watchdog = AbortSignal.timeout(timeoutMs),
  onOutput?: (text: string) => void,
): Promise<TestReport> {
  const startedAt = performance.now();
  const { output, ending } = await execute(files, watchdog, onOutput);
  const totals = readTotals(output);
  const problem = findProblem(totals, ending, timeoutMs, output.match(/^ {2}Total: /gm)?.length === files.length);
  const report = { ...totals, output: inTypeScript(output), elapsedMs: Math.round(performance.now() - startedAt) };
  if (problem === undefined) return report;
  return { ...report, failed: Math.max(totals.failed, 1), problem };
}

/** Replaces each position in a bundle, as stack traces have them, with that in its source. */
export function inTypeScript(output: string): string {
  const positions = /(?:file:\/\/)?(\/[^\s():]+\.[cm]?js):(\d+):(\d+)/g;
  return output.replace(positions, (position, path: string, line: string, column: string) => {
    if (!existsSync(`${path}.map`)) return position;
    const map = new SourceMap(JSON.parse(readFileSync(`${path}.map`, 'utf8')) as SourceMapPayload);
    const entry = map.findEntry(Number(line) - 1, Number(column) - 1);
    if (!('originalSource' in entry)) return position;
    return `${resolve(path, '..', entry.originalSource)}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
  });
}

function execute(
  files: readonly string[],
  watchdog: AbortSignal,
  onOutput?: (text: string) => void,
): Promise<{ output: string; ending: Ending }> {
  process.env[PACKAGES] ??= makePackagesFolder();
  // Node reads additional certificates at each start, which takes it three times as long. `runProgram` returns them.
  const { FORCE_COLOR: _, NODE_EXTRA_CA_CERTS: certificates, ...environment } = process.env;
  if (certificates !== undefined) environment[CERTIFICATES] = certificates;
  return new Promise((settle, reject) => {
    // The process has its own group, so that everything it starts ends with it.
    const child = spawn(process.execPath, [launcher, ...files], {
      detached: true,
      env: environment,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    child.on('error', reject);
    const group = child.pid;
    if (group === undefined) return;
    liveGroups.add(group);

    const chunks: Buffer[] = [];
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk: Buffer) => {
        chunks.push(chunk);
        onOutput?.(String(chunk));
      });
    watchdog.onabort = () => child.kill('SIGKILL');
    child.on('exit', () => {
      killGroup(group); // a leftover process would keep the pipes open for ever
      liveGroups.delete(group);
    });
    child.on('close', (exitCode, signal) => {
      settle({ output: Buffer.concat(chunks).toString(), ending: { exitCode, signal, timedOut: watchdog.aborted } });
    });
  });
}

function killGroup(group: number): void {
  try {
    process.kill(-group, 'SIGKILL');
  } catch {
    // the group has ended already
  }
}

/** Sums uvu's closing lines of each file. */
function readTotals(output: string): Totals {
  const numbers = (label: string): number[] =>
    [...output.matchAll(new RegExp(`^  ${label}: +(\\d+)$`, 'gm'))].map((line) => Number(line[1]));
  const sum = (label: string): number => numbers(label).reduce((total, number) => total + number, 0);
  const passed = sum('Passed');
  return {
    passed,
    failed: sum('Total') - passed,
    skipped: sum('Skipped'),
    cpuMs: sum('CPU ms'),
    cpuMsOfFiles: numbers('CPU ms'),
  };
}

/**
 * The `details` of a `ClusterError`, for example, are not a text. uvu swallows its own error about that, with all later
 * tests.
 */
const SILENT_FAILURE = 'uvu stopped without a word: at a hook that threw, or an error that it cannot print';

function findProblem(totals: Totals, ending: Ending, timeoutMs: number, finished: boolean): string | undefined {
  if (ending.timedOut) {
    const state = finished ? 'its tests are done, but a thread, port or timer is left' : 'a test does not settle';
    return `killed after ${timeoutMs / 1000} s: ${state}`;
  }
  if (ending.signal !== null) return `ended by ${ending.signal}`;
  if (!finished) return `it ended before its last test, with exit code ${ending.exitCode ?? 'none'}`;
  if (totals.failed > 0) return ending.exitCode === 0 ? SILENT_FAILURE : undefined;
  return ending.exitCode === 0 ? undefined : `exit code ${ending.exitCode ?? 'none'}`;
}
