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
} from '../../src/index.ts';
import * as kafka from '../support/kafka/kafka-client.ts';
import { register } from '../support/registry/registry.ts';
import { isInFull } from '../support/in-full.ts';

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

if (isInFull)
  test('its brokers are eager, unless the options say otherwise', async () => {
    const delays: unknown[] = [];
    const drilled: DrilledTest = async (cluster) => {
      delays.push(
        (await cluster.broker(1).settings()).find(({ key }) => key === 'group.initial.rebalance.delay.ms')?.value,
      );
      await send(cluster, 'orders');
    };
    for (const brokers of [{ count: 1 }, { count: 1, eager: false }]) {
      await drill(drilled, { ...PATIENT, plan: true, cluster: { brokers: { strict: true, ...brokers } } });
    }
    assert.equal([delays[0], delays.at(-1) === '0'], ['0', false]);
  });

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
    /written twice[^]*can cause these duplicates[^]*one order[^]*only: 'ack-lost:shop-\*:orders-\*#1'/,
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

test('a tombstone comes with the first messages, and an uncaught error of the service fails each run', async () => {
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
        async eachBatch({ batch }) {
          const deleted = batch.messages.find(({ value }) => value === null);
          if (deleted === undefined) resolve();
          else void Promise.reject(new Error(`no price for ${String(deleted.key)}`));
        },
      });
    });
    await consumer.disconnect();
  };
  const report = await drill(drilled, { ...PATIENT, only: 'tombstone:shop:prices' });
  assert.equal(outcomesOf(report), ['tombstone:shop:prices failed']);
  assert.is(report.results[0]?.failures, report.results[0]?.runs);
  assert.match(report.results[0]?.output ?? '', 'no price for item-9');
});

if (isInFull)
  test('a test that fails once by itself is flaky, and a drill in which nothing strikes is not ok', async () => {
    const options = { ...PATIENT, only: 'write-refused', cluster: { brokers: 1 } };
    let runs = 0;
    const flaky = await drill(async (cluster) => {
      await send(cluster, 'orders');
      assert.is.not((runs += 1), 3, 'the printer was not ready');
    }, options);
    assert.equal(
      [flaky.ok, outcomesOf(flaky), flaky.results[0]?.runs],
      [true, ['write-refused:shop-*:orders flaky'], 3],
    );
    runs = 0;
    const missed = await drill((cluster) => send(cluster, (runs += 1) <= 2 ? 'today' : 'tomorrow'), options);
    assert.equal([missed.ok, outcomesOf(missed)], [false, ['write-refused:shop-*:today not-reached']]);
  });

test('jobs have a cluster each, later moments strike later messages, and a plan or an empty shard runs no fault', async () => {
  const clusters = new Set<Cluster>();
  const repeated = [] as string[];
  const drilled: DrilledTest = async (cluster) => {
    clusters.add(cluster);
    const producer = connect(cluster, 'shop').producer({ createPartitioner: Partitioners.DefaultPartitioner });
    await producer.connect();
    for (const value of 'abcde') await producer.send({ topic: 'orders', messages: [{ value }] });
    await producer.disconnect();
    const values = (await cluster.topic('orders').messages(PATIENT)).map(({ value }) => String(value));
    repeated.push(...values.filter((value, at) => values.indexOf(value) !== at));
  };
  const options = { ...PATIENT, only: 'ack-lost', all: true, cluster: { brokers: { count: 1, defaultPartitions: 1 } } };
  const { ok, plan } = await drill(drilled, { ...options, jobs: 2 });
  assert.equal([ok, clusters.size, repeated.splice(0).sort()], [true, 2, ['a', 'c', 'e']]);
  const planned = await drill(drilled, { ...options, plan: true });
  const empty = await drill(drilled, { ...options, shard: '1/9999' });
  assert.equal(
    planned.plan.map(({ id }) => id),
    plan.map(({ id }) => id),
  );
  assert.match(planned.text, /\d s {2}ack-lost:shop:orders@middle\n[^]*3 places, in about \d+ s/);
  assert.equal([planned.ok, empty.ok, empty.plan, repeated], [true, true, [], []]);
});

if (isInFull)
  test('a budget leaves out what does not fit, and names it', async () => {
    const options = { only: ['ack-lost', 'outage'], outageMs: 600_000, budgetMs: 300_000, cluster: { brokers: 1 } };
    const report = await drill((cluster) => send(cluster, 'orders'), { ...PATIENT, ...options });
    assert.equal(
      [report.ok, outcomesOf(report), report.leftOut],
      [true, ['ack-lost:shop-*:orders passed'], ['outage:shop-*:orders']],
    );
    assert.match(report.text, /Not tried\n {2}outage:shop-\*:orders \(beyond the budget\)[^]*--all tries them/);
    assert.match(report.text, /1 passed[^]*\n {2}write-denied: these faults do not run by default/);
  });

if (isInFull)
  test('the shortest budget still lets one fault run', async () => {
    const options = { only: ['ack-lost', 'outage'], budgetMs: 1, cluster: { brokers: 1 } };
    const report = await drill((cluster) => send(cluster, 'orders'), { ...PATIENT, ...options });
    assert.equal([outcomesOf(report), report.leftOut], [['ack-lost:shop-*:orders passed'], ['outage:shop-*:orders']]);
  });

test('the evidence shows an Avro key decoded', async () => {
  const drilled: DrilledTest = async (cluster) => {
    const schema = { type: 'record', name: 'Key', fields: [{ name: 'id', type: 'int' }] };
    const key = Buffer.from([0, 0, 0, 0, await register(cluster, 'orders-key', schema), 14]);
    const producer = connect(cluster, 'shop').producer({ createPartitioner: Partitioners.DefaultPartitioner });
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ key, value: 'first' }] }).finally(() => producer.disconnect());
  };
  const options = { only: 'write-denied:shop:orders', cluster: { brokers: 1, schemaRegistry: true } };
  const { text } = await drill(drilled, { ...PATIENT, ...options });
  assert.match(text, 'with the key {"id":7}.', text);
});

test('a drill that cannot be run says why', async () => {
  const onlyHelpers: DrilledTest = (cluster) => cluster.topic('orders').send('first', PATIENT);
  assert.match(await refusalOf(onlyHelpers), /^InvalidArgument: No Kafka client connected/);
  const needsOnePartition: DrilledTest = async (cluster) => {
    await send(cluster, 'orders');
    const { length } = await cluster.store().listPartitions('orders');
    // The client counts although a reset follows.
    await cluster.reset();
    assert.is(length, 1, 'one partition');
  };
  assert.match(await refusalOf(needsOnePartition), /failed without any fault.*defaultPartitions: 1[^]*one partition/);
  const choosesItself: DrilledTest = async (cluster) => {
    const admin = connect(cluster, 'admin').admin();
    await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 3 }] }).finally(() => admin.disconnect());
    await send(cluster, 'orders');
    throw new Error('no database');
  };
  assert.match(await refusalOf(choosesItself), /without any fault\.\n.*no database/);
  assert.match(await refusalOf(() => new Promise(() => undefined), { timeoutMs: 1 }), /did not end within/);
  assert.match(await refusalOf(onlyHelpers, { clients: [] } as DrillOptions), /Did you mean "client"/);
  const stop = new AbortController();
  assert.match(await refusalOf(() => new Promise(() => stop.abort()), { signal: stop.signal }), /^Aborted/);
});

/** Works on one message through a share group, until its acceptance is confirmed. Resolves with how often it has. */
async function workOnQueue(cluster: Cluster, givesUp: boolean): Promise<number> {
  await cluster.store().createTopic('jobs', { partitions: 1, replicationFactor: 1 });
  await cluster.topic('jobs').send('first');
  const groupId = 'workers';
  const address = cluster.bootstrapServers[0] ?? '';
  const start = [{ topicName: 'jobs', partitions: [{ partitionIndex: 0, startOffset: 0 }] }];
  await kafka.ask(address, kafka.alterShareGroupOffsets, { groupId, topics: start });
  const topicId = (await cluster.store().getTopic('jobs'))?.id ?? '';
  const requestOf = (memberId: string, shareSessionEpoch: number) => {
    const acknowledgementBatches =
      shareSessionEpoch === 0 ? [] : [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }];
    return {
      groupId,
      memberId,
      shareSessionEpoch,
      topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }],
    };
  };
  const limits = { maxWaitMs: 60_000, minBytes: 1, maxRecords: 1, batchSize: 1, forgottenTopicsData: [] };
  for (let times = 1; ; times += 1) {
    const connection = await kafka.Connection.open(address);
    await connection.ask(kafka.shareFetch, { ...requestOf(`m${times}`, 0), ...limits });
    const answer = await connection.ask(kafka.shareAcknowledge, requestOf(`m${times}`, 1)).catch(() => null);
    connection.close();
    if (answer?.responses[0]?.partitions[0]?.errorCode === kafka.ErrorCode.NONE) return times;
    assert.not(givesUp, 'the acknowledgement has failed');
  }
}

test('a share consumer gets its message again, and one that gives up leaves it open', async () => {
  const options = { ...PATIENT, cluster: { nodes: 1, brokers: 1 } };
  const repeating = await drill(async (cluster) => assert.is(await workOnQueue(cluster, false), 1), options);
  const ran = repeating.results.filter(({ runs }) => runs > 0);
  assert.equal(
    ran.map(({ fault, outcome, permitted }) => `${fault} ${outcome} ${permitted}`),
    ['acceptance-lost failed null', 'lock-expired failed null'],
  );
  assert.match(repeating.text, /1 message was delivered again from jobs to group workers[^]*writes no output topic/);
  const ending = await drill((cluster) => workOnQueue(cluster, true), { ...options, only: 'lock-expired' });
  assert.match(ending.text, /Group workers left 1 message uncommitted/);
});

test("a test that fails without a fault gets the brokers' findings", async () => {
  const subscribesEarly: DrilledTest = async (cluster) => {
    const consumer = connect(cluster, 'billing').consumer({ groupId: 'billing', retry: { retries: 0 } });
    await consumer.connect();
    await consumer.subscribe({ topic: 'missing' }).finally(() => consumer.disconnect());
    throw new Error('no message');
  };
  assert.match(await refusalOf(subscribesEarly), /without any fault\..* The brokers noticed: .*missing/);
});

test.run();
