/**
 * The data folders with three brokers that released commits wrote open whole. `write-broker-folder.ts` shows their
 * content.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/index.ts';
import { initProducerId } from '../../src/kafka/protocol/schemas/records.ts';
import { withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { eventually } from '../support/deadline.ts';
import { ask } from '../support/kafka/kafka-client.ts';
import { askRegistry, register } from '../support/registry/registry.ts';
import { AGED, readFixture, restoreFiles, SCHEMAS, type FolderFixture } from './fixture.ts';

const test = suite('a data folder with brokers');

const NUMBERS = Array.from({ length: 20 }, (_, number) => number);
const WAIT = { timeoutMs: 120_000 };

async function checkMessages(cluster: Cluster): Promise<void> {
  const read = async (topic: string, atLeast: number): Promise<string[]> =>
    (await cluster.topic(topic).messages({ ...WAIT, atLeast })).map(({ offset, value }) => `${offset} ${value ?? ''}`);
  const all = NUMBERS.map((number) => `${number} v${number}`);
  assert.equal(await read('defaults', 20), all, 'although they are older than retention.ms');
  assert.equal(await read('trimmed', 13), all.slice(7));
  assert.equal(await read('prices', 4), [...all.slice(17), `20 ${'x'.repeat(220)}`]);
  assert.equal(await read('payments', 3), ['0 commit 0', '4 commit 2', '7 after the open one']);
  const orders = await cluster.topic('orders').messages({ ...WAIT, atLeast: 20 });
  assert.equal(
    orders
      .sort((one, other) => one.timestamp - other.timestamp)
      .map(({ partition, offset, key, value, timestamp, headers }) => [
        partition,
        offset,
        key,
        value,
        timestamp,
        headers['number'],
      ]),
    NUMBERS.map((at) => [at % 2, Math.floor(at / 2), `k${at % 3}`, `v${at}`, 1_700_000_000_000 + at, String(at)]),
  );
}

async function checkSchemas(cluster: Cluster): Promise<void> {
  await cluster.startSchemaRegistry();
  for (const [index, [subject, schema, schemaType]] of SCHEMAS.slice(0, -1).entries())
    assert.is(await register(cluster, subject, schema, { schemaType }), index + 1);
  assert.equal(await askRegistry(cluster, 'GET /subjects'), ['orders-value', 'payments-value', 'prices-value']);
  assert.equal(await askRegistry(cluster, 'GET /subjects/deleted/versions?deleted=true'), [1]);
  assert.equal(await askRegistry(cluster, 'GET /config/orders-value'), { compatibilityLevel: 'FULL' });
  assert.is(await register(cluster, 'new', '"int"'), SCHEMAS.length + 1);
}

/** Its marks name only offsets, which the wiped broker uses again. */
async function checkAges(cluster: Cluster): Promise<void> {
  const read = (): Promise<unknown> =>
    Promise.all(AGED.topics.map(async (name) => (await cluster.topic(name).messages(WAIT)).map(({ value }) => value)));
  assert.equal(await read(), [['old'], ['old']]);
  await cluster.broker(1).kill();
  await cluster.broker(1).restart({ wipe: true });
  await cluster.store().electLeaders('unclean');
  await cluster.topic('wiped').send('new', WAIT);
  await cluster.age(20 * AGED.yearMs, WAIT);
  assert.equal(await read(), [['new'], []]);
}

/** A clear is replayed under the rules of its time. Only since rules 15 does it give partitions back. */
async function checkClear(cluster: Cluster, partitions: number): Promise<void> {
  assert.is((await cluster.store().getTopic('shrunk'))?.numPartitions, partitions);
  assert.equal(
    (await cluster.topic('shrunk').messages(WAIT)).map(({ offset, value }) => [offset, value]),
    [[1, 'kept']],
  );
}

for (const commit of ['6713551', 'a9abee24', '00084bd7', 'cb6b2e9a', '350d706f', '64cab531', 'dc16642a'])
  test(`all that ${commit} wrote is there, and the folder takes more`, () =>
    withDataDir(async (dataDir) => {
      restoreFiles(readFixture(`brokers-${commit}`) as FolderFixture['files'], dataDir);
      await withCluster('old folder', { nodes: 3, brokers: 3, dataDir, proposalTimeoutMs: 60_000 }, async (cluster) => {
        // The open transaction may have timed out. If not, its next producer aborts it.
        const producer = { transactionalId: 'payer', transactionTimeoutMs: 60_000 };
        const askAll = () =>
          Promise.all(cluster.bootstrapServers.map((address) => ask(address, initProducerId, producer)));
        await eventually(async () => (await askAll()).some(({ errorCode }) => errorCode === 0), 'a producer');
        // Old offsets expire ten minutes after a start at the earliest, which is after the deadline of this test.
        const offsetsOf = async (groupId: string): Promise<unknown> =>
          (await cluster.store().groups.fetchOffsets(groupId)).map(
            ({ partition, offset, metadata }) => `${partition} ${offset} ${metadata}`,
          );
        assert.equal(await offsetsOf('readers'), ['0 4 note', '1 5 note']);
        assert.equal(await offsetsOf('payers'), ['0 2 ']);
        await checkMessages(cluster);
        if (commit !== '6713551') await checkSchemas(cluster);
        const [sent] = await cluster.topic('trimmed').send(['new'], WAIT);
        assert.is(sent?.offset, 20);
        if (commit === 'cb6b2e9a') await checkClear(cluster, 1);
        if (['350d706f', '64cab531', 'dc16642a'].includes(commit)) await checkClear(cluster, 3);
        if (!['6713551', 'a9abee24'].includes(commit)) await checkAges(cluster);
      });
    }));

test.run();
