/** Renames a private part in a copy of a runner or of its launcher, and expects an error with the runner's version. */
import { cpSync, mkdtempDisposableSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { runProgram } from '../../../support/project/installed-package.ts';
import { inRepository } from '../../programs.ts';

export interface RunnerUnderTest {
  /** How the error names it. */
  readonly name: string;
  readonly launcher: 'vitest' | 'jest' | 'node-test';
  /** The folder whose `node_modules` is copied. */
  readonly home?: string;
  readonly command: readonly [string, ...string[]];
}

/** `files`: a pattern for the paths below `node_modules` in which `text` is renamed. */
export type Renaming = readonly [files: RegExp, text: string];

const IMPORTS = {
  vitest: "import { testCluster } from 'conclave/vitest'; import { describe, test } from 'vitest';",
  jest: "const { testCluster } = require('conclave/jest');",
  'node-test': "import { testCluster } from 'conclave/node-test'; import { describe, test } from 'node:test';",
};

const TESTS = `
testCluster({ brokers: 0 });
describe('group', () => {
  test('first', () => {});
  test.skip('skipped', () => {});
  test('second', () => {});
});
test('last', () => {});
`;

/** The tests must pass without a change, and fail with each one. */
export async function checkRenamings(runner: RunnerUnderTest, renamings: readonly Renaming[]): Promise<void> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'conclave-changed-'));
  const scratch = temporary.path;
  const folder = join(scratch, 'project');
  const [program, ...words] = runner.command;
  const run = (): Promise<string> => runProgram(folder, program, words).then(() => 'The tests passed.', String);

  // The copy of Conclave finds its dependencies here.
  symlinkSync(inRepository('node_modules'), join(scratch, 'node_modules'));
  writeProject(folder, runner);
  assert.is(await run(), 'The tests passed.');
  const unnoticed: string[] = [];
  for (const renaming of renamings) {
    const undo = rename(join(folder, 'node_modules'), renaming);
    const output = await run().finally(undo);
    if (!output.includes(`Conclave cannot isolate tests in ${runner.name}`))
      unnoticed.push(`${renaming[1]}: ${output}`);
  }
  assert.equal(unnoticed, []);
}

function writeProject(folder: string, { launcher, home }: RunnerUnderTest): void {
  if (home !== undefined) cpSync(join(home, 'node_modules'), join(folder, 'node_modules'), { recursive: true });
  for (const path of ['package.json', 'dist/library', 'dist/commonjs', 'dist/threads'])
    cpSync(inRepository(path), join(folder, 'node_modules/conclave', path), { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{}');
  writeFileSync(join(folder, launcher === 'jest' ? 'a.test.js' : 'a.test.mjs'), IMPORTS[launcher] + TESTS);
}

/** Returns a function that restores the files. */
function rename(modules: string, [files, text]: Renaming): () => void {
  const originals = readdirSync(modules, { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.[cm]?js$/.test(path) && files.test(path))
    .map((path) => [join(modules, path), readFileSync(join(modules, path), 'utf8')] as const)
    .filter(([, code]) => code.includes(text));
  assert.ok(originals.length > 0, `no file has ${text}`);
  // Not in the names of modules.
  const identifier = new RegExp(`(?<![\\w/-])${text}\\b`, 'g');
  for (const [path, code] of originals) writeFileSync(path, code.replaceAll(identifier, `${text}2`));
  return () => originals.forEach(([path, code]) => writeFileSync(path, code));
}
