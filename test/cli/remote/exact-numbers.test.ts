/** Numbers keep their digits on their way through a schema, over HTTP and in the command, or they are refused. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { startService, type Service } from '../../../src/service/service.ts';
import { packageVersion } from '../../../src/base/versions/package-version.ts';
import { mainFile } from '../../support/cli/command.ts';
import { startTestCluster } from '../../support/clusters.ts';
import { askRegistry } from '../../support/registry/registry.ts';
import { ask, servableOf } from '../../support/service/service.ts';

const test = suite('the numbers of messages with schemas');

let cluster: Cluster;
let service: Service;
let topics = 0;

test.before(async () => {
  cluster = await startTestCluster({ nodes: 1, brokers: 1, schemaRegistry: true });
  const options = { host: '127.0.0.1', port: 0, token: null, readOnly: false, version: packageVersion() };
  service = await startService(servableOf(cluster), options);
});
test.after(async () => {
  await service.close();
  await cluster.stop();
});

/** Returns the name of a new subject, and of its topic. */
async function register(schemaType: string, schema: unknown): Promise<string> {
  const name = `numbers-${(topics += 1)}`;
  const text = schemaType === 'PROTOBUF' ? schema : JSON.stringify(schema);
  await askRegistry(cluster, `POST /subjects/${name}/versions`, { schemaType, schema: text });
  return name;
}

/** Writes the JSON as a key and as a value. Returns what is then shown of both, or the refusal. */
async function roundTrip(name: string, json: string): Promise<string> {
  const body = `{"messages":[{"key":${json},"value":${json}}],"subject":"${name}","keySubject":"${name}"}`;
  const written = await ask(service, `POST /v1/topics/${name}/messages`, { body });
  if (written.status !== 201) return written.text;
  const listed = await ask(service, `GET /v1/topics/${name}/messages?as=schema&last=1`);
  const [{ decoded, decodedKey }] = listed.body as [Record<'decoded' | 'decodedKey', { json: string }>];
  const whole = await ask(service, `POST /v1/topics/${name}/read`, { body: { as: 'schema', last: 1 } });
  const [read] = whole.body as [{ value: string; decodedKey: string }];
  assert.equal([decodedKey.json, read.value, read.decodedKey], [decoded.json, decoded.json, decoded.json]);
  return decoded.json;
}

test('under a JSON Schema, every spelling is stored and shown, and a program still gets numbers', async () => {
  const name = await register('JSON', {});
  for (const json of ['1.10', '-0', '1e400', '{"b":1.000000000000000001,"2":[1E2,12345678901234567890]}'])
    assert.is(await roundTrip(name, json), json);
  const [message] = await cluster.topic(name).messages({ as: 'schema', contains: '1.000000000000000001' });
  assert.equal(message?.value, { b: 1, 2: [100, 12_345_678_901_234_567_890n] });
});

test('so is that of a message whose header names the schema', async () => {
  const name = await register('JSON', {});
  const { guid } = (await askRegistry(cluster, `GET /subjects/${name}/versions/1`)) as { guid: string };
  const headers = { __value_schema_id: Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex') };
  await cluster.topic(name).send({ value: '[1.10, 2]', headers });
  const listed = await ask(service, `GET /v1/topics/${name}/messages?as=schema`);
  assert.is((listed.body as [{ decoded: { json: string } }])[0].decoded.json, '[1.10,2]');
});

test('a JSON Schema does not take a long fraction for an integer', async () => {
  const integer = await register('JSON', { type: 'integer' });
  assert.match(await roundTrip(integer, '1.000000000000000001'), 'does not fit');
  assert.is(await roundTrip(integer, '1.0'), '1.0');
  const share = await register('JSON', { type: 'number', exclusiveMaximum: 1 });
  assert.is(await roundTrip(share, '0.99999999999999999999'), '0.99999999999999999999');
});

const decimal = (precision: number, scale: number) => ({ type: 'bytes', logicalType: 'decimal', precision, scale });

const AVRO: [schema: unknown, typed: string, shown: string | RegExp][] = [
  [decimal(6, 2), '-1234.5', '"-1234.50"'],
  [decimal(6, 2), '12345.67', /2 digits after the point, and 4 before it/],
  [decimal(6, 2), '1.000000000000000001', /2 digits after the point/],
  [{ ...decimal(3, 0), type: 'fixed', name: 'F', size: 8 }, '1000', /3 before it/],
  [decimal(38, 18), '12345678901234567890.123456789012345678', '"12345678901234567890.123456789012345678"'],
  [decimal(20, 2), '123456789012345728.00', '"123456789012345728.00"'],
  [decimal(16, 8), '0.00000001', '"0.00000001"'],
  [decimal(16, 8), '-1.5E+3', '"-1500.00000000"'],
  [decimal(16, 8), '1e-9', /8 digits after the point/],
  [decimal(16, 8), '1e999999999', /8 before it/],
  ['float', '1e50', /fits into a float/],
  ['float', '0.1000000000000000000001', String(Math.fround(0.1))],
  ['double', '1e400', /fits into a double/],
  ['double', '-0.0', '-0'],
  [['float', 'double'], '1e50', '1e+50'],
  ['int', '1.000000000000000001', /an integer that fits into 32 bits/],
  ['int', '1.0', '1'],
  ['long', '1152921504606847000', '1152921504606847000'],
  ['long', '1e18', '1000000000000000000'],
  ['long', '1.2345678901234568e18', /an integer that fits into 64 bits/],
  [{ type: 'map', values: 'string' }, '1e400', /of the type map/],
  [{ type: 'array', items: 'string' }, String.raw`["\ud800"]`, /\[0\] contains a lone surrogate/],
  [{ type: 'map', values: 'int' }, String.raw`{"\ud800":1}`, /has a key that contains a lone surrogate/],
];

test('an Avro number keeps its value or is refused, and only a float is rounded', async () => {
  for (const [schema, typed, shown] of AVRO) {
    const outcome = await roundTrip(await register('AVRO', schema), typed);
    if (typeof shown === 'string') assert.is(outcome, shown);
    else assert.match(outcome, shown, outcome);
  }
});

test('so does one of Protobuf', async () => {
  const name = await register('PROTOBUF', 'syntax = "proto3"; message N { double d = 1; int64 i = 2; }');
  assert.is(
    await roundTrip(name, '{"d":0.1000000000000000000001,"i":1152921504606847000}'),
    '{"d":0.1,"i":1152921504606847000}',
  );
  for (const json of ['{"d":1e400}', '{"i":1.000000000000000001}'])
    assert.match(await roundTrip(name, json), 'that fits');
});

test('the command writes and prints the digits, and the spaces of a header', async () => {
  const name = await register('JSON', {});
  const run = async (words: string[], input = ''): Promise<string> => {
    const running = promisify(execFile)(process.execPath, [mainFile, 'topic', ...words, '--url', service.url]);
    running.child.stdin?.end(input);
    return (await running).stdout;
  };
  const produce = ['produce', name, '--subject', name, '--key-subject', name];
  await run([...produce, '-K', '|', '-H', 'h= a  b\n'], '1.10|[2.123456789012345678]\n');
  await run([...produce, '-f', 'json'], '{"key":[1.10],"value":2.50}\n');
  assert.is(await run(['consume', name, '-f', '%k|%v|%h;']), '1.10|[2.123456789012345678]|h= a  b\n;[1.10]|2.50|;');
});

test.run();
