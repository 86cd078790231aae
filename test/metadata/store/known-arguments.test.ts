/** A known argument is applied, and an unknown one is refused by name. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { MetadataStore } from '../../../src/metadata/store/metadata-store.ts';
import { ledNode, rejection, storeWithBrokers, withBench } from '../../consensus/client/client-suite.ts';

const test = suite('known arguments');

const topic = { partitions: 1, replicationFactor: 1 };
const place = { topic: 't', partition: 0 };
const member = { groupId: 'g', memberId: 'm' };

/** Calls with one misspelt or unknown name, and the name that the message must propose. */
const misspelt: Record<string, [RegExp, (store: MetadataStore) => Promise<unknown>]> = {
  'a broker': [/"racks".*rack/, (store) => store.registerBroker({ id: 1, addr: 'a:1', racks: 'r' } as never)],
  'resources of a broker': [
    /"cpus".*cpuCores/,
    (store) => store.registerBroker({ id: 1, addr: 'a:1', resources: { cpus: 4 } } as never),
  ],
  'a change of a broker': [/"address".*addr/, (store) => store.updateBroker(1, { address: 'a:1' } as never)],
  'a topic': [/"dryRun"/, (store) => store.createTopic('t', { ...topic, dryRun: true } as never)],
  'one of several topics': [
    /"asignment".*assignment/,
    (store) => store.createTopics([{ name: 't', ...topic, asignment: 'none' } as never]),
  ],
  'settings of a topic': [
    /"retentionMS".*retentionMs/,
    (store) => store.createTopic('t', { ...topic, config: { retentionMS: 1 } } as never),
  ],
  "settings by Kafka's names": [
    /"retention.m".*retention.ms/,
    (store) => store.updateTopic('t', { config: { 'retention.m': 1 } } as never),
  ],
  'a change of settings': [
    /"val".*value/,
    (store) => store.alterTopicConfigs('t', [{ key: 'flush.ms', op: 'set', val: '1' } as never]),
  ],
  'a partition': [/"isrs".*isr/, (store) => store.createPartition({ ...place, replicas: [1], isrs: [1] } as never)],
  'a change of a partition': [/"leeder".*leader/, (store) => store.updatePartition('t', 0, { leeder: 1 } as never)],
  'a reassignment': [/"replica".*replicas/, (store) => store.alterReassignments([{ ...place, replica: [1] } as never])],
  'an offset': [
    /"offet".*offset/,
    (store) => store.groups.commitOffsets({ groupId: 'g', offsets: [{ ...place, offet: 1 } as never] }),
  ],
  'a member of a group': [
    /"genration".*generation/,
    (store) => store.groups.heartbeat({ ...member, genration: 1 } as never),
  ],
  'the data of an operation': [
    /"replicas".*replicationFactor/,
    (store) => store.propose({ type: 'create_topic', data: { name: 't', ...topic, replicas: 3 } }),
  ],
  'an operation': [
    /"seed".*placementSeed/,
    (store) => store.propose({ type: 'delete_topic', data: {}, seed: 1 } as never),
  ],
  'a query': [/"ofset".*offset/, (store) => store.query({ type: 'browse', of: 'topics', ofset: 1 })],
  'the options of a write': [/"timeout".*timeoutMs/, (store) => store.createTopic('t', topic, { timeout: 1 } as never)],
  'an option of another call': [
    /"validateOnly"/,
    (store) => store.createTopic('t', topic, { validateOnly: true } as never),
  ],
  'the options of a read': [
    /"consistancy".*consistency/,
    (store) => store.listTopics({ consistancy: 'local' } as never),
  ],
};

for (const [what, [message, call]] of Object.entries(misspelt)) {
  test(
    `an unknown name in ${what} is refused, and nothing reaches the log`,
    withBench(async (bench) => {
      const node = await ledNode(bench);
      const { message: told } = await rejection(call(bench.store()), 'InvalidArgument');
      assert.match(told, message);
      assert.is(node.writes.length, 0);
    }),
  );
}

test(
  "topic settings are accepted by Kafka's names, with their usual notations",
  withBench(async (bench) => {
    const store = await storeWithBrokers(bench);
    const config = { 'retention.ms': 1000, 'min.insync.replicas': '2', preallocate: true, segmentMs: 7 };
    const created = await store.createTopic('t', { ...topic, replicationFactor: 2, config });
    assert.is(created.config.retentionMs, 1000);
    assert.is(created.config.minInsyncReplicas, 2);
    assert.is(created.config.segmentMs, 7);
    assert.equal(created.config.extra, { preallocate: 'true' });
    const policy = { 'cleanup.policy': ['compact', 'delete'], extra: { 'flush.ms': '5' } };
    const { extra } = (await store.updateTopic('t', { config: policy })).config;
    assert.equal(extra, { preallocate: 'true', 'cleanup.policy': 'compact,delete', 'flush.ms': '5' });
    const twice = { retentionMs: 1, 'retention.ms': 2 };
    await rejection(store.updateTopic('t', { config: twice }), 'InvalidArgument');
  }),
);

test(
  'an invalid value of a setting is an error of its topic alone',
  withBench(async (bench) => {
    const store = await storeWithBrokers(bench);
    const [refused, made] = await store.createTopics([
      { name: 'a', ...topic, config: { 'retention.ms': 'soon' } as never },
      { name: 'b', ...topic },
    ]);
    assert.ok(refused !== undefined && 'error' in refused);
    assert.match(refused.error.message, /retentionMs.*"soon"/);
    assert.ok(made !== undefined && 'topic' in made);
  }),
);

test(
  'numPartitions is the number of partitions of a new topic',
  withBench(async (bench) => {
    const store = await storeWithBrokers(bench);
    const created = await store.createTopic('t', { numPartitions: 3, replicationFactor: 1 } as never);
    await store.createTopic('copy', created as never);
    await store.createTopics([{ ...created, name: 'listed' } as never]);
    await store.createTopic('smaller', { ...created, partitions: 2 });
    const counts = (await store.listTopics()).map(({ name, numPartitions }) => `${name} ${numPartitions}`);
    assert.equal(counts.sort(), ['copy 3', 'listed 3', 'smaller 2', 't 3']);
  }),
);

test(
  'every call takes the shared options',
  withBench(async (bench) => {
    const store = await storeWithBrokers(bench);
    const shared = { timeoutMs: 9_000, signal: new AbortController().signal, consistency: 'linearizable' } as const;
    await store.createTopic('t', topic, { ...shared, requestId: 'one' });
    await store.createTopics([], { ...shared, requestId: 'two' });
    assert.is((await store.listTopics({ ...shared, requestId: 'three' } as never)).length, 1);
    await store.allocatePartitions('t', 1, 1, { ...shared, strategy: 'striped' });
  }),
);

test.run();
