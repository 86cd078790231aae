/** Protobuf schemas as text and as descriptors: their forms, their imports, and what is refused. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { InvalidSchema, type ParsedSchema } from '../../../src/kafka/registry/formats/format.ts';
import { decodeDescriptor, encodeDescriptor } from '../../../src/kafka/registry/formats/protobuf/descriptor.ts';
import { parseProtobuf } from '../../../src/kafka/registry/formats/protobuf/parse.ts';
import { assertRefused, repeat, sourceOf } from './format-checks.ts';
import { EDITION, OLD, SHOP } from './protobuf-samples.ts';

const test = suite('Protobuf schemas');
const PROTO3 = 'syntax = "proto3";';
const parse = (text: string, files?: Record<string, string>): ParsedSchema => parseProtobuf(sourceOf(text, files));

test('the canonical text has the layout of Confluent, without comments', () => {
  const expected = `syntax = "proto3";
package shop;

import "confluent/meta.proto";
import "google/protobuf/timestamp.proto";

option java_package = "cafu00e9.shop";

message Order {
  reserved 20 to 29, 15;

  uint64 id = 1 [json_name = "ID"];
  map<string, Line> lines = 2;
  optional string note = 3 [
    (confluent.field_meta).tags = "PII",
    (confluent.field_meta).tags = "free"
  ];
  repeated int32 sizes = 4;
  State state = 5;
  google.protobuf.Timestamp placed_at = 6;

  oneof payment {
    string card = 7;
    bytes token = 8;
  }

  message Line {
    sint32 count = 1;
    float price = 2;
  }
}
message Receipt {}
enum State {
  reserved 5 to max;
  reserved "LOST";
  NEW = 0;
  PAID = 2 [deprecated = true];
  OPEN = 1;
}

service Shop {
  rpc Place (stream Order) returns (Receipt);
}
`;
  assert.fixture(parse(SHOP.text).canonical, expected);
  assert.is(parse(SHOP.text).formatted('other'), expected);
});

test('every form that the registry serves is read as the same schema', () => {
  for (const { text, descriptor } of [SHOP, OLD, EDITION]) {
    for (const schema of [parse(text), parse(descriptor)]) {
      assert.fixture(parse(schema.canonical).canonical, schema.canonical);
      assert.is(parse(schema.canonical).formatted('serialized'), schema.formatted('serialized'));
      for (const form of [schema.canonical, schema.normalized()]) {
        assert.fixture(parse(form).normalized(), schema.normalized());
      }
      const served = parse(schema.formatted('serialized')).normalized();
      // Confluent does not know the escape of the text.
      assert.is(parse(served.replace('cafu00e9', 'café')).likeness(), parse(parse(descriptor).normalized()).likeness());
    }
  }
});

test('a default of bytes that are UTF-8 has one spelling', () => {
  const schema = parse(String.raw`message A { optional bytes b = 1 [default = "\303\251"]; }`);
  assert.is(parse(schema.formatted('serialized')).canonical, `syntax = "proto2";\n${schema.canonical}`);
});

test('a descriptor is served with the messages that protoc described', () => {
  const messagesOf = (base64: string): unknown =>
    decodeDescriptor(base64).messageType.map((message) => ({
      ...message,
      field: message.field.toSorted((a, b) => Number(a.number) - Number(b.number)),
    }));
  for (const { descriptor } of [SHOP, EDITION]) {
    assert.equal(messagesOf(parse(descriptor).formatted('serialized')), messagesOf(descriptor));
  }
  assert.match(parse(OLD.descriptor).canonical, /required int64 id = 1 \[\s+default = -9223372036854775808,/);
  assert.match(parse(OLD.descriptor).canonical, String.raw`default = "\000\377",`);
});

test('optional fields of one name get oneofs with short names of their own', () => {
  const schema = parse(`${PROTO3} message A { ${repeat(4, (index) => `optional bool f = ${index + 1};`)} }`);
  const names = decodeDescriptor(schema.formatted('serialized')).messageType[0]?.oneofDecl.map(({ name }) => name);
  assert.equal(names, ['_f', 'X_f', 'X_f_2', 'X_f_3']);
});

test('normalizing ignores the order of fields, options and values, but not that of messages', () => {
  const normalized = (text: string): string => parse(`${PROTO3} package p; ${text}`).normalized();
  assert.is(
    normalized('option a = 1; option b = 2; message A { A y = 2; bool x = 1; } enum E { Z = 0; Y = 2; X = -1; }'),
    normalized('option b = 2; option a = 1; enum E { Z = 0; X = -1; Y = 2; } message A { bool x = 1; p.A y = 2; }'),
  );
  assert.match(normalized('enum E { Z = 0; X = -1; }'), /X = -1;\s+Z = 0/);
  assert.is.not(normalized('option (undeclared) = 1;'), normalized('option (undeclared) = 2;'));
  assert.is.not(normalized('message A {} message B {}'), normalized('message B {} message A {}'));
});

test('imports come from references, as text or descriptor, and from the built-in files', () => {
  const text = `${PROTO3} import "all.proto"; message Day { shop.Order.Line best = 1; }`;
  for (const shop of [SHOP.text, SHOP.descriptor]) {
    const schema = parse(text, { 'shop.proto': shop, 'all.proto': 'import public "shop.proto";' });
    assert.equal(schema.decode(schema.encode({ best: { count: 1 } })), { best: { count: 1, price: 0 } });
  }
  const paths = ['google/protobuf/api', 'google/protobuf/struct', 'google/type/money', 'confluent/types/decimal'];
  const fields = 'google.protobuf.Value a = 1; google.type.Money b = 2; confluent.type.Decimal c = 3;';
  const schema = parse(`${PROTO3} ${paths.map((path) => `import "${path}.proto";`).join('')} message A { ${fields} }`);
  const bytes = schema.encode({ a: { bool_value: true }, b: { units: 2 }, c: { scale: 3 } });
  assert.is(Buffer.from(bytes).toString('hex'), '000a022001120210021a021803');
});

test('what cannot be read is refused with the reason', () => {
  const cases: [string, RegExp][] = [
    ['{"type": "string"}', /"{" is unexpected/],
    ['nonsense', /neither .proto text nor a FileDescriptorProto/],
    ['syntax = "proto4";', /syntax must be/],
    [`${PROTO3}\noption a = {\n b: 1 };\nmessage A { int32 = 1; }`, /line 4/],
    [`${PROTO3} message A { bool b = 4294967296; }`, /a 32-bit integer is expected/],
    [`${PROTO3} message A { bool b = 1;`, /a name is expected/],
  ];
  for (const [text, message] of cases) assertRefused(() => parse(text), InvalidSchema, message);
});

test('hostile files are refused', () => {
  const cases: [string, RegExp][] = [
    ['message A {'.repeat(10_000), /deeper than 100/],
    [`option a = ${'{ a '.repeat(10_000)}`, /deeper than 100/],
    [`option a = ${'['.repeat(10_000)}`, /deeper than 100/],
    [`message A { ${'map<bool, '.repeat(10_000)}`, /deeper than 100/],
    [
      `option a = ${'{ a '.repeat(99)}[${'1,'.repeat(20_000)}1]${'}'.repeat(99)};`,
      /the formatted schema has more than/,
    ],
    [`package ${'p'.repeat(300)}; message ${'A'.repeat(300)} {}`, /more than 500 characters/],
    [`package p${' .p'.repeat(100_000)};`, /longer than 500 characters/],
    ['/* '.repeat(100_000), /unexpected/],
    ['Cwsb'.repeat(10_000), /depth/],
  ];
  for (const [text, message] of cases) assertRefused(() => parse(text), InvalidSchema, message);
  const injected = encodeDescriptor({ ...decodeDescriptor(EDITION.descriptor), package: 'p; message Extra {}' });
  assertRefused(() => parse(injected), InvalidSchema, /not a valid name/);
});

test.run();
