/**
 * Messages with schemas in the library, the service and the command.
 * @long It starts a cluster for each test.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packageVersion } from '../../../src/base/versions/package-version.ts';
import { connectKafka, type Cluster } from '../../../src/index.ts';
import type { ServedMessage } from '../../../src/service/results/served-messages.ts';
import { startTestCluster, withCluster } from '../../support/clusters.ts';
import { mainFile, printed, runCommand } from '../../support/cli/command.ts';
import { runProgram } from '../../support/project/installed-package.ts';
import { askRegistry, register } from '../../support/registry/registry.ts';
import { ask, codeIn, withService } from '../../support/service/service.ts';
import { isInFull } from '../../support/in-full.ts';

const MONEY = { type: 'record', name: 'Money', fields: [{ name: 'cents', type: 'long' }] };
const ORDER = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'item', type: 'string' },
    { name: 'price', type: 'Money' },
  ],
};
const tea = { item: 'Tea', price: { cents: 2n ** 60n } };
const TEA_JSON = '{"item":"Tea","price":{"cents":1152921504606846976}}';
const subject = 'shop/orders-value';

const test = suite('messages with schemas');
let cluster: Cluster;
let id: number;

test.before(async () => {
  cluster = await startTestCluster({
    nodes: 1,
    brokers: 1,
    schemaRegistry: true,
    proposalTimeoutMs: 60_000,
    reuseThreads: true,
  });
});
test.before.each(async () => {
  await cluster.reset();
  await register(cluster, 'money', MONEY);
  id = await register(cluster, subject, ORDER, { references: [{ name: 'Money', subject: 'money', version: 1 }] });
});
test.after(() => cluster.stop());

const messageOf = (promise: Promise<unknown>): Promise<string> => promise.then(() => '', String);

test('what is sent for a subject is read with its schema, here and through connectKafka', async () => {
  const topic = cluster.topic('orders');
  const value = structuredClone(tea);
  const sent = topic.send([{ key: { cents: 7 }, value }, { value: null }], { subject, keySubject: 'money' });
  value.item = 'changed after the call';
  await sent;
  const [first, second] = await topic.messages({ as: 'schema' });
  assert.equal([first?.value, first?.schema, first?.decodedKey], [tea, { id, type: 'AVRO' }, { cents: 7 }]);
  assert.equal(first?.rawValue?.subarray(0, 6), Uint8Array.of(0, 0, 0, 0, id, 6));
  assert.equal([second?.key, second?.value, second?.undecodable], [null, null, undefined]);
  const { bootstrapServers, schemaRegistryUrl } = cluster;
  const kafka = await connectKafka({ bootstrapServers, schemaRegistryUrl });
  await kafka.topic('copy').send(await kafka.topic('orders').messages({ as: 'schema' }), { subject });
  assert.equal(await kafka.topic('copy').messages({ as: 'schema' }), [first, second]);
  assert.match(await messageOf(kafka.topic('copy').send('1', { subject: 'none' })), "Subject 'none' not found");
  await kafka.close();
});

test('a message that cannot be decoded is bytes with the reason', async () => {
  const values = [Buffer.from('plain'), Uint8Array.of(0, 0, 0, 9, 9, 1), Uint8Array.of(0, 0, 0, 0, id, 6)];
  await cluster.topic('mixed').send(values);
  const found = await cluster.topic('mixed').messages<Uint8Array>({ as: 'schema' });
  assert.equal(
    found.map(({ value }) => [...value]),
    values.map((value) => [...value]),
  );
  assert.equal(
    found.map(({ undecodable }) => undecodable),
    [
      'it does not begin with 0 and the id of a schema',
      'the registry says: Schema 2313 not found',
      `it does not fit schema ${id}: the data ends in the middle of the value`,
    ],
  );
});

test('a header may name the schema by its GUID', async () => {
  const { guid, id: moneyId } = (await askRegistry(cluster, 'GET /subjects/money/versions/1')) as {
    guid: string;
    id: number;
  };
  const headers = { __value_schema_id: Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex') };
  await cluster.topic('guids').send({ value: Uint8Array.of(4), headers });
  const [found] = await cluster.topic('guids').messages({ as: 'schema' });
  assert.equal([found?.value, found?.schema?.id], [{ cents: 2 }, moneyId]);
});

test('nothing is written if one value does not fit, and errors say what to do', async () => {
  const topic = cluster.topic('orders');
  const refusal = await messageOf(topic.send([{ value: tea }, { value: { item: 1 } }], { subject }));
  assert.match(refusal, /Cannot encode the value of message 2: .* item must be of the type string/);
  assert.match(await messageOf(topic.send({ value: tea }, { subject, version: 2 })), 'Version 2 not found');
  assert.match(await messageOf(topic.send({ value: tea }, { version: 2 })), 'require the subject option');
  assert.is(await cluster.store().getTopic('orders'), undefined);
  await topic.send({ value: tea }, { subject });
  assert.match(await messageOf(topic.send(await topic.messages({ as: 'schema' }))), 'The value was decoded');
  await withCluster('without', { nodes: 1, brokers: 1 }, async (other) => {
    assert.match(
      await messageOf(other.topic('a').messages({ as: 'schema' })),
      'Start it with the schemaRegistry option',
    );
  });
});

test('contains searches keys, values, headers and decoded values, before the limit', async () => {
  const topic = cluster.topic('search');
  await topic.send([{ key: 'a Needle', value: '' }, { value: 'hay' }, { value: '', headers: { h: 'needles' } }]);
  await topic.send([{ value: { cents: 4711 } }, { value: { cents: 1 } }], { subject: 'money' });
  const offsets = async (options: object): Promise<number[]> =>
    (await topic.messages(options)).map(({ offset }) => offset);
  assert.equal(await offsets({ contains: 'NEEDLE' }), [0, 2]);
  assert.equal(await offsets({ contains: 'hay', limit: 1 }), [1]);
  assert.equal(
    [await offsets({ contains: '4711' }), await offsets({ contains: '4711', as: 'schema', last: 1 })],
    [[], [3]],
  );
});

test('the service encodes, decodes and lists subjects, and takes back what it served', async () => {
  await withService(cluster, {}, async (service) => {
    const body = `{"subject":"${subject}","messages":[{"value":${TEA_JSON}}]}`;
    assert.is((await ask(service, 'POST /v1/topics/t/messages', { body })).status, 201);
    await cluster.topic('t').send(['plain', Uint8Array.of(0, 0, 0, 9, 9)]);
    const served = (await ask(service, 'GET /v1/topics/t/messages?as=schema')).body as ServedMessage[];
    assert.equal(served[0]?.decoded, { schemaId: id, schemaType: 'AVRO', json: TEA_JSON });
    assert.equal(
      served.map(({ undecodable }) => undecodable !== undefined),
      [false, false, true],
    );
    await ask(service, 'POST /v1/topics/copy/messages', { body: { messages: served } });
    assert.equal((await ask(service, 'GET /v1/topics/copy/messages?as=schema')).body, served);
    const page = await ask(service, 'GET /v1/schemas?find=ORDERS');
    assert.equal(page.body, { total: 1, rows: [{ subject, version: 1, id, schemaType: 'AVRO' }] });
    assert.match(
      (await ask(service, `GET /v1/schemas/${encodeURIComponent(subject)}`)).text,
      '"compatibility":"BACKWARD"',
    );
    assert.is(codeIn(await ask(service, 'GET /v1/schemas/money?version=2')), 'NotFound');
  });
});

test('topic produce encodes, and topic consume prints JSON, or bytes with the reason', async () => {
  await withService(cluster, { version: packageVersion() }, async ({ url }) => {
    const script = `echo '${TEA_JSON}' | "$0" "$1" topic produce t --subject ${subject} --url ${url}`;
    await runProgram('.', 'sh', ['-c', script, process.execPath, mainFile]);
    assert.is(await printed('topic', 'consume', 't', '--url', url), `${TEA_JSON}\n`);
    assert.match(await printed('topic', 'consume', 't', '--raw', '--url', url), '\0\0\0\0');
    await cluster.topic('t').send(['\0\0\0\t\t', '\0\0\0\t\t']);
    const { stdout, stderr } = await runCommand(['topic', 'consume', 't', '--offset', '1', '--url', url]);
    assert.is(stdout, '\0\0\0\t\t\n'.repeat(2));
    assert.match(
      stderr,
      /^[^\n]*offset 1 of partition 0 is shown as bytes: the registry says: Schema 2313 not found\n$/,
    );
  });
});

if (isInFull)
  test('run and drill give their command the address, in each of its runs', async () => {
    const script = `
    const url = process.env.SCHEMA_REGISTRY_URL;
    const body = JSON.stringify({ schema: '"int"' });
    const headers = { 'Content-Type': 'application/json' };
    const known = await (await fetch(url + '/subjects')).text();
    console.log(known, (await (await fetch(url + '/subjects/a/versions', { method: 'POST', body, headers })).json()).id);
    if (known !== '[]') process.exit(1);
    const { Kafka } = await import('kafkajs');
    const producer = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: 0 }).producer();
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: 'a' }] });
    await producer.disconnect();`;
    const options = ['--schema-registry', '--nodes', '1', '--brokers', '1'];
    const words = ['--', process.execPath, '--input-type=module', '-e', script];
    const ran = await runCommand(['run', ...options, ...words]);
    assert.equal([ran.exitCode, ran.stdout], [0, '[] 1\n']);
    const drilled = await runCommand(['drill', ...options, '--only', 'write-refused', '-o', 'json', ...words]);
    assert.is(drilled.exitCode, 0, drilled.stderr);
    assert.match(drilled.stderr, /passed +write-refused/);
    assert.match(drilled.stdout, 'conclave drill --schema-registry --nodes 1 ');
  });

test.run();
