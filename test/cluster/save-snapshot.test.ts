/**
 * `cluster.saveSnapshot()` backs up a running cluster.
 * @long Each backup is restored and started.
 */
import { rejects } from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { restoreSnapshot } from '../../src/index.ts';
import { registerBrokers, whileWriting, withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { isInFull } from '../support/in-full.ts';
import ledger, { ledgerAt } from '../support/machines/ledger-machine.ts';

const test = suite('a backup of a running cluster');
const OPTIONS = { stateMachine: ledgerAt('version=2'), proposalTimeoutMs: 120_000 };

test('under load and leader kills, it has every earlier write and its request id', () =>
  withDataDir((folder) =>
    withCluster(
      'source',
      OPTIONS,
      async (cluster) => {
        const file = join(folder, 'backup');
        const dataDir = join(folder, 'copy');
        const client = cluster.client(ledger);
        await client.fill(3_000);
        const acknowledged: number[] = [];
        let count = 0;
        const write = async (): Promise<void> => {
          const amount = (count += 1);
          await client.add(amount);
          acknowledged.push(amount);
        };
        for (let round = 0; round < (isInFull ? 100 : 4); round += 1) {
          const leader = await cluster.waitForLeader();
          const requestId = `round-${round}`;
          const { earlier, result } = await whileWriting(write, async () => {
            const before = { result: await cluster.client(ledger, { requestId }).add(0), earlier: [...acknowledged] };
            const saving = cluster.saveSnapshot(file);
            // Each write takes about as long as one slice, so the kill hits another step in each round.
            for (let step = 0; step < (2 * round) % 15; step += 1) await write();
            await Promise.all([leader.kill(), saving]);
            return before;
          });
          await Promise.all([
            leader.restart({ timeoutMs: 120_000 }),
            restoreSnapshot(file, dataDir, { nodes: 1, stateMachine: ledger }),
          ]);
          await withCluster('copy', { ...OPTIONS, dataDir }, async (copy) => {
            const amounts = new Set(await copy.client(ledger).amounts());
            assert.equal(
              earlier.filter((amount) => !amounts.has(amount)),
              [],
            );
            assert.equal(await copy.client(ledger, { requestId }).add(0), result);
          });
          fs.rmSync(dataDir, { recursive: true });
        }
      },
      840_000,
    ),
  ));

test('the metadata is saved for its owner only, and a failure leaves the earlier file', () =>
  withDataDir((folder) =>
    withCluster('metadata', { proposalTimeoutMs: 60_000 }, async (cluster) => {
      const file = join(folder, 'backup');
      const dataDir = join(folder, 'copy');
      fs.writeFileSync(file, 'earlier', { mode: 0o644 });
      await registerBrokers(cluster.store(), 2);
      await cluster.saveSnapshot(file);
      assert.is(fs.statSync(file).mode & 0o777, 0o600);
      await rejects(cluster.saveSnapshot(folder), { code: 'InvalidArgument' });
      await rejects(cluster.saveSnapshot(join(folder, 'missing/backup')), { code: 'StorageFailed' });
      await rejects(cluster.saveSnapshot(file, { signal: AbortSignal.abort() }), { code: 'Aborted' });
      // A leader without a majority may lack the writes of its successor.
      await cluster.partition([[1], [2], [3]]);
      await rejects(cluster.saveSnapshot(file, { timeoutMs: 200 }), { code: /NoLeader|Timeout/ });
      assert.equal(fs.readdirSync(folder), ['backup']);
      await restoreSnapshot(file, dataDir, { nodes: 1 });
      await withCluster('copy', { dataDir }, async (copy) => assert.is((await copy.store().listBrokers()).length, 2));
    }),
  ));

test('its read of the commit index can share a batch with other reads', () =>
  withDataDir((folder) =>
    withCluster('reads', { nodes: 1, proposalTimeoutMs: 20_000 }, async (cluster) => {
      const store = cluster.store();
      await registerBrokers(store, 1);
      await whileWriting(
        () => store.getBroker(1),
        () => Promise.all(Array.from({ length: 20 }, (_, name) => cluster.saveSnapshot(join(folder, String(name))))),
      );
      assert.ok((await cluster.status()).healthy);
    }),
  ));

test('a state machine with bytes needs no query method, and survives a snapshot() that throws', () =>
  withDataDir(async (folder) => {
    const file = join(folder, 'backup');
    const dataDir = join(folder, 'copy');
    const source = `export const name = 'sum';
      export default (sum = 0) => ({
        apply: ([amount]) => (sum += amount),
        snapshot() { if (sum === 13) throw new Error('unlucky'); return [sum]; },
        restore(bytes) { [sum] = bytes; },
      });`;
    const options = {
      ...OPTIONS,
      nodes: 1,
      stateMachine: new URL(`data:text/javascript,${encodeURIComponent(source)}`),
    };
    await withCluster('bytes', options, async (cluster) => {
      await cluster.propose(Uint8Array.of(13));
      await rejects(cluster.saveSnapshot(file), { code: 'InvalidArgument', message: /unlucky/ });
      await cluster.propose(Uint8Array.of(1));
      await cluster.saveSnapshot(file);
    });
    await restoreSnapshot(file, dataDir, { nodes: 1, stateMachine: 'sum' });
    await withCluster('copy', { ...options, dataDir }, async (copy) =>
      assert.is((await copy.propose(Uint8Array.of(1))).result, 15),
    );
  }));

test.run();
