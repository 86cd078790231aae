/** Avro's texts and data. `avro-java.test.ts` compares its compatibility with that of Apache Avro. */
import avsc from 'avsc';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { decodedJson, parseExactJson } from '../../../src/base/text/exact-json.ts';
import { parseAvro } from '../../../src/kafka/registry/formats/avro/parse.ts';
import { InvalidData, type ParsedSchema } from '../../../src/kafka/registry/formats/format.ts';
import { validationErrorOf } from './format-checks.ts';

const parse = (schema: unknown): ParsedSchema =>
  parseAvro({
    schema: typeof schema === 'string' ? schema : JSON.stringify(schema),
    references: [],
    resolved: new Map(),
  });
const record = (fields: Readonly<Record<string, unknown>>, name = 'R'): object => {
  return { type: 'record', name, fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })) };
};
const unfit = (pattern: RegExp) => (error: unknown) => error instanceof InvalidData && pattern.test(error.message);

const test = suite('Avro');

test('its bytes are those of avsc, for random values of every type', () => {
  const schema = record({
    ...Object.fromEntries(
      ['null', 'boolean', 'int', 'long', 'double', 'bytes', 'string'].map((type) => [`a_${type}`, type]),
    ),
    list: {
      type: 'array',
      items: ['null', 'string', record({ kind: { type: 'enum', name: 'E', symbols: ['A', 'B'] } }, 'I')],
    },
    map: { type: 'map', values: { type: 'fixed', name: 'F', size: 3 } },
  });
  const ours = parse(schema);
  const theirs = avsc.Type.forSchema(schema as avsc.Schema);
  for (let round = 0; round < 200; round += 1) {
    const bytes = theirs.toBuffer(theirs.random());
    const decoded = ours.decode(bytes);
    assert.ok(bytes.equals(ours.encode(decoded)));
    assert.ok(bytes.equals(ours.encode(parseExactJson(decodedJson(decoded)))));
  }
});

test('longs, decimals and numbers that JSON lacks keep their value', () => {
  const decimal = { logicalType: 'decimal', precision: 9, scale: 2 };
  const schema = parse(
    record({
      a: 'long',
      b: { type: 'bytes', ...decimal },
      c: { type: 'fixed', name: 'F', size: 4, ...decimal },
      d: 'float',
    }),
  );
  const value = { a: -(2n ** 63n), b: '1.28', c: '-0.05', d: -Infinity };
  const bytes = schema.encode(parseExactJson(decodedJson(value)));
  assert.is(Buffer.from(bytes).toString('hex'), 'ffffffffffffffffff01' + '040080' + 'fffffffb' + '000080ff');
  assert.equal(schema.decode(bytes), value);
  assert.throws(() => schema.encode({ ...value, b: 1.281 }), unfit(/^b must be a decimal with at most 2 digits/));
  assert.throws(() => schema.encode({ ...value, a: 2n ** 63n }), unfit(/^a must be an integer that fits into 64 bits/));
});

test('defaults fill missing fields, and any long or branch may be one', () => {
  const text = `{"type":"record","name":"R","fields":[{"name":"a","type":"long","default":9223372036854775807},
    {"name":"b","type":["null","bytes"],"default":"\\u00ff"}]}`;
  const schema = parse(text);
  assert.match(schema.canonical, '9223372036854775807');
  assert.equal(schema.decode(schema.encode({})), { a: 2n ** 63n - 1n, b: Uint8Array.of(255) });
});

test('a union takes the branch that fits, or the one that is named', () => {
  const schema = parse(['bytes', 'string', 'int', 'long', record({ a: 'int' }, 'A'), record({ b: 'int' }, 'B')]);
  const branchOf = (value: unknown): number => (schema.encode(value)[0] ?? 0) / 2;
  assert.equal(
    [Uint8Array.of(1), 'AAAA', 1, 2 ** 40, { a: 1 }, { b: 1 }, { long: 1 }].map(branchOf),
    [0, 1, 2, 3, 4, 5, 3],
  );
});

test('a value that does not fit is refused with its place', () => {
  const schema = parse(record({ items: { type: 'array', items: ['null', record({ count: 'int' }, 'Item')] } }));
  assert.throws(
    () => schema.encode({ items: [null, { count: '1' }] }),
    unfit(/^items\[1\].count must be an integer that fits into 32 bits$/),
  );
  assert.throws(() => schema.encode({ items: [], item: 1 }), unfit(/^item is not a field of R$/));
  assert.throws(() => schema.encode({}), unfit(/^items is missing/));
});

test('the schema "bytes" has no length, as in the serializers of Confluent', () => {
  assert.equal(parse('"bytes"').encode(Uint8Array.of(7, 8)), Uint8Array.of(7, 8));
  assert.equal(parse('"bytes"').decode(Uint8Array.of(7, 8)), Uint8Array.of(7, 8));
});

test('bytes that promise too much, end early or go on are refused', () => {
  const decode = (schema: unknown, hex: string) => () => parse(schema).decode(Buffer.from(hex, 'hex'));
  assert.throws(decode({ type: 'array', items: 'null' }, 'feffffffffffff0f'), unfit(/more than 1000000 values/));
  assert.throws(decode(record({ next: 'R' }), ''), unfit(/levels deep/));
  assert.throws(decode('"string"', 'feffffff0f61'), unfit(/ends in the middle of the value/));
  assert.throws(decode('"int"', '0202'), unfit(/1 bytes follow/));
  assert.throws(decode(['null', 'int'], '04'), unfit(/branch of the union with index 2 does not exist/));
});

test('names from strangers change no prototype, and run no code', () => {
  const schema = parse(
    '{"type":"record","name":"R","fields":[{"name":"__proto__","type":{"type":"map","values":"int"}}]}',
  );
  const value: unknown = JSON.parse('{"__proto__":{"__proto__":1}}');
  assert.is(JSON.stringify(schema.decode(schema.encode(value))), JSON.stringify(value));
  for (const wrong of [record({ 'a;throw 1': 'int' }), record({}, 'R(){}')])
    assert.match(
      validationErrorOf(() => parse(wrong)),
      /^always: the name/,
    );
  for (const wrong of ['"constructor"', { type: 'toString' }, '1'])
    assert.match(
      validationErrorOf(() => parse(wrong)),
      /^unreadable/,
    );
});

test.run();
