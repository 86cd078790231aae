/**
 * When npm builds the package: the scripts of `package.json` in a small repository, whose build only writes a line. An
 * install from git must build, and no second build may delay a user.
 * @proof npm installs a package many times.
 * @quick
 */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { runProgram } from '../support/project/installed-package.ts';
import { readProjectFile, repositoryRoot } from '../support/project/repository.ts';

const test = suite('builds by npm');
const quiet = ['--no-audit', '--no-fund', '--offline'];
/** Like the real build, it needs the development packages, and creates only missing output. */
const BUILD = `
import fs from 'node:fs';
fs.accessSync('node_modules/rolldown');
if (!fs.existsSync('dist')) {
  fs.mkdirSync('dist');
  fs.writeFileSync('dist/program', '');
  fs.appendFileSync('builds', 'built\\n');
}
`;
const LOCKED = {
  bundler: { name: 'rolldown', version: '1.0.0', dev: true },
  'node_modules/rolldown': { resolved: 'bundler', link: true },
};
let folder = '';
let clone = '';

test.before.each(async () => {
  folder = mkdtempSync(join(tmpdir(), 'conclave-builds-'));
  clone = join(folder, 'clone');
  mkdirSync(clone);
  const { scripts } = JSON.parse(must(readProjectFile('package.json'), 'it is there')) as { scripts: object };
  mkdirSync(join(folder, 'package'));
  writeFileSync(join(folder, 'package/package.json'), '{ "name": "needed", "version": "1.0.0" }');
  await runProgram(folder, 'tar', ['czf', 'needed.tgz', 'package']);
  const dependencies = { needed: `file:${join(folder, 'needed.tgz')}` };
  const needed = { 'node_modules/needed': { version: '1.0.0', resolved: dependencies.needed } };
  const devDependencies = { rolldown: 'file:bundler' };
  const manifest = {
    name: 'built',
    version: '1.0.0',
    type: 'module',
    files: ['dist', 'builds'],
    scripts,
    dependencies,
    devDependencies,
  };
  mkdirSync(join(clone, 'bundler'));
  writeFileSync(join(clone, 'bundler/package.json'), '{ "name": "rolldown", "version": "1.0.0" }');
  for (const path of ['prepare.ts', 'run.js', 'node-version.js'].map((name) => `src/build/${name}`))
    cpSync(new URL(path, repositoryRoot), join(clone, path));
  writeFileSync(join(clone, 'src/build/rebuild.ts'), BUILD);
  writeFileSync(join(clone, 'package.json'), JSON.stringify(manifest));
  writeFileSync(
    join(clone, 'package-lock.json'),
    JSON.stringify({ lockfileVersion: 3, packages: { '': { dependencies, devDependencies }, ...needed, ...LOCKED } }),
  );
  for (const words of [['init'], ['add', '.'], ['commit', '-m', 'Begin']]) {
    await runProgram(clone, 'git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...words]);
  }
});
test.after.each(() => rmSync(folder, { recursive: true, force: true }));

/** Counts the builds of an install in another folder. */
async function buildsAfterInstall(...words: string[]): Promise<string> {
  const user = join(folder, 'user');
  mkdirSync(user);
  writeFileSync(join(user, 'package.json'), '{ "private": true }');
  await runProgram(user, 'npm', ['install', ...quiet, ...words]);
  const installed = join(user, words.includes('--global') ? 'lib' : '', 'node_modules/built');
  assert.ok(existsSync(join(installed, 'dist/program')), 'the program is there');
  assert.not.throws(() => createRequire(realpathSync(join(installed, 'builds'))).resolve('needed/package.json'));
  return readFileSync(join(installed, 'builds'), 'utf8');
}

for (const words of [['--omit=dev'], ['--global', '--prefix=.']]) {
  test(`an install from git builds once ${words.join(' ')}`, async () => {
    assert.is(await buildsAfterInstall(`git+${pathToFileURL(clone).href}`, ...words), 'built\n');
  });
}

test('an install of a folder builds missing output', async () => {
  assert.is(await buildsAfterInstall(clone), 'built\n');
});

test('a package file is built once', async () => {
  await runProgram(clone, 'npm', ['pack', ...quiet]);
  assert.is(readFileSync(join(clone, 'builds'), 'utf8'), 'built\n');
});

test('an install in a clone builds nothing, since the scripts that need a build start it', async () => {
  for (const words of [['ci'], ['ci', '--omit=dev'], ['install']]) await runProgram(clone, 'npm', [...words, ...quiet]);
  assert.not(existsSync(join(clone, 'builds')));
});

test.run();
