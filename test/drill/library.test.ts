/**
 * `drill()` with real clusters and clients.
 * @long Each drill runs its test several times.
 */
import { randomUUID } from 'node:crypto';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  ClusterError,
  drill,
  type Cluster,
  type DrilledTest,
  type DrillOptions,
  type DrillReport,
} from '../../src/index.js';

const test = suite('drill()');
/** No run may time out because the machine is slow. */
const PATIENT = { timeoutMs: 120_000 };

function connect(cluster: Cluster, clientId: string): Kafka {
  const retry = { initialRetryTime: 20, retries: 20 };
  return new Kafka({ clientId, brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING, retry });
}

async function send(cluster: Cluster, topic: string, acks = -1): Promise<void> {
  const producer = connect(cluster, `shop-${randomUUID()}`).producer({
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  await producer.send({ topic, acks, messages: [{ value: 'first' }] }).finally(() => producer.disconnect());
}

function outcomesOf({ results }: DrillReport): string[] {
  return results.map(({ id, outcome }) => `${id} ${outcome}`);
}

async function refusalOf(drilled: DrilledTest, options?: DrillOptions): Promise<string> {
  const error = await drill(drilled, options).catch((thrown: unknown) => thrown);
  return error instanceof ClusterError ? `${error.code}: ${error.message}` : 'no refusal';
}

test('it finds a duplicate in a test that resets the cluster and makes up its names, and repeats it by its id', async () => {
  const drilled: DrilledTest = async (cluster) => {
    await cluster.reset();
    const topic = `orders-${randomUUID()}`;
    await send(cluster, topic);
    assert.is((await cluster.topic(topic).messages(PATIENT)).length, 1, 'one order');
  };
  const report = await drill(drilled, { ...PATIENT, only: 'ack-lost:shop-*:orders-*#1' });
  assert.equal([report.ok, outcomesOf(report)], [false, ['ack-lost:shop-*:orders-*#1 failed']]);
  assert.match(
    report.text,
    /written twice[^]*permits these duplicates[^]*one order[^]*only: 'ack-lost:shop-\*:orders-\*#1'/,
  );
});

test('a topic with one replica gets followers, so that acks=1 loses its message and acks=all does not', async () => {
  const outcomeWith = async (acks: number): Promise<string[]> => {
    const drilled: DrilledTest = async (cluster) => {
      await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 1 });
      await send(cluster, 'orders', acks);
      await cluster.topic('orders').send('last', PATIENT);
      assert.is((await cluster.topic('orders').messages(PATIENT))[0]?.value, 'first');
    };
    return outcomesOf(
      await drill(drilled, { ...PATIENT, only: acks === 1 ? 'leader-lost:shop-*:orders' : 'leader-lost' }),
    );
  };
  assert.equal(await outcomeWith(1), ['leader-lost:shop-*:orders failed']);
  assert.equal(await outcomeWith(-1), ['leader-lost:shop-*:orders passed']);
});

test('a tombstone comes before the messages of a helper, and an uncaught error of the service fails the run', async () => {
  const drilled: DrilledTest = async (cluster, { signal }) => {
    const config = { extra: { 'cleanup.policy': 'compact' } };
    await cluster.store().createTopic('prices', { partitions: 1, replicationFactor: 3, config });
    await cluster.topic('prices').send({ key: 'item-1', value: '5' }, PATIENT);
    const consumer = connect(cluster, 'shop').consumer({
      groupId: 'shop',
      maxWaitTimeInMs: 20,
      retry: { retries: 0, restartOnFailure: async () => false },
    });
    signal.addEventListener('abort', () => void consumer.disconnect());
    await consumer.subscribe({ topic: 'prices', fromBeginning: true });
    await new Promise<void>((resolve) => {
      void consumer.run({
        async eachMessage({ message: { key, value } }) {
          if (value === null) void Promise.reject(new Error(`no price for ${String(key)}`));
          else resolve();
        },
      });
    });
    await consumer.disconnect();
  };
  const report = await drill(drilled, { ...PATIENT, only: 'tombstone:shop:prices' });
  assert.equal(outcomesOf(report), ['tombstone:shop:prices failed']);
  assert.match(report.results[0]?.output ?? '', 'no price for item-9');
});

test('a drill that cannot be run says why', async () => {
  const onlyHelpers: DrilledTest = (cluster) => cluster.topic('orders').send('first', PATIENT);
  assert.match(await refusalOf(onlyHelpers), /^InvalidArgument: no Kafka client connected/);
  const needsOnePartition: DrilledTest = async (cluster) => {
    await send(cluster, 'orders');
    const { length } = await cluster.store().listPartitions('orders');
    // The client counts although a reset follows.
    await cluster.reset();
    assert.is(length, 1, 'one partition');
  };
  assert.match(await refusalOf(needsOnePartition), /failed without any fault.*defaultPartitions: 1[^]*one partition/);
  assert.match(await refusalOf(() => new Promise(() => undefined), { timeoutMs: 1 }), /did not end within/);
  assert.match(await refusalOf(onlyHelpers, { clients: [] } as DrillOptions), /the nearest is client/);
  const stop = new AbortController();
  assert.match(await refusalOf(() => new Promise(() => stop.abort()), { signal: stop.signal }), /^Aborted/);
});

test.run();
