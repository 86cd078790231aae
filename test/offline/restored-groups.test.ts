/** A restore sets the offsets of groups to the start of the logs that it has lost. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { restoreSnapshot, type MetadataStore } from '../../src/index.ts';
import { must } from '../../src/base/errors/assert.ts';
import type { MetadataDump } from '../../src/metadata/dump.ts';
import { readStoredState } from '../../src/offline/stored-state.ts';
import { withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('the groups of a restored cluster');
const OPTIONS = { nodes: 1, proposalTimeoutMs: 60_000 };

async function fill(store: MetadataStore): Promise<void> {
  await store.registerBroker({ id: 1, addr: 'own:1', incarnationId: 'first', logsId: 'logs' });
  await store.createTopic('lost', { partitions: 1, replicationFactor: 1 });
  await store.registerBroker({ id: 2, addr: 'other:1' });
  await store.createTopic('kept', { partitions: 1, replicationFactor: 1, assignment: [[2]] });
  const at = (topic: string, offset: number) => ({ topic, partition: 0, offset, metadata: 'note', leaderEpoch: 1 });
  await store.groups.commitOffsets({ groupId: 'billing', offsets: [at('lost', 30), at('kept', 7)] });
  const transactionalId = 'biller';
  const data = { transactionalId, timeoutMs: 600_000, unusedProducerId: 1 };
  const { value: producer } = await store.propose({ type: 'init_producer', data });
  const pending = { transactionalId, ...(producer as object), groupId: 'billing', offsets: [at('lost', 31)] };
  await store.propose({ type: 'add_offsets_to_transaction', data: pending });
  const member = { memberId: '', sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 60_000, protocolType: 'consumer' };
  await store.groups.join({ groupId: 'billing', ...member, protocols: [{ name: 'text', metadata: 'mine' }] });
}

test('offsets on its own brokers begin at 0, also pending ones, and no member can commit the former', () =>
  withDataDir(async (folder) => {
    await withCluster('source', OPTIONS, async (cluster) => {
      await fill(cluster.store());
      await cluster.saveSnapshot(`${folder}/backup`);
    });
    const dataDir = `${folder}/restored`;
    assert.match((await warningsOf(() => restoreSnapshot(`${folder}/backup`, dataDir))).join(), 'offset 0');
    const { state } = await readStoredState(dataDir);
    const { members, offsets } = must((state.dump() as MetadataDump).groups?.['billing'], 'the group');
    const stored = offsets.map(({ topic, offset, leaderEpoch }) => [topic, offset, leaderEpoch]);
    assert.equal([members, ...stored], [[], ['kept', 7, 1], ['lost', 0, undefined]]);
    assert.match(Buffer.concat([...state.capture().serialize()]).toString(), /"biller":.*"offset":0,/);
  }));

test.run();
