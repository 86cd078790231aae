/**
 * Leaders that are killed, paused or cut off while clients write: every call settles, no acknowledged write is lost,
 * and none is applied twice.
 * @long It starts a cluster with all its threads for each test.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterError, type Cluster, type MetadataStore } from '../../../src/index.ts';
import { equalState, leaderAndFollowers, registerBrokers, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { isInFull } from '../../support/in-full.ts';

interface Tally {
  acknowledged: string[];
  unknown: string[];
  refused: string[];
}

/** Clients that create topics, each name once, until stopped. Every outcome is recorded. */
function createTopicsUntilStopped(
  store: MetadataStore,
  clients: number,
): { tally: Tally; stop: () => Promise<void>; progress: () => number } {
  const tally: Tally = { acknowledged: [], unknown: [], refused: [] };
  let stopped = false;
  const work = Promise.all(
    Array.from({ length: clients }, async (_, client) => {
      for (let turn = 0; !stopped; turn += 1) {
        const name = `topic-${client}-${turn}`;
        try {
          await store.createTopic(name, { partitions: 1, replicationFactor: 1 });
          tally.acknowledged.push(name);
        } catch (error) {
          if (!(error instanceof ClusterError)) throw error;
          if (error.code === 'Stopped') return; // the test has failed: this write would always be refused
          if (error.code === 'OutcomeUnknown') tally.unknown.push(name);
          else tally.refused.push(`${name}: ${error.code}`);
        }
      }
    }),
  );
  return {
    tally,
    progress: () => tally.acknowledged.length,
    async stop() {
      stopped = true;
      await work;
    },
  };
}

async function writesGoOn(progress: () => number): Promise<void> {
  const before = progress();
  await eventually(() => progress() >= before + 20, 'writes to go on');
}

/** All acknowledged topics exist, and no others than those requested. `version` counts each operation once. */
async function checkTally(cluster: Cluster, store: MetadataStore, tally: Tally): Promise<void> {
  const { topics, version } = await store.metadata();
  for (const name of tally.acknowledged) assert.ok(topics[name], `${name} was acknowledged`);
  const known = new Set([...tally.acknowledged, ...tally.unknown]);
  for (const name of Object.keys(topics)) assert.ok(known.has(name), `${name} was applied`);
  assert.is(version, Object.keys(topics).length + 1, 'one change for each topic and the broker');
  assert.equal(tally.refused, [], 'a topic created once is never refused, TopicExists would mean twice');
  await equalState(cluster);
}

const test = suite('failover');

test('after the leader is killed, writes continue, all calls settle, and none is applied twice', () =>
  withCluster('kill', {}, async (cluster) => {
    const store = cluster.store();
    await registerBrokers(store, 1);
    const clients = createTopicsUntilStopped(store, 32);
    for (let round = 0; round < 3; round += 1) {
      await writesGoOn(clients.progress);
      const { leader } = await leaderAndFollowers(cluster);
      await cluster.node(leader).kill();
      await writesGoOn(clients.progress);
      await cluster.node(leader).restart();
      await cluster.waitForHealthy({ timeoutMs: 60_000 });
    }
    await clients.stop();
    await checkTally(cluster, store, clients.tally);
  }));

test('a paused leader is replaced, and follows when it resumes', () =>
  withCluster('pause', {}, async (cluster) => {
    const store = cluster.store();
    await registerBrokers(store, 1);
    const clients = createTopicsUntilStopped(store, 8);
    await writesGoOn(clients.progress);
    const { leader } = await leaderAndFollowers(cluster);
    await cluster.node(leader).pause();
    assert.is((await cluster.node(leader).status()).paused, true);
    await writesGoOn(clients.progress);
    assert.is.not((await cluster.waitForLeader()).id, leader);
    await cluster.node(leader).resume();
    await cluster.waitForHealthy({ timeoutMs: 60_000 });
    await clients.stop();
    await checkTally(cluster, store, clients.tally);
  }));

test('a leader cut off on all its links is replaced, and steps down', () =>
  withCluster('cut', {}, async (cluster) => {
    const store = cluster.store();
    await registerBrokers(store, 1);
    const clients = createTopicsUntilStopped(store, 8);
    await writesGoOn(clients.progress);
    const { leader, followers } = await leaderAndFollowers(cluster);
    await cluster.partition([[leader], followers]);
    await writesGoOn(clients.progress);
    assert.is.not((await cluster.waitForLeader()).id, leader);
    await cluster.heal();
    await cluster.waitForHealthy({ timeoutMs: 60_000 });
    await clients.stop();
    await checkTally(cluster, store, clients.tally);
  }));

if (isInFull)
  test('with three of seven nodes dead, the leader among them, the others continue', () =>
    withCluster('seven', { nodes: 7 }, async (cluster) => {
      const store = cluster.store();
      await registerBrokers(store, 1);
      const clients = createTopicsUntilStopped(store, 16);
      await writesGoOn(clients.progress);
      const { leader, followers } = await leaderAndFollowers(cluster);
      const dead = [leader, ...followers.slice(0, 2)];
      await Promise.all(dead.map((id) => cluster.node(id).kill()));
      await writesGoOn(clients.progress);
      assert.not.ok(dead.includes((await cluster.waitForLeader()).id));
      await Promise.all(dead.map((id) => cluster.node(id).restart()));
      await cluster.waitForHealthy({ timeoutMs: 60_000 });
      await clients.stop();
      await checkTally(cluster, store, clients.tally);
    }));

test('a connection that breaks under load neither loses nor repeats a write', () =>
  withCluster('break', {}, async (cluster) => {
    const store = cluster.store();
    await registerBrokers(store, 1);
    const clients = createTopicsUntilStopped(store, 16);
    const { leader, followers } = await leaderAndFollowers(cluster);
    for (const follower of followers) {
      await cluster.link(leader, follower).setFaults({ closeAfterMessages: 5 });
      await writesGoOn(clients.progress);
    }
    await clients.stop();
    await cluster.waitForHealthy();
    const link = await cluster.link(leader, followers[0] ?? 0).status();
    assert.ok(link.reconnects >= 1, 'it connected again');
    await checkTally(cluster, store, clients.tally);
  }));

test.run();
