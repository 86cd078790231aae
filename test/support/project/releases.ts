/** Builds a release from the git history, with its own dependencies. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runProgram } from './installed-package.ts';
import { repositoryRoot } from './repository.ts';

/** Resolves with its folder, which is removed when the process exits. */
export async function buildRelease(commit: string): Promise<string> {
  const root = fileURLToPath(repositoryRoot);
  const folder = mkdtempSync(join(tmpdir(), `conclave-${commit}-`));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  await runProgram(root, 'git', ['archive', `--output=${join(folder, 'release.tar')}`, commit]);
  await runProgram(folder, 'tar', ['-xf', 'release.tar']);
  await runProgram(folder, 'npm', ['ci', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund']);
  // Up to 3.0.0, this flag compiles the tests into `dist/test`.
  await runProgram(folder, process.execPath, ['src/build/build.js', '--tests']);
  return folder;
}
