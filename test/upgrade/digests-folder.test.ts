/** A folder that 3640935d wrote, with times in envelopes and a snapshot of format 4. See `write-digests-folder.ts`. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packPayloads } from '../../src/consensus/raft/entries.ts';
import { createReplicatedState } from '../../src/consensus/state-machine/exactly-once.ts';
import { hostUserMachine } from '../../src/consensus/state-machine/user-machine.ts';
import { decodeBatch } from '../../src/etcd/log/layout.ts';
import { readStoredState } from '../../src/offline/stored-state.ts';
import { BOOTSTRAP, seal } from '../consensus/state-machine/replicated-tester.ts';
import { withCluster } from '../support/clusters.ts';
import createCounter from '../support/machines/counter-machine.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { readFixture, restoreFiles, type DigestsFixture } from './fixture.ts';

const test = suite('a data folder with digests of request ids');
const { files, unixSeconds, batch } = readFixture('digests-3640935d') as DigestsFixture;

test('it opens with its state and its results', () =>
  withDataDir(async (dataDir) => {
    restoreFiles(files, dataDir);
    const stateMachine = new URL('../support/machines/counter-machine.ts', import.meta.url);
    await withCluster('digests', { dataDir, stateMachine, proposalTimeoutMs: 60_000 }, async (cluster) => {
      assert.is((await cluster.propose(Uint8Array.of(10), { requestId: 'in-log' })).result, 15);
      assert.is(await cluster.query(new Uint8Array()), 15);
    });
  }));

test('each digest lasts until its own ten minutes have passed', () =>
  withDataDir(async (dataDir) => {
    restoreFiles(files, dataDir);
    const { state } = await readStoredState(dataDir, {
      own: { name: 'counter', machine: hostUserMachine(createCounter()) },
    });
    const retries = [500, 300, 100, 50].map((age, position) =>
      seal({
        session: 1,
        sequence: 10 + position,
        command: '\x01',
        requestId: `age-${age}`,
        unixSeconds: unixSeconds + 200,
      }),
    );
    const results = state.applyRuns([{ firstIndex: state.appliedIndex + 1, term: 9, ...packPayloads(retries) }]);
    assert.equal(
      results.map(({ refusal, result }) => refusal ?? result),
      [16, 'alreadyProcessed', 'alreadyProcessed', 4],
    );
  }));

test('the upgrade of a machine with bytes on etcd still allows times', () => {
  const state = createReplicatedState(hostUserMachine(createCounter()), BOOTSTRAP);
  state.applyRuns([decodeBatch({ key: 'entries/1', value: Buffer.from(batch, 'base64') }, 'counter')]);
  assert.ok(state.takesTimes);
});

test.run();
