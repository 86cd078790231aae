/** Which changes of a Protobuf file are compatible. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseProtobuf } from '../../../src/kafka/registry/formats/protobuf/parse.ts';
import { repeat, sourceOf } from './format-checks.ts';
import { SHOP } from './protobuf-samples.ts';

const test = suite('Protobuf compatibility');
const file = (text: string): string => `syntax = "proto3"; ${text}`;
const proto3 = (fields: string): string => file(`message A { ${fields} } message B {} message C {} enum E { X = 0; }`);
const proto2 = (fields: string): string => `message A { ${fields} }`;

function errorTypes(writer: string, reader: string, imported = ['', '']): string {
  const parse = (text: string, side: number) => parseProtobuf(sourceOf(text, { other: imported[side] ?? '' }));
  const found = parse(reader, 1).findIncompatibilities(parse(writer, 0));
  return found.map(({ errorType }) => errorType).join(' ');
}

const ONE_OF_TWO = 'oneof o { bool a = 1; bool b = 2; }';
/** The writer, the reader, and what is reported. */
const CASES: [string, string, string][] = [
  [SHOP.text, SHOP.descriptor, ''],
  [file('package a;'), file('package b;'), 'PACKAGE_CHANGED'],
  [file('message A {} enum E { X = 0; }'), file('message B {} message A {}'), ''],
  [file('message A {} message B {}'), file('message A {}'), 'MESSAGE_REMOVED'],
  [proto3('message Inner {}'), proto3(''), 'MESSAGE_REMOVED'],
  [proto3('bool a = 1; map<bool, B> b = 2;'), proto3('bool renamed = 1; string c = 3;'), ''],
  [proto3('int32 a = 1; string b = 2; E c = 3;'), proto3('uint64 a = 1; bytes b = 2; int32 c = 3;'), ''],
  [proto3('int32 a = 1;'), proto3('sint32 a = 1;'), 'FIELD_SCALAR_KIND_CHANGED'],
  [proto3('float a = 1;'), proto3('double a = 1;'), 'FIELD_SCALAR_KIND_CHANGED'],
  [proto3('bytes a = 1;'), proto3('B a = 1;'), 'FIELD_KIND_CHANGED'],
  [proto3('repeated B a = 1;'), proto3('map<bool, B> a = 1;'), 'FIELD_KIND_CHANGED'],
  [proto3('B a = 1;'), proto3('C a = 1;'), 'FIELD_NAMED_TYPE_CHANGED'],
  [proto3('map<int32, B> a = 1;'), proto3('map<int64, B> renamed = 1;'), ''],
  [
    proto3('map<bool, B> a = 1;'),
    proto3('map<string, C> a = 1;'),
    'FIELD_SCALAR_KIND_CHANGED FIELD_NAMED_TYPE_CHANGED',
  ],
  [proto2('optional int32 a = 1;'), proto2('repeated int32 a = 1;'), 'FIELD_NUMERIC_LABEL_CHANGED'],
  [proto2('optional string a = 1;'), proto2('repeated string a = 1;'), ''],
  [proto3('int32 a = 1;'), proto3('optional int32 a = 1;'), ''],
  [proto2(''), proto2('required bool a = 1;'), 'REQUIRED_FIELD_ADDED'],
  [proto2('required bool a = 1;'), proto2(''), 'REQUIRED_FIELD_REMOVED'],
  [proto2('required group G = 1 { optional bool a = 1; }'), proto2('optional string g = 1;'), ''],
  [proto2('optional group G = 1 { optional bool a = 1; }'), proto2('optional group G = 1 { optional A a = 1; }'), ''],
  [proto2('extensions 1; extend A { optional bool a = 1; }'), proto2('optional string a = 1;'), ''],
  [proto3('map<bool, Lost> a = 1;'), proto3('map<bool, Lost> a = 1; message Lost {}'), ''],
  [proto3('map<bool, Lost> a = 1;'), proto3('map<bool, Gone> a = 1;'), 'FIELD_NAMED_TYPE_CHANGED'],
  [proto3('map<bool, Lost> a = 1;'), proto3('map<bool, bytes> a = 1;'), 'FIELD_KIND_CHANGED'],
  [proto3(ONE_OF_TWO), proto3('oneof o {}'), 'ONEOF_FIELD_REMOVED ONEOF_FIELD_REMOVED'],
  [proto3('bool a = 1;'), proto3(ONE_OF_TWO), ''],
  [proto3(ONE_OF_TWO), proto3('bool a = 1; bool b = 2;'), ''],
  [proto3(ONE_OF_TWO), proto3(''), ''],
  [proto3(ONE_OF_TWO), proto3('oneof renamed { bool a = 1; }'), 'ONEOF_FIELD_REMOVED'],
  [proto3('bool a = 1; optional bool b = 2;'), proto3(ONE_OF_TWO), 'MULTIPLE_FIELDS_MOVED_TO_ONEOF'],
  [proto3('oneof o { bool a = 1; } bool b = 2;'), proto3(ONE_OF_TWO), 'FIELD_MOVED_TO_EXISTING_ONEOF'],
];

test('each change has the verdict and the error type of Confluent', () => {
  for (const [writer, reader, expected] of CASES)
    assert.is(errorTypes(writer, reader), expected, `${writer}\n${reader}`);
});

test('a description names the field and both sides', () => {
  const parse = (fields: string) => parseProtobuf(sourceOf(proto3(fields)));
  const [found] = parse('string a = 1;').findIncompatibilities(parse('int32 a = 1;'));
  assert.is(
    found?.description,
    'The type of the field A.a (number 1) is string in the reader, but int32 in the writer.',
  );
});

test('imported types are compared, through circles and long chains', () => {
  const user = file('import "other"; message A { M0 first = 1; }');
  const chain = (last: string): string =>
    file(`${repeat(3_000, (n) => `message M${n} { M${n + 1} next = 1; M0 first = 2; }`)} message M3000 { ${last} }`);
  assert.is(errorTypes(user, user, [chain('int32 a = 1;'), chain('int64 a = 1;')]), '');
  const found = errorTypes(user, user, [chain('int32 a = 1;'), chain('string a = 1;')]);
  assert.is(found, 'FIELD_SCALAR_KIND_CHANGED FIELD_NAMED_TYPE_CHANGED');
});

test.run();
