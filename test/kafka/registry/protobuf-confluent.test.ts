/** Which Protobuf files Confluent's registry takes, and how it stores them. The expectations are its responses. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ValidationError, ParsedSchema } from '../../../src/kafka/registry/formats/format.ts';
import { parseProtobuf } from '../../../src/kafka/registry/formats/protobuf/parse.ts';
import { repeat, sourceOf } from './format-checks.ts';
import { EDITION, SHOP } from './protobuf-samples.ts';

const test = suite('Protobuf as in Confluent');
const parse = (text: string, files?: Record<string, string>): ParsedSchema => parseProtobuf(sourceOf(text, files));
const file = (text: string): string => `syntax = "proto3"; ${text}`;
const message = (members: string): string => file(`message A { ${members} }`);
const inOneLine = (text: string): string => text.replace(/\s+/g, ' ').trim();
const validationErrorsOf = (schema: ParsedSchema): string =>
  schema
    .findValidationErrors()
    .map(({ refused }) => refused)
    .join();

const FLAWED: Record<Exclude<ValidationError['refused'], 'validation'>, [string, RegExp][]> = {
  always: [
    [' ', /empty/],
    [message('B b = 1;'), /type "B" of A.b is not declared/],
    [file('service S { rpc Get (B) returns (B); }'), /type "B" of Get/],
    [file('import "b"; message A { B b = 1; }'), /add a reference with the name "b"/],
    [file('extend B { bool b = 1; }'), /type "B" of b/],
    [file('message A {} enum A { X = 0; }'), /A is declared twice/],
    [message('oneof o { bool a = 1;; }'), /extra ;/],
    [message('required bool b = 1;'), /cannot be required/],
    [message('map<bytes, A> m = 1;'), /map A.m needs/],
    [message('repeated map<bool, A> m = 1;'), /cannot have a label/],
    ['message A {\n bool b = 1; }', /needs a label \(line 2\)/],
  ],
  strict: [
    [EDITION.text, /editions/],
    [`\ufeff${message('')}`, /byte order mark/],
    [message('bool a = 1; /* on */ bool b = 2;'), /trailing/],
    [message('map<bool, A> m = 1; MEntry first = 2;'), /entry of a map/],
    ['option a = 1e+3;', /\+ in a number/],
    ['option a = < b: 1 >;', /between < and >/],
    ['option a = { b [1] };', /without a colon/],
    ['option (a).b.(c) = 1;', /extension after a plain name/],
    ['message A { optional bytes b = 1 [default = "a b"]; }', /default of A.b/],
    ['message A { optional group G = 1 { enum E { X = 0; } } }', /group with more/],
  ],
  fields: [
    [message('bool a = 1; bool b = 1;'), /two fields with the number 1/],
    [message('bool b = 0;'), /must be from 1 to/],
    [message('bool a-b = 1;'), /a-b is invalid/],
    [message('map<string, B> m = 1;'), /type "B"/],
    [message('map<string, map<bool, A>> m = 1;'), /type "map<bool, A>"/],
    [message('google.protobuf.Timestamp at = 1; google.type.Date day = 2;'), /Timestamp/],
    [message('bool a = 1; bool a = 2;'), /a is invalid or is declared twice/],
    [file('enum A {}'), /has no value/],
  ],
};

test('a flawed file is read, and says when it is refused', () => {
  for (const [refused, cases] of Object.entries(FLAWED)) {
    for (const [text, reason] of cases) {
      const [first] = parse(text).findValidationErrors();
      assert.is(first?.refused, refused, text);
      assert.match(first?.reason ?? '', reason);
    }
  }
});

test('a file needs neither the imports that no field uses, nor the names that protoc demands', () => {
  const texts = [
    SHOP.text,
    SHOP.descriptor,
    file('import "rules.proto"; import "constructor"; message A { string s = 1 [(rules.field).mail = true]; }'),
    file('package stock-db.2024; message A { bool __proto__ = 1; /* last */\n }'),
    message('oneof o {} enum E { X = 0; } enum F { X = 0; }'),
    message(repeat(5_000, (index) => `bool f${index} = ${index + 1};`)),
  ];
  for (const text of texts) assert.is(validationErrorsOf(parse(text)), '', text.slice(0, 200));
});

test('a file sees the types of all references, also in circles and where two declare the same', () => {
  const files = {
    a: file('import "b"; message One { Two two = 1; } message Both {}'),
    b: file('import "a"; message Two { One one = 1; } message Both {}'),
  };
  const user = (imports: string): ParsedSchema => parse(file(`${imports} message A { One x = 1; Both y = 2; }`), files);
  assert.is(validationErrorsOf(user('import "a"; import "b";')), '');
  assert.is(validationErrorsOf(user('import "b";')), 'fields');
  const value = { x: { two: { one: {} } }, y: {} };
  assert.equal(user('').decode(user('').encode(value)), value);
});

/** A file, its stored text, and its normalized text. */
const TEXTS: [string, string, string][] = [
  [
    'syntax = "proto2"; import public "p"; import weak "w"; import "./z"; import "a"; import "a";',
    'syntax = "proto2"; import "z"; import "a"; import "a"; import public "p";',
    'import "a"; import "z"; import public "p";',
  ],
  [
    'message A { reserved 9, "b"; reserved 5 to 5, "a"; extensions 30 to max, 20 [z = 1]; }',
    'message A { reserved 9, "b"; reserved 5 to 5, "a"; extensions 30 to max, 20 [z = 1]; }',
    'message A { reserved 5; reserved 9; reserved "a"; reserved "b"; extensions 20 [z = 1]; extensions 30 to max [z = 1]; }',
  ],
  [
    'message A { optional group G = 1 { optional A a = 1; } optional bytes b = 2 [json_name = c, default = "d", z = 1]; }',
    'message A { optional bytes b = 2 [ z = 1, default = d, json_name = "c" ]; optional group G = 1 { optional A a = 1; } }',
    'message A { optional bytes b = 2 [ default = d, json_name = "c", z = 1 ]; optional group G = 1 { optional .A a = 1; } }',
  ],
  [
    String.raw`option b = { z: [0x10] y: [] x: 1.23456 x: 1e3 w {} }; option a = 'it\'s' "\303\251";`,
    String.raw`option b = { z: [ 0x10 ], y: [ ], x: [ 1.23456, 1e3 ], w: { } }; option a = "it\'sÃ©";`,
    String.raw`option a = "it\'sÃ©"; option b = { w: { }, x: [ 1.235, 1000 ], z: 16 };`,
  ],
  [
    'package confluent; option (file_meta).tags = "b"; option (file_meta).doc = "d"; option (file_meta).tags = "a";',
    'package confluent; option (file_meta).tags = "b"; option (file_meta).doc = "d"; option (file_meta).tags = "a";',
    'package confluent; option (confluent.file_meta) = { doc: "d", tags: [ "b", "a" ] };',
  ],
  [
    'message A { extensions 1 to 9; } extend A { optional A b = 2; } extend .A { optional A a = 1; }',
    'message A { extensions 1 to 9; } extend A { optional A b = 2; } extend .A { optional A a = 1; }',
    'message A { extensions 1 to 9; } extend .A { optional .A a = 1; optional .A b = 2; }',
  ],
];

test('the stored text keeps what Confluent keeps, and the normalized text sorts and merges as it does', () => {
  for (const [text, stored, normalized] of TEXTS) {
    assert.is(inOneLine(parse(text).canonical), stored);
    assert.is(inOneLine(parse(text).normalized()), normalized);
  }
  const nested = parse('message A { message B { reserved 1; optional A a = 2; } }').canonical;
  assert.is(nested, '\nmessage A {\n  message B {\n    reserved 1;\n  \n    optional A a = 2;\n  }\n}\n');
});

test('a descriptor is stored with its JSON names and entries, and normalizing folds its maps', () => {
  const schema = parse(SHOP.descriptor);
  assert.match(schema.canonical, 'repeated .shop.Order.LinesEntry lines = 2 [json_name = "lines"];');
  assert.match(inOneLine(schema.canonical), '(confluent.field_meta) = { tags: [ "PII", "free" ] }, json_name = "note"');
  assert.match(schema.normalized(), 'map<string, .shop.Order.Line> lines = 2 [json_name = "lines"];');
  assert.not.match(schema.normalized(), 'LinesEntry');
});

test('the fields that a subject can reserve are those outside a oneof', () => {
  assert.equal(parse(message('bool a = 1; oneof o { bool b = 2; } message B { bool c = 1; }')).fieldNames(), ['a']);
});

test('a served descriptor has only the JSON names that the text has', () => {
  const schema = parse(message('bool is_on = 1; bool b = 2 [json_name = "b"];'));
  assert.is(parse(schema.formatted('serialized')).canonical, schema.canonical);
});

test('the format ignore_extensions leaves out extensions and custom options', () => {
  const schema = parse(`option (a) = 1; option (confluent.file_meta).doc = "d"; option b = 2;
    message A { extensions 5; map<bool, A> m = 1 [(c) = 3]; } extend A { optional bool e = 5; }`);
  assert.is(
    inOneLine(schema.formatted('ignore_extensions')),
    'option (confluent.file_meta).doc = "d"; option b = 2; message A { map<bool, A> m = 1; }',
  );
});

test('a text that an earlier release stored is like the file that it came from, but is not the same', () => {
  const rule =
    'import "google/protobuf/descriptor.proto"; extend google.protobuf.FileOptions { optional bool on = 900; }';
  const custom = parse(`${rule} option (on) = true; message A { map<bool, A> m = 1; }`).formatted('serialized');
  const pairs = [
    ['option a = { b: [] };', 'syntax = "proto2"; option a = {};'],
    ['message A { reserved 1; reserved 2 to 2; }', 'syntax = "proto2"; message A { reserved 1, 2; }'],
    [String.raw`option a = { b: ["\303\251"] };`, 'syntax = "proto2"; option a = { b: "é" };'],
    [
      custom,
      `syntax = "proto2"; ${rule.replace('extend ', 'extend .')} option (on) = true; message A { map<bool, .A> m = 1; }`,
    ],
  ];
  for (const [posted = '', stored = ''] of pairs) {
    assert.is(parse(posted).likeness(), parse(stored).likeness(), stored);
    assert.is.not(parse(posted).sameness(), parse(stored).sameness());
  }
  const others = [
    'A a = 1; bool b = 2;',
    'bool b = 2; A a = 1;',
    '.A a = 1; bool b = 2;',
    'A a = 1; bool b = 2 [c = 1];',
  ];
  assert.is(new Set(others.map((members) => parse(message(members)).likeness())).size, others.length);
});

test.run();
