/**
 * Writes the fixture of `broker-folder.test.ts` with the build of an earlier commit:
 *
 *     node test/upgrade/write-broker-folder.ts BUILT_CLONE FIXTURE_FILE
 */
import fs from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import kafkajs from 'kafkajs';
import type { startCluster } from '../../src/index.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { eventually } from '../support/deadline.ts';
import { PartitionClient } from '../support/kafka/partition-client.ts';
import { askRegistry, register } from '../support/registry/registry.ts';
import { AGED, keepFiles, SCHEMAS } from './fixture.ts';

const [clone = '', file = ''] = process.argv.slice(2);
const old = (await import(pathToFileURL(resolve(clone, 'dist/library/index.js')).href)) as {
  startCluster: typeof startCluster;
};

await withDataDir(async (dataDir) => {
  const cluster = await old.startCluster({ nodes: 3, brokers: 3, dataDir, proposalTimeoutMs: 60_000 });
  // Commit 6713551 has no registry.
  if (Reflect.has(cluster, 'startSchemaRegistry')) {
    await cluster.startSchemaRegistry();
    for (const [subject, schema, schemaType] of SCHEMAS) await register(cluster, subject, schema, { schemaType });
    await askRegistry(cluster, 'PUT /config/orders-value', { compatibility: 'FULL' });
    await askRegistry(cluster, 'DELETE /subjects/deleted');
  }
  const create = (name: string, config: object, partitions = 1): Promise<unknown> =>
    cluster.store().createTopic(name, { partitions, replicationFactor: 3, config });
  // Commit cb6b2e9a is the first that can clear. It left a topic in use with fewer partitions than its baseline.
  if (Reflect.has(cluster, 'clear')) {
    await create('shrunk', { retentionMs: -1 }, 3);
    await cluster.setBaseline();
    await cluster.store().deleteTopic('shrunk');
    await create('shrunk', { retentionMs: -1 });
    const user = await PartitionClient.open(cluster, 'shrunk');
    await cluster.topic('shrunk').send({ value: 'cleared', partition: 0 });
    await user.fetch(0);
    await cluster.clear();
    await cluster.topic('shrunk').send({ value: 'kept', partition: 0 });
    user.connection.close();
  }
  // Commit 00084bd7 is the first that can age. This comes first, so that nothing else is older.
  for (const [index, name] of Reflect.has(cluster, 'age') ? AGED.topics.entries() : []) {
    const shape = { partitions: 1, replicationFactor: 1, assignment: [[index + 1]] };
    await cluster.store().createTopic(name, { ...shape, config: { retentionMs: 100 * AGED.yearMs } });
    await cluster.topic(name).send('old');
    if (index === AGED.topics.length - 1) await cluster.age(90 * AGED.yearMs);
  }
  const small = { segmentBytes: 300, retentionMs: -1 };
  await create('orders', small, 2);
  await create('trimmed', small);
  await create('payments', small);
  await create('prices', { ...small, extra: { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' } });
  await create('defaults', {});
  for (let number = 0; number < 20; number += 1) {
    const message = { key: `k${number % 3}`, value: `v${number}`, timestamp: 1_700_000_000_000 + number };
    await cluster.topic('orders').send({ ...message, partition: number % 2, headers: { number: String(number) } });
    for (const topic of ['trimmed', 'prices', 'defaults']) await cluster.topic(topic).send(message);
  }
  await cluster.topic('prices').send({ key: 'last', value: 'x'.repeat(220) });
  await eventually(async () => (await cluster.topic('prices').messages()).length === 4, 'compaction');

  const kafka = new kafkajs.Kafka({ brokers: [...cluster.bootstrapServers], logLevel: kafkajs.logLevel.NOTHING });
  const admin = kafka.admin();
  const producer = kafka.producer({ transactionalId: 'payer', maxInFlightRequests: 1, transactionTimeout: 900_000 });
  await Promise.all([admin.connect(), producer.connect()]);
  await admin.fetchTopicOffsets('trimmed'); // kafkajs needs the metadata of the topic for the next call
  await admin.deleteTopicRecords({ topic: 'trimmed', partitions: [{ partition: 0, offset: '7' }] });
  const offsets = [0, 1].map((partition) => ({ topic: 'orders', partition, offset: 4 + partition, metadata: 'note' }));
  await cluster.store().groups.commitOffsets({ groupId: 'readers', offsets });
  for (const [place, outcome] of (['commit', 'abort', 'commit', 'open'] as const).entries()) {
    const transaction = await producer.transaction();
    const messages = [{ value: `${outcome} ${place}` }];
    await transaction.send({ topic: 'payments', messages, compression: kafkajs.CompressionTypes.GZIP });
    const topics = [{ topic: 'orders', partitions: [{ partition: 0, offset: String(place) }] }];
    await transaction.sendOffsets({ consumerGroupId: 'payers', topics });
    if (outcome !== 'open') await transaction[outcome]();
  }
  await cluster.topic('payments').send('after the open one');
  await Promise.all([admin.disconnect(), producer.disconnect()]);
  await cluster.stop();
  fs.writeFileSync(file, gzipSync(JSON.stringify(keepFiles(dataDir)), { level: 9 }));
});
