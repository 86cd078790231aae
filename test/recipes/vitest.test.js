/**
 * A cluster as a fixture in Vitest: a test that names it gets one, which stops after the test. `npx vitest run` runs
 * it.
 */
import { startCluster } from 'conclave';
import { expect, test as base } from 'vitest';

const racks = { 1: 'east', 2: 'east', 3: 'east', 4: 'east', 5: 'north', 6: 'west' };

const test = base.extend({
  cluster: async ({}, use) => {
    const cluster = await startCluster({ nodes: 3, reuseThreads: true });
    await use(cluster);
    await cluster.stop();
  },
  store: async ({ cluster }, use) => {
    const store = cluster.store();
    for (const id of [1, 2, 3, 4, 5, 6]) await store.registerBroker({ id, addr: `broker-${id}:9092`, rack: racks[id] });
    await use(store);
  },
});

test('replicas are placed on as many racks as possible', async ({ store }) => {
  await store.createTopic('orders', { partitions: 4, replicationFactor: 3 });
  const partitions = await store.listPartitions('orders');
  expect(partitions.map(({ replicas }) => new Set(replicas.map((id) => racks[id])).size)).toEqual([3, 3, 3, 3]);
});

test('a watch receives each change, even across a change of leader', async ({ cluster, store }) => {
  const changes = store.watch();
  await store.createTopic('orders', { partitions: 1, replicationFactor: 1 });
  const leader = await cluster.waitForLeader();
  await leader.kill();
  await store.createTopic('bills', { partitions: 1, replicationFactor: 1 });
  expect((await cluster.waitForLeader()).id).not.toBe(leader.id);

  const topics = [];
  for await (const { events } of changes) {
    topics.push(...events.filter(({ kind }) => kind === 'topic').map(({ key }) => key));
    if (topics.includes('bills')) break;
  }
  expect(topics).toEqual(['orders', 'bills']);
});

test('a refusal is an error that can be compared', async ({ store }) => {
  await expect(store.deleteTopic('nothing')).rejects.toMatchObject({ code: 'TopicNotFound' });
});
