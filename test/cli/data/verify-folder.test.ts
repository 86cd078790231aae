/**
 * `conclave verify --data` finds damage, and takes nothing else for it.
 * @long It kills processes that run clusters.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { recover } from '../../../src/index.ts';
import { verifyFolder } from '../../../src/offline/verify-folder.ts';
import { runCommand } from '../../support/cli/command.ts';
import { printedInProcess, runInProcess } from '../../support/cli/in-process.ts';
import { withCluster } from '../../support/clusters.ts';
import { SHOP_MODULE } from '../../support/storage/crashed-shop.ts';
import { damageEntries, damageSnapshot, recordsOf, rewriteSnapshot } from '../../support/storage/damaged-files.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { isInFull } from '../../support/in-full.ts';
import { repositoryRoot } from '../../support/project/repository.ts';
import shop from '../../support/machines/shop-machine.ts';
import { keepFiles, restoreFiles, type FolderFixture } from '../../upgrade/fixture.ts';

const test = suite('verify --data');

/** Nodes 1 and 2 have snapshots of the same index, and node 3 lags. */
let stored: FolderFixture['files'];

test.before(() =>
  withDataDir(async (dataDir) => {
    await withCluster('stored', { stateMachine: SHOP_MODULE, dataDir, nodes: 3 }, async (cluster) => {
      await cluster.node(3).kill();
      await cluster.client(shop).fill(7);
      for (const node of [1, 2]) await cluster.client(shop, { node }).sales();
      await Promise.all([1, 2].map((node) => cluster.node(node).takeSnapshot()));
    });
    stored = keepFiles(dataDir);
  }),
);

const wipe = (data: string, node: number): void => fs.rmSync(`${data}/node-${node}`, { recursive: true });

function tearTail(data: string): void {
  const { file, offset, endPosition } = must(recordsOf(data, 1).at(-1), 'a record');
  const length = endPosition - must(recordsOf(data, 1).at(-2), 'a record before it').endPosition;
  fs.writeFileSync(file, fs.readFileSync(file).copyWithin(offset + length, offset, offset + 20));
}

const CASES: Record<string, [change: (data: string) => void, error: RegExp | null]> = {
  'a lagging node and a torn tail': [tearTail, null],
  'a wiped node': [(data) => wipe(data, 2), null],
  'a wiped majority': [(data) => [1, 2].forEach((node) => wipe(data, node)), /no majority.*conclave recover/],
  'a damaged record': [(data) => damageEntries(data, 2, 1, 1), /node-2\/log-00000001.*conclave repair/],
  'a damaged snapshot': [(data) => damageSnapshot(data, 1), /node-1\/snapshot-.*conclave repair/],
  'nonsense with valid checksums': [
    (data) => rewriteSnapshot(data, 1, () => 'x'),
    /node-1\/snapshot-.*conclave repair/,
  ],
  'a missing cluster.json': [(data) => fs.rmSync(`${data}/cluster.json`), /cluster\.json.*Put that file back/],
  'diverged snapshots': [
    (data) => rewriteSnapshot(data, 2, (text) => text.replace('aaaaaaa', 'bbbbbbb')),
    /state\.stock.*last leader's state.*node-2\/snapshot-/,
  ],
};

for (const [name, [change, error]] of Object.entries(CASES)) {
  test(`it ${error === null ? 'accepts' : 'reports'} ${name}, and writes nothing`, () =>
    withDataDir(async (data) => {
      restoreFiles(stored, data);
      change(data);
      const before = keepFiles(data);
      const { exitCode, stderr } = await runInProcess(['verify', '--data', data]);
      assert.match(stderr, error ?? /^$/, stderr);
      assert.equal([exitCode, keepFiles(data)], [error === null ? 0 : 1, before]);
      if (!stderr.includes('conclave repair')) return;
      await printedInProcess('repair', data);
      await printedInProcess('verify', '--data', data);
    }));
}

test('learners make no majority, for a backup either', () =>
  withDataDir(async (data) => {
    restoreFiles(stored, data);
    await recover(data, { fromNode: 1, acceptDataLoss: true });
    assert.ok((await verifyFolder(data)).hasMajority);
    wipe(data, 1);
    assert.not.ok((await verifyFolder(data)).hasMajority);
    const save = ['snapshot', 'save', `${data}/backup`, '--data', data, '--state-machine', fileURLToPath(SHOP_MODULE)];
    assert.match((await runCommand(save)).stderr, /backup\.doubtful.*acknowledged writes may be missing/);
  }));

test('it accepts the folders that releases wrote', async () => {
  const folder = new URL('test/upgrade/', repositoryRoot);
  const names = fs
    .readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => /(brokers|cleared|folder)-\w+\.json\.gz$/.test(name));
  assert.ok(names.length >= 12);
  for (const name of names) {
    const kept = JSON.parse(gunzipSync(fs.readFileSync(new URL(name, folder))).toString()) as
      | FolderFixture
      | typeof stored;
    await withDataDir(async (data) => {
      restoreFiles('files' in kept ? kept.files : kept, data);
      const { nodes } = await verifyFolder(data);
      assert.equal([...new Set(nodes.map(({ state }) => state))], ['intact'], name);
    });
  }
});

async function killAfter(program: string, words: string[], writes: number): Promise<void> {
  const file = fileURLToPath(new URL(`../../support/storage/${program}-process.ts`, import.meta.url));
  const child = spawn(process.execPath, [file, ...words], { stdio: ['ignore', 'pipe', 'inherit'], timeout: 120_000 });
  let count = 0;
  createInterface(child.stdout).on('line', () => {
    count += 1;
    if (count === writes) child.kill('SIGKILL');
  });
  assert.equal(await once(child, 'close'), [null, 'SIGKILL']);
}

for (const program of ['writing', 'selling']) {
  test(`the folder of a killed ${program} process is accepted, and is saved without a warning`, () =>
    withDataDir(async (folder) => {
      const module = program === 'selling' ? ['--state-machine', fileURLToPath(SHOP_MODULE)] : [];
      for (let round = 1; round <= (isInFull ? 50 : 1); round += 1) {
        // A folder is killed five times, so that it stays small.
        const data = `${folder}/data-${Math.ceil(round / 5)}`;
        await killAfter(program, [data, String(round)], 1 + ((round * 389) % 600));
        assert.match(await printedInProcess('verify', '--data', data), 'no damage');
        await printedInProcess('snapshot', 'save', `${folder}/backup`, '--data', data, ...module);
      }
    }));
}

test.run();
