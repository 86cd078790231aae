/**
 * The columns of pytest, JUnit and Go.
 * @long The wheel and the jar are packed, and Maven and Go compile.
 */
import { cpSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { mainFile } from '../../support/cli/command.ts';
import { installWithPip, lacks } from '../../support/project/downloads.ts';
import { packed, runProgram } from '../../support/project/installed-package.ts';
import { inRepository } from '../programs.ts';
import { checkColumn } from './column.ts';

const test = suite('the table of scenarios in other languages');

const sourceOf = (runner: string): string => inRepository(`test/launchers/runners/${runner}`);

test('pytest', async () => {
  if (lacks('python3', 'a column of the table')) return;
  const plugins = ['pytest-timeout==2.4.0', 'pytest-rerunfailures==16.7'];
  const packages = await installWithPip('confluent-kafka==2.17.0', 'pytest==9.2.0', ...plugins);
  await checkColumn('pytest', async (run, scratch) => {
    cpSync(sourceOf('pytest'), scratch, { recursive: true });
    await runProgram(scratch, 'python3', ['-m', 'zipfile', '--extract', await packed('wheel'), 'wheel']);
    await run(scratch, [`PYTHONPATH=wheel:${packages}`, 'python3', '-m', 'pytest', '--tb=short', 'test_scenarios.py']);
  });
});

test('JUnit', async () => {
  if (lacks('mvn', 'a column of the table')) return;
  await checkColumn('junit', async (run, scratch) => {
    cpSync(sourceOf('junit'), scratch, { recursive: true });
    const variables = [`XDG_CACHE_HOME=${scratch}/cache`, 'JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'];
    const flags = ['--batch-mode', '-DtrimStackTrace', `-Djar=${await packed('jar')}`];
    await run(scratch, [...variables, 'mvn', ...flags, 'test']);
  });
});

test('Go, where a failed parallel test gets a report that names the other test', async () => {
  if (lacks('go', 'a column of the table')) return;
  const output = await checkColumn('go', async (run, scratch) => {
    symlinkSync(mainFile, join(scratch, 'conclave'));
    const path = `PATH=${scratch}${delimiter}${process.env['PATH'] ?? ''}`;
    await run(sourceOf('go'), [path, 'go', 'test', '-count=1', '-parallel=2', '-vet=off']);
  });
  assert.match(output, /for the report\n.*Conclave[^]*ran beside TestConcurrent\/group\/faster/);
});

test.run();
