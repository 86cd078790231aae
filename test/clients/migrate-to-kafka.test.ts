/**
 * A cluster moves to Apache Kafka with `conclave migrate`, which is killed in the middle and repeated. Then kafkajs
 * goes on there. Without Apache Kafka, a second Conclave cluster is the target.
 * @proof It starts Apache Kafka, and fetches it if it is missing.
 */
import kafkajs, { CompressionTypes, Kafka, logLevel, type KafkaMessage, type Message } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { SHORT_RUN } from '../../bench/kafka/jars.ts';
import { startKafka } from '../../bench/kafka/server.ts';
import { packageVersion } from '../../src/base/versions/package-version.ts';
import { startCluster, type Cluster } from '../../src/index.ts';
import { streamsGroupHeartbeat } from '../../src/kafka/protocol/schemas/streams-groups.ts';
import { withCluster } from './clusters.ts';
import { runCommand, startCommand } from '../support/cli/command.ts';
import { eventually } from '../support/deadline.ts';
import { alterShareGroupOffsets, ask, describeShareGroupOffsets } from '../support/kafka/kafka-client.ts';
import { findKafkaJars } from '../support/kafka/kafka-jars.ts';
import { withService } from '../support/service/service.ts';

const test = suite('migration to Apache Kafka');

const DEADLINE_MS = 270_000;
/** They take several requests to read. */
const LIMITED = 100;
const SEGMENT_BYTES = 16_384;
const LARGE = { batches: 100, messages: 100, bytes: 5_000 };

interface Target extends AsyncDisposable {
  readonly addresses: readonly string[];
}

async function startTarget(): Promise<Target> {
  const jars = await findKafkaJars().catch((reason: unknown) => {
    console.log(`skipped: Apache Kafka as the target of a migration, which Conclave replaces: ${String(reason)}`);
    return null;
  });
  if (jars !== null) return startKafka({ jars, count: 1, flags: SHORT_RUN });
  const cluster = await startCluster({ nodes: 1, brokers: 1, proposalTimeoutMs: 30_000 });
  return { addresses: cluster.bootstrapServers, [Symbol.asyncDispose]: () => cluster.stop() };
}

function clientOf(brokers: readonly string[]): Kafka {
  return new Kafka({ brokers: [...brokers], logLevel: logLevel.NOTHING, retry: { retries: 20 } });
}

async function fill(cluster: Cluster): Promise<void> {
  const store = cluster.store();
  await store.createTopic('orders', { partitions: 2, replicationFactor: 2 });
  await store.createTopic('large', { partitions: 1, replicationFactor: 1 });
  await store.createTopic('stamped', { partitions: 1, replicationFactor: 1 });
  const kafka = clientOf(cluster.bootstrapServers);
  const admin = kafka.admin();
  await admin.connect();
  const configEntries = [{ name: 'retention.ms', value: '-1' }];
  await admin.alterConfigs({
    validateOnly: false,
    resources: [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: 'orders', configEntries }],
  });
  const stamping = [{ name: 'message.timestamp.type', value: 'LogAppendTime' }];
  await admin.alterConfigs({
    validateOnly: false,
    resources: [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: 'stamped', configEntries: stamping }],
  });
  const producer = kafka.producer();
  await producer.connect();
  for (let batch = 0; batch < 20; batch += 1) {
    const messages = Array.from({ length: 10 }, (_, place) => ({
      key: `key-${place}`,
      value: place === 9 ? null : `order ${batch}-${place}`,
      timestamp: String(1_700_000_000_000 + batch * 1_000 - place),
      headers: { trace: `${batch}`, empty: '' },
    }));
    const compression = batch % 2 === 0 ? CompressionTypes.GZIP : CompressionTypes.None;
    await producer.send({ topic: 'orders', compression, messages });
  }
  await producer.send({ topic: 'stamped', messages: [{ value: 'one', timestamp: '5' }, { value: 'two' }] });
  const value = 'x'.repeat(LARGE.bytes);
  for (let batch = 0; batch < LARGE.batches; batch += 1) {
    const messages = Array.from({ length: LARGE.messages }, (_, place) => ({ key: `${batch}-${place}`, value }));
    await producer.send({ topic: 'large', messages });
  }
  await producer.disconnect();
  await fillInTransactions(kafka);
  await admin.setOffsets({ groupId: 'shippers', topic: 'orders', partitions: [{ partition: 0, offset: '33' }] });
  // The next message that the group reads is the first one after an aborted transaction.
  await admin.setOffsets({ groupId: 'payers', topic: 'paid', partitions: [{ partition: 0, offset: '3' }] });
  await admin.disconnect();
}

/** Every second transaction is aborted. Each has two messages and a marker. */
async function fillInTransactions(kafka: Kafka): Promise<void> {
  const producer = kafka.producer({ transactionalId: 'payments', idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  for (let number = 0; number < 6; number += 1) {
    const transaction = await producer.transaction();
    const messages = ['a', 'b'].map((part) => ({ value: `payment ${number}${part}` }));
    await transaction.send({ topic: 'paid', messages });
    await (number % 2 === 1 ? transaction.abort() : transaction.commit());
  }
  await producer.disconnect();
}

/** Reads as a member of the group until there are so many messages, and returns them by partition. */
async function readAs(
  groupId: string,
  kafka: Kafka,
  topic: string,
  count: number,
): Promise<ReadonlyMap<number, readonly KafkaMessage[]>> {
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 100 });
  const read = new Map<number, KafkaMessage[]>();
  const countRead = (): number => read.values().reduce((sum, { length }) => sum + length, 0);
  await consumer.connect();
  try {
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      async eachMessage({ partition, message }) {
        read.getOrInsert(partition, []).push(message);
      },
    });
    await eventually(() => countRead() >= count, `${count} messages in ${topic}`, 60_000);
  } finally {
    await consumer.disconnect();
  }
  return read;
}

/** All messages by partition, without their offsets. */
async function readAll(kafka: Kafka, topic: string, count: number): Promise<unknown> {
  const shown = ({ key, value, timestamp, headers }: KafkaMessage): unknown[] => {
    const pairs = Object.entries(headers ?? {}).map(([name, content]) => `${name}=${String(content)}`);
    return [key?.toString(), value?.toString(), timestamp, pairs];
  };
  const read = [...(await readAs(`reader of ${topic}`, kafka, topic, count))];
  return read.sort(([one], [other]) => one - other).map(([partition, messages]) => [partition, messages.map(shown)]);
}

/** The end offset of a topic with one partition. */
async function endOf(kafka: Kafka, topic: string): Promise<number> {
  const admin = kafka.admin();
  await admin.connect();
  const offsets = await admin.fetchTopicOffsets(topic).catch(() => []);
  await admin.disconnect();
  return Number(offsets[0]?.high ?? 0);
}

async function killInTheMiddle(words: readonly string[], source: Cluster, target: Kafka): Promise<void> {
  const slow = await source.disturbRequests({ api: 'Fetch', topic: 'large', delayMs: 1_000, count: Infinity });
  const first = startCommand(words);
  await eventually(async () => (await endOf(target, 'large')) > 0, 'the first messages in the target', 60_000);
  first.child.kill('SIGKILL');
  const { stderr } = await first.ended;
  slow.end();
  assert.match(stderr, /topic orders gets 1 of 2 replicas: the target has 1 broker/);
  const copied = await endOf(target, 'large');
  assert.ok(copied < LARGE.batches * LARGE.messages, `the first run has copied everything: ${copied}`);
}

async function send(kafka: Kafka, topic: string, batches: readonly (readonly Message[])[]): Promise<void> {
  const producer = kafka.producer({ idempotent: true });
  await producer.connect();
  for (const messages of batches) await producer.send({ topic, messages: [...messages] });
  await producer.disconnect();
}

/** Small messages, which the command joins to batches that are larger than the topic allows. */
async function fillLimited(source: Cluster): Promise<void> {
  const config = { extra: { 'max.message.bytes': '2000' } };
  await source.store().createTopic('limited', { partitions: 1, replicationFactor: 1, config });
  const value = 'x'.repeat(1_000);
  await send(
    clientOf(source.bootstrapServers),
    'limited',
    Array.from({ length: LIMITED }, (_, place) => [{ key: `${place}`, value }]),
  );
}

/** Kafka refuses these messages under the final settings, for their size, their timestamp and their lack of a key. */
async function fillTightened(source: Cluster): Promise<void> {
  const config = { extra: { 'max.message.bytes': '2000000', 'min.compaction.lag.ms': '86400000' } };
  await source.store().createTopic('tightened', { partitions: 1, replicationFactor: 1, config });
  await source
    .topic('tightened')
    .send(['x'.repeat(1_200_000), { value: 'v', timestamp: 2 ** 45 }], { timeoutMs: 60_000 });
  await source.store().alterTopicConfigs('tightened', [
    { key: 'max.message.bytes', op: 'delete' },
    { key: 'cleanup.policy', op: 'set', value: 'compact' },
  ]);
}

async function settingOf(kafka: Kafka, topic: string, name: string): Promise<string | undefined> {
  const admin = kafka.admin();
  await admin.connect();
  const asked = { type: kafkajs.ConfigResourceTypes.TOPIC, name: topic, configNames: [name] };
  const { resources } = await admin.describeConfigs({ resources: [asked], includeSynonyms: false });
  await admin.disconnect();
  return resources[0]?.configEntries[0]?.configValue;
}

/** Changes ten keys many times, deletes one of them, and waits until the source has removed the outdated messages. */
async function changePrices(source: Cluster, round: number): Promise<void> {
  const kafka = clientOf(source.bootstrapServers);
  const updates = Array.from({ length: 20 }, (_, batch) =>
    Array.from({ length: 100 }, (_unused, place) => ({
      key: `key-${place % 10}`,
      value: place === 93 ? null : `${round}-${batch}-${place}`,
    })),
  );
  const filler = [{ key: 'filler', value: 'x'.repeat(SEGMENT_BYTES) }]; // the newest segment is never compacted
  const [first = [], ...others] = updates;
  const [kept, last] = ['kept', 'end'].map((name) => [{ key: `${name}-${round}`, value: '' }]);
  await source.store().alterTopicConfigs('prices', [{ key: 'segment.bytes', op: 'set', value: `${SEGMENT_BYTES}` }]);
  await send(kafka, 'prices', [first, kept ?? [], ...others, filler, filler, last ?? []]);
  const isSmall = async (): Promise<boolean> => (await source.topic('prices').messages()).length < 30;
  await eventually(isSmall, 'a compacted topic', 60_000);
  // Kafka refuses such small segments, which would fail the migration.
  await source.store().alterTopicConfigs('prices', [{ key: 'segment.bytes', op: 'delete' }]);
}

async function commitAt(kafka: Kafka, groupId: string, topic: string, offset: number): Promise<void> {
  const admin = kafka.admin();
  await admin.connect();
  await admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset: String(offset) }] });
  await admin.disconnect();
}

/** The group has a member in the target, which reads another topic. */
async function keepsOffsetsOfMembers(words: readonly string[], here: Kafka, there: Kafka): Promise<void> {
  await commitAt(here, 'packers', 'limited', 20);
  await commitAt(here, 'auditors', 'orders', 30);
  const consumer = there.consumer({ groupId: 'packers' });
  await consumer.connect();
  let isMember = false;
  consumer.on(consumer.events.GROUP_JOIN, () => (isMember = true));
  await consumer.subscribe({ topic: 'paid' });
  await consumer.run({ eachMessage: () => Promise.resolve() });
  await eventually(() => isMember, 'a member', 60_000);
  await send(here, 'orders', [[{ value: 'the last one', partition: 0 }]]);
  const refused = await runCommand(words);
  await consumer.disconnect();
  assert.is(refused.exitCode, 1);
  const advice = 'it has members in the target; stop them, and repeat the command';
  assert.is(refused.stderr, `conclave: the offsets of group packers are missing: ${advice}\n`);
  const report = JSON.parse(refused.stdout) as { messages: number; groups: { migrated: string[] } };
  assert.is(report.messages, 1, 'everything else is migrated');
  assert.ok(report.groups.migrated.includes('auditors'));
  const repeated = await runCommand(words);
  assert.equal([repeated.exitCode, repeated.stderr], [0, '']);
  assert.is((await readAs('packers', there, 'limited', 1)).get(0)?.[0]?.offset, '20');
}

/** The source has removed copied messages, among them the one at which the group stands, and many that follow. */
async function movesCompacted(words: readonly string[], source: Cluster, there: Kafka): Promise<void> {
  const here = clientOf(source.bootstrapServers);
  for (const round of [2, 3]) {
    await changePrices(source, round);
    const kept = (await source.topic('prices').messages()).find(({ key }) => String(key) === 'kept-2');
    if (round === 3) await commitAt(here, 'pricers', 'prices', (kept?.offset ?? 0) - 1);
    const run = await runCommand(words);
    assert.is(run.exitCode, 0, run.stderr);
  }
  const next = (await readAs('pricers', here, 'prices', 1)).get(0)?.[0];
  const found = (await readAs('pricers', there, 'prices', 1)).get(0)?.[0];
  assert.equal(
    [next, found].map((message) => String(message?.key)),
    ['kept-2', 'kept-2'],
  );
  const [ours, theirs] = await Promise.all([here, there].map((kafka) => latestOf(kafka)));
  assert.equal(theirs, ours);
}

/** The last value of each key, without those that were deleted. */
async function latestOf(kafka: Kafka): Promise<ReadonlyMap<string, string>> {
  const values = new Map<string, string>();
  const consumer = kafka.consumer({ groupId: 'latest', maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic: 'prices', fromBeginning: true });
  await consumer.run({
    async eachMessage({ message: { key, value } }) {
      if (value === null) values.delete(String(key));
      else values.set(String(key), String(value));
    },
  });
  await eventually(() => values.has('end-3'), 'the last price', 60_000);
  await consumer.disconnect();
  return new Map([...values].sort());
}

/** Both stand at the first message after an aborted transaction, which has another offset in the target. */
async function movesNewerGroups(words: readonly string[], source: Cluster, target: Target): Promise<void> {
  const [address] = source.bootstrapServers;
  const start = [{ topicName: 'paid', partitions: [{ partitionIndex: 0, startOffset: 6 }] }];
  await ask(address, alterShareGroupOffsets, { groupId: 'workers', topics: start });
  const lists = { sourceTopicRegex: [], copartitionGroups: [], repartitionSinkTopics: [], repartitionSourceTopics: [] };
  const subtopologies = [{ subtopologyId: '0', sourceTopics: ['paid'], stateChangelogTopics: [], ...lists }];
  const member = { groupId: 'counting', memberId: 'one', activeTasks: [], standbyTasks: [], warmupTasks: [] };
  const first = { memberEpoch: 0, rebalanceTimeoutMs: 60_000, topology: { epoch: 0, subtopologies } };
  await ask(address, streamsGroupHeartbeat, { ...member, ...first });
  await ask(address, streamsGroupHeartbeat, { ...member, memberEpoch: -1 });
  await source.resetOffsets('counting', { to: 6, topics: ['paid'] });
  assert.is((await source.store().groups.describe('counting'))?.type, 'streams');
  const run = await runCommand(words);
  assert.is(run.exitCode, 0, run.stderr);
  const next = (await readAs('counting', clientOf(target.addresses), 'paid', 1)).get(0)?.[0];
  assert.is(String(next?.value), 'payment 2a');
  const asked = { groups: [{ groupId: 'workers', topics: null }] };
  const { groups } = await ask(target.addresses[0], describeShareGroupOffsets, asked);
  assert.is(groups[0]?.topics[0]?.partitions[0]?.startOffset, Number(next?.offset));
}

async function moves(source: Cluster, url: string): Promise<void> {
  await fill(source);
  await fillLimited(source);
  await fillTightened(source);
  const extra = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' };
  const config = { segmentBytes: SEGMENT_BYTES, extra };
  await source.store().createTopic('prices', { partitions: 1, replicationFactor: 1, config });
  await changePrices(source, 1);
  await using kafka = await startTarget();
  const here = clientOf(source.bootstrapServers);
  const there = clientOf(kafka.addresses);
  const words = ['migrate', '--to', 'kafka', '--bootstrap', kafka.addresses.join(','), '--url', url, '-o', 'json'];
  await killInTheMiddle(words, source, there);
  const second = await runCommand(words);
  assert.is(second.exitCode, 0, second.stderr);
  assert.match(second.stderr, /^(conclave: topic tightened is compacted, .*\n)?$/, 'unless the first run copied it');

  const report = JSON.parse(second.stdout) as { messages: number; groups: unknown };
  assert.equal(report.groups, { migrated: ['payers', 'shippers'], refused: [] });
  assert.ok(report.messages < LARGE.batches * LARGE.messages, 'the second run continues');
  for (const [topic, count] of Object.entries({
    orders: 200,
    stamped: 2,
    paid: 6,
    tightened: 2,
    limited: LIMITED,
    large: LARGE.batches * LARGE.messages,
  })) {
    assert.equal(await readAll(there, topic, count), await readAll(here, topic, count), topic);
  }
  assert.is(await endOf(there, 'large'), LARGE.batches * LARGE.messages, 'nothing is written twice');
  const paid = await readAs('payers', there, 'paid', 4);
  const values = paid.get(0)?.map(({ value }) => String(value));
  assert.equal(values, ['payment 2a', 'payment 2b', 'payment 4a', 'payment 4b']);

  const third = await runCommand(words);
  assert.is(third.exitCode, 0, third.stderr);
  assert.is((JSON.parse(third.stdout) as { messages: number }).messages, 0);
  assert.is(await settingOf(there, 'limited', 'max.message.bytes'), '2000');
  assert.is(await settingOf(there, 'tightened', 'cleanup.policy'), 'compact');
  await keepsOffsetsOfMembers(words, here, there);
  await movesCompacted(words, source, there);
  await movesNewerGroups(words, source, kafka);
}

test('topics, messages and groups move, although the first run is killed', () =>
  withCluster(
    'migration',
    { nodes: 1, brokers: { count: 2, strict: false }, proposalTimeoutMs: 30_000 },
    (source) =>
      withService(source, { version: packageVersion(), deadlineMs: DEADLINE_MS }, ({ url }) => moves(source, url)),
    DEADLINE_MS,
  ));

test.run();
