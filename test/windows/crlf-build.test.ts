/**
 * The build on Windows, from files with the line ends of Windows.
 * @proof It installs the development packages and builds everything.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { runProgram } from '../support/project/installed-package.ts';
import { listTrackedFiles, repositoryRoot } from '../support/project/repository.ts';
import { succeeded } from '../support/windows/commands.ts';
import { runInWine, runNode, windowsSuite } from '../support/windows/wine.ts';

const root = fileURLToPath(repositoryRoot);

const { test, run } = windowsSuite('the build on Windows');

test('a clone with CRLF builds once, and passes its check', async (cwd) => {
  for (const path of must(listTrackedFiles(), 'a repository')) {
    const text = readFileSync(join(root, path), 'latin1');
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text.includes('\0') ? text : text.replaceAll('\n', '\r\n'), 'latin1');
  }
  await runProgram(cwd, 'npm', ['ci', '--os=win32', '--cpu=x64', '--ignore-scripts', '--prefer-offline']);
  await succeeded(runInWine('cmd.exe', ['/c', 'npm', 'run', 'build'], { cwd, timeoutMs: 600_000 }));
  assert.match(readFileSync(join(cwd, 'dist/src/cli/main.js'), 'utf8'), /^#!\/usr\/bin\/env node\n/);
  assert.is((await runNode(['src/build/build.js'], { cwd })).stderr, '', 'nothing is built again');
  await succeeded(runInWine('cmd.exe', ['/c', 'npm', 'start', '--', '--check'], { cwd }));
});

run();
