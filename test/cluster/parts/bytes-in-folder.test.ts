/**
 * A state machine with bytes keeps its acknowledged state in a data folder, as a definition does.
 * @long Each test starts several clusters.
 */
import { rejects } from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster, type ClusterOptions } from '../../../src/index.ts';
import { backUp } from '../../../src/offline/back-up.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { warningsOf } from '../../support/warnings.ts';
import { entryOf, name, scriptedMachine } from '../replicas/scripted-machine.ts';

const test = suite('replicas: bytes in a data folder');
const REFUSED = (error: { details: { reason?: string } }) => error.details.reason === 'replayDiffers';

/** Starts the folder's cluster, proposes the commands, and ends it. Resolves with their results. */
async function run(
  dataDir: string,
  commands: readonly ('count' | 'threadId')[],
  end: 'stop' | 'kill',
  options: ClusterOptions = {},
): Promise<unknown[]> {
  const all = { stateMachine: scriptedMachine, nodes: 1, dataDir, proposalTimeoutMs: 60_000, ...options };
  await using cluster = await startCluster(all);
  const results: unknown[] = [];
  for (const command of commands) results.push((await cluster.propose(entryOf(command))).result);
  if (end === 'kill') await cluster.node(1).kill();
  return results;
}

async function hasSnapshot(dataDir: string): Promise<boolean> {
  await using cluster = await startCluster({ stateMachine: scriptedMachine, dataDir, compareResults: false });
  return (await cluster.node(1).status()).snapshotIndex > 0;
}

test('after a clean stop, no start replays a command whose result differs at each run', () =>
  withDataDir(async (dataDir) => {
    await run(dataDir, ['threadId'], 'stop');
    assert.equal(await run(dataDir, ['count'], 'stop'), [2]);
  }));

test('after a crash, a start and a backup are refused if the replay differs, and the way out works', () =>
  withDataDir(async (folder) => {
    const dataDir = join(folder, 'data');
    await run(dataDir, ['count', 'threadId'], 'kill');
    await warningsOf(() => rejects(run(dataDir, [], 'stop'), REFUSED));
    const stateMachine = { module: scriptedMachine.href, name };
    const save = () => backUp({ dataDir, stateMachine }, join(folder, 'backup'), {});
    await rejects(save(), REFUSED);
    assert.equal(await run(dataDir, ['count'], 'stop', { compareResults: false }), [3]);
    await save();
    assert.equal(await run(dataDir, ['count'], 'stop'), [4]);
  }));

test('a stop saves a replay only if its hashes were recorded, and a folder without them opens', async () => {
  for (const isRecorded of [true, false])
    await withDataDir(async (dataDir) => {
      await run(dataDir, [isRecorded ? 'count' : 'threadId'], 'kill');
      if (!isRecorded) rmSync(join(dataDir, 'result-hashes'));
      await run(dataDir, [], 'stop');
      assert.is(await hasSnapshot(dataDir), isRecorded);
    });
});

test.run();
