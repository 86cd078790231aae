/**
 * The launchers for Python and Go mark their tests on a given cluster.
 * @proof Each runner is a process.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseCommandLine } from '../../src/cli/command-line.ts';
import { startGiven } from '../../src/cli/launch/cluster-pool.ts';
import type { RunRequest } from '../../src/cli/run/run-command.ts';
import { mainFile } from '../support/cli/command.ts';
import { installWithPip, lacks } from '../support/project/downloads.ts';
import { runProgram } from '../support/project/installed-package.ts';
import { inRepository, preparePython } from './programs.ts';

const test = suite('the marks of tests');

/** Resolves with the names of the tests that have begun and ended. `prepare` resolves with variables and a command. */
async function marksOf(language: string, prepare: (scratch: string) => Promise<string[]>): Promise<string[]> {
  const words = ['run', '--nodes=1', '--brokers=1', '--', 'tests'];
  const request = parseCommandLine(words, { stdout: () => undefined, columns: 80 }) as RunRequest;
  const screen = { write: () => true };
  const terminal = { stdout: screen, stderr: screen, environment: {}, interrupt: new AbortController().signal };
  const scratch = mkdtempSync(join(tmpdir(), 'conclave-marks-'));
  const given = await startGiven(request, terminal, null);
  try {
    const command = [`CONCLAVE_TEST_CLUSTER=${given.url}`, ...(await prepare(scratch))];
    await runProgram(inRepository(`test/launchers/${language}`), 'env', command);
    return given.tests.until(Infinity).flatMap(({ name, endedAt }) => (endedAt < Infinity ? name : []));
  } finally {
    await given.stop();
    rmSync(scratch, { recursive: true });
  }
}

test('pytest', async () => {
  if (lacks('python3', 'the marks of a launcher')) return;
  const names = await marksOf('python', async (scratch) => {
    await preparePython(scratch);
    const path = `PYTHONPATH=${scratch}:${await installWithPip('pytest==9.2.0')}`;
    return [path, 'python3', '-B', '-m', 'pytest', '-p', 'no:cacheprovider', '--rootdir=.', 'test_marks.py'];
  });
  const expected = ['test_emptied[tea]', String.raw`test_emptied[caf\xe9]`, 'test_kept'];
  assert.equal(
    names,
    expected.map((name) => `test_marks.py::${name}`),
  );
});

test('Go', async () => {
  if (lacks('go', 'the marks of a launcher')) return;
  const names = await marksOf('go', (scratch) => {
    writeFileSync(join(scratch, 'conclave'), `#!/bin/sh\nexec '${process.execPath}' '${mainFile}' "$@"\n`, {
      mode: 0o755,
    });
    return Promise.resolve([
      `PATH=${scratch}:${process.env['PATH'] ?? ''}`,
      'go',
      'test',
      '-count=1',
      '-run=TestMarks',
    ]);
  });
  assert.equal(names, ['TestMarks', 'TestMarks/below']);
});

test.run();
