/** The tools' entry points pass a real folder on to their decisions. */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createNodeDisk } from '../../../src/consensus/storage/node-disk.ts';
import { recover } from '../../../src/offline/recover.ts';
import { repair } from '../../../src/offline/repair.ts';
import { readStoredState } from '../../../src/offline/stored-state.ts';
import { verifyFolder } from '../../../src/offline/verify-folder.ts';
import { textOf } from '../../consensus/node/driven-store.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { ownMachine, writeCluster } from './data-folder.ts';

const test = suite('tools on a real folder');

test('a recovery needs the consent to lose data', () =>
  withDataDir(async (dataDir) => {
    writeCluster(createNodeDisk(), dataDir, ['+'], null);
    const options = { fromNode: 1, acceptDataLoss: true } as const;
    for (const wrong of [
      undefined,
      null,
      { fromNode: 1 },
      { ...options, acceptDataLoss: 'no' },
      { ...options, dryRun: true },
    ])
      await rejects(recover(dataDir, wrong as never), { code: 'InvalidArgument' });
    await rejects(recover(`${dataDir}/other`, options), { code: 'InvalidArgument' });
    const { clusterId } = await recover(dataDir, options);
    assert.is((await readStoredState(dataDir)).identity.clusterId, clusterId);
    assert.equal((await repair(dataDir)).lost, []);
  }));

test('a copy of snapshots that differ names the node whose state it has', () =>
  withDataDir(async (dataDir) => {
    writeCluster(
      createNodeDisk(),
      dataDir,
      ['1', '2'].map((suffix) => ({ log: '+a', snapshot: '+a', suffix })),
    );
    const read = () => readStoredState(dataDir, { own: ownMachine() });
    const { state, identity, doubt } = await read();
    assert.is(textOf(state), `a${identity.member.id}`);
    assert.match(doubt ?? '', new RegExp(`that of node ${identity.member.id}\\..*state\\.text`));
    assert.is((await verifyFolder(dataDir)).divergence?.index, 2);
    await recover(dataDir, { fromNode: 2, acceptDataLoss: true });
    const recovered = await read();
    assert.equal([textOf(recovered.state), recovered.doubt], ['a2', undefined]);
  }));

test.run();
