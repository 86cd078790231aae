/**
 * Brokers that start, stop and fail, through the public API. A broker that sends heartbeats stays alive, and a silent
 * one is fenced when its session ends. A leader that has just been elected fences none sooner than that.
 * @long It waits for sessions to end.
 */
import { readFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  readKafkaTopics,
  ClusterError,
  type BrokerInfo,
  type Cluster,
  type HeartbeatAnswer,
  type MetadataStore,
} from '../../../../src/index.ts';
import { must } from '../../../../src/base/errors/assert.ts';
import { eventually } from '../../../support/deadline.ts';
import { MANY_TOPICS } from '../../../support/kafka/many-topics.ts';
import { codeOf, equalState, leaderAndFollowers, withCluster } from '../../../support/clusters.ts';
import { isInFull } from '../../../support/in-full.ts';

const test = suite('cluster: broker lifecycle');

const SESSION_MS = 800;
const options = { brokerSessionTimeoutMs: SESSION_MS };
const ON_ONE_NODE = { ...options, nodes: 1 };
const ALL_WELL: HeartbeatAnswer = { fenced: false, mayShutDown: false };

async function register(store: MetadataStore, count: number): Promise<BrokerInfo[]> {
  const ids = Array.from({ length: count }, (_, place) => place + 1);
  return Promise.all(ids.map((id) => store.registerBroker({ id, addr: `127.0.0.1:${9091 + id}` })));
}

function beat(store: MetadataStore, { id, brokerEpoch }: BrokerInfo, more = {}): Promise<HeartbeatAnswer> {
  return store.heartbeat({ brokerId: id, brokerEpoch, ...more });
}

function beatAll(store: MetadataStore, brokers: readonly BrokerInfo[]): Promise<HeartbeatAnswer[]> {
  return Promise.all(brokers.map((broker) => beat(store, broker)));
}

async function statusesOf(store: MetadataStore): Promise<string> {
  return (await store.listBrokers()).map(({ status }) => status).join(' ');
}

/** Sends heartbeats of these brokers until `holds` is true. Returns the time at which that was seen. */
async function until(
  holds: () => Promise<boolean>,
  store: MetadataStore,
  beating: readonly BrokerInfo[],
): Promise<number> {
  await eventually(async () => {
    if (await holds()) return true;
    await beatAll(store, beating);
    return false;
  }, 'a state of the brokers');
  return performance.now();
}

/** The last of the brokers falls silent, and the others continue. Checks all partitions of these topics. */
async function fallsSilent(store: MetadataStore, brokers: readonly BrokerInfo[], topics: readonly string[]) {
  const silent = must(brokers.at(-1), 'a broker');
  const others = brokers.slice(0, -1);
  const list = async () => (await Promise.all(topics.map((name) => store.listPartitions(name)))).flat();
  for (const answer of await beatAll(store, brokers)) assert.equal(answer, ALL_WELL);
  const before = await list();
  const sentAt = performance.now();
  await beat(store, silent);
  const fencedAt = await until(async () => (await store.getBroker(silent.id))?.status !== 'alive', store, others);
  assert.is(await statusesOf(store), [...others.map(() => 'alive'), 'unreachable'].join(' '));
  const tookMs = fencedAt - sentAt;
  assert.ok(tookMs >= SESSION_MS, `not before its session ends: ${tookMs}`);
  let moved = 0;
  for (const [place, { leader, isr }] of (await list()).entries()) {
    const was = must(before[place], 'a partition');
    const left = was.isr.filter((id) => id !== silent.id);
    assert.equal(isr, left);
    if (was.leader !== silent.id) assert.is(leader, was.leader, 'exactly its leaderships move');
    else assert.ok(left.includes(leader));
    if (leader !== was.leader) moved += 1;
  }
  return { moved, tookMs };
}

test('a broker that falls silent is fenced, and its leaderships move; the others stay', () =>
  withCluster('silent', options, async (cluster) => {
    const store = cluster.store();
    const brokers = await register(store, 3);
    await store.createTopic('t', { partitions: 6, replicationFactor: 3 });
    await fallsSilent(store, brokers, ['t']);
  }));

if (isInFull)
  test('a silent broker is fenced among all topics of a large file, and its leaderships move', () =>
    withCluster('topics', ON_ONE_NODE, async (cluster) => {
      const store = cluster.store();
      const brokers = await register(store, 6);
      await Promise.all(brokers.map(({ id }) => store.updateBroker(id, { rack: `rack-${Math.ceil(id / 2)}` })));
      const topics = await readKafkaTopics(readFileSync(MANY_TOPICS, 'utf8'));
      for (const { name, partitions, replicationFactor = 3 } of topics) {
        await store.createTopic(name, { partitions, replicationFactor });
      }
      const names = topics.map(({ name }) => name);
      const { moved, tookMs } = await fallsSilent(store, brokers, names);
      console.log(`${moved} leaderships moved after ${(tookMs / SESSION_MS).toFixed(2)} sessions`);
    }));

test('a broker that never sends heartbeats keeps its status', () =>
  withCluster('quiet', ON_ONE_NODE, async (cluster) => {
    const store = cluster.store();
    const brokers = await register(store, 2);
    const beating = brokers.slice(0, 1);
    await beatAll(store, beating);
    const startedAt = performance.now();
    await until(async () => Promise.resolve(performance.now() - startedAt > 2 * SESSION_MS), store, beating);
    assert.is(await statusesOf(store), 'alive alive');
    assert.not((await store.getBroker(2))?.supervised);
  }));

test('a new leader starts a new session for every broker, so killing the leader fences none', () =>
  withCluster('new leader', options, async (cluster) => {
    const store = cluster.store();
    const brokers = await register(store, 3);
    await beatAll(store, brokers);
    const beatenAt = performance.now();
    await until(async () => Promise.resolve(performance.now() - beatenAt > 0.7 * SESSION_MS), store, []);
    const killedAt = performance.now();
    await (await cluster.waitForLeader()).kill();
    // One of them continues to send heartbeats. The other two can be fenced only a session after the election.
    const fencedAt = await until(
      async () => (await statusesOf(store)) !== 'alive alive alive',
      store,
      brokers.slice(0, 1),
    );
    assert.ok(fencedAt - killedAt >= SESSION_MS, `${fencedAt - killedAt} after the death of the leader`);
    await until(async () => (await statusesOf(store)) === 'alive unreachable unreachable', store, brokers.slice(0, 1));
  }));

test('the heartbeat of a fenced broker unfences it, but only for its current registration', () =>
  withCluster('back', ON_ONE_NODE, async (cluster) => {
    const store = cluster.store();
    const [broker] = await register(store, 1);
    const known = must(broker, 'a broker');
    await store.createTopic('t', { partitions: 1, replicationFactor: 1 });
    await beat(store, known);
    await until(async () => (await statusesOf(store)) === 'unreachable', store, []);
    assert.is((await store.getPartition('t', 0))?.leader, 0);
    assert.equal(await beat(store, known, { appliedIndex: known.brokerEpoch - 1 }), {
      fenced: true,
      mayShutDown: false,
    });
    assert.equal(await beat(store, known, { appliedIndex: known.brokerEpoch }), ALL_WELL);
    assert.is(await statusesOf(store), 'alive', 'as soon as it is told so');
    assert.is((await store.getPartition('t', 0))?.leader, 1);
    assert.is(await codeOf(beat(store, { ...known, brokerEpoch: known.brokerEpoch + 1 })), 'StaleEpoch');
    assert.is(await codeOf(beat(store, { ...known, id: 9 })), 'BrokerNotFound');
    assert.is(await codeOf(store.heartbeat({ brokerId: 0, brokerEpoch: 1 })), 'InvalidArgument');
    assert.is(await codeOf(store.heartbeat(undefined as never)), 'InvalidArgument');
  }));

test('a second incarnation is refused while the first lives, and takes over once its session has ended', () =>
  withCluster('incarnations', ON_ONE_NODE, async (cluster) => {
    const store = cluster.store();
    const registration = { id: 1, addr: '127.0.0.1:9092' };
    const first = await store.registerBroker({ ...registration, incarnationId: 'first' });
    await beat(store, first);
    const second = { ...registration, incarnationId: 'second' };
    assert.is(await codeOf(store.registerBroker(second)), 'BrokerExists');
    const again = await store.registerBroker({ ...registration, incarnationId: 'first' });
    // A read has the leader's own time of the heartbeat, which may be a millisecond later than the one in the log.
    const read = must(await store.getBroker(1), 'a broker');
    assert.equal(again, { ...read, lastHeartbeat: again.lastHeartbeat });
    assert.ok(first.lastHeartbeat <= again.lastHeartbeat && again.lastHeartbeat <= read.lastHeartbeat);
    await until(async () => (await codeOf(store.registerBroker(second))) === '', store, []);
    const taken = must(await store.getBroker(1), 'a broker');
    assert.ok(taken.brokerEpoch > first.brokerEpoch);
    assert.equal([taken.status, taken.incarnationId], ['alive', 'second']);
    assert.is(await codeOf(beat(store, first)), 'StaleEpoch');
    assert.equal(await beat(store, taken), ALL_WELL);
  }));

test('controlled shutdown: leaderships move first, then the broker may end', () =>
  withCluster('shutdown', { nodes: 1, brokerSessionTimeoutMs: 600_000 }, async (cluster) => {
    const store = cluster.store();
    const brokers = await register(store, 3);
    await store.createTopic('t', { partitions: 9, replicationFactor: 2 });
    await beatAll(store, brokers);
    const leaving = must(brokers[1], 'broker 2');
    const { brokerEpoch } = leaving;
    await beat(store, must(brokers[0], 'broker 1'), { appliedIndex: brokerEpoch });
    assert.equal(await beat(store, leaving, { shuttingDown: true }), ALL_WELL, 'broker 1 has not seen it yet');
    assert.is(await statusesOf(store), 'alive draining alive');
    assert.equal(
      (await store.listPartitions('t')).filter(({ leader }) => leader === 2),
      [],
    );
    await beat(store, must(brokers[0], 'broker 1'));
    assert.equal(await beat(store, leaving, { shuttingDown: true }), { fenced: true, mayShutDown: true });
    assert.is(await statusesOf(store), 'alive unreachable alive');
    assert.ok((await store.listPartitions('t')).every(({ isr, leader }) => !isr.includes(2) && leader !== 0));
  }));

test('resources that brokers report soon reach every node, and the nodes stay equal', () =>
  withCluster('recorded', options, async (cluster) => {
    const store = cluster.store();
    const brokers = await register(store, 2);
    const from = Math.max(...brokers.map(({ lastHeartbeat }) => lastHeartbeat));
    await beat(store, must(brokers[0], 'broker 1'), { resources: { cpuCores: 8 } });
    const seenBy = async (node: number): Promise<boolean> => {
      const seen = await cluster.store({ node }).listBrokers({ consistency: 'local' });
      return (
        seen.length === 2 &&
        seen.every(({ lastHeartbeat }) => lastHeartbeat > from) &&
        seen[0]?.resources.cpuCores === 8
      );
    };
    const seenByAll = async (): Promise<boolean> => (await Promise.all(cluster.nodeIds.map(seenBy))).every(Boolean);
    await until(seenByAll, store, brokers);
    await equalState(cluster);
  }));

test('a store bound to a follower reports the leader, and an unbound one survives an election', () =>
  withCluster('routes', options, async (cluster) => {
    const store = cluster.store();
    const [broker] = await register(store, 1);
    const known = must(broker, 'a broker');
    const { leader, followers } = await leaderAndFollowers(cluster);
    const refused = await outcomeOf(beat(cluster.store({ node: must(followers[0], 'a follower') }), known));
    assert.ok(refused instanceof ClusterError && refused.code === 'NotLeader' && refused.retryable);
    assert.equal(refused.details, { leader });
    assert.equal(await beat(cluster.store({ node: leader }), known), ALL_WELL);
    const beats = followBeats(store, known);
    await cluster.transferLeadership(must(followers[1], 'a follower'));
    await cluster.node(leader).kill();
    await beats.more(20);
    assert.equal(await beats.stop(), [], 'each was answered by whoever led');
    assert.is(await statusesOf(store), 'alive');
  }));

function outcomeOf(promise: Promise<unknown>): Promise<unknown> {
  return promise.catch((error: unknown) => error);
}

/** Sends heartbeats one after the other, and records the codes of those that failed. */
function followBeats(
  store: MetadataStore,
  broker: BrokerInfo,
): { more(count: number): Promise<void>; stop(): Promise<string[]> } {
  const failed: string[] = [];
  const beating = { answered: 0, isStopped: false };
  const work = (async () => {
    while (!beating.isStopped) {
      const code = await codeOf(beat(store, broker));
      if (code === '') beating.answered += 1;
      else failed.push(code);
    }
  })();
  return {
    async more(count) {
      const goal = beating.answered + count;
      await eventually(() => beating.answered >= goal, `${count} more heartbeats are answered`);
    },
    async stop() {
      beating.isStopped = true;
      await work;
      return failed;
    },
  };
}

test('a leader that was blocked does not fence brokers for its own silence', () =>
  withCluster('stall', { ...options, nodes: 1 }, async (cluster: Cluster) => {
    const store = cluster.store();
    const brokers = await register(store, 2);
    await beatAll(store, brokers);
    const node = cluster.node(1);
    await node.pause();
    const pausedAt = performance.now();
    await eventually(() => performance.now() - pausedAt >= 3 * SESSION_MS, 'three sessions are over');
    await node.resume();
    assert.equal(await beatAll(store, brokers), [ALL_WELL, ALL_WELL]);
    const [one] = await store.listBrokers();
    assert.is(one?.status, 'alive');
    const log = await cluster.node(1).dump({ state: true });
    assert.match(JSON.stringify(log.state), /"status":"alive"/);
    assert.not.match(JSON.stringify(log.state), /unreachable/);
  }));

test.run();
