/**
 * No helper ignores a wrong argument, changes what it was given, or waits when it knows that this is in vain.
 * @long It starts several clusters.
 */
import { runInNewContext } from 'node:vm';
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster, ClusterError } from '../../src/index.ts';
import { codeOf, startTestCluster, withCluster } from '../support/clusters.ts';

const test = suite('wrong calls of helpers');

/** Longer than the deadline of a test, and than any delay of Node's timers. */
const FOR_EVER = { timeoutMs: 2 ** 40 };

let cluster: Cluster;
test.before(async () => {
  cluster = await startTestCluster({
    nodes: 1,
    proposalTimeoutMs: 60_000,
    brokers: { count: 2, autoCreateTopics: false },
  });
  await cluster.store().createTopic('orders', { partitions: 2, replicationFactor: 1 });
});
test.after(() => cluster.stop());

async function assertRefused(calls: readonly (readonly [() => unknown, RegExp])[]): Promise<void> {
  for (const [call, expected] of calls) {
    const outcome = await Promise.resolve()
      .then(call)
      .then(
        () => 'accepted',
        (error: unknown) => `${(error as ClusterError).code}: ${(error as ClusterError).message}`,
      );
    assert.match(outcome, expected, `${call.toString()}: ${outcome}`);
  }
}

test('a message that would arrive changed is refused, and nothing is written', async () => {
  const send = (message: unknown) => () => cluster.topic('orders').send(['fine', message as string]);
  const circle: Record<string, unknown> = {};
  circle['self'] = circle;
  await assertRefused([
    [send({ value: new Map([['a', 1]]) }), /^InvalidArgument: Message 2 of 2: .* type Map/],
    [send({ value: { ids: new Set([1]) } }), /type Set at "ids"/],
    [send({ value: Promise.resolve(1) }), /type Promise/],
    [send({ value: { total: NaN } }), /NaN at "total"/],
    [send({ value: [undefined] }), /undefined at "0"/],
    [send({ value: new Date(NaN) }), /an invalid Date/],
    [send({ value: circle }), /^InvalidArgument: .*circular/],
    [send('\ud83d'), /surrogate/],
    [send({ value: '', headers: new Map([['a', 'b']]) }), /headers must be a plain object/],
    [send({ value: '', headers: [['a', 'b']] }), /headers must be a plain object/],
    [send({ total: 5 }), /write \{ value: … \}/],
    [send({ value: '', timestamp: 'today' }), /timestamp must be a date/],
  ]);
  assert.equal(await cluster.topic('orders').messages(), []);
});

test('bytes are written as bytes, whatever holds them and wherever they were made', async () => {
  const topic = cluster.topic('orders');
  const foreign = runInNewContext('Uint8Array.of(1, 2)') as Uint8Array;
  const values = [foreign, foreign.buffer, new DataView(foreign.buffer)];
  await topic.send(values.map((value) => ({ key: foreign, value, partition: 0 })));
  const read = (await topic.messages({ as: 'bytes' })).map(({ value }) => value?.join());
  assert.equal(read, ['1,2', '1,2', '1,2']);
});

test('arguments that would have no effect are refused', async () => {
  const loose = cluster as unknown as Record<'topic' | 'recordRequests' | 'reset', (...given: unknown[]) => unknown>;
  const link = cluster.brokerLink(1, 2) as unknown as Record<'cut' | 'delay', (given?: unknown) => unknown>;
  const record = await cluster.recordRequests();
  await assertRefused([
    [() => loose.topic('orders', { partitions: 3 }), /takes only a name/],
    [() => cluster.topic('orders').send('a', { partitioner: 'random' as never }), /partitioner must be/],
    [() => cluster.topic('orders').messages({ time: null as never }), /time must be/],
    [() => cluster.waitForGroup('billing', { topics: 'orders' as never }), /topics must be an array/],
    [() => cluster.waitForGroup('billing', { topics: [] }), /topics must be an array/],
    [() => cluster.waitForConsumers(undefined as never), /The group id/],
    [() => cluster.disturbRequests({ broker: 9, delayMs: 1 }), /^BrokerNotFound/],
    [() => loose.reset({ keep: ['orders'] }), /Unknown option "keep"/],
    [() => loose.recordRequests({ api: 'Produce' }), /Unknown option "api"/],
    [() => record.requests('produce'), /Did you mean "Produce"/],
    [() => link.delay(), /ms must be/],
    [() => link.cut({ from: 1 }), /Unknown option "from"/],
  ]);
  await record.stop();
});

test('calls that cannot succeed do not wait', async () => {
  await assertRefused([
    [() => cluster.topic('absent').send('a', FOR_EVER), /^TopicNotFound: .*auto.create.topics.enable/],
    [() => cluster.topic('orders').messages({ atLeast: 2, limit: 1, ...FOR_EVER }), /allows only 1/],
    [() => cluster.waitForGroup('billing', { topics: ['ordres'], ...FOR_EVER }), /^TopicNotFound/],
  ]);
  await withCluster('without brokers', { nodes: 1 }, async (bare) => {
    assert.is(await codeOf(bare.topic('orders').send('a', FOR_EVER)), 'BrokerNotFound');
    assert.is(await codeOf(bare.waitForConsumers('billing', FOR_EVER)), 'BrokerNotFound');
    await bare.addBroker();
    const waiting = codeOf(bare.topic('orders').messages({ atLeast: 1, ...FOR_EVER }));
    await bare.stop();
    assert.is(await waiting, 'Stopped');
  });
});

test('a misspelt topic ends the wait for consumers that read another one', async () => {
  await withCluster('misspelt', { nodes: 1, brokers: { count: 1, initialRebalanceDelayMs: 0 } }, async (own) => {
    await own.topic('orders').send('first');
    const kafka = new Kafka({ brokers: own.bootstrapServers, logLevel: logLevel.NOTHING });
    const consumer = kafka.consumer({ groupId: 'billing', heartbeatInterval: 200, maxWaitTimeInMs: 100 });
    await consumer.subscribe({ topic: 'orders' });
    await consumer.run({ eachMessage: () => Promise.resolve() });
    const wait = (): Promise<void> => own.waitForConsumers('billing', { topics: ['ordres'], ...FOR_EVER });
    await assertRefused([[wait, /Topic "ordres" did not exist, .* The group subscribes to orders\.$/]]).finally(() =>
      consumer.disconnect(),
    );
  });
});

test('offsets are reset to the start, the end, an offset or a time, or are shifted', async () => {
  await cluster.store().createTopic('bills', { partitions: 1, replicationFactor: 1 });
  await cluster.topic('bills').send([1, 2, 3].map((second) => ({ value: '', timestamp: second * 1_000 })));
  const moved = async (options: object): Promise<unknown> =>
    (await cluster.resetOffsets('audit', options)).flatMap(({ previous, offset }) => [previous, offset]);
  await assertRefused([[() => moved({ to: 'latest' }), /^GroupNotFound/]]);
  assert.equal(await moved({ to: 'latest', topics: ['bills'] }), [null, 3]);
  assert.equal(await moved({ to: 1, validateOnly: true }), [3, 1]);
  assert.equal(await moved({ time: new Date(2_500) }), [3, 2]);
  assert.equal(await moved({ shiftBy: -5 }), [2, 0]);
  assert.equal(await moved({ time: 9_000 }), [0, 3]);
  assert.equal(await moved({ to: 'earliest' }), [3, 0]);
  await assertRefused([
    [() => moved({}), /exactly one of/],
    [() => moved({ to: 4 }), /Offset 4 is out of range: .* has offsets 0 to 3/],
    [() => moved({ to: 0, partition: 1 }), /^PartitionNotFound/],
    [() => moved({ to: 0, topics: ['blils'] }), /^TopicNotFound/],
  ]);
  const protocols = [{ name: 'range', metadata: '{"topics":["bills"]}' }];
  await cluster.store().groups.join({
    groupId: 'audit',
    protocolType: 'consumer',
    protocols,
    memberId: '',
    sessionTimeoutMs: 300_000,
    rebalanceTimeoutMs: 1_000,
  });
  await assertRefused([[() => moved({ to: 'latest' }), /^GroupNotEmpty/]]);
});

test.run();
