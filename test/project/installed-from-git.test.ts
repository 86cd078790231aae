/**
 * The package after npm has installed it from a git URL: it is built there, and has the same files as a packed one.
 * @proof npm installs all tools of the build in a clone of its own.
 */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { runProgram } from '../support/installed-package.js';
import { listTrackedFiles, repositoryRoot } from '../support/repository.js';

/** npm installs the tools of the build in a clone of its own, and builds there. */
const INSTALL_TIMEOUT_MS = 800_000;

const test = suite('installed from git');
const folder = mkdtempSync(join(tmpdir(), 'conclave-git-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

/** Makes a repository of the present files, including uncommitted changes. */
async function makeRepository(path: string, files: readonly string[]): Promise<void> {
  const root = fileURLToPath(repositoryRoot);
  for (const file of files) if (existsSync(join(root, file))) cpSync(join(root, file), join(path, file));
  for (const words of [['init'], ['add', '.'], ['commit', '-m', 'Begin']]) {
    await runProgram(path, 'git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...words]);
  }
}

const tracked = listTrackedFiles();
if (tracked === undefined) console.log('skipped: an install from git: these files are in no repository of git');
else test('it contains the program, and its files are those of a packed one', () => installAndCompare(tracked));

async function installAndCompare(files: readonly string[]): Promise<void> {
  const [repository, user] = [join(folder, 'repository'), join(folder, 'user')];
  for (const path of [repository, user]) mkdirSync(path);
  await makeRepository(repository, files);
  writeFileSync(join(user, 'package.json'), '{ "private": true }');
  const install = ['install', '--prefer-offline', '--no-audit', '--no-fund', `git+${pathToFileURL(repository).href}`];
  await runProgram(user, 'npm', install, INSTALL_TIMEOUT_MS);

  const packed = await runProgram(fileURLToPath(repositoryRoot), 'npm', [
    'pack',
    '--ignore-scripts',
    '--dry-run',
    '--json',
  ]);
  const [{ files: inPackage }] = JSON.parse(packed.stdout) as [{ files: { path: string }[] }];
  const installed = join(user, 'node_modules/conclave');
  const found = readdirSync(installed, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = found.map(({ parentPath, name }) => join(parentPath, name).slice(installed.length + 1));
  assert.equal(paths.sort(), inPackage.map(({ path }) => path).sort());
  const { stdout } = await runProgram(user, process.execPath, ['node_modules/.bin/conclave', '--version']);
  assert.match(stdout, /^\d+\.\d+\.\d+\n$/);
}

test.run();
