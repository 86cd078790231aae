/** `waitForIdle()`, and the wait of `reset()` for groups. */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { messageOf } from '../../../../src/base/errors/errors.ts';
import type { Cluster } from '../../../../src/index.ts';
import { codeOf, withCluster, withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';
import { PartitionClient } from '../../../support/kafka/partition-client.ts';

const test = suite('cluster: idle');

const OPTIONS = { nodes: 1, brokers: 1, proposalTimeoutMs: 120_000 };
const COORDINATOR = { key: 'billing', keyType: 0, coordinatorKeys: [] };

function withClient(name: string, body: (cluster: Cluster, client: PartitionClient) => Promise<void>): void {
  test(name, () =>
    withSharedCluster(name, OPTIONS, async (cluster) => {
      await cluster.topic('orders').send(['a', 'b']);
      const client = await PartitionClient.open(cluster, 'orders');
      await body(cluster, client).finally(() => client.connection.close());
    }),
  );
}

/** A loaded machine may need several attempts to look at the cluster in time. */
function expectBusy(cluster: Cluster, reason: string, before?: () => Promise<unknown>): Promise<unknown> {
  return eventually(async () => {
    await before?.();
    const message = await cluster.waitForIdle({ timeoutMs: 200, quietMs: 20 }).then(() => 'it is idle', messageOf);
    assert.is.not(message, 'it is idle');
    return message.includes(reason);
  }, reason);
}

withClient('messages that nobody reads keep nothing busy', async (cluster) => {
  assert.is(await codeOf(cluster.waitForIdle()), '');
  assert.is(await codeOf(cluster.waitForIdle({ quietMs: -1 })), 'InvalidArgument');
  assert.is(await codeOf(cluster.waitForIdle({ quietMs: 60_000, timeoutMs: 50 })), 'Timeout');
});

withClient('a member is busy until it fetches at the end, without any commit', async (cluster, client) => {
  await client.join('billing', 'one');
  await expectBusy(cluster, 'of group billing has not fetched partition 0 of topic orders from offset 0 to 1');
  await client.fetch(1);
  await expectBusy(cluster, 'from offset 1 to 1');
  await client.fetch(2);
  await cluster.waitForIdle();
});

withClient('the fetch of one group does not count for another with the same client id', async (cluster, client) => {
  const other = await PartitionClient.open(cluster, 'orders');
  await Promise.all([client.join('billing', 'one'), other.join('audit', 'two')]);
  await client.fetch(2);
  await expectBusy(cluster, 'of group audit has not fetched');
  other.connection.close();
  await cluster.waitForIdle();
});

withClient('a consumer without a group counts too', async (cluster, client) => {
  await expectBusy(cluster, 'has not fetched partition 0 of topic orders from offset 1', () => client.fetch(1));
  await client.fetch(2);
  await cluster.waitForIdle();
});

withClient('an open transaction is busy', async (cluster, { connection }) => {
  const transactionalId = 'payer';
  const producer = await connection.ask(kafka.initProducerId, { transactionalId, transactionTimeoutMs: 600_000 });
  await connection.ask(kafka.addOffsetsToTxn, { ...producer, transactionalId, groupId: 'payers' });
  await expectBusy(cluster, 'producer payer has an open transaction');
  await connection.ask(kafka.endTxn, { ...producer, transactionalId, committed: false });
  await cluster.waitForIdle();
});

withClient('a member that does not know of its eviction yet is busy', async (cluster, client) => {
  await client.join('billing', 'one');
  await client.fetch(2);
  await cluster.evictMember('billing');
  await expectBusy(cluster, 'is about to join group billing');
});

withClient('a member that pauses after it has learned of its eviction stays busy', async (cluster, client) => {
  const beat = await client.join('billing', 'one');
  await cluster.evictMember('billing');
  assert.is(await beat(), 'UNKNOWN_MEMBER_ID');
  const message = await cluster.waitForIdle({ timeoutMs: 2_000 }).then(() => 'it is idle', messageOf);
  assert.match(message, 'is about to join group billing');
});

test('a timeout names a version that the brokers have rejected', () =>
  withCluster('an old client', { ...OPTIONS, brokers: { count: 1, strict: true } }, async (cluster) => {
    await cluster.topic('orders').send('a');
    const old = { maxWaitMs: 0, minBytes: 1, topics: [], forgottenTopicsData: [] };
    await kafka.ask(cluster.bootstrapServers[0], kafka.fetch, old, 3).catch(() => undefined);
    const client = await PartitionClient.open(cluster, 'orders');
    await client.join('billing', 'one');
    const wait = { timeoutMs: 200 };
    const waits = [cluster.waitForIdle(wait), ...['billing', 'audit'].map((id) => cluster.waitForConsumers(id, wait))];
    for (const message of await Promise.all(waits.map((each) => each.then(() => '', messageOf))))
      assert.is(message.split('Kafka 4 has no Fetch in version 3').length, 2, message);
    client.connection.close();
  }));

withClient('Kafka Streams is busy for as long as its producer collects messages', async (cluster) => {
  const clientId = 'billing-StreamThread-1-consumer';
  const client = new Kafka({ clientId, brokers: [...cluster.bootstrapServers], logLevel: logLevel.NOTHING });
  const consumer = client.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ autoCommit: false, eachMessage: async () => undefined });
  try {
    await cluster.waitForConsumers('billing');
    const clear = (quietMs: number) => cluster.clear({ quietMs, idleTimeoutMs: 60_000 });
    const waits = [
      { beginsMs: 0, endsMs: 100, wait: () => cluster.waitForIdle({ quietMs: 0 }) },
      { beginsMs: 0, endsMs: 100, wait: () => clear(0) },
      { beginsMs: 120, endsMs: 400, wait: () => clear(300) },
    ];
    for (const { beginsMs, endsMs, wait } of waits) {
      const sentAt = Date.now();
      await cluster.topic('orders').send('c');
      await eventually(() => Date.now() - sentAt >= beginsMs, 'the time to begin');
      await wait();
      assert.ok(Date.now() - sentAt >= endsMs - 2, `the wait ended after ${Date.now() - sentAt} ms`);
    }
  } finally {
    await consumer.disconnect();
  }
});

withClient('a producer that goes on writing is named', async (cluster, client) => {
  const state = { isWriting: true };
  const writing = (async () => {
    while (state.isWriting) await client.produce(kafka.batchOf(['a']));
  })();
  const message = await cluster.waitForIdle({ quietMs: 1_000, timeoutMs: 2_000 }).then(() => '', messageOf);
  state.isWriting = false;
  await writing;
  assert.match(message, /messages are still being written by client .* \(to orders\)/);
});

withClient(
  'a producer is busy while its write waits, and until it has repeated a refused one',
  async (cluster, client) => {
    const write = () => client.produce(kafka.batchOf(['a']));
    const refusing = await cluster.disturbRequests({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', count: Infinity });
    await expectBusy(cluster, 'may retry a write that was refused with NOT_ENOUGH_REPLICAS', write);
    refusing.end();
    const delaying = await cluster.disturbRequests({ api: 'Produce', delayMs: 600_000 });
    const waiting = write();
    await eventually(() => delaying.left === 0, 'the write has arrived');
    await expectBusy(cluster, 'is waiting for the response to a write');
    assert.equal(await cluster.clear({ idleTimeoutMs: 60_000 }), { busy: [] });
    await waiting;
    assert.equal(await cluster.countMessages(['orders']), [0]);
  },
);

test('after a broker has died or restarted, a service has time to retry the writes that it holds', () =>
  withCluster('a dead leader', { ...OPTIONS, brokers: 2 }, async (cluster) => {
    const { nodeId: living } = await kafka.ask(cluster.bootstrapServers[0], kafka.findCoordinator, COORDINATOR, 3);
    const dying = cluster.broker(3 - living);
    await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 1, assignment: [[living]] });
    await cluster.store().createTopic('bills', { partitions: 1, replicationFactor: 1, assignment: [[dying.id]] });
    const consumer = await PartitionClient.open(cluster, 'orders', living);
    await consumer.join('billing', 'one');
    const producer = await PartitionClient.open(cluster, 'bills', dying.id);
    assert.is(await producer.produce(kafka.batchOf(['a'])), 0);
    for (const change of ['kill', 'restart'] as const) {
      const beganAt = Date.now();
      await dying[change]();
      await cluster.waitForIdle({ quietMs: 0 });
      assert.ok(Date.now() - beganAt >= 1_500, `the wait ended ${Date.now() - beganAt} ms after the ${change}`);
    }
    consumer.connection.close();
  }));

withClient('a reset can wait until a consumer at the end of its topic gets the next message', async (cluster) => {
  const client = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
  const consumer = client.consumer({ groupId: 'billing', maxWaitTimeInMs: 50, heartbeatInterval: 300 });
  const read: string[] = [];
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: ({ message }) => Promise.resolve(void read.push(String(message.value))) });
  try {
    await cluster.waitForConsumers('billing');
    await cluster.setBaseline();
    await cluster.reset({ rejoinTimeoutMs: 100_000 });
    assert.is((await cluster.store().groups.describe('billing'))?.state, 'Stable');
    await cluster.topic('orders').send('c');
    await cluster.waitForIdle();
    assert.equal(read, ['c']);
  } finally {
    await consumer.disconnect();
    await cluster.setBaseline(null);
  }
});

test.run();
