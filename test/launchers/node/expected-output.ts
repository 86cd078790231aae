/** What each runner must print for `scenarios.cjs`. */
import { mkdtempDisposableSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as assert from 'uvu/assert';
import { runProgram } from '../../support/project/installed-package.ts';
import { readProjectFile, repositoryRoot } from '../../support/project/repository.ts';

const source = readProjectFile('test/launchers/node/scenarios.cjs') ?? '';
const waitLine = source.split('\n').findIndex((line) => line.endsWith('// the line of the wait')) + 1;

/** `words`: for Node. `summary`: how the runner counts two failed tests, and the others as passed. */
export async function checkScenarios(words: readonly string[], summary: RegExp): Promise<void> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'conclave-traces-'));
  const traces = temporary.path;
  const command = [`CONCLAVE_TRACES=${traces}`, 'NO_COLOR=1', process.execPath, ...words];
  const output = await runProgram(fileURLToPath(repositoryRoot), 'env', command).then(() => 'it passed', String);
  const shows = (pattern: RegExp): void => assert.match(output, pattern, `${String(pattern)} is not in:\n${output}`);
  shows(summary);
  shows(/the teardown had its cluster/);
  shows(/ClusterError]?: Timed out .* waiting for a message in topic "bills"; found 0\..*Written: bils/);
  assert.not.match(output, 'after 4000 ms', 'the wait has ignored the time that its test had used');
  shows(new RegExp(`scenarios\\.cjs:${waitLine}:`));
  shows(/what the brokers saw during this test\n+.*Waiting +for 1 message in topic invoices/);
  shows(/Written +bils: 1 message/);
  assert.not.match(output, /dist\/(commonjs|library)|src\/launchers/);
  assert.is(readdirSync(traces).length, 2);
  for (const file of readdirSync(traces)) shows(new RegExp(`Trace +.*${file}`));
}

/** For `raft/scenarios.cjs`. `summary`: how the runner counts one failed test and three that passed. */
export async function checkRaftScenarios(words: readonly string[], summary: RegExp): Promise<void> {
  const command = ['NO_COLOR=1', process.execPath, ...words];
  const output = await runProgram(fileURLToPath(repositoryRoot), 'env', command).then(() => 'it passed', String);
  const unseen = [
    /Node 3 has crashed.*a planted crash/,
    /sum\.cjs:10\b/,
    /ClusterError.*diverged|^ +Node 3 has diverged/m,
  ];
  for (const pattern of [summary, /on purpose/, /Node 2 +stopped/, ...unseen]) assert.match(output, pattern, output);
  // One for the store and one for the state machine, whose set-ups both write.
  assert.is(output.match(/A write from before the tests is discarded/g)?.length, 2, output);
}
