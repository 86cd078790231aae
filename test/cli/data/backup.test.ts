/**
 * Backups of a stopped cluster only read its folder, and a restore gives everything or nothing.
 * @long It runs the command.
 */
import { rejects } from 'node:assert/strict';
import fs from 'node:fs';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { restoreSnapshot } from '../../../src/index.ts';
import { backUp } from '../../../src/offline/back-up.ts';
import { copySnapshot } from '../../../src/offline/copy-snapshot.ts';
import { makeCluster, type FirstState } from '../../../src/offline/make-cluster.ts';
import { printed, runCommand, startCommand } from '../../support/cli/command.ts';
import { printedInProcess } from '../../support/cli/in-process.ts';
import { withCluster } from '../../support/clusters.ts';
import { crashShop, SHOP_MODULE } from '../../support/storage/crashed-shop.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import shop from '../../support/machines/shop-machine.ts';
import { moduleOf, v1 } from '../../support/machines/till.ts';
import { warningsOf } from '../../support/warnings.ts';
import { keepFiles } from '../../upgrade/fixture.ts';

const test = suite('backups of a folder');
const { signal } = new AbortController();

/** The body gets a folder whose `data` must stay as it is, and the command that saves it as `backup`. */
function withShop(body: (folder: string, save: string[]) => Promise<void>): Promise<void> {
  return withDataDir(async (folder) => {
    const data = `${folder}/data`;
    await crashShop(data);
    const before = JSON.stringify(keepFiles(data));
    await body(folder, [
      'snapshot',
      'save',
      `${folder}/backup`,
      '--data',
      data,
      '--state-machine',
      fileURLToPath(SHOP_MODULE),
    ]);
    assert.ok(JSON.stringify(keepFiles(data)) === before, 'the source is unchanged');
  });
}

test("a backup has the log's tail with its request ids, and is restored by the definition", () =>
  withShop(async (folder, save) => {
    await printed(...save);
    const dataDir = `${folder}/restored`;
    for (const stateMachine of [SHOP_MODULE, null, 7, { name: 'shop' }, () => shop] as never[])
      await rejects(restoreSnapshot(`${folder}/backup`, dataDir, { stateMachine }), /stateMachine must be/);
    assert.equal(fs.readdirSync(folder), ['backup', 'data']);
    await restoreSnapshot(`${folder}/backup`, dataDir, { stateMachine: shop, nodes: 1 });
    await withCluster('restored', { stateMachine: SHOP_MODULE, dataDir }, async (cluster) => {
      assert.is(await cluster.client(shop, { requestId: 'sale-2' }).sell(), 2);
      assert.is(await cluster.client(shop).sales(), 3);
    });
  }));

test('a replay with other results fails, and writes nothing', () =>
  withShop(async (folder, save) => {
    fs.writeFileSync(`${folder}/backup`, 'earlier');
    const { exitCode, stderr } = await runCommand(save, { SHOP: 'closed' });
    assert.match(`${exitCode} ${stderr}`, /^1 .*Nothing was written.*"sell" at log index \d+/);
    assert.equal(
      [fs.readdirSync(folder), fs.readFileSync(`${folder}/backup`, 'utf8')],
      [['backup', 'data'], 'earlier'],
    );
  }));

test('later results that agree do not hide a difference', () =>
  withDataDir(async (folder) => {
    const dataDir = `${folder}/data`;
    await crashShop(dataDir);
    // Such a start saves no replay, unless a command or a linearizable query follows.
    const options = { stateMachine: SHOP_MODULE, dataDir, compareResults: false };
    await withCluster('restarted', options, (cluster) => cluster.client(shop, { consistency: 'local' }).sales());
    const save = ['snapshot', 'save', `${folder}/backup`, '--data', dataDir];
    const { stderr } = await runCommand([...save, '--state-machine', fileURLToPath(SHOP_MODULE)], { SHOP: 'closed' });
    assert.match(stderr, /Nothing was written.*"sell" at log index \d+/);
  }));

test('Ctrl-C or --timeout ends a replay that is stuck, and the earlier backup stays', () =>
  withShop(async (folder, save) => {
    fs.writeFileSync(`${folder}/backup`, 'earlier');
    const saving = startCommand(save, { SHOP: 'stuck' });
    await saving.waitForOutput('the replay', (_, stderr) => stderr.includes('stuck'));
    saving.child.kill('SIGINT');
    assert.is((await saving.ended).signal, 'SIGINT');
    assert.is((await runCommand([...save, '--timeout=500ms'], { SHOP: 'stuck' })).exitCode, 124);
    assert.equal(
      [fs.readdirSync(folder), fs.readFileSync(`${folder}/backup`, 'utf8')],
      [['backup', 'data'], 'earlier'],
    );
  }));

test('a backup with a newer definition keeps the stored version, and reports its progress', () =>
  withDataDir(async (folder) => {
    const options = { stateMachine: moduleOf('v1'), dataDir: `${folder}/data`, nodes: 1 };
    await withCluster('first', options, (cluster) => cluster.client(v1).pay(5));
    const source = { ...options, stateMachine: { module: moduleOf('v2').href, name: 'till (typed)' } };
    const steps: number[][] = [];
    const { index } = await backUp(source, `${folder}/backup`, { signal, onProgress: (...step) => steps.push(step) });
    assert.equal(steps.at(-1), [index, index]);
    await restoreSnapshot(`${folder}/backup`, `${folder}/restored`, { stateMachine: 'till (typed)', nodes: 1 });
    await withCluster('restored', { ...options, dataDir: `${folder}/restored` }, async (cluster) =>
      assert.is(await cluster.client(v1).euros(), 5),
    );
  }));

test('a restore that has failed or was killed can be repeated, and removes only its own files', () =>
  withShop(async (folder, words) => {
    await printedInProcess(...words);
    const save: FirstState['save'] = (disk, node, header) => {
      copySnapshot(disk, `${folder}/backup`, node, header);
      if (header.identity.member.id < 2) return;
      fs.cpSync(`${node}/..`, `${folder}/killed`, { recursive: true, filter: (path) => !path.endsWith('lock') });
      throw new Error('the disk is full');
    };
    const fail = (name: string): Promise<void> =>
      rejects(
        makeCluster(`${folder}/${name}`, { nodes: 3, stateMachine: null }, { index: 1, term: 1, save }),
        /is full/,
      );
    await fail('new/nested');
    assert.not.ok(fs.existsSync(`${folder}/new`));
    fs.mkdirSync(`${folder}/used/node-1`, { recursive: true });
    fs.writeFileSync(`${folder}/used/node-1/notes`, 'mine');
    await fail('used');
    assert.equal(fs.readdirSync(`${folder}/used`, { recursive: true }), ['node-1', 'node-1/notes']);

    const restore = (name: string): Promise<unknown> =>
      restoreSnapshot(`${folder}/backup`, `${folder}/${name}`, { stateMachine: shop });
    for (const name of ['used', 'killed']) {
      assert.match((await warningsOf(() => restore(name))).join(), 'were in the way');
      await printedInProcess('verify', '--data', `${folder}/${name}`);
    }
    fs.rmSync(`${folder}/used/cluster.json`);
    const orphans = fs.readdirSync(`${folder}/used`, { recursive: true });
    assert.match(orphans.join(), '/notes');
    await rejects(restore('used'), { code: 'CorruptLog' });
    assert.equal(fs.readdirSync(`${folder}/used`, { recursive: true }), orphans);
  }));

test.run();
