/**
 * A backup of nodes that differ, or of a minority, replaces no file and fills no target. A restore refuses the backup
 * of another service.
 * @long It runs the command.
 */
import { rejects } from 'node:assert/strict';
import fs from 'node:fs';
import { fileURLToPath } from 'node:url';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { inspectSnapshot, migrateToEtcd, restoreSnapshot, startCluster } from '../../src/index.ts';
import { runCommand } from '../support/cli/command.ts';
import { runInProcess } from '../support/cli/in-process.ts';
import { equalState, registerBrokers, withCluster } from '../support/clusters.ts';
import { keysInEtcd } from '../support/etcd/etcd-gateway.ts';
import { onEtcd } from '../support/etcd/stores-in-etcd.ts';
import bank from '../support/machines/bank-machine.ts';
import ledger from '../support/machines/ledger-machine.ts';
import { moduleOf, v1, v2 } from '../support/machines/till.ts';
import { withService } from '../support/service/service.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { assertShort, isShortError } from '../support/short-errors.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('doubtful backups');
const onCluster = onEtcd(test, 'doubtful backups', { size: 1 });
const PATIENT = { proposalTimeoutMs: 60_000 };
const LEDGER = new URL('../support/machines/ledger-machine.ts', import.meta.url);
const DEFINE = new URL('../../src/definitions/state-machine.ts', import.meta.url);

/** `save` resolves with the text of its failure. */
async function assertDoubtful(folder: string, cause: RegExp, save: (file: string) => Promise<string>) {
  const file = join(folder, 'backup');
  fs.writeFileSync(file, 'earlier');
  const failure = await save(file);
  assert.match(failure, `saved as ${file}.doubtful`);
  assert.match(failure, cause);
  assertShort(failure);
  assert.is(fs.readFileSync(file, 'utf8'), 'earlier');
  assert.ok((await inspectSnapshot(`${file}.doubtful`)).index > 0);
  fs.rmSync(`${file}.doubtful`);
}

async function failureOf(...words: string[]): Promise<string> {
  const { exitCode, stderr } = await runCommand(words);
  assert.is(exitCode, 1, stderr);
  return stderr;
}

test('a stopped folder whose snapshots differ', () =>
  withDataDir(async (folder) => {
    const dataDir = `${folder}/data`;
    await withCluster(
      'different',
      { dataDir, stateMachine: LEDGER, compareResults: false, ...PATIENT },
      async (runner) => {
        await runner.client(ledger).drift(2, 0);
        assert.is((await runner.verify()).equal, false);
      },
    );
    const source = ['--data', dataDir, '--state-machine', fileURLToPath(LEDGER)];
    const advice = /snapshots have diverged.*A start that compares results/;
    await assertDoubtful(folder, advice, (file) => failureOf('snapshot', 'save', file, ...source));
    await warningsOf(() => withCluster('unified', { dataDir, stateMachine: LEDGER, ...PATIENT }, equalState));
    assert.is((await runCommand(['snapshot', 'save', join(folder, 'backup'), ...source])).exitCode, 0);
  }));

onCluster('a minority, which migrate refuses', ({ endpoints }) =>
  withDataDir(async (folder) => {
    const dataDir = `${folder}/data`;
    await withCluster('filling', { dataDir, ...PATIENT }, (cluster) => registerBrokers(cluster.store(), 1));
    fs.rmSync(`${dataDir}/node-2`, { recursive: true });
    fs.rmSync(`${dataDir}/node-3`, { recursive: true });
    const save = (file: string) => failureOf('snapshot', 'save', file, '--data', dataDir);
    await assertDoubtful(folder, /No majority/, save);
    // A start gives the wiped nodes new folders, which are no voters.
    await rejects(startCluster({ dataDir, startTimeoutMs: 2_000 }));
    await assertDoubtful(folder, /No majority/, save);
    await rejects(migrateToEtcd(dataDir, { endpoints, prefix: '/minority' }), /doubtful.*No majority/);
    assert.equal(await keysInEtcd(endpoints[0] ?? '', '/minority/'), []);
  }),
);

test('verify fails if it has compared nothing, unless there is only one node', () =>
  withCluster('skipped', { nodes: 2, stateMachine: LEDGER, ...PATIENT }, async (runner) => {
    await withService({ name: 'ledger', definition: ledger, runner }, {}, async ({ url }) => {
      const other = 3 - (await runner.waitForLeader()).id;
      await runner.node(other).pause();
      assert.is((await runInProcess(['verify', '--url', url])).exitCode, 1);
      await runner.node(other).resume();
      await runner.removeNode(other);
      assert.is((await runInProcess(['verify', '--url', url])).exitCode, 0);
    });
  }));

test('other fields refuse a restore and a start, and leave the data to the former code', () =>
  withDataDir(async (folder) => {
    const options = { dataDir: `${folder}/data`, stateMachine: moduleOf('v1'), ...PATIENT };
    const file = `${folder}/backup`;
    const target = `${folder}/restored`;
    await withCluster('first', options, async (cluster) => {
      await cluster.client(v1).pay(5);
      await cluster.saveSnapshot(file);
    });
    const refusal = { code: 'InvalidArgument', message: /state\.euros.*migrate\(\)/ };
    await rejects(restoreSnapshot(file, target, { stateMachine: bank }), refusal);
    await rejects(restoreSnapshot(file, target, { stateMachine: bank }), isShortError(/belongs to another service/));
    assert.not.ok(fs.existsSync(target));
    const added = defineStateMachine({ ...v1, state: () => ({ euros: 0, tips: 0 }) });
    for (const [position, stateMachine] of [added, v2].entries())
      await restoreSnapshot(file, `${target}-${position}`, { stateMachine });
    const renamed = `${folder}/renamed.mjs`;
    fs.writeFileSync(
      renamed,
      `import { defineStateMachine } from '${DEFINE.href}';
      export default defineStateMachine({ name: 'till', state: () => ({ money: 0 }), commands: {} });`,
    );
    assert.match(
      await failureOf('up', '--listen=127.0.0.1:0', '--data', options.dataDir, '--state-machine', renamed),
      refusal.message,
    );
    await withCluster('former', options, async (cluster) => assert.is(await cluster.client(v1).euros(), 5));
  }));

test.run();
