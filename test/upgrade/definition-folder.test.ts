/**
 * The folders of a definition that releases have written, with `write-definition-folder.ts`. Their snapshots cover one
 * command. The log after them has a switch to version 2, and another command.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { restoreSnapshot, type Cluster } from '../../src/index.ts';
import { equalState, startTestCluster, withCluster } from '../support/clusters.ts';
import ledger, { ledgerAt } from '../support/machines/ledger-machine.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { warningsOf } from '../support/warnings.ts';
import { readFixture, restoreFiles, type KeptFile } from './fixture.ts';
import board from '../definitions/board-machine.ts';
import { isShortError } from '../support/short-errors.ts';

const test = suite('a data folder of a definition');
/** Version 1.1.0, the first with `result-hashes`. */
const WITH_HASHES = 'dbfd8459';
const FORMAT_3 = '5c3ecf09';
const FORMAT_4 = 'a1529bbd';

/** Resolves with the warnings. */
function open(commit: string, parameters: string, body: (cluster: Cluster) => Promise<unknown>): Promise<string[]> {
  return withDataDir((dataDir) => {
    restoreFiles(readFixture(`definition-${commit}`) as KeptFile[], dataDir);
    const options = { dataDir, stateMachine: ledgerAt(parameters), proposalTimeoutMs: 60_000 };
    return warningsOf(() => withCluster(commit, options, body));
  });
}

for (const commit of ['e3119a39', '8f973b3e', WITH_HASHES, 'b917b637', FORMAT_3, FORMAT_4]) {
  test(`that of ${commit} opens with its state and its request ids`, async () => {
    const warnings = await open(commit, 'version=2', async (cluster) => {
      assert.equal(await cluster.client(ledger).amounts(), [1, 2]);
      for (const amount of [1, 2, 3])
        assert.is((await cluster.client(ledger, { requestId: `add-${amount}` }).add(amount)).count, amount);
      await equalState(cluster);
    });
    assert.equal(warnings, []);
  });
}

for (const commit of [WITH_HASHES, FORMAT_3, FORMAT_4]) {
  test(`the hashes of ${commit} still expose a changed command, and a changed migration`, async () => {
    const replay = (change: string) => open(commit, `version=2&${change}`, (cluster) => cluster.waitForHealthy());
    await rejects(replay('refused=2'), isShortError(/"add" at log index \d+ has another result/));
    await rejects(replay('skewed'), /migrate\(\) at log index/);
  });
}

test('a snapshot of format 4 has the declared types', () => {
  const files = readFixture(`definition-${FORMAT_4}`) as KeptFile[];
  return withDataDir((dataDir) => {
    restoreFiles(files, dataDir);
    const file = `${dataDir}/${files.find(({ path }) => path.includes('snapshot-'))?.path ?? ''}`;
    const state = () => ({ ...ledger.state(), amounts: new Set<number>() });
    const stateMachine = defineStateMachine({ name: 'ledger', state, commands: {} });
    return rejects(
      restoreSnapshot(file, `${dataDir}/new`, { stateMachine }),
      /state\.amounts with the type Array.* Set/,
    );
  });
});

test('a folder in which 1.4.0 has marked a former state opens, and a restore refuses that state', () =>
  withDataDir(async (folder) => {
    const dataDir = `${folder}/data`;
    restoreFiles(readFixture('definition-b917b637-marked') as KeptFile[], dataDir);
    const restoring = restoreSnapshot(`${dataDir}/before-version-3.snapshot`, `${folder}/new`, {
      stateMachine: ledger,
    });
    await rejects(restoring, /before-version-3\.snapshot\.replay-differed-\d+/);
    const options = { dataDir, stateMachine: ledgerAt('version=3'), proposalTimeoutMs: 60_000 };
    await withCluster('marked', options, async (cluster) =>
      assert.equal(await cluster.client(ledger).amounts(), [1, 2]),
    );
  }));

// 95c717c8 wrote this folder with its own immer: one node, a call of `remove(1)` that threw, and no snapshot.
test('a command that threw with the immer of 1.2.0 succeeds in a replay, which must be accepted', () =>
  withDataDir(async (dataDir) => {
    restoreFiles(readFixture('board-95c717c8') as KeptFile[], dataDir);
    const stateMachine = new URL('../definitions/board-machine.ts', import.meta.url);
    const options = { dataDir, stateMachine, proposalTimeoutMs: 60_000 };
    await rejects(
      startTestCluster(options),
      isShortError(/"remove" at log index \d+ has another result.*"A refused start"/),
    );
    await withCluster('board', { ...options, compareResults: false }, async (cluster) =>
      assert.equal(await cluster.client(board).cards(), [{ id: 2 }]),
    );
  }));

test.run();
