/**
 * The faults of requests beyond errors and delays, and what the record of requests says about them.
 * @long It starts a cluster for each test.
 */
import { CompressionTypes, Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster, DisturbedRequests, RequestFault } from '../../../../src/index.ts';
import { codeOf, withCluster, withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import { ask, batchOf, fetch, metadata, NO_UUID, produce } from '../../../support/kafka/kafka-client.ts';

const test = suite('faults of requests');
const ONE = { nodes: 1, brokers: 1 };

const clientOf = (cluster: Cluster, clientId = 'billing'): Kafka =>
  new Kafka({
    clientId,
    brokers: cluster.bootstrapServers,
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 10, retries: 9 },
  });

const valuesOf = async (cluster: Cluster, topic = 'bills'): Promise<unknown[]> =>
  (await cluster.topic(topic).messages()).map(({ value }) => value);

/** Resolves with the error of each partition, sorted by partition. */
async function write(cluster: Cluster, values: readonly string[], partitions = [0]): Promise<number[]> {
  const partitionData = partitions.map((index) => ({ index, records: batchOf(values) }));
  const topicData = [{ name: 'bills', topicId: NO_UUID, partitionData }];
  const request = { transactionalId: null, acks: -1, timeoutMs: 5_000, topicData };
  const { responses } = await ask(cluster.bootstrapServers[0], produce, request, 8);
  const results = responses.flatMap(({ partitionResponses }) => partitionResponses);
  return results.sort((one, other) => one.index - other.index).map(({ errorCode }) => errorCode);
}

test('a lost response makes a producer write twice, and the record shows it', () =>
  withSharedCluster('lost response', ONE, async (cluster) => {
    const record = await cluster.recordRequests();
    const lost = await cluster.disturbRequests({ api: 'Produce', offset: 1, afterEffect: true, disconnect: true });
    const producer = clientOf(cluster).producer();
    await producer.connect();
    for (const value of ['a', 'b']) {
      await producer.send({ topic: 'bills', compression: CompressionTypes.GZIP, messages: [{ value }] });
    }
    await producer.disconnect();
    assert.equal(await valuesOf(cluster), ['a', 'b', 'b']);
    assert.equal((await lost.answered()).partitions, [{ topic: 'bills', partition: 0, offset: 1, count: 1 }]);

    const writes = await record.requests('Produce');
    assert.equal(
      writes.map(({ closed, fault, batches }) => [closed, fault, batches[0]?.offset]),
      [
        [false, null, 0],
        [true, lost.id, 1],
        [false, null, 2],
      ],
    );
    const [a, b, again] = writes.map(({ batches }) => batches[0]?.digests[0]);
    assert.equal([a === b, b === again], [false, true]);
    const [first, second, third] = writes.map(({ connection }) => connection);
    assert.equal([first === second, second === third], [true, false]);
  }));

test('errors that mean a written batch write it first, for the selected partition alone', () =>
  withCluster('after append', { nodes: 1, brokers: { count: 1, defaultPartitions: 2 } }, async (cluster) => {
    await cluster.topic('bills').send({ value: 'first', partition: 0 });
    const record = await cluster.recordRequests();
    await cluster.disturbRequests({ partition: 1, error: 'NOT_ENOUGH_REPLICAS_AFTER_APPEND' });
    assert.equal(await write(cluster, ['a'], [0, 1]), [0, 20]);
    await cluster.disturbRequests({ partition: 1, error: 'REQUEST_TIMED_OUT', afterEffect: false });
    assert.equal(await write(cluster, ['b'], [0, 1]), [0, 7]);
    assert.equal(await valuesOf(cluster), ['first', 'a', 'b', 'a']);
    const batches = (await record.requests('Produce')).map((each) => each.batches[1]);
    assert.equal(
      batches.map((each) => `${each?.offset} ${each?.error}`),
      ['0 NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'null REQUEST_TIMED_OUT'],
    );

    const unused = await cluster.disturbRequests({ api: 'Produce', afterEffect: true, disconnect: true });
    assert.equal(await write(cluster, ['c'], [7]), [3]);
    assert.is(unused.hits, 0, 'a request that fails by itself does not count');
  }));

test('faults select by client, group and transactional id', () =>
  withSharedCluster('selectors', ONE, async (cluster) => {
    await cluster.topic('bills').send('first');
    const count = Infinity;
    const selectors: RequestFault[] = [{ group: 'a' }, { transactionalId: 'a' }, { clientId: 'a' }];
    const faults: DisturbedRequests[] = [];
    for (const selector of selectors) faults.push(await cluster.disturbRequests({ ...selector, delayMs: 0, count }));
    const hitsBy = async (name: string, clientId: string): Promise<boolean[]> => {
      const admin = clientOf(cluster, clientId).admin();
      const producer = clientOf(cluster, clientId).producer({ transactionalId: name });
      await Promise.all([admin.connect(), producer.connect()]);
      await admin.fetchOffsets({ groupId: name, topics: ['bills'] });
      await (await producer.transaction()).abort();
      await Promise.all([admin.disconnect(), producer.disconnect()]);
      return faults.map(({ hits }) => hits > 0);
    };
    assert.equal(await hitsBy('b', 'b'), [false, false, false]);
    assert.equal(await hitsBy('b', 'a'), [false, false, true]);
    assert.equal(await hitsBy('a', 'b'), [true, true, true]);
    const first = await Promise.all(faults.slice(0, 2).map((fault) => fault.fired()));
    assert.equal(
      first.map(({ api }) => api),
      ['OffsetFetch', 'InitProducerId'],
    );
  }));

test('a held request waits for its callback, and a reset releases it', () =>
  withSharedCluster('held', ONE, async (cluster) => {
    await cluster.topic('bills').send('first');
    await cluster.disturbRequests({ api: 'Produce', hold: () => cluster.topic('bills').send('overtakes') });
    await write(cluster, ['held']);
    assert.equal(await valuesOf(cluster), ['first', 'overtakes', 'held']);

    const broken = await cluster.disturbRequests({ api: 'Produce', hold: () => Promise.reject(new Error('mine')) });
    assert.equal(await write(cluster, ['goes on']), [0]);
    assert.is(await broken.fired().catch((error: unknown) => (error as Error).message), 'mine');

    const forever = await cluster.disturbRequests({ api: 'Produce', hold: () => new Promise(() => undefined) });
    const written = write(cluster, ['released']);
    await forever.fired();
    assert.is(await codeOf(forever.answered({ timeoutMs: 20 })), 'Timeout');
    const never = await cluster.disturbRequests({ api: 'EndTxn', disconnect: true });
    await cluster.reset();
    await written;
    assert.is(await codeOf(never.fired()), 'Aborted');
  }));

test('a predicate chooses the request, and a fault that it adds still applies', () =>
  withSharedCluster('predicate', ONE, async (cluster) => {
    await cluster.topic('bills').send('first');
    await cluster.disturbRequests({
      api: 'Produce',
      error: 'KAFKA_STORAGE_ERROR',
      async when({ partitions: [place] }) {
        if (place?.count === 2) await cluster.disturbRequests({ topic: place.topic, error: 'NOT_ENOUGH_REPLICAS' });
        return place?.count === 3;
      },
    });
    const errors = [];
    for (const values of ['a', 'ab', 'abc', 'abc']) errors.push(...(await write(cluster, values.split(''))));
    assert.equal(errors, [0, 19, 56, 0]);
  }));

test('a duration begins with the first hit', () =>
  withSharedCluster('duration', ONE, async (cluster) => {
    await cluster.topic('bills').send('first');
    const outage = await cluster.disturbRequests({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', durationMs: 1 });
    await ask(cluster.bootstrapServers[0], metadata, { topics: [] });
    assert.equal(await write(cluster, ['refused']), [19]);
    await eventually(() => outage.left === 0, 'it ends');
    assert.equal(await write(cluster, ['written']), [0]);
  }));

test('delivery pauses within a batch, also for a fetch that was already waiting', () =>
  withSharedCluster('fetch end', ONE, async (cluster) => {
    await cluster.topic('bills').send('0');
    const record = await cluster.recordRequests();
    const consumer = clientOf(cluster).consumer({ groupId: 'billing', maxWaitTimeInMs: 500 });
    const producer = clientOf(cluster).producer();
    const seen: string[] = [];
    await consumer.subscribe({ topic: 'bills', fromBeginning: true });
    await consumer.run({ eachMessage: async ({ message }) => void seen.push(String(message.value)) });
    await Promise.all([producer.connect(), cluster.waitForGroup('billing', { timeoutMs: 30_000 })]);

    const paused = await cluster.disturbRequests({ topic: 'bills', endFetchAt: 3, count: Infinity });
    const messages = ['1', '2', '3', '4'].map((value) => ({ value }));
    await producer.send({ topic: 'bills', compression: CompressionTypes.GZIP, messages });
    await eventually(() => paused.hits >= 3, 'the consumer asks for more');
    assert.equal(seen, ['0', '1', '2']);
    paused.end();
    await cluster.waitForGroup('billing', { timeoutMs: 30_000 });
    assert.equal(seen, ['0', '1', '2', '3', '4']);
    await Promise.all([producer.disconnect(), consumer.disconnect()]);

    const requests = await record.requests();
    const ranges = requests.flatMap(({ delivered }) => delivered.map(({ from, to }) => `${from}-${to}`));
    assert.equal(ranges, ['0-1', '1-3', '3-5']);
    assert.equal(requests.flatMap(({ commits }) => commits).at(-1), {
      topic: 'bills',
      partition: 0,
      offset: 5,
      error: null,
    });
  }));

test('a paused broker learns of a fault when it resumes, and a killed one records its open requests', () =>
  withSharedCluster('pause and kill', ONE, async (cluster) => {
    await cluster.topic('bills').send('first');
    await cluster.broker(1).pause();
    const record = await cluster.recordRequests();
    const late = await cluster.disturbRequests({ api: 'Fetch', delayMs: 600_000 });
    await cluster.broker(1).resume();
    await record.requests();
    const request = { maxWaitMs: 0, minBytes: 0, topics: [], forgottenTopicsData: [] };
    const asked = ask(cluster.bootstrapServers[0], fetch, request, 11).catch(() => 'closed');
    await late.fired();
    await cluster.broker(1).kill();
    assert.is(await asked, 'closed');
    await late.answered();
    const [open] = await record.requests('Fetch');
    assert.equal([open?.closed, open?.answer], [true, null]);
  }));

test('a login is disturbed only by a fault that names its API', () =>
  withCluster('login', { nodes: 1, brokers: { count: 1, sasl: { users: { alice: 'secret' } } } }, async (cluster) => {
    const connect = async (password: string): Promise<string> => {
      const sasl = { mechanism: 'plain', username: 'alice', password } as const;
      const settings = { brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING, retry: { retries: 0 } };
      const admin = new Kafka({ ...settings, sasl }).admin();
      const outcome = await admin.connect().then(() => 'connected', String);
      await admin.disconnect();
      return outcome;
    };
    await cluster.disturbRequests({ api: 'SaslAuthenticate', error: 'SASL_AUTHENTICATION_FAILED' });
    assert.match(await connect('secret'), /SASL/);
    await cluster.disturbRequests({ api: ['SaslHandshake', 'SaslAuthenticate'], delayMs: 1, count: 4 });
    assert.match(await connect('wrong'), /Invalid username or password|invalid credentials with SASL mechanism/);
    assert.is(await connect('secret'), 'connected');
    const apis = new Set<string>();
    await cluster.disturbRequests({ count: Infinity, hold: ({ api }) => apis.add(api) });
    await connect('secret');
    assert.equal([...apis], ['ApiVersions']);
  }));

test('every name of Kafka is taken, and faults that cannot work are refused', () =>
  withSharedCluster('names', ONE, async (cluster) => {
    await cluster.disturbRequests({ api: ['ShareFetch', 'Vote'], error: 'CONTROLLER_ID_NOT_REGISTERED' });
    const faults: [object, RegExp][] = [
      [{ api: 'Fetch', group: 'a', delayMs: 1 }, /Fetch requests name no group\. Select them by clientId/],
      [{ api: 'ListOffsets', offset: 1, delayMs: 1 }, /cannot be selected by offset/],
      [{ api: 'Produce', endFetchAt: 1 }, /only with the Fetch API/],
      [{ error: 6, disconnect: true }, /both error and disconnect/],
      [{ disconnect: false }, /needs one of error/],
      [{ disconnect: 'yes' }, /disconnect must be true or false/],
      [{ hold: 5 }, /hold must be a function/],
      [{ api: [], delayMs: 1 }, /at least one API/],
    ];
    for (const [fault, expected] of faults) {
      const error = (await cluster.disturbRequests(fault).catch((reason: unknown) => reason)) as Error;
      assert.match(error.message, expected);
    }
  }));

test.run();
