/** The scripts of `package.json` run in every shell, and a Node that is too old gets one clear line. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import '../../src/base/platform/build-if-stale.ts';
import { must } from '../../src/base/errors/assert.ts';
import { withDeadline } from '../support/deadline.ts';
import { readProjectFile, repositoryRoot } from '../support/project/repository.ts';

const RUNNER = 'src/build/run.js';
const inRoot = { cwd: repositoryRoot, encoding: 'utf8' } as const;

const test = suite('npm scripts');
const folder = mkdtempSync(join(tmpdir(), 'conclave-scripts-'));
const program = join(folder, 'program.js');
test.after(() => rmSync(folder, { recursive: true, force: true }));

test('each is a chain of programs with plain arguments, which cmd.exe reads as sh does', () => {
  const { scripts } = JSON.parse(must(readProjectFile('package.json'), 'it is there')) as {
    scripts: Record<string, string>;
  };
  const commands = Object.values(scripts).flatMap((script) => script.split(' && '));
  assert.equal(
    commands.filter((command) => !/^(node|oxfmt|oxlint)( [\w./=-]+)+$/.test(command)),
    [],
  );
});

test('a program gets its arguments, and gives its exit code', () => {
  writeFileSync(program, 'console.log(JSON.stringify(process.argv.slice(1))); process.exitCode = 3;');
  const { status, stdout } = spawnSync(process.execPath, [RUNNER, program, 'up', '--check'], inRoot);
  assert.equal([status, JSON.parse(stdout)], [3, [program, 'up', '--check']]);
});

test('a program gets the SIGTERM that has ended the shell between npm and it', async () => {
  const waiting =
    "process.on('SIGTERM', (name) => { console.log(name); process.exit(); }); setInterval(() => {}, 1e6);";
  writeFileSync(program, `${waiting} console.error('ready');`);
  const shell = spawn('sh', ['-c', '"$@"; exit', 'sh', process.execPath, RUNNER, program], inRoot);
  const printed = text(shell.stdout);
  await once(shell.stderr, 'data');
  shell.kill('SIGTERM');
  assert.is(await withDeadline('the end of the program', 60_000, printed), 'SIGTERM\n');
});

test('the command names the version that it needs if Node is too old', () => {
  const aged = ['--import', 'data:text/javascript,delete Map.prototype.getOrInsert'];
  const { status, stdout, stderr } = spawnSync(process.execPath, [...aged, 'dist/src/cli/main.js', 'up'], inRoot);
  const found = `${process.execPath} is Node ${process.versions.node}`;
  assert.equal([status, stdout, stderr], [1, '', `conclave: Conclave requires Node 26 or later, but ${found}.\n`]);
});

test('so do the build and each script, although such a Node cannot read TypeScript', () => {
  const aged = `data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '20.1.0' })`;
  for (const words of [['src/build/build.js'], [RUNNER, 'test/run.ts', '--help']]) {
    const { status, stderr } = spawnSync(process.execPath, ['--no-strip-types', '--import', aged, ...words], inRoot);
    assert.equal([status, stderr], [1, 'The build needs Node 26 or later, but this is Node 20.1.0.\n']);
  }
});

test('so does the library, before it starts a thread', () => {
  const program = "delete Map.prototype.getOrInsert; require('./dist/commonjs/index.cjs').startCluster();";
  const { stderr } = spawnSync(process.execPath, ['--input-type=commonjs', '--eval', program], inRoot);
  assert.match(stderr, `Conclave requires Node 26 or later, but ${process.execPath} is Node ${process.versions.node}.`);
});

test('so does an import of the library, before it loads a bundle', () => {
  const aged = 'data:text/javascript,delete Map.prototype.getOrInsert; delete ArrayBuffer.prototype.transfer';
  const { stderr } = spawnSync(process.execPath, ['--import', aged, 'dist/library/index.js'], inRoot);
  assert.match(stderr, `Conclave requires Node 26 or later, but ${process.execPath} is Node ${process.versions.node}.`);
});

test.run();
