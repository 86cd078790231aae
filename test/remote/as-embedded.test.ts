/**
 * The same calls give the same results and errors, embedded and through `connect()`.
 * @long Each test starts two clusters.
 */
import { deepEqual } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterError, connect, connectStore, type CallableCluster, type RemoteStore } from '../../src/index.ts';
import { STORE_METHODS, type StoreMethod } from '../../src/remote/store-methods.ts';
import { serve } from '../../src/service/serve.ts';
import { withCluster } from '../support/clusters.ts';
import { onEtcd } from '../support/etcd/stores-in-etcd.ts';
import { journal } from '../support/machines/journal-machine.ts';
import { JOURNAL, PATIENT, withJournal, withStore } from './served.ts';

const test = suite('connect() and an embedded cluster');
const withEtcd = onEtcd(test, 'the remote store on etcd', { size: 1 });

/** These differ between two clusters. */
const LOCAL_FIELDS = /^(index|.*At|lastHeartbeat|lastModified|brokerEpoch|timestamp|.*[mM]emberId)$/;
const GENERATED_ID = /[\da-f]{8}-[\da-f-]{27}|consumer-\d+-\d+/g;

/** It keeps undefined fields, and the kinds of errors. */
function comparable(value: unknown): unknown {
  if (value instanceof ClusterError) {
    const { code, message, retryable, details, cause } = value;
    const thrown = cause instanceof Error && [
      cause.message,
      Object.entries(cause),
      /journal-machine/.test(String(cause.stack)),
    ];
    return { error: comparable({ code, message, retryable, details }), thrown };
  }
  if (typeof value === 'string') return /^[\w-]{22}$/.test(value) ? 'a topic id' : value.replace(GENERATED_ID, 'an id');
  if (Array.isArray(value)) return value.map(comparable);
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.entries(value).map(([name, field]) => [
    name,
    LOCAL_FIELDS.test(name) ? typeof field : comparable(field),
  ]);
}

const outcomeOf = (call: Promise<unknown>): Promise<unknown> => call.then(comparable, comparable);

async function callDefinition(cluster: CallableCluster): Promise<unknown[]> {
  const value = {
    map: new Map([[1n, new Set(['a'])]]),
    date: new Date(7),
    text: 'two\nlines <\u2028\ud800',
    bytes: Buffer.from('tea'),
    floats: new Float64Array([0.5]),
    absent: undefined,
    odd: [Number.NaN, -0, 2 ** 60],
  };
  const client = cluster.client(journal);
  const paid = cluster.client(journal, { requestId: 'payment-17' });
  const steps = [
    () => client.broken(),
    () => client.keep(value),
    () => client.kept(),
    () => client.keep(Temporal.Instant.fromEpochMilliseconds(5)).then(String),
    () => client.keep('\ud800\n'),
    () => client.keep(),
    () => client.refuse(),
    () => client.append(''),
    () => cluster.client(journal, { requestId: 'empty' }).append(''),
    () => client.keep(() => 1),
    () => client.keep('x'.repeat(2 ** 20 + 1)),
    () => client.keep('"<'.repeat(300_000)).then((text) => (text as string).length),
    () => paid.append('once'),
    () => paid.append('once'),
    () => paid.append('another'),
    () => cluster.client(journal, { timeoutMs: -1 }).count(),
    () => cluster.client(journal, { signal: AbortSignal.abort() }).append('never'),
    () => cluster.client(journal, { consistency: 'local' }).lines(),
    () => cluster.watch(journal).kept().next(),
    () => cluster.watch(journal).padding(-1).next(),
    () => cluster.watch(journal, { signal: AbortSignal.abort() }).count().next(),
  ];
  const outcomes = [];
  for (const step of steps) outcomes.push(await outcomeOf(step()));
  return outcomes;
}

test("a definition's values and errors are equal", () =>
  withCluster('embedded', JOURNAL, (embedded) =>
    withJournal({}, async ({ remote }) => deepEqual(await callDefinition(remote), await callDefinition(embedded))),
  ));

const ONE = { partitions: 1, replicationFactor: 1 };
const JOIN = {
  groupId: 'billing',
  memberId: '',
  protocolType: 'consumer',
  sessionTimeoutMs: 60_000,
  rebalanceTimeoutMs: 60_000,
  protocols: [{ name: 'range', metadata: '{"topics":["events"]}' }],
};

type Call = (name: StoreMethod, ...args: unknown[]) => Promise<Record<string, unknown>>;

async function callBrokersAndTopics(call: Call): Promise<void> {
  const { brokerEpoch } = await call('registerBroker', { id: 1, addr: 'one:9092' });
  for (const id of [2, 3, 4, 4]) await call('registerBroker', { id, addr: `broker-${id}:9092` });
  await call('updateBroker', 4, { rack: 'west' }, { expect: { rack: 'east' } });
  await call('updateBroker', 4, { rack: 'west' });
  await call('unregisterBroker', 4);
  await call('createTopic', 'wide', { partitions: 1, replicationFactor: 9 });
  await call('createTopic', 'wide', { partitions: 1, replicationFactor: 9 }, { requestId: 'wide' });
  await call('createTopic', 'events', { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] });
  const topics = ['events', '__proto__'].map((name) => ({ name, ...ONE, assignment: [[1]] }));
  for (const validateOnly of [true, false]) await call('createTopics', topics, { validateOnly });
  await call('updateTopic', 'events', { config: { retentionMs: 5 } });
  await call('alterTopicConfigs', 'events', [{ key: 'retention.ms', op: 'set', value: '7' }]);
  await call('allocatePartitions', 'planned', 2, 2, { placementSeed: 3 });
  await call('createTopic', 'manual', { partitions: 3, replicationFactor: 1, assignment: 'none' });
  await call('createPartition', { topic: 'manual', partition: 0, replicas: [1] });
  await call('createPartitions', [{ topic: 'manual', partition: 1, replicas: [2] }]);
  await call('updateLeader', 'events', 0, 2, 2, { expect: { leader: 1 } });
  await call('updateLeader', 'events', 0, 1, 3, { expect: { leader: undefined } });
  await call('electLeaders', 'preferred');
  await call('updateIsr', 'events', 0, [1]);
  const { leaderEpoch, partitionEpoch } = await call('getPartition', 'events', 0);
  const place = { topic: 'events', partition: 0 };
  await call('alterIsr', { ...place, leaderEpoch, partitionEpoch, leader: 1, isr: [1, 2] });
  await call('updatePartition', 'events', 0, { isr: [1, 2] });
  await call('updateReplicas', 'events', 0, [1, 2, 3]);
  await call('alterReassignments', [{ topic: 'manual', partition: 0, replicas: [3] }]);
  await call('propose', { type: 'delete_topic', data: { name: 'absent' } });
  await call('query', { type: 'get_topic', name: 'absent' }, { consistency: 'local' });
  for (const name of ['listReassignments', 'listBrokers', 'listTopics', 'metadata', 'health'] as const)
    await call(name);
  await call('getBroker', 1, { consistency: 'local' });
  await call('getTopic', 'absent');
  await call('listPartitions', 'events');
  await call('heartbeat', { brokerId: 1, brokerEpoch });
}

async function callGroups(call: Call): Promise<void> {
  const { memberId, generation } = await call('groups.join', JOIN);
  const member = { groupId: 'billing', memberId, generation };
  await call('groups.sync', member);
  await call('groups.heartbeat', member);
  await call('groups.commitOffsets', { ...member, offsets: [{ topic: 'events', partition: 0, offset: 5 }] });
  for (const name of ['fetchOffsets', 'listTopics', 'describe', 'delete'] as const)
    await call(`groups.${name}`, 'billing');
  await call('groups.list');
  await call('groups.leave', { groupId: 'billing', memberId });
  await call('groups.deleteOffsets', { groupId: 'billing', partitions: [{ topic: 'events', partition: 0 }] });
  await call('groups.delete', 'billing');
  const beat = { memberId: 'first', memberEpoch: 0, rebalanceTimeoutMs: 60_000, sessionTimeoutMs: 60_000 };
  await call('groups.consumerHeartbeat', { groupId: 'modern', ...beat, topics: ['events'], owned: [] });
  await call('groups.streamsHeartbeat', { groupId: 'streams', memberId: 'first', memberEpoch: 5 });
}

/** Calls every method, and then each with wrong arguments and options. */
async function callStore(store: RemoteStore): Promise<[StoreMethod, unknown][]> {
  const outcomes: [StoreMethod, unknown][] = [];
  const changes = store.watch()[Symbol.asyncIterator]();
  const call: Call = async (name, ...args) => {
    const owner = name.startsWith('groups.') ? store.groups : store;
    const method = Reflect.get(owner, name.replace('groups.', '')) as (...given: unknown[]) => ReturnType<Call>;
    const called = method.apply(owner, args);
    outcomes.push([name, await outcomeOf(called)]);
    return called.catch(() => ({}));
  };
  await callBrokersAndTopics(call);
  await callGroups(call);
  // Its partitions are placed at random.
  await call('addPartitions', 'events', 0);
  await call('deleteTopic', 'manual');
  assert.equal(new Set(outcomes.map(([name]) => name)), new Set(Object.keys(STORE_METHODS)));
  for (const [name, [, count]] of Object.entries(STORE_METHODS))
    for (const options of [undefined, 5, null, { timeout: 5 }, { requestId: '' }])
      await call(name as StoreMethod, ...Array<unknown>(count).fill(-1), options);
  for (let count = 0; count < 12; count += 1) {
    const { value } = (await changes.next()) as { value: { events: object[] } };
    assert.ok([value, value.events, ...value.events].every((part) => Object.isFrozen(part)));
    outcomes.push(['query', comparable(value)]);
  }
  await store.close();
  await call('listTopics');
  assert.is((await changes.next()).done, true);
  return outcomes;
}

async function compareStores(remote: RemoteStore, embedded: RemoteStore): Promise<void> {
  const expected = await callStore(embedded);
  for (const [position, outcome] of (await callStore(remote)).entries()) deepEqual(outcome, expected[position]);
}

test('every method of the store is equal', () =>
  withCluster('embedded', PATIENT, (embedded) =>
    withStore({}, ({ remote }) => compareStores(remote.store(), embedded.store())),
  ));

withEtcd('every method of the store is equal on etcd', async ({ endpoints }) => {
  const options = { engine: 'etcd', endpoints, proposalTimeoutMs: 60_000, brokerSessionTimeoutMs: 600_000 } as const;
  await using embedded = await connectStore({ ...options, prefix: '/embedded' });
  await using served = await connectStore({ ...options, prefix: '/served' });
  await using service = await serve(served);
  await using remote = await connect(service.url);
  await compareStores(remote.store(), embedded);
});

test('a join that waits for another member holds back no write', () =>
  withStore({}, async ({ remote }) => {
    const store = remote.store();
    const { memberId, generation } = await store.groups.join(JOIN);
    await store.groups.sync({ groupId: 'billing', memberId, generation });
    const second = store.groups.join(JOIN);
    await store.registerBroker({ id: 1, addr: 'one:9092' });
    while ((await store.groups.describe('billing'))?.members.length !== 2);
    const both = await Promise.all([store.groups.join({ ...JOIN, memberId }), second]);
    assert.equal(
      both.map((member) => member.generation),
      [generation + 1, generation + 1],
    );
  }));

test.run();
