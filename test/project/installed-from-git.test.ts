/**
 * The package after npm or pip has installed it from a git URL, and built it on the way.
 * @proof Each install fetches all tools of the build into a clone of its own.
 */
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { buildTypes, listFiles, runProgram } from '../support/project/installed-package.ts';
import { listTrackedFiles, repositoryRoot } from '../support/project/repository.ts';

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

const repository = join(folder, 'repository');
const url = `git+${pathToFileURL(repository).href}`;
const npmInstall = ['install', '--prefer-offline', '--no-audit', '--no-fund'];

async function assertIsWhole(installed: string, command: string): Promise<void> {
  await buildTypes();
  const packing = ['pack', '--ignore-scripts', '--dry-run', '--json'];
  const packed = await runProgram(fileURLToPath(repositoryRoot), 'npm', packing);
  const [{ files }] = JSON.parse(packed.stdout) as [{ files: { path: string }[] }];
  const found = listFiles(installed).filter((path) => !path.startsWith('node_modules/'));
  assert.equal(found, files.map(({ path }) => path).sort());
  await runProgram(folder, command, ['up', '--check']);
}

function addTests(files: readonly string[]): void {
  test.before(() => makeRepository(repository, files));

  test('npm installs the files of a packed one into a project', async () => {
    const user = join(folder, 'user');
    mkdirSync(user);
    writeFileSync(join(user, 'package.json'), '{ "private": true }');
    await runProgram(user, 'npm', [...npmInstall, url], INSTALL_TIMEOUT_MS);
    await assertIsWhole(join(user, 'node_modules/conclave'), join(user, 'node_modules/.bin/conclave'));
  });

  test('npm installs them globally', async () => {
    const prefix = join(folder, 'global');
    await runProgram(folder, 'npm', [...npmInstall, '--global', `--prefix=${prefix}`, url], INSTALL_TIMEOUT_MS);
    await assertIsWhole(join(prefix, 'lib/node_modules/conclave'), join(prefix, 'bin/conclave'));
  });

  test('pip installs the command', async () => {
    await runProgram(folder, 'python3', ['-m', 'venv', 'venv']);
    const source = `${url}#subdirectory=src/launchers/python`;
    await runProgram(folder, 'venv/bin/pip', ['install', '--no-index', source], INSTALL_TIMEOUT_MS);
    await runProgram(folder, 'venv/bin/conclave', ['up', '--check']);
  });
}

const tracked = listTrackedFiles();
if (tracked === undefined) console.log('skipped: an install from git: these files are in no repository of git');
else addTests(tracked);

test.run();
