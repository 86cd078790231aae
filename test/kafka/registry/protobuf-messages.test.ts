/** The bytes of Protobuf messages, with their message indexes. */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { InvalidData, type ParsedSchema } from '../../../src/kafka/registry/formats/format.ts';
import { parseProtobuf } from '../../../src/kafka/registry/formats/protobuf/parse.ts';
import { assertRefused, repeat, sourceOf } from './format-checks.ts';
import { EDITION, OLD, SHOP } from './protobuf-samples.ts';

const test = suite('Protobuf messages');
const parse = (text: string): ParsedSchema => parseProtobuf(sourceOf(text));
const proto3 = (text: string): ParsedSchema => parse(`syntax = "proto3"; ${text}`);
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const bytesOf = (text: string): Uint8Array => Buffer.from(text.replaceAll(' ', ''), 'hex');
const shop = parse(SHOP.text);

test('messages have the bytes that Python writes, also after a trip through JSON', () => {
  const asText = (_: string, value: unknown): unknown => {
    if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
    return typeof value === 'bigint' ? String(value) : value;
  };
  for (const { text, descriptor, message, value } of [SHOP, OLD, EDITION]) {
    for (const schema of [parse(text), parse(descriptor)]) {
      assert.equal(schema.decode(bytesOf(`00${message}`)), value);
      assert.is(hex(schema.encode(value)), `00${message}`);
      assert.is(hex(schema.encode(JSON.parse(JSON.stringify(value, asText)))), `00${message}`);
    }
  }
});

test('every whole number of each type comes back', async () => {
  for (const type of ['int', 'uint', 'sint', 'fixed', 'sfixed'].flatMap((kind) => [`${kind}32`, `${kind}64`])) {
    const schema = proto3(`message A { repeated ${type} all = 1; }`);
    const size = 2n ** BigInt(type.slice(-2));
    const min = /^[uf]/.test(type) ? 0n : -size / 2n;
    const all = [min, min + size - 1n, ...(await fc.sample(fc.bigInt(min, min + size - 1n), { seed: 1, numRuns: 50 }))];
    const expected = all.map((long) => (Number.isSafeInteger(Number(long)) ? Number(long) : long));
    assert.equal(schema.decode(schema.encode({ all })), { all: expected });
    for (const outside of [min - 1n, min + size]) {
      assertRefused(() => schema.encode({ all: [outside] }), InvalidData, /value.all\[0] must be an integer/);
    }
  }
});

test('defaults are filled in, unknown fields are skipped, and later parts merge into earlier ones', () => {
  const empty = { id: 0, lines: {}, sizes: [], state: 'NEW' };
  assert.equal(shop.decode(bytesOf('00')), empty);
  assert.is(hex(shop.encode({ ...empty, note: null })), '00');
  assert.equal(shop.decode(bytesOf('00 f80701 2809')), { ...empty, state: 9 });
  assert.equal(shop.decode(bytesOf('00 32020801 32021002 2001 220102 420100 3a0178')), {
    ...empty,
    sizes: [1, 2],
    placed_at: { seconds: 1, nanos: 2 },
    card: 'x',
  });
});

test('the indexes name the message', () => {
  assert.is(hex(shop.encode({}, 'shop.Receipt')), '0202');
  assert.is(hex(shop.encode({ count: 1 }, 'Order.Line')), '0400000802');
  assert.equal(shop.decode(bytesOf('0400000802')), { count: 1, price: 0 });
  assert.equal(shop.decode(bytesOf('0200')), shop.decode(bytesOf('00')));
  assertRefused(() => shop.encode({}, 'google.protobuf.Timestamp'), InvalidData, /use one such as shop.Order/);
  assertRefused(() => shop.decode(bytesOf('0204')), InvalidData, /match no message type/);
  assertRefused(() => proto3('enum E { A = 0; }').encode({}), InvalidData, /declares no message/);
});

test('indexes are understood with and without the entries of maps, and kafkajs may leave them out', () => {
  const described = parse(parse(SHOP.descriptor).canonical);
  assert.is(hex(described.encode({ count: 1 }, 'Order.Line')), '0400020802');
  for (const schema of [shop, described]) {
    for (const indexes of ['040000', '040002']) {
      assert.equal(schema.decode(bytesOf(`${indexes}0802`)), { count: 1, price: 0 });
    }
  }
  assert.equal(shop.decode(bytesOf(SHOP.message)), SHOP.value);
});

test('a value that does not fit is refused with its path', () => {
  const cases: [unknown, RegExp][] = [
    [[], /^value must be an object/],
    [{ placedAt: {} }, /"placedAt", which is not a field of shop.Order/],
    [{ lines: { tea: { count: 1.5 } } }, /^value.lines\["tea"].count must be an integer/],
    [{ lines: { tea: { price: 1e300 } } }, /price must be a number that fits into a float/],
    [{ lines: new Map() }, /lines must be an object/],
    [{ id: 2 ** 60 }, /pass a bigint/],
    [{ note: 1 }, /note must be a string/],
    [{ note: '\ud800' }, /note contains a lone surrogate/],
    [{ sizes: 1 }, /sizes must be an array/],
    [{ state: 'toString' }, /enum shop.State/],
    [{ token: 'not base64!' }, /base64/],
    [{ card: '', token: '' }, /both card and token/],
  ];
  for (const [value, message] of cases) assertRefused(() => shop.encode(value), InvalidData, message);
  assertRefused(() => parse(OLD.text).encode({}), InvalidData, /required field id/);
  assertRefused(() => parse(OLD.text).decode(bytesOf('00')), InvalidData, /required field Old.id/);
  assertRefused(() => shop.decode(bytesOf('00 1801')), InvalidData, /note was not written as string/);
  assertRefused(() => shop.decode(bytesOf('00 12ffffffff07')), InvalidData, /they are truncated/);
});

test('names of the prototype are ordinary names', () => {
  const schema = proto3('message constructor { map<string, constructor> toString = 1; int32 constructor = 2; }');
  const text = '{"toString":{"__proto__":{"toString":{},"constructor":1}},"constructor":0}';
  assert.is(JSON.stringify(schema.decode(schema.encode(JSON.parse(text)))), text);
});

test('messages are read although their schema has flaws, or only passes on another file', () => {
  const loose = proto3(
    'package a-b; message A { Lost first-one = 1; bool old = 2; int32 __proto__ = 2; bool no = 0; }',
  );
  assert.equal(Object.entries(loose.decode(bytesOf('00 0a0107 1005')) as object), [
    ['first-one', Uint8Array.of(7)],
    ['__proto__', 5],
    ['no', false],
  ]);
  assertRefused(() => loose.encode({ no: true }), InvalidData, /value.no has the number 0/);
  const ungrouped = parse('message A { optional G g = 1; message G { optional bool b = 1; } }');
  assert.equal(ungrouped.decode(bytesOf('00 0b 0801 0c')), { g: { b: true } });
  const passing = parseProtobuf(sourceOf('import public "shop.proto";', { 'shop.proto': SHOP.text }));
  assert.equal(passing.decode(bytesOf(`00${SHOP.message}`)), SHOP.value);
  assert.is(hex(passing.encode({}, 'shop.Receipt')), '0202');
});

test('depth and the number of values are limited', () => {
  const circle: Record<string, unknown> = {};
  circle['next'] = circle;
  assertRefused(() => parse(EDITION.text).encode(circle), InvalidData, /deeper than 100/);
  assertRefused(() => parse(EDITION.text).decode(bytesOf(`00${'1b'.repeat(50_000)}`)), InvalidData, /deeper than 100/);
  const wide = proto3(`message A { repeated A all = 1; ${repeat(500, (index) => `bool f${index} = ${index + 2};`)} }`);
  assertRefused(() => wide.decode(bytesOf(`00${'0a00'.repeat(2_100)}`)), InvalidData, /more than 1000000 values/);
});

test('changed bytes give a value that can be encoded, or UnfitData', async () => {
  const change = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 });
  for (const { text, message } of [SHOP, OLD, EDITION]) {
    const schema = parse(text);
    const property = fc.property(change, (changes) => {
      const bytes = bytesOf(message);
      for (const [place, byte] of changes) bytes[place % bytes.length] = byte;
      let value: unknown;
      try {
        value = schema.decode(Uint8Array.of(0, ...bytes));
      } catch (error) {
        assert.instance(error, InvalidData);
        return;
      }
      assert.equal(schema.decode(schema.encode(value)), value);
    });
    await fc.assert(property, { seed: 1, numRuns: 500 });
  }
});

test.run();
