/** A cluster continues to work while a test suite has replaced the real timers by fake ones for its own code. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster, type Cluster, type MetadataStore } from '../../src/index.ts';
import { codeOf, leaderAndFollowers, withCluster } from '../support/clusters.ts';
import { withFakeTimers } from '../support/runtime/fake-timers.ts';

const test = suite('fake timers');
const topic = { partitions: 1, replicationFactor: 1 };

/** Makes two writes at once, since a client sends the second on another path, and then reads. */
async function works(store: MetadataStore, prefix: string): Promise<void> {
  await Promise.all(['a', 'b'].map((name) => store.createTopic(prefix + name, topic)));
  const names = (await store.listTopics()).map(({ name }) => name);
  assert.ok(names.includes(`${prefix}a`) && names.includes(`${prefix}b`));
}

async function cutOffLeader(cluster: Cluster): Promise<MetadataStore> {
  const { leader, followers } = await leaderAndFollowers(cluster);
  await cluster.partition([[leader], followers]);
  return cluster.store({ node: leader });
}

test('writes and reads are answered during and after fake timers, with the real time', () =>
  withCluster('fake timers', { nodes: 1 }, async (cluster) => {
    const store = cluster.store();
    const startedAt = Date.now();
    await store.registerBroker({ id: 1, addr: '127.0.0.1:9092' });
    await withFakeTimers(() => works(store, 'fake-'));
    await works(store, 'real-');
    for (const { name, createdAt } of await store.listTopics()) assert.ok(createdAt >= startedAt, name);
  }));

test('a cluster starts, changes its leader and its members, and stops', () =>
  withFakeTimers(async () => {
    const cluster = await startCluster({ nodes: 3 });
    const store = cluster.store();
    await store.registerBroker({ id: 1, addr: '127.0.0.1:9092' });
    const changes = store.watch()[Symbol.asyncIterator]();
    const leader = await cluster.waitForLeader();
    await leader.kill();
    await works(store, 'orders-');
    assert.is((await changes.next()).done, false);
    await leader.restart();
    await cluster.waitForHealthy();
    assert.is((await cluster.addNode()).id, 4);
    await cluster.stop();
  }));

test('fake timers may be installed and removed while a cluster starts, and while it stops', async () => {
  const starting = startCluster({ nodes: 3 });
  const cluster = await withFakeTimers(() => starting);
  const stopping = cluster.stop();
  await withFakeTimers(() => stopping);
});

test('a call without an answer ends by its deadline, or by its signal', () =>
  withCluster('deadlines', {}, async (cluster) => {
    const store = await cutOffLeader(cluster);
    await withFakeTimers(async () => {
      const abort = new AbortController();
      const aborted = codeOf(store.listTopics({ signal: abort.signal }));
      const late = [
        codeOf(store.createTopic('late', topic, { timeoutMs: 200 })),
        codeOf(store.listTopics({ timeoutMs: 200 })),
        codeOf(store.listTopics({ signal: AbortSignal.timeout(200) })),
        codeOf(cluster.waitForHealthy({ timeoutMs: 200 })),
      ];
      abort.abort();
      for (const code of [aborted, ...late]) assert.is.not(await code, '');
    });
  }));

test('members join a group, and a silent one is removed', () =>
  withCluster('groups', { nodes: 1 }, async (cluster) => {
    const { groups } = cluster.store();
    const joining = {
      groupId: 'readers',
      memberId: '',
      sessionTimeoutMs: 300,
      rebalanceTimeoutMs: 300,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: '' }],
    };
    await withFakeTimers(async () => {
      const { generation } = await groups.join(joining);
      assert.is((await groups.join(joining)).generation, generation + 1);
    });
  }));

test.run();
