/** The routes of the test helpers, with real brokers. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster, type Cluster } from '../../../src/index.ts';
import type { LastStable } from '../../../src/service/results/last-stable.ts';
import type { ServedMessage } from '../../../src/service/results/served-messages.ts';
import { startService, type Service } from '../../../src/service/service.ts';
import { ask as askBroker, ErrorCode, initProducerId } from '../../support/kafka/kafka-client.ts';
import { openTransaction } from '../../support/kafka/open-transaction.ts';
import { ask } from '../../support/service/service.ts';

const test = suite('helpers over HTTP');

let cluster: Cluster;
let service: Service;
test.before(async () => {
  cluster = await startCluster({ nodes: 1, proposalTimeoutMs: 60_000, brokers: 2, reuseThreads: true });
  service = await startService(
    { engine: 'embedded', handle: cluster },
    { host: '127.0.0.1', port: 0, token: null, readOnly: false, version: '1.2.3' },
  );
});
test.after(async () => {
  await service.close();
  await cluster.stop();
});

async function call(status: number, what: string, body?: unknown): Promise<unknown> {
  const answer = await ask(service, what, { body });
  assert.is(answer.status, status, `${what}: ${answer.text}`);
  return answer.body;
}

const read = (path: string): Promise<ServedMessage[]> =>
  call(200, `GET /v1/topics/${path}`) as Promise<ServedMessage[]>;

test('the numbers in a value keep their digits', async () => {
  const value = '{"id":1234567890123456789,"2":1.10,"value":{"value":1e400},"text":"a \\" }"}';
  const spaced = value.replaceAll(':', ' : ');
  const messages = `[{"value":${spaced},"headers":{"value":["a","b"]}},{"value":-9007199254740993},{"value":["\\u00e9"]}]`;
  await call(201, 'POST /v1/topics/numbers/messages', `{"messages":${messages}}`);
  await call(201, 'POST /v1/topics/numbers/trace', `{"value":${value}}`);
  const found = await read('numbers/messages');
  assert.equal(
    found.map((message) => message.value),
    [value, '-9007199254740993', '["é"]', value],
  );
  assert.equal(found[0]?.headers, { value: ['a', 'b'] });
});

test('bytes are written, found by their key, and taken again as they were read', async () => {
  const message = { keyBase64: '+/8=', base64: 'AP_-', headers: { a: 'text' }, headersBase64: { b: ['/w==', null] } };
  await call(201, 'POST /v1/topics/bytes/messages', { messages: [message] });
  const [first] = await read('bytes/messages');
  assert.equal([first?.keyBase64, first?.base64, first?.headersBase64], ['+/8=', 'AP/+', message.headersBase64]);
  await call(201, 'POST /v1/topics/bytes/messages', { messages: [first] });
  assert.equal(await read('bytes/messages?keyBase64=+/8='), [first, { ...first, offset: 1 }]);
  for (const wrong of [{ base64: 'not Base64!' }, { ...first, value: 'other' }, { value: 'a', cut: true }]) {
    await call(400, 'POST /v1/topics/bytes/messages', { messages: [wrong] });
  }
  const large = Buffer.alloc(1_000_000, 0xff).toString('base64');
  await call(201, 'POST /v1/topics/large/messages', { messages: [{ base64: large }] });
  assert.ok((await read('large/messages'))[0]?.base64 === large);
});

test('waits for messages and groups, resets offsets, and resets the cluster', async () => {
  const waiting = read('orders/messages?atLeast=60');
  await cluster.topic('orders').send(Array.from({ length: 70 }, String));
  assert.is((await waiting).length, 70);
  await call(200, 'POST /v1/groups/billing/reset-offsets', { to: 'earliest', topics: ['orders'] });
  const late = await ask(service, 'POST /v1/groups/billing/wait', { headers: { 'Conclave-Timeout-Ms': 100 } });
  assert.is(late.status, 504);
  await call(404, 'POST /v1/groups/billing/wait', { topics: ['ordres'] });
  await call(400, 'POST /v1/groups/billing/wait-for-consumers', { members: 0 });
  await call(200, 'POST /v1/groups/billing/reset-offsets', { to: 'latest' });
  await call(204, 'POST /v1/groups/billing/wait');
  await call(204, 'POST /v1/reset');
  assert.equal([await call(200, 'GET /v1/topics'), await call(200, 'GET /v1/groups')], [[], []]);
});

test('records and disturbs requests', async () => {
  const producer = { transactionalId: null, transactionTimeoutMs: 1_000 };
  const code = async (): Promise<number> =>
    (await askBroker(cluster.bootstrapServers[0], initProducerId, producer, 1)).errorCode;
  await call(400, 'GET /v1/requests');
  await call(204, 'POST /v1/requests');
  const fault = { api: 'InitProducerId', error: 'REQUEST_TIMED_OUT', count: 'all' };
  await call(201, 'POST /v1/disturbances', fault);
  assert.equal([await code(), await code()], [ErrorCode.REQUEST_TIMED_OUT, ErrorCode.REQUEST_TIMED_OUT]);
  assert.equal(await call(200, 'GET /v1/disturbances'), [{ id: 1, ...fault, left: 'all' }]);
  await call(204, 'DELETE /v1/disturbances/1');
  assert.equal([await code(), await call(200, 'GET /v1/disturbances')], [0, []]);
  assert.is(((await call(200, 'GET /v1/requests?api=InitProducerId')) as unknown[]).length, 3);
  await call(204, 'DELETE /v1/requests');
  await call(400, 'GET /v1/requests');
});

test('waits for a fault, also after its end, and finds it in the record', async () => {
  await call(204, 'POST /v1/requests');
  await call(400, 'POST /v1/disturbances', { hold: 'code' });
  const fault = { api: 'InitProducerId', afterEffect: true, disconnect: true };
  const { id } = (await call(201, 'POST /v1/disturbances', fault)) as { id: number };
  const wait = `POST /v1/disturbances/${id}/wait`;
  assert.is((await ask(service, wait, { headers: { 'Conclave-Timeout-Ms': 20 } })).status, 504);
  const producer = { transactionalId: null, transactionTimeoutMs: 1_000 };
  assert.is(await askBroker(cluster.bootstrapServers[0], initProducerId, producer, 1).catch(() => 'closed'), 'closed');
  assert.is(((await call(200, wait, { answered: true })) as { api: string }).api, 'InitProducerId');
  assert.equal(await call(200, `GET /v1/disturbances/${id}`), { id, ...fault, left: 0, hits: 1 });
  assert.is(((await call(200, 'GET /v1/requests')) as { fault: number }[])[0]?.fault, id);
  await call(400, 'POST /v1/disturbances/99/wait');
  await call(204, 'DELETE /v1/requests');
});

test('moves a leader, evicts a member and expires a transaction', async () => {
  await cluster.topic('moved').send('first');
  const place = { topic: 'moved', partition: 0 };
  for (const broker of [1, 2]) assert.equal(await call(200, 'POST /v1/leaders', { ...place, broker }), { broker });
  const store = cluster.store();
  await store.groups.consumerHeartbeat({ groupId: 'readers', memberId: 'one', topics: ['moved'] });
  assert.equal(await call(200, 'POST /v1/groups/readers/evict', { member: 'one' }), { memberId: 'one' });
  await call(404, 'POST /v1/groups/readers/rebalance');
  const data = { transactionalId: 'pay', timeoutMs: 600_000, unusedProducerId: 1 };
  await store.propose({ type: 'init_producer', data });
  const added = { transactionalId: 'pay', producerId: 1, producerEpoch: 0, partitions: [place] };
  await store.propose({ type: 'add_to_transaction', data: added });
  await call(204, 'POST /v1/transactions/pay/expire');
  await call(400, 'POST /v1/transactions/pay/expire');
});

test('cuts, delays and heals the links of brokers, and moves a coordinator', async () => {
  await call(200, 'POST /v1/broker-links/2/1/cut');
  await call(200, 'POST /v1/broker-links/1/2/delay', { ms: 20 });
  assert.equal(await call(200, 'GET /v1/broker-links'), [{ ends: [1, 2], isCut: true, delayMs: 20 }]);
  await call(400, 'POST /v1/broker-links/1/2/delay');
  await call(404, 'POST /v1/broker-links/1/9/cut');
  assert.equal(await call(200, 'POST /v1/broker-links/heal'), [{ ends: [1, 2], isCut: false, delayMs: 0 }]);
  assert.equal(await call(200, 'POST /v1/coordinators', { group: 'billing', broker: 2 }), { broker: 2 });
});

test('a group has the last stable offset of only those partitions in which a transaction is open', async () => {
  const topics = ['held-a', 'held-b', 'held-c'];
  for (const [at, topic] of topics.entries()) {
    await cluster.store().createTopic(topic, { partitions: 1, replicationFactor: 1 });
    await cluster.topic(topic).send(Array.from({ length: at + 1 }, () => ({ value: 'plain' })));
  }
  await cluster.resetOffsets('held', { to: 'earliest', topics });
  const transaction = await openTransaction(cluster, 'held-b');
  const group = await call(200, 'GET /v1/groups/held').finally(() => transaction.commit());
  assert.equal(
    (group as { partitions: LastStable[] }).partitions.map(({ lastStable }) => lastStable),
    [undefined, 2, undefined],
  );
});

test.run();
