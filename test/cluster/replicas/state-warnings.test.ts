/**
 * The automatic checks of a definition's state warn, and change nothing else.
 * @long Each test starts several clusters.
 */
import { rejects } from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster, ClusterOptions } from '../../../src/index.js';
import { snapshotAll, withCluster } from '../../support/clusters.js';
import { newestSnapshotIndexIn, nodeFolders, removeSnapshots, withDataDir } from '../../support/storage/data-dirs.js';
import ledger, { ledgerAt } from '../../support/machines/ledger-machine.js';
import { warningsOf } from '../../support/warnings.js';

const test = suite('state warnings');
const OPTIONS = { stateMachine: ledgerAt(), proposalTimeoutMs: 60_000 };

/** Resolves with a line for each warning, which the status of the healthy cluster must have too, or a backup has. */
async function run(options: ClusterOptions, body?: (cluster: Cluster) => Promise<unknown>): Promise<string> {
  let kept: { kind: string; message: string }[] = [];
  const warnings = await warningsOf(() =>
    withCluster('state warnings', { ...OPTIONS, ...options }, async (cluster) => {
      await body?.(cluster);
      kept = (await cluster.waitForHealthy()).stateWarnings ?? [];
    }),
  );
  const ofBackups = warnings.filter((message) => message.startsWith('The backup '));
  assert.equal([...kept.map(({ message }) => message), ...ofBackups], warnings);
  return [...kept.map(({ kind, message }) => `${kind}: ${message}`), ...ofBackups].join('\n');
}

/** Leaves three acknowledged commands without a snapshot, as a crash does. */
async function writeLog(dataDir: string, nodes: number): Promise<void> {
  await run({ dataDir, nodes }, async (cluster) => {
    for (const amount of [1, 2, 3]) await cluster.client(ledger).add(amount);
  });
  removeSnapshots(dataDir);
}

const has = (amounts: number[]) => async (cluster: Cluster) =>
  assert.equal(await cluster.client(ledger).amounts(), amounts);

test('a replay that differs warns once, and can be undone even after a switch of version', () =>
  withDataDir(async (dataDir) => {
    await writeLog(dataDir, 3);
    const wrong = { dataDir, stateMachine: ledgerAt('refused=2&version=2'), snapshotEntries: 5 };
    assert.match(
      await run(wrong, has([1, 3])),
      /^replayDiffers: .*"add" at log index \d+ differs.*Stop the cluster.*$/,
    );
    assert.is(newestSnapshotIndexIn(dataDir), 0);
    assert.is(await run({ dataDir, stateMachine: ledgerAt('version=2') }, has([1, 2, 3])), '');
  }));

test("a replay overwrites no hash, and a caller's command makes its state permanent", () =>
  withDataDir(async (dataDir) => {
    await writeLog(dataDir, 1);
    const wrong = { dataDir, stateMachine: ledgerAt('refused=2') };
    assert.is(await run({ ...wrong, compareResults: false }), '');
    assert.match(await run(wrong), 'replayDiffers');
    assert.match(await run(wrong, (cluster) => cluster.client(ledger).add(4)), 'replayDiffers');
    assert.is(await run({ dataDir }, has([1, 3, 4])), '');
  }));

test('no snapshot is taken in a long replay before its difference shows', () =>
  withDataDir(async (dataDir) => {
    await run({ dataDir, nodes: 1 }, async (cluster) => {
      // A store gets these entries in several batches.
      for (let count = 0; count < 24; count += 1) await cluster.client(ledger).explain('word', 'a'.repeat(400_000));
      await cluster.client(ledger).add(2);
    });
    removeSnapshots(dataDir);
    assert.match(await run({ dataDir, stateMachine: ledgerAt('refused=2'), snapshotEntries: 5 }), 'replayDiffers');
    assert.is(newestSnapshotIndexIn(dataDir), 0);
  }));

test('a changed migration warns, and two unchanged ones in one replay do not', () =>
  withDataDir(async (dataDir) => {
    await writeLog(dataDir, 1);
    for (const version of [2, 3, 3]) {
      assert.is(await run({ dataDir, stateMachine: ledgerAt(`version=${version}`) }), '');
      removeSnapshots(dataDir);
    }
    assert.match(await run({ dataDir, stateMachine: ledgerAt('version=3&skewed') }), /^replayDiffers: .*"migrate"/);
  }));

test('a start finds snapshots that differ, also if a newer one replaces them', () =>
  withDataDir(async (dataDir) => {
    await run({ dataDir }, async (cluster) => {
      await cluster.client(ledger).fill(1_500);
      await cluster.client(ledger).drift(2, 1_400);
      await snapshotAll(cluster);
    });
    assert.is(await run({ dataDir, compareResults: false }), '');
    const warning = await run({ dataDir }, async (cluster) => {
      await cluster.client(ledger, { node: 3 }).amounts();
      await cluster.node(3).takeSnapshot();
    });
    assert.match(
      warning,
      /^snapshotsDiffer: .*state\.pages\.get\(1400\) differs .* nodes 1 and 3 versus node 2.*--from-node/,
    );
    assert.not.match(warning, /secret|wipe/);
    assert.match(await run({ dataDir }), /^snapshotsDiffer: .*node 1 versus node 2.*newer one/);
  }));

test('stored results that differ between correct nodes cause no warning', () =>
  withDataDir(async (dataDir) => {
    await run({ dataDir, nodes: 2 }, async (cluster) => {
      await rejects(cluster.client(ledger, { requestId: 'kept' }).fail());
      await snapshotAll(cluster);
    });
    assert.is(await run({ dataDir }), '');
  }));

test('a node that starts with an edited module warns', () =>
  withDataDir(async (folder) => {
    const file = join(folder, 'ledger.mjs');
    const source = `export { default } from '${ledgerAt().href}';`;
    const edit = (options: ClusterOptions, edited: string) => {
      fs.writeFileSync(file, source);
      return run({ nodes: 1, stateMachine: pathToFileURL(file), ...options }, async (cluster) => {
        fs.writeFileSync(file, edited);
        await cluster.node(1).kill();
        await cluster.node(1).restart();
      });
    };
    assert.match(await edit({}, `${source}\n`), /^moduleEdited: Node 1 has loaded .*ledger\.mjs.*conclave verify/);
    assert.is(await edit({}, source), '');
    assert.is(await edit({ compareResults: false }, `${source}\n`), '');
    assert.is(await edit({ stateMachine: new URL(`data:text/javascript,${encodeURIComponent(source)}`) }, ''), '');
  }));

test('a write to an inherited function warns', async () => {
  const explain = (word: string, compareResults = true) =>
    run({ nodes: 1, compareResults }, (cluster) => cluster.client(ledger).explain(word, 'text'));
  assert.match(await explain('constructor'), /^inheritedKey: In the command explain\(\).*"constructor".*Use a Map/);
  assert.match(await explain('valueOf'), 'state.words.valueOf');
  assert.is(await explain('method'), '');
  assert.is(await explain('constructor', false), '');
});

test('an addNode() that fails at any of its writes leaves nothing behind', () =>
  withDataDir(async (dataDir) => {
    const { writeSync } = fs;
    let failures = 0;
    await run({ dataDir, nodes: 1 }, async (cluster) => {
      await cluster.client(ledger).add(1);
      await cluster.node(1).takeSnapshot();
      for (; ; failures += 1) {
        let writes = 0;
        fs.writeSync = (...given: unknown[]) => {
          // The lock's heartbeat comes at any time, and needs no space, since it overwrites text.
          const needsSpace = typeof given[1] !== 'string';
          if (needsSpace) writes += 1;
          if (needsSpace && writes > failures) throw Object.assign(new Error('no space'), { code: 'ENOSPC' });
          return Reflect.apply(writeSync, fs, given) as number;
        };
        const adding = cluster.addNode();
        fs.writeSync = writeSync;
        if (writes <= failures) return adding;
        await rejects(adding, { code: 'StorageFailed' });
        assert.equal([cluster.nodeIds, nodeFolders(dataDir), (await cluster.status()).links], [[1], ['node-1'], []]);
      }
    });
    assert.ok(failures >= 4, `${failures} failures`);
    assert.is(await run({ dataDir, nodes: 2 }, has([1])), '');
  }));

test.run();
