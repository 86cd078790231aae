/**
 * `__consumer_offsets`: what readers find there.
 * @long It restarts brokers and a cluster.
 */
import kafkajs from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster, withSharedCluster } from '../../../support/clusters.ts';
import { withDataDir } from '../../../support/storage/data-dirs.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const { ErrorCode, NO_UUID } = kafka;
const test = suite('__consumer_offsets');
const TOPIC = '__consumer_offsets';
const SMALL = { nodes: 1, brokers: { count: 1, config: { 'offsets.topic.num.partitions': 1 } } };

/** Written by hand from Kafka's message definitions, so that it shares nothing with the encoder. */
function describe(key: Uint8Array, value: Uint8Array | null): string {
  const named = Buffer.from(key);
  const held = value && Buffer.from(value);
  const type = named.readInt16BE(0);
  const end = 4 + named.readInt16BE(2);
  const group = named.toString('utf8', 4, end);
  if (type !== 1) return `${group} type ${type} ${held === null ? 'gone' : 'set'}`;
  const place = `${named.toString('utf8', end + 2, named.length - 4)}-${named.readInt32BE(named.length - 4)}`;
  return `${group} ${place} ${held === null ? 'gone' : held.readBigInt64BE(2)}`;
}

async function read(cluster: Cluster): Promise<{ offset: number; partition: number; text: string }[]> {
  const messages = await cluster.topic(TOPIC).messages<Uint8Array | null>({ as: 'bytes' });
  return messages
    .sort((one, other) => one.partition - other.partition || one.offset - other.offset)
    .map((each) => ({ ...each, text: describe(each.rawKey ?? Buffer.from(each.key ?? ''), each.value) }));
}

const texts = async (cluster: Cluster): Promise<string[]> => (await read(cluster)).map(({ text }) => text);
const createOrders = (cluster: Cluster): Promise<unknown> =>
  cluster.store().createTopic('orders', { partitions: 1, replicationFactor: cluster.brokerIds.length });
const commit = (cluster: Cluster, groupId: string, offset: number): Promise<unknown> =>
  cluster.store().groups.commitOffsets({ groupId, offsets: [{ topic: 'orders', partition: 0, offset }] });

function shared(name: string, body: (cluster: Cluster) => Promise<void>): void {
  test(name, () => withSharedCluster(name, SMALL, (cluster) => createOrders(cluster).then(() => body(cluster))));
}

shared('a read sees each earlier commit and deletion, and nothing is stored before the first', async (cluster) => {
  await commit(cluster, 'of an earlier test', 1);
  await cluster.reset();
  await createOrders(cluster);
  for (const offset of [1, 2]) await commit(cluster, 'g', offset);
  assert.not.match(JSON.stringify(await cluster.node(1).dump()), /offsetsTopic/);
  assert.equal(await texts(cluster), ['g orders-0 1', 'g orders-0 2']);
  await commit(cluster, 'g', 3);
  await cluster.store().groups.delete('g');
  assert.equal((await texts(cluster)).slice(2), ['g orders-0 3', 'g orders-0 gone', 'g type 2 gone']);
  assert.equal(
    (await read(cluster)).map(({ offset }) => offset),
    [0, 1, 2, 3, 4],
  );
});

shared('a reset empties it, and its offsets go on', async (cluster) => {
  await commit(cluster, 'old', 1);
  const [last] = (await read(cluster)).slice(-1);
  await cluster.reset();
  assert.equal(await texts(cluster), []);
  await createOrders(cluster);
  await commit(cluster, 'new', 7);
  const [first, ...others] = await read(cluster);
  assert.equal([first?.text, others], ['new orders-0 7', []]);
  assert.ok(last && first && first.offset > last.offset);
});

shared('a consumer in a group follows it, and commits its position', async (cluster) => {
  const client = new kafkajs.Kafka({ brokers: cluster.bootstrapServers, logLevel: kafkajs.logLevel.NOTHING });
  const consumer = client.consumer({ groupId: 'monitor', maxWaitTimeInMs: 200 });
  const seen: string[] = [];
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    eachMessage: ({ message }) => Promise.resolve(void seen.push(describe(message.key ?? Buffer.of(), message.value))),
  });
  try {
    await eventually(() => seen.includes('monitor type 2 set'), 'the record of the group');
    await commit(cluster, 'g', 5);
    await consumer.commitOffsets([{ topic: TOPIC, partition: 0, offset: '1' }]);
    await eventually(() => seen.length === 3, 'both commits');
    assert.equal(seen, ['monitor type 2 set', 'g orders-0 5', `monitor ${TOPIC}-0 1`]);
  } finally {
    await consumer.disconnect();
  }
});

shared('a member of the consumer protocol has its records until it leaves', async (cluster) => {
  const { groups } = cluster.store();
  await read(cluster);
  const member = { groupId: 'g', memberId: 'm' };
  const joining = { memberEpoch: 0, rebalanceTimeoutMs: 60_000, sessionTimeoutMs: 60_000, topics: [TOPIC] };
  const { assignment } = await groups.consumerHeartbeat({ ...member, ...joining });
  assert.equal(
    assignment?.map(({ partitions }) => partitions),
    [[0]],
  );
  const types = (ending: string, ...numbers: number[]): string[] => numbers.map((type) => `g type ${type} ${ending}`);
  assert.equal(await texts(cluster), types('set', 3, 6, 5, 7, 8));
  await groups.consumerHeartbeat({ ...member, memberEpoch: -1 });
  assert.equal((await texts(cluster)).slice(5, 9), [...types('gone', 8, 7, 5), 'g type 3 set']);
});

shared('it is there by name, is not listed, and takes no messages', async (cluster) => {
  const [address] = cluster.bootstrapServers;
  const named = await kafka.ask(address, kafka.metadata, { topics: [{ name: TOPIC, topicId: NO_UUID }] });
  assert.equal([named.topics[0]?.isInternal, named.topics[0]?.partitions.length], [true, 1]);
  await read(cluster);
  const { topics } = await kafka.ask(address, kafka.metadata, { topics: null });
  assert.equal([topics.length, (await cluster.store().listTopics()).length], [1, 1]);
  const topicData = [{ name: TOPIC, topicId: NO_UUID, partitionData: [{ index: 0, records: kafka.batchOf(['x']) }] }];
  const { responses } = await kafka.ask(address, kafka.produce, { acks: 1, timeoutMs: 60_000, topicData }, 9);
  assert.is(responses[0]?.partitionResponses[0]?.errorCode, ErrorCode.INVALID_TOPIC_EXCEPTION);
});

shared('an ordinary topic of that name stays ordinary', async (cluster) => {
  await commit(cluster, 'g', 1);
  await read(cluster);
  await cluster.store().createTopic(TOPIC, { partitions: 2, replicationFactor: 1 });
  await eventually(async () => (await cluster.topic(TOPIC).offsets()).length === 2, 'the ordinary topic');
  await cluster.topic(TOPIC).send('mine');
  await commit(cluster, 'g', 2);
  assert.equal(
    (await cluster.topic(TOPIC).messages()).map(({ value }) => value),
    ['mine'],
  );
});

test('under strict it is listed, and no end goes back through kills and a restart', () =>
  withDataDir(async (dataDir) => {
    const options = { nodes: 1, dataDir, brokers: { count: 2, strict: true }, proposalTimeoutMs: 60_000 };
    let ends: number[] = [];
    const check = async (cluster: Cluster, expected: string[]): Promise<void> => {
      assert.equal(await texts(cluster), expected);
      const now = (await cluster.topic(TOPIC).offsets()).map(({ end }) => end);
      assert.ok(now.every((end, partition) => end >= (ends[partition] ?? 0)));
      ends = now;
    };
    await withCluster('first life', options, async (cluster) => {
      await createOrders(cluster);
      const listed = async (): Promise<unknown> =>
        (await kafka.ask(cluster.bootstrapServers[0], kafka.metadata, { topics: null })).topics.map(({ name }) => name);
      assert.equal(await listed(), ['orders'], 'before the first group');
      await commit(cluster, 'early', 1);
      assert.equal(await listed(), ['orders', TOPIC]);
      await cluster.reset();
      assert.equal(await listed(), [], 'after a reset');
      await createOrders(cluster);
      for (const groupId of ['a', 'b']) for (const offset of [1, 2]) await commit(cluster, groupId, offset);
      await check(cluster, ['a orders-0 1', 'a orders-0 2', 'b orders-0 1', 'b orders-0 2']);
      // Java's hashes of these ids are 97 and 98.
      assert.equal(new Set((await read(cluster)).map(({ partition }) => partition)), new Set([47, 48]));
      const { topics } = await kafka.ask(cluster.bootstrapServers[0], kafka.metadata, { topics: null });
      const leader = topics.find(({ name }) => name === TOPIC)?.partitions[0]?.leaderId ?? 0;
      await cluster.broker(leader).kill();
      await cluster.store().groups.delete('b');
      await check(cluster, ['a orders-0 2', 'b orders-0 gone', 'b type 2 gone']);
      await cluster.broker(leader).restart();
      // The next life begins with a snapshot, and so without the history.
      await cluster.node(1).takeSnapshot();
    });
    await withCluster('second life', options, (cluster) => check(cluster, ['a orders-0 2']));
  }));

test.run();
