/** The routes that launchers call between tests: their notes, and the scopes of the baseline. */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { startTestCluster } from '../../support/clusters.ts';
import { startService, type Service } from '../../../src/service/service.ts';
import { eventually } from '../../support/deadline.ts';
import { ask } from '../../support/service/service.ts';

const test = suite('isolation over HTTP');

let cluster: Cluster;
let service: Service;
test.before(async () => {
  cluster = await startTestCluster({
    nodes: 1,
    proposalTimeoutMs: 60_000,
    brokers: 1,
    schemaRegistry: true,
    reuseThreads: true,
  });
  service = await startService(
    { engine: 'embedded', handle: cluster },
    { host: '127.0.0.1', port: 0, token: null, readOnly: false, version: '1.2.3' },
  );
});
test.after(async () => {
  await service.close();
  await cluster.stop();
});

async function call<Body>(what: string, body?: object): Promise<Body> {
  const answer = await ask(service, what, { body });
  assert.ok(answer.status < 300, `${what}: ${answer.text}`);
  return answer.body as Body;
}

const notesOf = async (body?: object): Promise<string[]> =>
  (await call<{ notes: string[] }>('POST /v1/tests', body)).notes;

const topics = async (): Promise<string[]> => (await cluster.store().listTopics()).map(({ name }) => name).sort();

/** A topic, a subject and a client's settings of this name. */
async function create(name: string): Promise<void> {
  await call('POST /v1/topics', { name });
  await call(`POST /v1/schemas/${name}`, { schema: '"int"', schemaType: 'AVRO' });
  const changes = [{ setting: 'producer_byte_rate', value: '1000000' }];
  await cluster.store().propose({ type: 'alter_settings', data: { kind: 'client', name, changes } });
}

/** Opens a scope with these three, and returns its id. */
async function prepare(name: string): Promise<number> {
  const { id } = await call<{ id: number }>('POST /v1/scopes');
  await create(name);
  await call('POST /v1/baseline');
  return id;
}

async function expectInNextTest(betweenTests: string, names: string[]): Promise<void> {
  await notesOf({ betweenTests });
  const { value } = await cluster.store().query({ type: 'baseline' });
  const { topics, settings } = value as Record<'topics' | 'settings', { name: string }[]>;
  const { rows } = await call<{ rows: { subject: string }[] }>('GET /v1/schemas');
  assert.equal(topics.map(({ name }) => name).sort(), ['_schemas', ...names]);
  assert.equal(settings.map(({ name }) => name).sort(), names);
  assert.equal(
    rows.map(({ subject }) => subject),
    names,
  );
}

for (const betweenTests of ['reset', 'clear']) {
  test(`with ${betweenTests}, a scope takes its own set-up along, in whatever order the scopes end`, async () => {
    const first = await prepare('a');
    const second = await prepare('b');
    const third = await prepare('c');
    await expectInNextTest(betweenTests, ['a', 'b', 'c']);
    await call(`DELETE /v1/scopes/${first}`);
    await expectInNextTest(betweenTests, ['b', 'c']);
    await call(`DELETE /v1/scopes/${third}`);
    await expectInNextTest(betweenTests, ['b']);
    await call(`DELETE /v1/scopes/${second}`);
    await expectInNextTest(betweenTests, []);
    assert.is((await ask(service, `DELETE /v1/scopes/${second}`)).status, 404);
  });
}

async function setUp(work: () => Promise<unknown>, body = {}): Promise<void> {
  const { id } = await call<{ id: number }>('POST /v1/set-ups');
  await work();
  await call(`POST /v1/set-ups/${id}/end`, body);
  assert.is((await ask(service, `POST /v1/set-ups/${id}/end`)).status, 404);
}

test('the baseline gets what a set-up has changed, and a teardown can only undo that', async () => {
  const { id } = await call<{ id: number }>('POST /v1/scopes');
  await setUp(() => create('a'));
  await create('left');
  await setUp(() => create('b'));
  await expectInNextTest('clear', ['a', 'b']);
  await setUp(() => create('late').then(() => call('DELETE /v1/topics/b')), { isTeardown: true });
  await notesOf();
  assert.equal(await topics(), ['_schemas', 'a']);
  await call(`DELETE /v1/scopes/${id}`);
  await expectInNextTest('clear', []);
});

test('a set-up takes a leftover that it alters, creates again or refers to, and no other setting of a topic', async () => {
  const store = cluster.store();
  const { id } = await call<{ id: number }>('POST /v1/scopes');
  await store.createTopic('kept', { partitions: 1, replicationFactor: 1 });
  await cluster.setBaseline();
  for (const name of ['altered', 'renewed', 'left']) await call('POST /v1/topics', { name });
  await store.alterTopicConfigs('kept', [{ op: 'set', key: 'retention.ms', value: '1000' }]);
  await call('POST /v1/schemas/inner', { schema: '{"type":"fixed","name":"I","size":1}', schemaType: 'AVRO' });
  await setUp(async () => {
    for (const name of ['kept', 'altered'])
      await store.alterTopicConfigs(name, [{ op: 'set', key: 'retention.bytes', value: '2000' }]);
    await call('DELETE /v1/topics/renewed');
    await call('POST /v1/topics', { name: 'renewed' });
    const references = [{ name: 'I', subject: 'inner', version: 1 }];
    const body = JSON.stringify({ schema: '{"type":"array","items":"I"}', references });
    const headers = { 'Content-Type': 'application/json' };
    assert.ok(
      (await fetch(`${cluster.schemaRegistryUrl}/subjects/outer/versions`, { method: 'POST', headers, body })).ok,
    );
  });
  await notesOf();
  assert.equal(await topics(), ['_schemas', 'altered', 'kept', 'renewed']);
  const { config } = (await store.getTopic('kept')) ?? {};
  assert.equal([config?.retentionMs === 1000, config?.retentionBytes], [false, 2000]);
  assert.equal(await (await fetch(`${cluster.schemaRegistryUrl}/subjects`)).json(), ['inner', 'outer']);
  await call(`DELETE /v1/scopes/${id}`);
  await notesOf();
});

test('a transactional producer is named once, and only while it is connected', async () => {
  const kafka = new Kafka({ clientId: 'shop', brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  const producer = kafka.producer({ transactionalId: 't', retry: { initialRetryTime: 10, retries: 20 } });
  await admin.listTopics();
  await producer.connect();
  await producer.transaction();
  await producer.disconnect();
  await eventually(async () => (await cluster.clients())[0]?.roles.length === 0, 'the producer has left');
  assert.equal(await notesOf(), []);
  const next = kafka.producer({ transactionalId: 'u', retry: { initialRetryTime: 10, retries: 20 } });
  await next.connect();
  await next.transaction();
  assert.match((await notesOf({ clearOption: 'THE OPTION' })).join(), /"shop" has a transactional id.*set THE OPTION/);
  assert.equal(await notesOf(), []);
  await Promise.all([admin.disconnect(), next.disconnect()]);
});

test('with clear, a producer that stays busy is named once', async () => {
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ transactionalId: 'slow', retry: { initialRetryTime: 10, retries: 20 } });
  await call('POST /v1/topics', { name: 'open' });
  await producer.connect();
  await (await producer.transaction()).send({ topic: 'open', messages: [{ value: 'a' }] });
  await call('POST /v1/test-options', { quietMs: 7 });
  const notes = await notesOf({ betweenTests: 'clear', clearOption: '"between_tests": "clear"' });
  await call('POST /v1/test-options', {});
  assert.match(notes.join(), /waiting 3007 ms for work in flight: .*slow.*kept_topics; quiet_ms/);
  assert.equal(await notesOf({ betweenTests: 'clear' }), []);
  await producer.disconnect();
});

test('with waitForCommits, the wait for idleness names a group that has not connected', async () => {
  await call('POST /v1/test-options', { waitForCommits: ['billing'] });
  try {
    assert.equal(await notesOf({ betweenTests: 'clear' }), []);
    const message = await cluster.waitForIdle({ timeoutMs: 1_000 }).catch(String);
    assert.match(String(message), 'group billing has not connected');
    await call('POST /v1/idle/wait', { waitForCommits: ['*'] });
  } finally {
    await call('POST /v1/test-options', {});
  }
});

test('an unknown way between tests is refused', async () => {
  const { status, text } = await ask(service, 'POST /v1/tests', { body: { betweenTests: 'clean' } });
  assert.is(status, 400);
  assert.match(text, "betweenTests must be 'reset', 'clear' or 'keep'");
});

test('the report of a test names the topics in which messages of a set-up were deleted, but not kept ones', async () => {
  await call('POST /v1/test-options', { keptTopics: ['rates'] });
  const { id } = await call<{ id: number }>('POST /v1/set-ups', {});
  for (const topic of ['prices', 'rates']) await cluster.topic(topic).send('3');
  await call(`POST /v1/set-ups/${id}/end`, {});
  await notesOf({ betweenTests: 'clear', clearOption: 'between_tests to "clear"' });
  const { lines } = await call<{ lines: string[] }>('GET /v1/tests/report');
  await call('POST /v1/test-options', {});
  assert.match(
    lines.at(-1) ?? '',
    /Set-up +messages that were written to topic prices during a set-up were deleted .* kept_topics$/,
  );
});

test('the report of a test says whether the brokers have seen anything of it', async () => {
  const isUnused = async (): Promise<boolean> => (await call<{ isUnused: boolean }>('GET /v1/tests/report')).isUnused;
  await notesOf({ betweenTests: 'reset' });
  assert.is(await isUnused(), true);
  await cluster.topic('prices').send('3');
  assert.is(await isUnused(), false);
});

test.run();
