/**
 * `conclave bench`: flags and exit codes are the benchmark's own, and an installation without the benchmark says so.
 * @proof It runs a part of the benchmark.
 * @quick
 */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { CommandError } from '../../src/cli/errors.ts';
import { runProgram } from '../../src/cli/programs.ts';
import { runCommand } from '../support/cli/command.ts';

const test = suite('conclave bench');

let folder = '';
test.before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'conclave-cli-'));
});
test.after(() => rm(folder, { recursive: true, force: true }));

test('--help is the help of the benchmark, with its exit codes', async () => {
  const { exitCode, stdout } = await runCommand(['bench', '--help']);
  assert.is(exitCode, 0);
  for (const word of ['--quick', '--only', '--json', '--compare', '--threshold', '--charts', 'Exit codes:']) {
    assert.ok(stdout.includes(word), word);
  }
});

test('a wrong flag is one line on stderr and exit 2, before anything is measured', async () => {
  const { exitCode, stdout, stderr } = await runCommand(['bench', '--only', 'clients,latency']);
  assert.is(exitCode, 2);
  assert.match(stderr, /^bench: .*'latency' is not a question; choose from start, .*\n$/);
  assert.is(stdout, '');
});

test('an invalid file to compare with is refused before anything is measured', async () => {
  const { exitCode, stderr } = await runCommand(['bench', '--compare', 'package.json']);
  assert.is(exitCode, 2);
  assert.match(stderr, /^bench: package\.json is not a file written by --json\.\n$/);
});

test('a run prints its figures, the changes, and last the goals, and writes all of it to a file', async () => {
  const before = join(folder, 'before.json');
  const now = join(folder, 'now.json');
  const names = ['nine bare threads up', 'three nodes ready'];
  const figures = names.map((name) => ({ question: 'start', name, value: 0.001, unit: 'ms', note: '' }));
  await writeFile(before, JSON.stringify({ startedAt: 'once', machine: {}, configuration: {}, figures }));
  const words = ['bench', '--quick', '--only', 'start', '--compare', before, '--json', now];
  const { exitCode, stdout, stderr } = await runCommand(words);
  assert.is(stderr, '');
  assert.is(exitCode, 1, 'threads were never started in a microsecond');
  assert.match(stdout, /start +three nodes ready +0\.001 ms .* worse\n/);
  assert.not.match(stdout, /start +nine bare threads up .* worse\n/);
  assert.match(
    stdout,
    /\nWORK +REACHED +GOAL\nthree nodes ready, in times of nine bare threads .* x +<= [\d.]+ x .*\n/,
  );
  assert.match(stdout, /\n\n[01] of 1 goals reached\n$/);
  const run = JSON.parse(await readFile(now, 'utf8')) as {
    machine: object;
    figures: { question: string; name: string }[];
  };
  assert.ok('cpu' in run.machine);
  assert.equal([...new Set(run.figures.map(({ question }) => question))], ['start']);
});

test('a mistyped load is refused with the forms that work', async () => {
  const { exitCode, stderr } = await runCommand(['bench', 'opps']);
  assert.is(exitCode, 2);
  assert.match(stderr, 'Unknown load "opps". Use ops, or the path of a module');
});

test('a flag without effect is refused', async () => {
  const { exitCode, stderr } = await runCommand(['bench', '--quick', '--only', 'start', '--charts', folder]);
  assert.match(stderr, /^bench: --charts has no effect on these questions.*\n$/);
  assert.is(exitCode, 2);
  assert.is((await runCommand(['bench', 'ops', '--threshold', '5'])).exitCode, 2);
});

test('a module is measured, saved and drawn', async () => {
  const json = join(folder, 'counter.json');
  const flags = ['--nodes', '1', '--warm-up-ms', '0', '--run-ms', '50', '--json', json, '--charts', folder];
  const { exitCode, stdout } = await runCommand(['bench', './bench/examples/counter.mjs', ...flags]);
  assert.is(exitCode, 0);
  assert.match(stdout, /\ncounter +1 +256 +memory +[\d,]+ /);
  assert.match(await readFile(json, 'utf8'), '"operationsPerSecond"');
  assert.match(await readFile(join(folder, 'throughput.svg'), 'utf8'), 'counter, 1 node, 256 clients, memory');
});

test('without the program the command names what is missing', async () => {
  const { signal } = new AbortController();
  const error = await runProgram('/nowhere/run.js', [], signal).catch((thrown: unknown) => thrown);
  assert.instance(error, CommandError);
  assert.match((error as CommandError).message, /is incomplete: \/nowhere\/run\.js is missing/);
});

test.run();
