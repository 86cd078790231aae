/** A registry that starts with a folder of schemas: restarts, resets and mistakes. */
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { loadFolder, readFolder } from '../../../src/kafka/registry/files/folder.ts';
import { startTestCluster, withCluster } from '../../support/clusters.ts';
import { askRegistry, register } from '../../support/registry/registry.ts';
import { folderOf, note, price, PROJECT, record, SUBJECTS } from '../../support/registry/schema-project.ts';

const test = suite('a folder of schemas');

const root = mkdtempSync(join(tmpdir(), 'conclave-schemas-'));
test.after(() => rmSync(root, { recursive: true }));

test('a folder is loaded once into a data folder, and is all that a reset leaves', async () => {
  const schemas = folderOf(root, PROJECT);
  symlinkSync(schemas, join(schemas, 'loop'), 'junction');
  const options = { nodes: 1, brokers: 1, dataDir: join(root, 'data'), schemaRegistry: { schemas } };
  const all = await withCluster('first', options, async (cluster) => {
    assert.equal(await askRegistry(cluster, 'GET /subjects'), SUBJECTS);
    const loaded = await askRegistry(cluster, 'GET /schemas');
    await register(cluster, 'other', { type: 'fixed', name: 'F', size: 1 });
    return loaded;
  });
  await withCluster('second', options, async (cluster) => {
    assert.equal(await askRegistry(cluster, 'GET /subjects/orders-value/versions'), [1]);
    await askRegistry(cluster, 'DELETE /subjects/orders-value');
    await cluster.reset();
    assert.equal(await askRegistry(cluster, 'GET /schemas'), all);
    await cluster.topic('orders').send({ value: { price: { cents: 5 } } }, { subject: 'orders-value' });
    assert.equal((await cluster.topic('orders').messages({ as: 'schema' }))[0]?.value, { price: { cents: 5 } });
  });
  writeFileSync(join(schemas, 'avro/orders-value.avsc'), record('shop.Order', price, note));
  writeFileSync(join(schemas, 'lost.proto'), 'syntax = "proto3"; import "gone.proto"; message A { Gone a = 1; }');
  const refusal = await startTestCluster(options).then((cluster) => cluster.stop().then(() => 'started'), String);
  assert.match(refusal, /orders-value\.avsc: The schema is incompatible .*note.*data folder.*; lost\.proto: /);
});

test('an old schema gets in without the validation of new ones, which its refusal names', async () => {
  const schemas = folderOf(root, {
    'orders-value.avsc': record('shop.Order', { name: 'remark', type: 'string', default: null }),
    'bills-value.proto': '// Its lines end with CR.\rsyntax = "proto3";\rmessage Bill {}\r',
  });
  await withCluster('old schema', { nodes: 1, brokers: 1 }, async (cluster) => {
    assert.match(await cluster.startSchemaRegistry({ schemas }).catch(String), /--no-validate-new-schemas/);
    await cluster.startSchemaRegistry({ schemas, validateNewSchemas: false });
    await cluster.reset();
    assert.equal(await askRegistry(cluster, 'GET /subjects'), ['bills-value', 'orders-value']);
    assert.match(JSON.stringify(await askRegistry(cluster, 'GET /subjects/bills-value/versions/1')), 'message Bill');
  });
});

const proto = (text: string): string => `syntax = "proto3";\r\n${text}`;

test('every schema is loaded, whatever its file looks like, and a warning names each file that is left out', async () => {
  const schemas = folderOf(root, {
    'orders-value.AVSC': record('shop.Order', price),
    'money.AVRO': `\ufeff${record('shop.Money').replaceAll('\n', '\r\n')}`,
    'bills-value.avro': record('Bill'),
    'bills-key.avro': '"long"',
    'orders-key.JSON': '\ufeff{"type":"string","minLength":1}\r\n',
    'users-key.json': '{"oneOf":[{"type":"string"},{"type":"integer"}]}',
    'rule.proto': proto('import "google/protobuf/any.proto"; import "validate.proto"; message A { int32 a = 1; }'),
    'data.avro': Buffer.from(`Obj\x01\x02${record('Data')}`),
    'orders-value.json': '{"type":"string"}',
    'sample.json': '{"type":"string","total":5}',
    'shop.avdl': 'protocol Shop {}',
    'broken.avro': record('Broken', { name: 'a', type: 'Gone' }),
  });
  const warnings: string[] = [];
  const brokers = { count: 1, onWarning: (line: string) => warnings.push(line) };
  await withCluster('whole', { nodes: 1, brokers, schemaRegistry: { schemas } }, async (cluster) => {
    const subjects = 'bills-key bills-value orders-key orders-value rule.proto shop.Money users-key';
    assert.equal(await askRegistry(cluster, 'GET /subjects'), subjects.split(' '));
  });
  assert.is(warnings.length, 3);
  assert.match(warnings[0] ?? '', 'without data.avro, orders-value.json, sample.json, shop.avdl;');
  assert.match(warnings[1] ?? '', /without broken\.avro: .*provides Gone/);
  assert.match(warnings[2] ?? '', 'provides validate.proto, which rule.proto needs');
});

test('a refusal names what is missing, and the file that needs it', async () => {
  const schemas = folderOf(root, {
    'a.proto': proto('import "validate.proto"; import "money.proto"; message A { Money a = 1; }'),
    'b.proto': proto('import "c.proto"; message B { Gone b = 1; }'),
    'c.proto': proto('import public "gone.proto";'),
    'd.avsc': record('D', price),
    'e.schema.json': '{"$ref":"tax.json#/definitions/rate"}',
  });
  const starting = startTestCluster({ nodes: 1, brokers: 1, schemaRegistry: { schemas } });
  const refusal = await starting.then((cluster) => cluster.stop().then(() => 'started'), String);
  assert.equal(
    Array.from(refusal.matchAll(/provides (.*?), which (\S+) needs/g), ([, name, path]) => `${path} ${name}`),
    ['a.proto validate.proto or money.proto', 'c.proto gone.proto', 'd.avsc shop.Money', 'e.schema.json tax.json'],
  );
});

test('each registration counts as progress', async () => {
  const events: string[] = [];
  const send = (): Promise<{ status: number; body: object }> => {
    events.push('sent');
    return Promise.resolve({ status: 200, body: { version: 1, id: 1 } });
  };
  const observer = { onProgress: () => events.push('progress'), onWarning: () => undefined };
  await loadFolder(folderOf(root, { 'a.avsc': record('A'), 'b.avsc': record('B') }), send, observer);
  assert.equal(events.slice(-4), ['progress', 'sent', 'progress', 'sent']);
});

test("a subject's schema that is not UTF-8 is refused for that, and a data file is skipped", async () => {
  const schema = '{"type":"string","description":"für"}';
  const outcomeWith = (name: string, bytes: Buffer): Promise<string> => {
    const schemas = folderOf(root, { 'orders-value.avsc': '"string"' });
    writeFileSync(join(schemas, name), bytes);
    return readFolder(schemas).then(({ others }) => `without ${others.join()}`, String);
  };
  const littleEndian = (): Buffer => Buffer.from(`\ufeff${schema}`, 'utf16le');
  for (const bytes of [
    littleEndian(),
    littleEndian().swap16(),
    littleEndian().subarray(2),
    Buffer.from(schema, 'latin1'),
  ])
    for (const name of ['bills-value.json', 'bills-key.avro'])
      assert.match(await outcomeWith(name, bytes), `${name}: it is not UTF-8 text`);
  assert.is(await outcomeWith('bills-value.avro', Buffer.from('Obj\x01\xff\0', 'latin1')), 'without bills-value.avro');
  assert.is(await outcomeWith('export.json', littleEndian()), 'without export.json');
});

test.run();
