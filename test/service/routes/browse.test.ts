/** The counts in the pages of topics and groups, the emptying of topics, and that looking is not traffic. */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster, topicConfigOf, type Cluster } from '../../../src/index.ts';
import type { GroupRow, ServedPage, TopicRow } from '../../../src/service/routes/browse-routes.ts';
import { startService, type Service } from '../../../src/service/service.ts';
import { eventually } from '../../support/deadline.ts';
import { alterClientQuotas, ask as askBroker, batchOf, NO_UUID, produce } from '../../support/kafka/kafka-client.ts';
import { ask } from '../../support/service/service.ts';

const test = suite('browsing and emptying');

let cluster: Cluster;
let service: Service;
test.before(async () => {
  cluster = await startCluster({ nodes: 1, proposalTimeoutMs: 60_000, brokers: 2, reuseThreads: true });
  service = await startService(
    { engine: 'embedded', handle: cluster },
    { host: '127.0.0.1', port: 0, token: null, readOnly: false, version: '1.2.3' },
  );
});
test.after.each(() => cluster.reset());
test.after(async () => {
  await service.close();
  await cluster.stop();
});

async function call<Body>(status: number, what: string): Promise<Body> {
  const answer = await ask(service, what);
  assert.is(answer.status, status, `${what}: ${answer.text}`);
  return answer.body as Body;
}

async function counts(query = ''): Promise<Record<string, number | null>> {
  const { rows } = await call<ServedPage<TopicRow>>(200, `GET /v1/browse/topics${query}`);
  return Object.fromEntries(rows.map(({ name, messages }) => [name, messages]));
}

test('a topic has the number of its messages, or null while a partition has no leader', async () => {
  assert.equal(await counts(), {});
  await cluster.store().createTopic('a', { partitions: 4, replicationFactor: 1 });
  await cluster.topic('a').send([0, 1, 1, 3].map((partition) => ({ partition, value: 'x' })));
  await cluster.topic('b').send(['x', 'y']);
  assert.equal([await counts(), await counts('?offset=1')], [{ a: 4, b: 2 }, { b: 2 }]);
  assert.equal(await cluster.countMessages(['b', 'missing', 'a']), [2, null, 4]);
  await cluster.broker(2).kill();
  assert.equal(await counts('?find=a'), { a: null });
});

test('groups are paged with their lag, and found by id or topic', async () => {
  await cluster.topic('a').send(['x', 'y', 'z']);
  await cluster.topic('b').send('x');
  await cluster.resetOffsets('one', { topics: ['a'], to: 1 });
  await cluster.resetOffsets('two', { topics: ['a', 'b'], to: 0 });
  const page = async (query: string): Promise<unknown> => {
    const { total, rows } = await call<ServedPage<GroupRow>>(200, `GET /v1/browse/groups?${query}`);
    return [total, ...rows.map(({ groupId, state, members, lag }) => `${groupId} ${state} ${members} ${lag}`)];
  };
  assert.equal(await page('limit=1'), [2, 'one Empty 0 2']);
  assert.equal(await page('offset=1'), [2, 'two Empty 0 4']);
  assert.equal(await page('topic=b'), [1, 'two Empty 0 4']);
  assert.equal(await page('find=ne'), [1, 'one Empty 0 2']);
  assert.equal(await page('onlyProblems=true'), [0]);
  await call(400, 'GET /v1/browse/groups?limit=201');
});

for (const policy of ['delete', 'compact']) {
  test(`a topic with the policy ${policy} is emptied on all replicas, and keeps its numbering`, async () => {
    const config = topicConfigOf([['cleanup.policy', policy]]);
    const created = await cluster.store().createTopic('a', { partitions: 2, replicationFactor: 2, config });
    const topic = cluster.topic('a');
    await topic.send([0, 0, 1].map((partition) => ({ partition, key: 'k', value: 'x' })));
    await call(204, 'POST /v1/topics/a/empty');
    assert.equal([await counts(), await cluster.store().getTopic('a')], [{ a: 0 }, created]);
    await cluster.broker(1).kill();
    assert.equal(await topic.messages(), []);
    assert.equal(await topic.send({ partition: 0, key: 'k', value: 'y' }), [{ partition: 0, offset: 2 }]);
    await call(404, 'POST /v1/topics/missing/empty');
  });
}

test('a topic with an open transaction is emptied too', async () => {
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ transactionalId: 't' });
  await cluster.topic('a').send('before');
  await producer.connect();
  try {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'a', messages: [{ value: 'open' }] });
    await cluster.topic('a').empty();
    assert.equal(await cluster.topic('a').offsets(), [{ partition: 0, start: 2, end: 2 }]);
    await transaction.send({ topic: 'a', messages: [{ value: 'after' }] });
    await transaction.commit();
    await eventually(async () => (await cluster.topic('a').messages()).length > 0, 'the commit');
    assert.equal(
      (await cluster.topic('a').messages()).map(({ value }) => value),
      ['after'],
    );
  } finally {
    await producer.disconnect();
  }
});

test('messages that a helper writes are counted, and those that it reads are not', async () => {
  await cluster.topic('a').send(['x', 'y', 'z']);
  assert.is((await call<unknown[]>(200, 'GET /v1/topics/a/messages')).length, 3);
  const { brokers } = await cluster.metrics();
  const sum = (name: 'messagesIn' | 'messagesOut' | 'bytesOut' | 'messagesOutPerSecond'): number =>
    brokers.reduce((total, broker) => total + (broker.counts?.[name] ?? NaN), 0);
  assert.equal([sum('messagesIn'), sum('messagesOut'), sum('bytesOut'), sum('messagesOutPerSecond')], [3, 0, 0, 0]);
});

test('helpers use up no quota of clients', async () => {
  const [address] = cluster.bootstrapServers;
  const ops = ['producer_byte_rate', 'consumer_byte_rate'].map((key) => ({ key, value: 1_000, remove: false }));
  const entries = [{ entity: [{ entityType: 'user', entityName: null }], ops }];
  await askBroker(address, alterClientQuotas, { entries, validateOnly: false });
  await cluster.store().createTopic('a', { partitions: 1, replicationFactor: 2 });
  await cluster.topic('a').send('x'.repeat(500_000));
  await cluster.topic('a').messages();
  const leader = cluster.broker((await cluster.store().getPartition('a', 0))?.leader ?? 0).address;
  const pauseAfter = async (bytes: number): Promise<number> => {
    const partitionData = [{ index: 0, records: batchOf(['x'.repeat(bytes)]) }];
    const request = { acks: 1, timeoutMs: 5_000, topicData: [{ name: 'a', topicId: NO_UUID, partitionData }] };
    return (await askBroker(leader, produce, request, 9)).throttleTimeMs;
  };
  assert.is(await pauseAfter(1), 0);
  assert.ok((await pauseAfter(500_000)) > 0);
});

test.run();
