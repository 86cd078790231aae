/**
 * Where the command cannot do what was asked, it names a next step that works.
 * @long Each step is a process of its own.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { inRepository } from '../launchers/programs.ts';
import { mainFile, runCommand } from '../support/cli/command.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { runProgram } from '../support/project/installed-package.ts';

const test = suite('next steps');
const BANK = inRepository('test/support/machines/bank-machine.ts');

test('bench prints a load for a definition, and that load runs', () =>
  withDataDir(async (folder) => {
    const bench = (...words: string[]) => runProgram(folder, process.execPath, [mainFile, 'bench', ...words]);
    const sampleFor = async (...words: string[]): Promise<string> => {
      const refusal = await bench(...words).then(() => 'it has run', String);
      return must(/^import [^]*/m.exec(refusal)?.[0], refusal);
    };
    const sample = await sampleFor(BANK);
    assert.is(await sampleFor('--state-machine', BANK), sample);
    writeFileSync(join(folder, 'load.mjs'), sample);
    const { stdout } = await bench('./load.mjs', '--nodes=1', '--warm-up-ms=50', '--run-ms=200', '--repeats=1');
    assert.match(stdout, /^load +1 /m);
  }));

test('simulate and bench say where --state-machine belongs', async () => {
  for (const words of [['simulate'], ['bench', 'ops']]) {
    const { exitCode, stderr } = await runCommand([...words, '--state-machine=absent.js']);
    assert.is(exitCode, 2);
    assert.match(stderr, '--state-machine belongs to conclave up');
  }
});

test('a module outside any project gets the command that installs Conclave', () =>
  withDataDir(async (folder) => {
    const file = join(folder, 'machine.mjs');
    writeFileSync(file, "import 'conclave/state-machine';");
    for (const words of [['up', '--state-machine'], ['bench']])
      assert.match((await runCommand([...words, file])).stderr, `npm install "${inRepository('.').slice(0, -1)}"`);
  }));

test.run();
