/** Which Avro texts are read, how they are stored, and which count as the same. The expected texts are Confluent's. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseAvro } from '../../../src/kafka/registry/formats/avro/parse.ts';
import type { ParsedSchema } from '../../../src/kafka/registry/formats/format.ts';
import { validationErrorOf, sourceOf } from './format-checks.ts';
import { Api } from './pure-api.ts';

const test = suite('Avro texts');
const textOf = (schema: unknown): string => (typeof schema === 'string' ? schema : JSON.stringify(schema));
const parse = (schema: unknown, ...references: object[]): ParsedSchema =>
  parseAvro(sourceOf(textOf(schema), Object.fromEntries(references.map(textOf).entries())));
const record = (name: string, types: unknown[], more = {}): object => {
  return { type: 'record', name, ...more, fields: types.map((type, index) => ({ name: `f${index}`, type })) };
};
const withDefault = (type: unknown, text: string): string =>
  `{"type":"record","name":"R","fields":[{"name":"a","type":${JSON.stringify(type)},"default":${text}}]}`;

test('comments, later definitions and empty lists are read', () => {
  assert.is(
    parse('/* a "b */ { // c\n "type": "int", "d": "/* e */ // f" }').canonical,
    '{"type":"int","d":"/* e */ // f"}',
  );
  const later = parse(record('R', ['S', record('S', ['int'])]));
  assert.is(later.canonical, textOf(record('R', [record('S', ['int']), 'S'])));
  assert.equal(later.decode(Uint8Array.of(2, 4)), { f0: { f0: 1 }, f1: { f0: 2 } });
  for (const schema of [
    [],
    { type: 'enum', name: 'E', symbols: [] },
    { type: 'enum', name: 'E', symbols: ['constructor'] },
  ])
    assert.is(
      validationErrorOf(() => parse(schema)),
      '',
    );
});

test('a type may be defined again with the same content', () => {
  const trace = (type: string, more = {}): object => record('Trace', [type, ['null', 'Trace']], more);
  const union = (second: object) => () => parse(['A', 'B'], record('A', [trace('int')]), record('B', [second]));
  assert.is(validationErrorOf(union(trace('int', { doc: 'Other', aliases: ['Span'] }))), '');
  assert.is(validationErrorOf(union(trace('long'))), 'always: the type Trace has two different definitions');
  assert.is(
    validationErrorOf(union(trace('int', { owner: 'me' }))),
    'always: the type Trace has two different definitions',
  );
});

test('the stored text names the outermost type of a reference, and repeats an inner one', () => {
  const inner = record('Inner', []);
  const schema = parse(record('R', ['Inner', 'Outer']), record('Outer', [inner]));
  assert.is(schema.canonical, textOf(record('R', [inner, 'Outer'])));
  assert.is(
    validationErrorOf(() => parse(schema.canonical, record('Outer', [inner]))),
    '',
  );
});

test('the stored text spells numbers and escapes as Java does, and keeps the order of keys', () => {
  assert.is(
    parse('{"type":"int","b":[1.50,1e2,1e7,0.0001,-0,-0.0,1e999,12345678901234567890],"1":"\\u001f\\\\u001f"}')
      .canonical,
    '{"type":"int","b":[1.5,100.0,1.0E7,1.0E-4,0,-0.0,"Infinity",12345678901234567890],"1":"\\u001F\\\\u001f"}',
  );
  assert.is(parse(withDefault('double', '"2"')).canonical, withDefault('double', '2.0'));
});

test('normalizing keeps the layout, sorts properties after a logical type, and gives a default the form of its type', () => {
  const named = { name: 'n.F', type: 'fixed', size: 8, doc: '', z: { b: 1, a: 2 }, a: 1, aliases: ['Y', 'm.X'] };
  assert.is(
    parse({ ...named, scale: 2, precision: 4, logicalType: 'decimal' }).normalized(),
    '{"type":"fixed","name":"F","namespace":"n","size":8,"logicalType":"decimal","precision":4,"scale":2,"a":1,"z":{"a":2,"b":1},"aliases":["m.X","Y"]}',
  );
  assert.is(
    parse({ logicalType: 'date', type: 'long', a: 1 }).normalized(),
    '{"type":"long","a":1,"logicalType":"date"}',
  );
  assert.is(parse(withDefault('float', '16777217')).normalized(), withDefault('float', '1.6777216E7'));
  assert.is(parse(withDefault(['double', 'null'], '1')).normalized(), withDefault(['double', 'null'], '1.0'));
  assert.is(parse(withDefault(['null', 'int'], '1')).normalized(), withDefault(['null', 'int'], '1'));
  assert.not.match(parse(withDefault('int', '"a"')).normalized(), 'default');
});

test('two texts are the same, only alike, or different', () => {
  const relate = (one: ParsedSchema, other: ParsedSchema): boolean[] => [
    one.sameness() === other.sameness(),
    one.likeness() === other.likeness(),
  ];
  const first = { p: { a: 1, b: 2 }, aliases: ['X', 'Y'] };
  const second = { aliases: ['Y', 'X'], p: { b: 2, a: 1 } };
  assert.equal(relate(parse(record('R', [], first)), parse(record('R', [], second))), [true, true]);
  assert.equal(relate(parse(record('n.R', [])), parse(record('R', [], { namespace: 'n' }))), [true, true]);
  assert.equal(relate(parse(['A'], record('A', [])), parse([record('A', [])])), [true, true]);
  assert.equal(relate(parse(withDefault('double', '1.0')), parse(withDefault('double', '1'))), [false, true]);
  assert.equal(relate(parse(['A'], record('A', [])), parse(['A'], record('A', ['int']))), [false, false]);
  assert.equal(relate(parse([record('A', [])]), parse([record('A', [], { doc: 'New' })])), [false, false]);
});

test('a version in the layout of an earlier release is found, with and without normalize', () => {
  const field = '{"name":"a","type":"float","default":3.14159265358979}';
  const posted = `{"type":"record","name":"R","namespace":"n","doc":"","fields":[${field}],"aliases":[".Old"]}`;
  const stored = parse(`{"name":"n.R","type":"record","doc":"","fields":[${field}],"aliases":[".Old"]}`);
  for (const text of [posted, parse(posted).canonical, parse(posted).normalized()])
    assert.is(parse(text).likeness(), stored.likeness());
});

test('normalizing hides no flaw from the registry', () => {
  const schema = withDefault('int', '"a"');
  assert.is(new Api().ask('POST /subjects/a/versions?normalize=true', { schema }), 42201);
});

test('a flaw says when it is refused, and does not prevent decoding', () => {
  const cases: [unknown, RegExp][] = [
    [withDefault('int', 'null'), /^validation: the default of the field a/],
    [withDefault('int', '2147483648'), /^validation: the default/],
    [record('Größe', ['int']), /^validation: the name "Größe"/],
    [record('my-shop.R', ['int']), /^validation: the name "my-shop"/],
    [withDefault('int', '0.0'), /^strict: the default/],
    [withDefault(['double', 'null'], '"NaN"'), /^strict: the default/],
    [record('my-order', ['int']), /^always: the name "my-order"/],
    [['null', 'null'], /^always: a union has a duplicate/],
    [{ type: 'enum', name: 'E', symbols: ['A', 'B'], default: 'C' }, /^always: the default of the enum/],
    ['"int" // the end', /^always: nothing may follow/],
  ];
  for (const [schema, expected] of cases) {
    assert.match(
      validationErrorOf(() => parse(schema)),
      expected,
    );
    assert.not.throws(() => parse(schema).decode(Uint8Array.of(2)));
  }
});

test('what cannot be read is refused at once', () => {
  const chain = Array.from({ length: 5_000 }, (_, index) => record(`R${index}`, [`R${(index + 1) % 5_000}`]));
  const cases: [unknown, RegExp][] = [
    ['{\n"type":"int",}', /not JSON: unexpected "}" in line 2/],
    ['/* open', /not JSON/],
    [record('R', ['S']), /the type S is not defined/],
    [{ type: 'fixed', name: 'F', size: -1 }, /must have a size/],
    [chain, /deeper than 100/],
    ['['.repeat(10_000), /deeper than 100/],
  ];
  for (const [schema, expected] of cases)
    assert.match(
      validationErrorOf(() => parse(schema)),
      new RegExp(`^unreadable: .*${expected.source}`),
    );
});

test.run();
