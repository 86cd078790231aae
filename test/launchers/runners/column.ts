/** Runs the scenarios in one runner, and compares its journal with the table. */
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { runProgram } from '../../support/project/installed-package.ts';
import { ALIVE, TABLE, type Runner, type Scenario } from './table.ts';

/** Runs a program in a folder, with the journal. Tests fail on purpose, so its exit code does not count. */
export type Run = (folder: string, command: readonly string[]) => Promise<void>;

/** `runScenarios` gets an empty folder, and calls `run` as often as it needs to. Resolves with the output. */
export async function checkColumn(
  runner: Runner,
  runScenarios: (run: Run, scratch: string) => Promise<void>,
): Promise<string> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'conclave-runner-'));
  const scratch = temporary.path;
  const journal = join(scratch, 'journal.txt');
  let output = '';
  const run: Run = async (folder, command) => {
    const ended = runProgram(folder, 'env', [`SCENARIO_JOURNAL=${journal}`, 'NO_COLOR=1', ...command]);
    output += await ended.then(({ stdout, stderr }) => stdout + stderr, String);
  };

  writeFileSync(journal, '');
  await runScenarios(run, scratch);
  const lines = readFileSync(journal, 'utf8').match(/.+/g) ?? [];
  const faults = Object.entries(TABLE).flatMap(([name, scenario]) => {
    const looks = lines.map((line) => line.split('\t')).filter(([of]) => of === name);
    return findFaults(scenario, runner, looks, output).map((fault) => `${name}: ${fault}`);
  });
  assert.ok(faults.length === 0, `${output}\n${runner} departs from the table:\n${faults.join('\n')}`);
  return output;
}

function findFaults({ sees, absent, refused }: Scenario, runner: Runner, looks: string[][], output: string): string[] {
  if (absent?.includes(runner) === true) return looks.length === 0 ? [] : ['it ran, but the table calls it absent'];
  const refusal = refused?.[runner];
  if (refusal !== undefined) return output.includes(refusal) ? [] : [`it was not refused with "${refusal}"`];
  const missing = Object.keys(sees).filter((step) => !looks.some(([, looked]) => looked === step));
  const wrong = looks.filter(([, step = '', seen = '']) => ![ALIVE, seen.trim()].includes(sees[step] ?? ''));
  return [
    ...missing.map((step) => `"${step}" did not run, or found no cluster`),
    ...wrong.map(([, step = '', seen]) => `"${step}" saw "${seen?.trim()}" instead of "${sees[step]}"`),
  ];
}
