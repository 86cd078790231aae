/**
 * Runs tests under V8's own coverage, threads included, and sums the executed TypeScript by folder. Code that only a
 * failing suite executed does not count.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { must } from '../../src/base/errors/assert.ts';
import { IN_FULL } from '../support/in-full.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const root = fileURLToPath(repositoryRoot);
const runner = join(root, 'test/run.ts');
const reporter = join(root, 'node_modules/c8/bin/c8.js');
/** c8 reads the files of all threads before it merges them. */
const REPORTER_HEAP = '--max-old-space-size=12000';

const CORE = 'src/consensus/raft';
const CORE_LIMITS = { lines: 100, branches: 98 };
const LIMITS = { lines: 90, branches: 0 };

/** These run in full beside the suite, since only the proof tests some faults of drills, commands and the release. */
const OF_THE_PROOF = [
  'drill/generated/generated.test',
  'drill/services/example.test',
  'drill/services/services.test',
  'clients/migrate-to-kafka.test',
  'simulation/command.test',
  'project/published.test',
];
/** The test of a release runs these files in its own copy of the checkout. */
const RELEASE_IN_COPY = /^file:.*\/checkout\/(?=src\/build\/package\/release\/)/;

interface Counts {
  total: number;
  covered: number;
}

export interface FolderCoverage {
  readonly folder: string;
  /** Percent. */
  readonly lines: number;
  readonly branches: number;
  readonly passed: boolean;
}

export interface CoverageReport {
  readonly testsPassed: boolean;
  /** The runner's lines about failed processes, and its totals. */
  readonly tests: string;
  readonly folders: readonly FolderCoverage[];
  readonly all: FolderCoverage;
}

/** `core`: runs only the suites of the core, and measures only its coverage. */
export function measureCoverage({ core }: { readonly core: boolean }): CoverageReport {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-coverage-'));
  try {
    const raw = join(folder, 'raw');
    const run = (words: readonly string[], variables = {}) =>
      spawnSync(process.execPath, [runner, ...words], {
        env: { ...process.env, ...variables, NODE_V8_COVERAGE: raw },
        encoding: 'utf8',
        cwd: root,
        maxBuffer: Infinity,
      });
    const runs = core ? [run(['test/consensus/raft/'])] : [run(['--all']), run(OF_THE_PROOF, { [IN_FULL]: 'true' })];
    const stdout = runs.map((each) => each.stdout).join('');
    // Loaded files are selected, not sources. If c8 selects after applying source maps, it counts every line of a
    // bundle as executed.
    keepOnly(raw, core ? [`${CORE}/`] : ['src/', 'actors/', 'dist/threads/', 'dist/commonjs/']);
    const options = ['--temp-directory', raw, '--reports-dir', folder, '--reporter', 'json-summary'];
    const { NODE_V8_COVERAGE: _, ...plain } = process.env;
    spawnSync(process.execPath, [REPORTER_HEAP, reporter, 'report', ...options], {
      cwd: root,
      env: plain,
      stdio: 'inherit',
    });
    const summary = readFileSync(join(folder, 'coverage-summary.json'), 'utf8');
    const tests = [...new Set(stdout.match(/^( *FAIL {2}.*|\d+ passed, \d+ failed)$/gm))].join('\n');
    const folders = sumBy(dirname, summary);
    if (!folders.some((each) => each.folder === CORE)) throw new Error(`nothing of ${CORE} was measured: ${tests}`);
    return {
      testsPassed: runs.every(({ status }) => status === 0),
      tests,
      folders,
      all: must(sumBy(() => 'all', summary)[0], 'there is a folder'),
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Each thread's file also has Node's modules and all source maps. For the whole suite, those fit into no heap. */
function keepOnly(raw: string, folders: readonly string[]): void {
  const prefixes = folders
    .map((folder) => new URL(folder, repositoryRoot))
    .flatMap((url) => [url.href, fileURLToPath(url)]);
  for (const path of readdirSync(raw).map((name) => join(raw, name))) {
    const result = readScripts(path)
      .map((script) => ({ ...script, url: script.url.replace(RELEASE_IN_COPY, repositoryRoot.href) }))
      .filter(({ url }) => prefixes.some((prefix) => url.startsWith(prefix)));
    writeFileSync(path, JSON.stringify({ result }));
  }
}

function readScripts(path: string): { url: string }[] {
  try {
    return (JSON.parse(readFileSync(path, 'utf8')) as { result: { url: string }[] }).result;
  } catch {
    return []; // Its process was killed while it wrote.
  }
}

type Summary = Readonly<Record<string, { readonly lines: Counts; readonly branches: Counts }>>;

function sumBy(folderOf: (file: string) => string, summary: string): FolderCoverage[] {
  const sums = new Map<string, { lines: Counts; branches: Counts }>();
  for (const [path, { lines, branches }] of Object.entries(JSON.parse(summary) as Summary)) {
    const file = relative(root, path);
    if (!/^(src|actors)\//.test(file)) continue;
    const folder = folderOf(file);
    const sum = sums.get(folder) ?? { lines: { total: 0, covered: 0 }, branches: { total: 0, covered: 0 } };
    sums.set(folder, { lines: added(sum.lines, lines), branches: added(sum.branches, branches) });
  }
  return [...sums].sort(([a], [b]) => (a < b ? -1 : 1)).map(([folder, sum]) => checked(folder, sum));
}

function added(a: Counts, b: Counts): Counts {
  return { total: a.total + b.total, covered: a.covered + b.covered };
}

function checked(folder: string, sum: { readonly lines: Counts; readonly branches: Counts }): FolderCoverage {
  const percent = ({ total, covered }: Counts): number => (total === 0 ? 100 : (100 * covered) / total);
  const lines = percent(sum.lines);
  const branches = percent(sum.branches);
  const limits = folder === CORE ? CORE_LIMITS : LIMITS;
  return { folder, lines, branches, passed: lines >= limits.lines && branches >= limits.branches };
}
