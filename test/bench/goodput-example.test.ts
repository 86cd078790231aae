/** The script behind the benchmark's table of goodput counts the results, and names a wrong flag. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import '../../src/base/platform/build-if-stale.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const SCRIPT = fileURLToPath(new URL('bench/examples/goodput.mjs', repositoryRoot));

async function runScript(...flags: string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, [SCRIPT, ...flags], { timeout: 120_000 });
  return stdout;
}

const test = suite('the example of goodput');

test('refused calls are not counted, and the share is that of the capacity', async () => {
  const stdout = await runScript('--load', '10', '--max-pending-calls', '2', '--warm-up-ms', '0', '--run-ms', '1000');
  const [, share, results] = /^goodput (\S+): (\d+) of 5 possible results$/m.exec(stdout) ?? [];
  assert.ok(Number(results) <= 5, stdout);
  assert.is(share, (Number(results) / 5).toFixed(2));
});

test('a wrong flag is named with its value', async () => {
  const outcome = await runScript('--load', 'high').catch(String);
  assert.match(outcome, '--load must be a number of at least 0.1, but got "high".');
});

test.run();
