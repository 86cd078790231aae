/**
 * The state that a data folder keeps from before a new version.
 * @long It starts several clusters, and the command.
 */
import { rejects } from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { adviseOnSavedState } from '../../src/cluster/former-code.ts';
import { startObservedCluster } from '../../src/cluster/start-cluster.ts';
import { upgradeAtStart } from '../../src/cluster/upgrade-definition.ts';
import { nextBackupName } from '../../src/consensus/storage/backup-names.ts';
import { RESERVED_BYTES } from '../../src/consensus/storage/log-reserve.ts';
import { inspectSnapshot, restoreSnapshot } from '../../src/index.ts';
import { onWindows } from '../../src/base/platform/system.ts';
import { StartDeadline } from '../../src/consensus/client/waiting.ts';
import { BuiltInCommand, encodeCall } from '../../src/definitions/format.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { mainFile } from '../support/cli/command.ts';
import { withUp } from '../support/cli/up.ts';
import { startTestCluster, withCluster } from '../support/clusters.ts';
import ledger, { ledgerAt } from '../support/machines/ledger-machine.ts';
import { moduleOf, v1 } from '../support/machines/till.ts';
import { readCodeBlocks } from '../support/project/pages.ts';
import { readProjectFile } from '../support/project/repository.ts';
import { removeSnapshots, withDataDir } from '../support/storage/data-dirs.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('the backup before an upgrade');
const at = (dataDir: string, version: number, nodes = 1) => ({
  dataDir,
  nodes,
  stateMachine: ledgerAt(`version=${version}`),
  proposalTimeoutMs: 60_000,
});
const backupsIn = (dataDir: string) => fs.readdirSync(dataDir).filter((name) => /^(before|unfinished)-/.test(name));
const add = (dataDir: string, version: number) =>
  withCluster('adding', at(dataDir, version), (cluster) => cluster.client(ledger).add(version));

// The steps need a POSIX shell.
if (!onWindows)
  test("up names the file, and the guide's steps restore it with the former code", () =>
    withDataDir(async (cwd) => {
      fs.writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
      fs.writeFileSync(join(cwd, 'bank.ts'), `export { default } from '${ledgerAt().href}';`);
      fs.writeFileSync(join(cwd, 'bank-2.ts'), `export { default } from '${ledgerAt('version=2&lossy=2').href}';`);
      await add(join(cwd, 'bank-data'), 1);
      // As after a crash, only the log has the write.
      removeSnapshots(join(cwd, 'bank-data'));
      const blocks = readCodeBlocks(readProjectFile('src/docs/guides/upgrade.md') ?? '');
      const steps = blocks.find(({ code }) => code.includes('before-version-2.snapshot --data'))?.code ?? 'false';
      const script = `conclave() {
          if [ "$1" = up ]; then set -- "$@" --listen 127.0.0.1:0; fi
          '${process.execPath}' '${mainFile}' "$@"
        }
        trap 'conclave down' EXIT
        conclave up --state-machine ./bank-2.ts --data ./bank-data --detach
        ${steps}`;
      const { status, stderr } = spawnSync('sh', ['-ec', script], {
        cwd,
        env: { ...process.env, TMPDIR: cwd },
        encoding: 'utf8',
      });
      assert.is(status, 0, stderr);
      assert.match(stderr, /Saved .*bank-data\/before-version-2\.snapshot[^]*this\.index can repeat/);
      assert.not.match(stderr, 'Created a new state');
      await withCluster('restored', at(join(cwd, 'before-upgrade'), 1, 3), async (cluster) =>
        assert.equal(await cluster.client(ledger).amounts(), [1]),
      );
    }));

test('only a raised version is saved, and under a name that is free', () =>
  withDataDir(async (dataDir) => {
    await add(dataDir, 2);
    await add(dataDir, 2);
    assert.equal(backupsIn(dataDir), []);
    fs.writeFileSync(join(dataDir, 'before-version-4.snapshot'), 'earlier');
    await add(dataDir, 4);
    assert.equal(backupsIn(dataDir), ['before-version-4-2.snapshot', 'before-version-4.snapshot']);
    assert.is(fs.readFileSync(join(dataDir, 'before-version-4.snapshot'), 'utf8'), 'earlier');
  }));

test('a replay that differs saves no former state, and a file that release 1.4.0 has marked is not restored', () =>
  withDataDir(async (dataDir) => {
    const start = async (parameters: string) =>
      (await startTestCluster({ ...at(dataDir, 1, 3), stateMachine: ledgerAt(parameters) })).stop();
    await withCluster('first', at(dataDir, 1, 3), (cluster) => cluster.client(ledger).add(7));
    removeSnapshots(dataDir);
    await rejects(start('version=2&refused=7'), /its replay of the log differs/);
    assert.equal(backupsIn(dataDir), []);

    await start('version=2');
    const file = join(dataDir, 'before-version-2.snapshot');
    const restore = () => restoreSnapshot(file, join(dataDir, 'restored'), { stateMachine: ledger, nodes: 1 });
    fs.writeFileSync(`${file}.replay-differed-4`, '');
    await rejects(start(''), { code: 'UnsupportedVersion', message: /Do not restore that file.*differing replay/ });
    await rejects(restore(), { code: 'InvalidArgument', message: /snapshot\.replay-differed-4.*delete the mark/ });
    fs.rmSync(`${file}.replay-differed-4`);
    await restore();
    await withCluster('restored', at(join(dataDir, 'restored'), 1), async (cluster) =>
      assert.equal(await cluster.client(ledger).amounts(), [7]),
    );
  }));

test('the newest file has the highest numbers, and the refused code is also told the file that it can run', () => {
  const names = ['2-10', '2-9', '10', '3'].map((part) => `before-version-${part}.snapshot`);
  assert.is(nextBackupName(names, 2), 'before-version-2-11.snapshot');
  assert.match(
    adviseOnSavedState('data', names, 1) ?? '',
    /is \S*version-10\.snapshot.*restore \S*version-2-10\.snapshot/,
  );
  assert.is(adviseOnSavedState('data', names, 10), null);
});

test("a restore warns if the definition's version is not that of the snapshot", () =>
  withDataDir(async (dataDir) => {
    for (const version of [2, 3]) await add(dataDir, version);
    const file = join(dataDir, 'before-version-3.snapshot');
    assert.is((await inspectSnapshot(file)).version, 2);
    const restoreWith = async (version: number) => {
      const stateMachine = defineStateMachine({ ...ledger, version });
      return String(await warningsOf(() => restoreSnapshot(file, join(dataDir, `to-${version}`), { stateMachine })));
    };
    assert.match(await restoreWith(1), /has version 2.* version 1, fails/);
    assert.not.match(await restoreWith(2), 'has version');
    assert.match(await restoreWith(3), /has version 2.* version 3, upgrades the state/);
  }));

test('a migrate that fails its trial saves nothing', () =>
  withDataDir(async (dataDir) => {
    await withCluster('first', { ...at(dataDir, 1), stateMachine: moduleOf('v1') }, (cluster) =>
      cluster.client(v1).pay(13),
    );
    await rejects(startTestCluster({ dataDir, stateMachine: moduleOf('v2') }), /unlucky/);
    assert.equal(backupsIn(dataDir), []);
  }));

test('an abort during the backup leaves the folder to the former code', () =>
  withDataDir(async (dataDir) => {
    await add(dataDir, 1);
    const end = new AbortController();
    const start = () => startObservedCluster({ ...at(dataDir, 2), signal: end.signal }, () => end.abort());
    assert.equal(await warningsOf(() => rejects(start(), { code: 'Aborted' })), []);
    assert.equal(backupsIn(dataDir), []);
    assert.is((await add(dataDir, 1)).count, 2);
  }));

test('the upgrade is not proposed after an abort, even if the nodes still run', async () => {
  const end = new AbortController();
  const deadline = new StartDeadline(null, 60_000, end.signal, 'the upgrade');
  const entry = encodeCall(BuiltInCommand.upgrade, [{ from: 1, to: 2 }]);
  const store = { within: () => ({ prepareUpgrade: () => Promise.resolve({ entry }) }) };
  const proposer = { propose: () => assert.unreachable('it was proposed') };
  const upgrading = upgradeAtStart(store as never, proposer as never, deadline, () =>
    Promise.resolve().then(() => end.abort()),
  );
  await rejects(upgrading, { code: 'Aborted' }).finally(() => deadline.end());
});

test("without room for each node's next snapshot, the upgrade is refused, and the former code still starts", () =>
  withDataDir(async (dataDir) => {
    await withCluster('first', at(dataDir, 1, 3), (cluster) => cluster.client(ledger).add(1));
    const { size } = fs.statSync(
      join(
        dataDir,
        fs.readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).find((name) => name.includes('snapshot-')) ?? '',
      ),
    );
    const { statfsSync } = fs;
    Object.assign(fs, { statfsSync: () => ({ bsize: 1, blocks: 2 ** 30, bavail: RESERVED_BYTES + 2 * size }) });
    await rejects(startTestCluster(at(dataDir, 2, 3)), {
      code: 'StorageFailed',
      message: /upgrade to version 2 was refused.*next snapshot of each node.*former code still starts/,
    }).finally(() => Object.assign(fs, { statfsSync }));
    assert.equal(backupsIn(dataDir), []);
    for (const version of [1, 2])
      await withCluster('again', at(dataDir, version, 3), async (cluster) =>
        assert.equal([(await cluster.status()).version, await cluster.client(ledger).amounts()], [version, [1]]),
      );
  }));

test('a backup may take longer than the time limit of the library, and of the command', () =>
  withDataDir(async (folder) => {
    const module = join(folder, 'slow.mjs');
    fs.writeFileSync(
      module,
      `import fs from 'node:fs/promises';
      import { syncBuiltinESMExports } from 'node:module';
      import { setTimeout } from 'node:timers/promises';
      const { writeFile } = fs;
      fs.writeFile = (...args) => setTimeout(11_000).then(() => writeFile(...args));
      syncBuiltinESMExports();
      export { default } from '${ledgerAt('version=2').href}';`,
    );
    const [embedded = '', served = ''] = ['embedded', 'served'].map((name) => join(folder, name));
    for (const dataDir of [embedded, served]) await add(dataDir, 1);
    const { writeFile } = fs.promises;
    const options = { dataDir: embedded, stateMachine: pathToFileURL(module), startTimeoutMs: 10_000 };
    await Promise.all([
      withCluster('slow backup', options, () => Promise.resolve()),
      withUp(['--state-machine', module, '--data', served, '--timeout', '10s'], () => Promise.resolve()),
    ]).finally(() => {
      fs.promises.writeFile = writeFile;
      syncBuiltinESMExports();
    });
    assert.equal([embedded, served].flatMap(backupsIn), ['before-version-2.snapshot', 'before-version-2.snapshot']);
  }));

test.run();
