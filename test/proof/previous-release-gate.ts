/**
 * Runs the examples of the previous release's manual, and its recipes, in a copy of this checkout. A file that fails
 * for a break that the changelog lists runs again with that upgrade step.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { must } from '../../src/base/errors/assert.ts';
import { IN_FULL } from '../support/in-full.ts';
import { runProgram } from '../support/project/installed-package.ts';
import { listTrackedFiles, repositoryRoot } from '../support/project/repository.ts';
import { runSideBySide } from '../support/runner/side-by-side.ts';
import { makePackagesFolder, PACKAGES, runTestFiles, type TestReport } from '../support/runner/test-process.ts';
import { findTestFiles } from '../test-files.ts';
import type { Gate, GateOptions } from './gate.ts';
import { INTENDED_CHANGES } from './intended-changes.ts';

const PREVIOUS_RELEASE = 'd4c721a6';
/** The last two name pages of the manual, which a later release can add or move. */
const FROM_RELEASE = [
  'README.md',
  'src/docs/',
  'test/recipes/',
  'test/project/manual/pasted/page-notes.ts',
  'test/project/manual/pasted/commands.test.ts',
];
const TESTS = ['recipes/', 'project/readme.test.ts', 'project/typescript-pages.test.ts', 'project/manual/pasted/'];
const TIMEOUT_MS = 20 * 60_000;
const root = fileURLToPath(repositoryRoot);

/** By the path of the test file below `test`. */
type Reports = ReadonlyMap<string, TestReport>;

const isFromRelease = (path: string): boolean => FROM_RELEASE.some((start) => path.startsWith(start));

export const gate: Gate = async (options) => {
  process.env[IN_FULL] = String(options.size !== 'quick');
  const copy = mkdtempSync(join(tmpdir(), 'conclave-previous-'));
  try {
    await fillCopy(copy);
    const files = findTestFiles(pathToFileURL(join(copy, 'test/')))
      .filter(({ path }) => TESTS.some((start) => path.startsWith(start)))
      .filter(({ isProof }) => !isProof || options.size !== 'quick')
      .map(({ path }) => path);
    const unchanged = await runFiles(copy, files, options);
    // The quick proof leaves some files out, and cannot judge their entries.
    const isLeftOut = (file: string): boolean => options.size === 'quick' && !files.includes(file);
    const listed = [...new Set(INTENDED_CHANGES.map((change) => change.failing))].filter((file) => !isLeftOut(file));
    const failing = listed.filter((file) => (unchanged.get(file)?.failed ?? 0) > 0);
    const stale = [...listed.filter((file) => !failing.includes(file)), ...applyEdits(copy)];
    const edited = await runFiles(copy, failing, options);
    const regressions = [...new Map([...unchanged, ...edited])].filter(([, report]) => !hasPassed(report));
    for (const entry of stale) options.tell(`This entry of INTENDED_CHANGES is stale: ${entry}`);
    for (const [file, { problem = '', output }] of regressions) options.tell(`FAIL  ${file} ${problem}\n${output}`);
    const rerun = `${failing.length} files again with the listed edits: ${totalsOf(edited)}`;
    return [
      {
        gate: 'previous-release',
        goal: `the examples and recipes of ${PREVIOUS_RELEASE} pass, apart from the changelog's breaks`,
        reached: `${files.length} files unchanged: ${totalsOf(unchanged)}; ${rerun}; ${stale.length} stale entries`,
        anchor: '',
        passed: files.length > 0 && stale.length + regressions.length === 0,
      },
    ];
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
};

async function fillCopy(copy: string): Promise<void> {
  const tracked = must(listTrackedFiles(), 'the proof runs in a git checkout');
  // With `dist`, only what differs is built.
  for (const path of [...tracked.filter((each) => !isFromRelease(each)), 'dist'])
    cpSync(join(root, path), join(copy, path), { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
  const archive = join(copy, 'previous.tar');
  await runProgram(root, 'git', ['archive', `--output=${archive}`, PREVIOUS_RELEASE, ...FROM_RELEASE]);
  await runProgram(copy, 'tar', ['-xf', archive]);
  // A user who upgrades changes the version in a build file too.
  await runProgram(copy, process.execPath, ['src/build/package/named-versions.ts', '--write']);
}

async function runFiles(copy: string, files: readonly string[], { tell }: GateOptions): Promise<Reports> {
  await runProgram(copy, process.execPath, ['src/build/build.js']);
  // The tests take the recipes from the package, and that of an earlier run lacks the edits.
  process.env[PACKAGES] = makePackagesFolder();
  const reports = new Map<string, TestReport>();
  const run = async (file: string): Promise<void> => {
    const report = await runTestFiles([join(copy, 'test', file)], TIMEOUT_MS);
    reports.set(file, report);
    tell(`  ${file}: ${report.passed} passed, ${report.failed} failed, ${report.elapsedMs} ms`);
  };
  await runSideBySide(files.map((file) => () => run(file)));
  return reports;
}

/** Returns the edits whose old text is not in their file, or whose break is not in the changelog. */
function applyEdits(copy: string): string[] {
  const changelog = readFileSync(join(copy, 'CHANGELOG.md'), 'utf8');
  return INTENDED_CHANGES.flatMap(({ row, file, before, after }) => {
    const path = join(copy, file);
    const text = readFileSync(path, 'utf8');
    writeFileSync(path, text.replaceAll(before, after));
    return text.includes(before) && changelog.includes(row) ? [] : [`${file}: ${before}`];
  });
}

/** As in CI, a test that lacks a program is a failure. */
function hasPassed({ failed, skipped, output }: TestReport): boolean {
  return failed + skipped === 0 && !/\bskipped: /.test(output);
}

function totalsOf(reports: Reports): string {
  const sum = (field: 'passed' | 'failed'): number =>
    [...reports.values()].reduce((total, report) => total + report[field], 0);
  return `${sum('passed')} passed, ${sum('failed')} failed`;
}
