/** Lints the project's Python, Go and Java with their usual tools, and checks the types of the launchers. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findProgram } from '../../bench/peers/availability.ts';
import { installWithPip } from '../support/project/downloads.ts';
import { runProgram } from '../support/project/installed-package.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const root = fileURLToPath(repositoryRoot);
const scratch = mkdtempSync(join(tmpdir(), 'conclave-lint-'));
const run = (folder: string, program: string, ...words: string[]): ReturnType<typeof runProgram> =>
  runProgram(join(root, folder), program, words);

const linters: Readonly<Record<string, () => Promise<unknown>>> = {
  async python3() {
    const tools = await installWithPip('ruff==0.17.9', 'mypy==2.5.0', 'pytest==9.2.0');
    const ruff = ['--no-cache', '--config', 'src/launchers/python/pyproject.toml'];
    await run('.', join(tools, 'bin/ruff'), 'check', ...ruff, 'src', 'test');
    await run('.', join(tools, 'bin/ruff'), 'format', '--diff', ...ruff, '--exclude=*.md,api.py', 'src', 'test');
    const mypy = ['python3', '-m', 'mypy', `--cache-dir=${scratch}`, '.'];
    await run('src/launchers/python', 'env', `PYTHONPATH=${tools}`, ...mypy);
  },
  async go() {
    const { stdout } = await run('.', 'gofmt', '-d', 'src', 'test', 'bench');
    if (stdout !== '') throw new Error(stdout);
    for (const module of ['src/launchers/go', 'test/launchers/go', 'test/launchers/runners/go', 'bench/peers/go'])
      await run(module, 'go', 'vet', '.');
  },
  mvn() {
    const flags = ['--batch-mode', '--quiet', '-Dmaven.compiler.failOnWarning', `-Doutput=${scratch}`];
    return run('src/launchers/jvm', 'mvn', ...flags, 'compile', 'checkstyle:check');
  },
};

for (const [program, lint] of Object.entries(linters)) {
  try {
    // CI must check every language. Elsewhere, work on the TypeScript needs none of the others.
    if (findProgram(program) !== null || process.env['CI'] === 'true') await lint();
    else console.log(`skipped: a linter: there is no ${program} on PATH`);
  } catch (error) {
    console.error((error as Error).message);
    process.exitCode = 1;
  }
}
rmSync(scratch, { recursive: true });
