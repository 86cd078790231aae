/**
 * `setBaseline()`: what a reset brings back, and that clients never find it missing.
 * @long It restarts brokers and a cluster, and creates many topics.
 */
import kafkajs from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Baseline, Cluster } from '../../../../src/index.ts';
import { codeOf, withCluster, withSharedCluster } from '../../../support/clusters.ts';
import { withDataDir } from '../../../support/storage/data-dirs.ts';
import {
  alterUserScramCredentials,
  ask,
  describeUserScramCredentials,
  metadata,
  NO_UUID,
} from '../../../support/kafka/kafka-client.ts';
import { askRegistry, register } from '../../../support/registry/registry.ts';

const { Kafka, logLevel, AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } = kafkajs;

const test = suite('cluster: baseline');

const OPTIONS = {
  nodes: 1,
  brokers: { count: 2, authorization: true },
  schemaRegistry: true,
  proposalTimeoutMs: 60_000,
};
const fixed = (size: number): object => ({ type: 'fixed', name: 'F', size });

function shared(name: string, body: (cluster: Cluster) => Promise<void>): void {
  test(name, () =>
    withSharedCluster(name, OPTIONS, (cluster) => body(cluster).finally(() => cluster.setBaseline(null))),
  );
}

async function namesIn(cluster: Cluster): Promise<string[]> {
  return (await cluster.store().listTopics()).map(({ name }) => name).filter((name) => name !== '_schemas');
}

shared('a topic that was deleted, grown or changed comes back as it was, and empty', async (cluster) => {
  const store = cluster.store();
  const shape = { partitions: 2, replicationFactor: 1, config: { retentionMs: 1e9 }, assignment: [[2], [2]] };
  for (const name of ['deleted', 'grown', 'written']) await store.createTopic(name, shape);
  const observe = async (): Promise<unknown> => ({
    topics: (await store.listTopics()).map(({ name, numPartitions, config }) => [name, numPartitions, config]),
    replicas: (await store.listPartitions('deleted')).map(({ replicas }) => replicas),
  });
  await cluster.topic('written').send('before');
  await cluster.setBaseline();
  const before = await observe();
  await store.deleteTopic('deleted');
  await store.addPartitions('grown', 5);
  await store.updateTopic('grown', { config: { retentionMs: 7 } });
  await cluster.topic('other').send('a');
  await cluster.resetOffsets('readers', { to: 'latest', topics: ['written'] });
  await cluster.reset();
  assert.equal(await observe(), before);
  assert.equal([await cluster.topic('written').messages(), await store.groups.list()], [[], []]);
});

shared('a user that was deleted comes back, and a later one goes', async (cluster) => {
  const { address } = cluster.broker(1);
  const keys = { mechanism: 1, iterations: 4_096, salt: Buffer.from('salt'), saltedPassword: Buffer.alloc(32) };
  await ask(address, alterUserScramCredentials, { deletions: [], upsertions: [{ name: 'alice', ...keys }] });
  await cluster.setBaseline();
  const changes = { deletions: [{ name: 'alice', mechanism: 1 }], upsertions: [{ name: 'bob', ...keys }] };
  await ask(address, alterUserScramCredentials, changes);
  const users = async (): Promise<string[]> =>
    (await ask(address, describeUserScramCredentials, { users: null })).results.map(({ user }) => user);
  assert.equal(await users(), ['bob']);
  await cluster.reset();
  assert.equal(await users(), ['alice']);
});

shared('an earlier baseline and none take effect at the next reset', async (cluster) => {
  await cluster.topic('a').send('x');
  const first = await cluster.setBaseline();
  await cluster.topic('b').send('x');
  await cluster.setBaseline();
  assert.is(await cluster.setBaseline(null), null);
  assert.equal(await namesIn(cluster), ['a', 'b']);
  await cluster.reset();
  assert.equal(await namesIn(cluster), []);
  assert.is(await cluster.setBaseline(first), first);
  assert.is(await codeOf(cluster.setBaseline({} as Baseline)), 'InvalidArgument');
  assert.equal(await namesIn(cluster), []);
  await cluster.reset();
  assert.equal(await namesIn(cluster), ['a']);
});

shared('during resets no client misses a topic, an ACL or a schema, and a removed ACL comes back', async (cluster) => {
  const admin = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING }).admin();
  const acl = {
    resourceType: AclResourceTypes.GROUP,
    resourceName: 'g',
    resourcePatternType: ResourcePatternTypes.LITERAL,
    principal: 'User:a',
    host: '*',
    operation: AclOperationTypes.READ,
    permissionType: AclPermissionTypes.ALLOW,
  };
  await admin.connect();
  await admin.createAcls({ acl: [acl] });
  await cluster.store().createTopic('orders', { partitions: 4, replicationFactor: 2 });
  await register(cluster, 'orders-value', fixed(1));
  await cluster.setBaseline();
  await admin.deleteAcls({ filters: [acl] }).finally(() => admin.disconnect());
  await cluster.reset();
  const request = { topics: [{ name: 'orders', topicId: NO_UUID }], allowAutoTopicCreation: true };
  const looks = [
    async () => `${(await ask(cluster.broker(2).address, metadata, request)).topics[0]?.partitions.length} partitions`,
    async () => `${(await cluster.acls()).acls.length} ACL`,
    async () => String(await askRegistry(cluster, 'GET /subjects')),
  ];
  const seen = new Set<string>();
  const state = { resets: 0 };
  const looking = looks.map(async (look) => {
    while (state.resets < 10) seen.add(await look());
  });
  for (; state.resets < 10; state.resets += 1) await cluster.reset();
  await Promise.all(looking);
  assert.equal([...seen].sort(), ['1 ACL', '4 partitions', 'orders-value']);
});

shared(
  'a baseline too large for one entry loses the places of its replicas first, and is then refused',
  async (cluster) => {
    const store = cluster.store();
    await cluster.topic('kept').send('x');
    const fill = async (name: string, length: number): Promise<unknown> => {
      const changes = Array.from({ length }, (_, at) => ({ setting: `s${at}`, value: 'x'.repeat(10_000) }));
      return store.propose({ type: 'alter_settings', data: { kind: 'group', name, changes } });
    };
    await fill('a', 103);
    await store.createTopic('wide', { partitions: 2_000, replicationFactor: 2, assignment: 'none' });
    await store.createTopic('wider', { partitions: 2_000, replicationFactor: 2, assignment: 'none' });
    await cluster.setBaseline();
    await fill('b', 2);
    assert.match(
      await cluster.setBaseline().then(String, String),
      /A baseline holds at most 1 MiB, .* 4 topics and 2 users/,
    );
    await cluster.reset();
    assert.equal(await namesIn(cluster), ['kept', 'wide', 'wider']);
  },
);

test('schemas keep their versions, ids and settings, after killed brokers and in the data folder', async () => {
  const observe = (cluster: Cluster): Promise<unknown[]> =>
    Promise.all(
      [
        '/subjects?deleted=true',
        '/subjects/a/versions',
        '/subjects/a/versions/2',
        '/config',
        '/config/a',
        '/mode/b',
      ].map((path) => askRegistry(cluster, `GET ${path}`)),
    );
  await withDataDir(async (dataDir) => {
    const before = await withCluster('first', { ...OPTIONS, dataDir }, async (cluster) => {
      await askRegistry(cluster, 'PUT /config/a', { compatibility: 'NONE' });
      for (const size of [1, 2]) await register(cluster, 'a', fixed(size));
      await askRegistry(cluster, 'PUT /mode/b', { mode: 'READONLY' });
      await cluster.topic('orders').send('old');
      await cluster.setBaseline();
      const state = await observe(cluster);
      const references = [{ name: 'F', subject: 'a', version: 1 }];
      assert.is(await register(cluster, 'c', { type: 'array', items: 'F' }, { references }), 3);
      await askRegistry(cluster, 'DELETE /subjects/a/versions/2');
      await askRegistry(cluster, 'PUT /config', { compatibility: 'FULL' });
      for (const id of cluster.brokerIds) await cluster.broker(id).kill();
      await cluster.reset();
      assert.equal(await observe(cluster), state);
      await cluster.topic('orders').send('new');
      return state;
    });
    await withCluster('second', { ...OPTIONS, dataDir }, async (cluster) => {
      assert.equal(await observe(cluster), before);
      assert.equal(
        (await cluster.topic('orders').messages()).map(({ value }) => value),
        ['new'],
      );
      // A serializer has cached the id of a schema that is not part of the baseline.
      const { references } = (await askRegistry(cluster, 'GET /schemas/ids/3')) as {
        references: { subject: string; version: number }[];
      };
      const path = `GET /subjects/${references[0]?.subject}/versions/${references[0]?.version}?deleted=true`;
      assert.is(((await askRegistry(cluster, path)) as { id: number }).id, 1);
      await cluster.reset();
      assert.equal([await namesIn(cluster), await askRegistry(cluster, 'GET /subjects')], [[], []]);
    });
  });
});

test.run();
