/**
 * The recipe for the gate in CI: its buggy service fails, and its correct one passes.
 * @proof It drills a service in Python.
 */
import { execFile } from 'node:child_process';
import { copyFileSync, cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { mainFile } from '../support/cli/command.ts';
import { installWithPip } from '../support/project/downloads.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const test = suite('the recipe for a drill in CI');
const root = fileURLToPath(repositoryRoot);
const recipe = join(root, 'test/recipes/drill');
const gate = readFileSync(join(recipe, 'gate.sh'), 'utf8');
const KILL = 'service-killed-after-commit';

/** Runs a script in a copy of the recipe, in which `ledger.py` is this service. */
async function run(script: string, service = 'ledger.py'): Promise<{ exitCode: unknown; output: string }> {
  const packages = await installWithPip(...readFileSync(join(recipe, 'requirements.txt'), 'utf8').trim().split('\n'));
  const cwd = mkdtempSync(join(tmpdir(), 'conclave-recipe-'));
  cpSync(recipe, cwd, { recursive: true });
  copyFileSync(join(recipe, service), join(cwd, 'ledger.py'));
  // The launcher as its wheel has it, with this checkout as its runtime.
  cpSync(join(root, 'src/launchers/python/conclave'), join(cwd, 'conclave'), { recursive: true });
  symlinkSync(root, join(cwd, 'conclave/runtime_files'));
  const env = {
    ...process.env,
    PATH: [join(packages, 'bin'), process.env['PATH']].join(delimiter),
    PYTHONPATH: [packages, cwd].join(delimiter),
    PYTHONDONTWRITEBYTECODE: '1',
    PYTEST_ADDOPTS: '-p conclave.pytest_plugin --ignore=conclave',
    CONCLAVE_NODE: process.execPath,
  };
  const whole = `node=$1 main=$2; conclave() { "$node" "$main" "$@"; }\n${script}`;
  return new Promise((resolve) => {
    execFile('sh', ['-ec', whole, 'sh', process.execPath, mainFile], { cwd, env }, (error, stdout, stderr) => {
      rmSync(cwd, { recursive: true });
      resolve({ exitCode: error?.code ?? 0, output: stdout + stderr });
    });
  });
}

test('the gate fails the buggy service with the missing row, and passes the correct one', async () => {
  const [buggy, correct] = await Promise.all([run(gate, 'buggy_ledger.py'), run(gate)]);
  assert.equal([buggy.exitCode, correct.exitCode], [1, 0], buggy.output + correct.output);
  assert.match(buggy.output, new RegExp(`failed +${KILL}:ledger:ledger\n`));
  assert.match(buggy.output, /Extra items in the right set:\n.*'p0'/, buggy.output);
  assert.match(correct.output, new RegExp(`passed +${KILL}:ledger:ledger\n`));
});

test.run();
