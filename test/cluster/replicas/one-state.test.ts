/**
 * The nodes of a definition serve no state that they know is wrong, and hold one state and one code.
 * @long Each test starts several clusters.
 */
import { rejects } from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { recover, restoreSnapshot, type Cluster, type ClusterOptions } from '../../../src/index.ts';
import { equalState, snapshotAll, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import ledger, { ledgerAt } from '../../support/machines/ledger-machine.ts';
import { incarnationOf, newestSnapshotIndexIn, removeSnapshots, withDataDir } from '../../support/storage/data-dirs.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('one state and one code');
const OPTIONS = { stateMachine: ledgerAt(), proposalTimeoutMs: 60_000 };

/** Resolves with a line for each warning. */
async function run(options: ClusterOptions, body?: (cluster: Cluster) => Promise<unknown>): Promise<string> {
  const warnings = await warningsOf(() =>
    withCluster('one state', { ...OPTIONS, ...options }, async (cluster) => body?.(cluster)),
  );
  return warnings.join('\n');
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

const refuses = (options: ClusterOptions, call: string) =>
  warningsOf(() =>
    rejects(
      run(options),
      new RegExp(
        `start is refused.*${call}\\W+ at log index \\d+.*former code.*nothing has changed.*can lose writes.*"A refused start"`,
      ),
    ),
  );

test('a replay that differs is refused before any upgrade, and the former code then needs no command', () =>
  withDataDir(async (dataDir) => {
    await writeLog(dataDir, 3);
    const hashes = fs.readFileSync(join(dataDir, 'result-hashes'));
    assert.equal(
      await refuses({ dataDir, stateMachine: ledgerAt('refused=2&version=2'), snapshotEntries: 1 }, 'add'),
      [],
    );
    assert.equal(
      [newestSnapshotIndexIn(dataDir), fs.readFileSync(join(dataDir, 'result-hashes')).equals(hashes)],
      [0, true],
    );
    assert.is(await run({ dataDir }), '');
    assert.is(await run({ dataDir, stateMachine: ledgerAt('refused=2&version=2') }, has([1, 2, 3])), '');
  }));

test('a start without the comparison makes its state permanent only with a command', () =>
  withDataDir(async (dataDir) => {
    await writeLog(dataDir, 1);
    const wrong = { dataDir, stateMachine: ledgerAt('refused=2') };
    assert.is(await run({ ...wrong, compareResults: false }), '');
    await refuses(wrong, 'add');
    await run({ ...wrong, compareResults: false }, (cluster) => cluster.client(ledger).add(4));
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
    await refuses({ dataDir, stateMachine: ledgerAt('refused=2'), snapshotEntries: 5 }, 'add');
    assert.is(newestSnapshotIndexIn(dataDir), 0);
  }));

test('a changed migration is refused, and two unchanged ones in one replay are not', () =>
  withDataDir(async (dataDir) => {
    await writeLog(dataDir, 1);
    for (const version of [2, 3, 3]) {
      assert.is(await run({ dataDir, stateMachine: ledgerAt(`version=${version}`) }), '');
      removeSnapshots(dataDir);
    }
    await refuses({ dataDir, stateMachine: ledgerAt('version=3&skewed') }, 'migrate');
  }));

test("a write that no result shows makes running nodes unhealthy, and any node's replay of it is refused", async () => {
  for (const drifting of [1, 2, 3]) {
    await withDataDir(async (dataDir) => {
      const warning = await run({ dataDir }, async (cluster) => {
        await cluster.transferLeadership((drifting % 3) + 1);
        await cluster.client(ledger).drift(drifting, 0);
        await eventually(
          async () => (await cluster.status()).reasons.some(({ reason }) => reason === 'divergedNodes'),
          'the divergence',
        );
      });
      assert.match(warning, `Node ${drifting} has diverged: the command "drift"`);
      removeSnapshots(dataDir);
      await refuses({ dataDir }, 'drift');
      await warningsOf(() => recover(dataDir, { fromNode: drifting, acceptDataLoss: true }));
      assert.ok(fs.existsSync(join(dataDir, 'result-hashes.old')));
      await run({ dataDir });
    });
  }
});

test('a single node whose replay differs ends, and the others go on', () =>
  withDataDir(async (dataDir) => {
    const warnings = await run({ dataDir }, async (cluster) => {
      await cluster.transferLeadership(1);
      // After a large snapshot, the next automatic one is far away.
      await cluster.client(ledger).fill(30_000);
      await snapshotAll(cluster);
      await cluster.node(2).kill();
      await cluster.client(ledger).drift(2, 0);
      await cluster.node(1).kill();
      await Promise.all(
        [1, 2].map((id) =>
          cluster
            .node(id)
            .restart()
            .catch(() => undefined),
        ),
      );
      await eventually(
        async () => (await cluster.node(2).status()).stopMessage?.includes('"drift"'),
        'the end of node 2',
      );
      assert.is(await cluster.client(ledger).page(0), 'usual');
    });
    assert.match(warnings, /Node 2 .*"drift" at log index/);
  }));

async function diverge(dataDir: string, leader: number): Promise<void> {
  await run({ dataDir, compareResults: false }, async (cluster) => {
    await cluster.transferLeadership(leader);
    await cluster.client(ledger).drift(2, 7);
    await snapshotAll(cluster);
  });
}

const allHave = (page: string) => async (cluster: Cluster) => {
  for (const node of cluster.nodeIds) assert.is(await cluster.client(ledger, { node }).page(7), page);
  assert.is((await cluster.status()).divergence, undefined);
};
const keptIn = (dataDir: string) => fs.readdirSync(dataDir).filter((name) => name.startsWith('diverged-'));

test("nodes whose snapshots differ adopt the last leader's, even against a majority, and the others are kept", () =>
  withDataDir(async (dataDir) => {
    await diverge(dataDir, 2);
    const warning = await run({ dataDir }, async (cluster) => {
      await allHave('secret')(cluster);
      await cluster.saveSnapshot(join(dataDir, 'backup'));
    });
    assert.match(warning, /^[^\n]*state\.pages\.get\(7\) differs .* the state of node 2, which led last[^\n]*$/);
    assert.not.match(warning, 'secret');
    const kept = keptIn(dataDir);
    assert.match(kept.join(), /^diverged-node-1-at-\d+\.snapshot,diverged-node-3-at-\d+\.snapshot$/);
    for (const name of kept) assert.match(warning, join(dataDir, name));
    assert.is(await run({ dataDir }, allHave('secret')), '');
    const restored = join(dataDir, 'restored');
    await warningsOf(() => restoreSnapshot(join(dataDir, kept[0] ?? ''), restored, { stateMachine: ledger, nodes: 1 }));
    await run({ dataDir: restored }, allHave('usual'));
  }));

test("without the last leader's snapshot, they adopt that of the lowest id", () =>
  withDataDir(async (dataDir) => {
    await diverge(dataDir, 1);
    fs.rmSync(join(dataDir, 'node-1'), { recursive: true });
    assert.match(await run({ dataDir }, allHave('secret')), /the state of node 2.*diverged-node-3/);
  }));

test('stored results that differ between correct nodes cause no warning', () =>
  withDataDir(async (dataDir) => {
    await run({ dataDir, nodes: 2 }, async (cluster) => {
      await rejects(cluster.client(ledger, { requestId: 'kept' }).fail());
      await snapshotAll(cluster);
    });
    assert.equal([await run({ dataDir }), keptIn(dataDir)], ['', []]);
  }));

test('no node starts with an edited module while another runs, and a wipe is refused before it deletes', () =>
  withDataDir(async (folder) => {
    const file = join(folder, 'ledger.mjs');
    const dataDir = join(folder, 'data');
    const source = `export { default } from '${ledgerAt().href}';`;
    const refusal = { code: 'InvalidArgument', message: /ledger\.mjs has changed.*Undo the edit, or stop all nodes/ };
    fs.writeFileSync(file, source);
    const warnings = await run({ dataDir, stateMachine: pathToFileURL(file) }, async (cluster) => {
      const incarnation = incarnationOf(dataDir, 2);
      await cluster.node(2).kill();
      fs.writeFileSync(file, `${source}\n`);
      for (const wipe of [false, true]) await rejects(cluster.node(2).restart({ wipe }), refusal);
      await rejects(cluster.addNode(), refusal);
      assert.equal([incarnationOf(dataDir, 2), cluster.nodeIds], [incarnation, [1, 2, 3]]);
      for (const id of [1, 3]) await cluster.node(id).stop();
      await Promise.all([1, 2, 3].map((id) => cluster.node(id).restart()));
      await cluster.client(ledger).add(1);
      await equalState(cluster);
      await cluster.node(2).kill();
      fs.writeFileSync(file, source);
      await rejects(cluster.node(2).restart(), refusal);
    });
    assert.is(warnings, '');
  }));

test.run();
