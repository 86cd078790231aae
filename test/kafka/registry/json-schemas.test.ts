/** JSON Schemas: their texts, their references, and the messages that are written with them. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { InvalidData, type ParsedSchema } from '../../../src/kafka/registry/formats/format.ts';
import { parseJsonSchema } from '../../../src/kafka/registry/formats/json/parse.ts';
import { assertRefused, validationErrorOf, sourceOf } from './format-checks.ts';

const test = suite('JSON Schemas');
const DRAFT_4 = { $schema: 'http://json-schema.org/draft-04/schema#' };
const DRAFT_2019 = { $schema: 'https://json-schema.org/draft/2019-09/schema' };
const DRAFT_2020 = { $schema: 'https://json-schema.org/draft/2020-12/schema' };

function parse(schema: unknown, references: Record<string, unknown> = {}): ParsedSchema {
  const texts = Object.entries(references).map(([name, other]) => [name, JSON.stringify(other)] as const);
  return parseJsonSchema(
    sourceOf(typeof schema === 'string' ? schema : JSON.stringify(schema), Object.fromEntries(texts)),
  );
}

function assertDivides(schema: ParsedSchema, fitting: unknown, unfit: unknown): void {
  assert.equal(schema.decode(schema.encode(fitting)), fitting);
  assertRefused(() => schema.encode(unfit), InvalidData, /does not fit the schema/);
}

test('the canonical text keeps the order of keys and the digits of numbers, and the normalized one sorts', () => {
  const schema = parse(
    '{ "title": "\\u00e9 [", "maximum": 9223372036854775807,\n "default": {"b": 1.0, "1": [2, 1]} }',
  );
  assert.is(schema.canonical, '{"title":"é [","maximum":9223372036854775807,"default":{"b":1.0,"1":[2,1]}}');
  assert.is(schema.normalized(), '{"default":{"1":[2,1],"b":1.0},"maximum":9223372036854775807,"title":"é ["}');
});

test('each draft has its own keywords, and draft 7 is the default', () => {
  assertDivides(parse({ ...DRAFT_4, maximum: 3, exclusiveMaximum: true, const: 0 }), 2, 3);
  assertDivides(parse({ items: [{ type: 'string' }], additionalItems: false, prefixItems: [false] }), ['a'], ['a', 1]);
  assertDivides(parse({ ...DRAFT_2020, prefixItems: [{ type: 'string' }], items: false }), ['a'], ['a', 1]);
  assertDivides(parse({ dependencies: { a: ['b'], b: { required: ['c'] } } }), { a: 1, b: 1, c: 1 }, { a: 1, b: 1 });
  const beside = { $ref: '#/$defs/number', maximum: 1, $defs: { number: { type: 'number' } } };
  assertDivides(parse(beside), 2, 'a');
  assertDivides(parse({ ...DRAFT_2019, ...beside }), 1, 2);
  const closed = {
    ...DRAFT_2019,
    allOf: [{ properties: { a: true } }],
    properties: { b: true },
    unevaluatedProperties: false,
  };
  assertDivides(parse(closed), { a: 1, b: 1 }, { c: 1 });
});

test('a $ref finds pointers, anchors, ids and references', () => {
  const text = { type: 'string' };
  const cases: [object, Record<string, unknown>?][] = [
    [{ $ref: '#/components/a~1b%20c', components: { 'a/b c': text } }],
    [{ $ref: '#name', definitions: { a: { $id: '#name', ...text } } }],
    [{ ...DRAFT_2020, $ref: 'inner#name', $defs: { a: { $id: 'inner', $defs: { b: { $anchor: 'name', ...text } } } } }],
    [{ $ref: 'a.json#/definitions/b' }, { 'c.json': text, 'a.json': { definitions: { b: { $ref: 'c.json' } } } }],
    [{ $id: 'https://shop.example/order', allOf: [{ $ref: 'name' }] }, { 'https://shop.example/name': text }],
    [{ allOf: [{ $id: 'https://ignored.example/', $ref: '#/definitions/a' }], definitions: { a: text } }],
    [{ $id: 'urn:order', allOf: [{ $ref: 'name.json' }] }, { 'name.json': text }],
    [{ $ref: 'https://shop.example/name' }, { other: { $id: 'https://shop.example/name', ...text } }],
  ];
  for (const [schema, references] of cases) assertDivides(parse(schema, references), 'a', 1);
  const list = { ...DRAFT_2020, $dynamicAnchor: 'node', items: { $dynamicRef: '#node' } };
  assertDivides(parse({ ...DRAFT_2020, $dynamicAnchor: 'node', $ref: 'list', maxItems: 1 }, { list }), [[1]], [[1, 2]]);
});

test('a recursive schema checks a value of the greatest depth', () => {
  const nested = (leaf: unknown): unknown => Array.from({ length: 99 }).reduce((inner) => [inner], leaf);
  const schema = parse({ anyOf: [{ type: 'string' }, { type: 'array', items: { $ref: '#' } }] });
  assertDivides(schema, nested('a'), nested(1));
});

test('numbers are stored as Java writes decimals, and what follows the schema is dropped', () => {
  const schema = parse('{"a":[1e2,1.50,15e-1,0.0000001,-0.0,NaN],"b":"\\u001f"} and more');
  assert.is(schema.canonical, '{"a":[1E+2,1.50,1.5,1E-7,0.0,"NaN"],"b":"\\u001F"}');
  const one = parse({ a: 1, b: 2 });
  const other = parse({ b: 2, a: 1 });
  assert.equal([one.sameness() === other.sameness(), one.likeness() === other.likeness()], [false, true]);
});

test('what is not a valid schema is refused with its place', () => {
  const cases: [unknown, RegExp][] = [
    ['', /^unreadable: it is not JSON/],
    [[], /^always: # must be a schema/],
    [{ properties: { a: { type: 'int' } } }, /^always: #\/properties\/a\/type must be one or several of/],
    [{ properties: { a: 'string' } }, /^always: #\/properties\/a must be a schema/],
    [{ required: true }, /^always.*array of strings/],
    [{ minLength: 1.5 }, /^always.*an integer/],
    [{ exclusiveMinimum: true }, /^always.*must be a number/],
    [{ pattern: '(' }, /^always.*regular expression/],
    [{ pattern: '[z-a]' }, /^always.*regular expression/],
    [{ ...DRAFT_2020, items: [] }, /^always.*items must be a schema/],
    [{ $ref: '#/definitions/gone' }, /^always.*leads nowhere/],
    [{ $ref: '#/__proto__' }, /^always.*leads nowhere/],
    [{ $ref: 'https://shop.example/order.json' }, /^always.*URLs are not fetched/],
    [{ $id: 'a'.repeat(3_000) }, /^unreadable.*more than 2000 characters/],
    [`${'{"not":'.repeat(10_000)}{}${'}'.repeat(10_000)}`, /^unreadable.*deeper than 100/],
    ['{"minLength":1.0}', /^strict.*without a decimal point/],
    [{ pattern: '^{a}$' }, /^strict.*Java regular expression/],
    [{ ...DRAFT_2019, items: [true] }, /^strict.*items must be a schema/],
    [{ properties: { $$id: {} } }, /^fields: its property \$\$id/],
    [{ readOnly: 'yes' }, /^strict.*true or false/],
    [{ $ref: './a.json' }, /^strict.*leads nowhere/],
    [{ $ref: '#/definitions/a b', definitions: { 'a b': {} } }, /^strict.*leads nowhere/],
  ];
  for (const [schema, message] of cases)
    assert.match(
      validationErrorOf(() => parse(schema, { 'a.json': {} })),
      message,
    );
});

test('what Confluent takes in spite of its draft has no flaw', () => {
  const chain = Array.from({ length: 5_000 }, (_, index) => ({ $ref: `#/$defs/${index + 1}` }));
  const circle = { anyOf: [true, { not: { $ref: '#' } }] };
  const cases = [
    { minLength: -1 },
    { oneOf: [] },
    { definitions: { unused: { type: 'int', $ref: '#/gone' } } },
    { $ref: '#/definitions/a', type: 'int', definitions: { a: {} } },
    { $ref: 'http://json-schema.org/draft-04/schema#/definitions/positiveInteger' },
    { ...DRAFT_2020, items: { $ref: DRAFT_2020.$schema } },
    { $ref: '#/$defs/0', $defs: Object.fromEntries([...chain, true].entries()) },
    circle,
  ];
  for (const schema of cases)
    assert.is(
      validationErrorOf(() => parse(schema)),
      '',
    );
  assertRefused(() => parse(circle).encode(1), InvalidData, /cannot be checked/);
  const definitions = { a: { type: 'string' } };
  assertDivides(parse({ $ref: '#/$defs/a', definitions }), 'a', 1);
  assertDivides(
    parse({ items: { $id: 'https://shop.example/', items: { $ref: '#/definitions/a' } }, definitions }),
    [['a']],
    [[1]],
  );
});

test('values keep their digits, and one that does not fit is refused with its path', () => {
  const schema = parse({ properties: { ids: { items: { type: 'integer' } } }, additionalProperties: false });
  assert.is(
    Buffer.from(schema.encode({ ids: [2n ** 63n], gone: undefined })).toString(),
    '{"ids":[9223372036854775808]}',
  );
  assert.equal(schema.decode(schema.encode({ ids: [2n ** 63n] })), { ids: [2n ** 63n] });
  assertRefused(() => schema.encode({ ids: [1, 'a'] }), InvalidData, /^value.ids.1 does not fit.*"string"/);
  assertRefused(() => schema.encode({ other: 1 }), InvalidData, /^value.other does not fit.*No value is allowed/);
  assertRefused(() => parse({ items: { enum: ['a', 1] } }).encode(['b']), InvalidData, /^value.0 .* any of \["a",1\]/);
  assertRefused(() => schema.encode({ ids: [NaN] }), InvalidData, /NaN/);
  assertRefused(() => schema.decode(Buffer.from('{')), InvalidData, /not JSON/);
  assertRefused(() => schema.decode(Uint8Array.of(34, 255, 34)), InvalidData, /not UTF-8/);
});

test('names of the prototype are ordinary names', () => {
  const schema = parse(
    '{"properties":{"__proto__":{"type":"object"}},"required":["constructor"],"format":"__proto__"}',
  );
  const text = '{"__proto__":{"a":12345678901234567890},"constructor":1}';
  assert.is(Buffer.from(schema.encode(schema.decode(Buffer.from(text)))).toString(), text);
  assertRefused(() => schema.encode({}), InvalidData, /"constructor"/);
  assertRefused(() => schema.encode(JSON.parse('{"__proto__":1,"constructor":1}')), InvalidData, /^value.__proto__/);
});

test('patterns of other languages can be registered, and none can hang the caller', () => {
  assertDivides(parse({ pattern: '^[\\w-.]+\\@\\_$' }), 'a-.@_', 'a @_');
  assertRefused(() => parse({ pattern: '(?i)a++' }).encode('a'), InvalidData, /cannot be checked/);
  assertRefused(
    () => parse({ pattern: '^(a+)+$' }).encode(`${'a'.repeat(60)}b`),
    InvalidData,
    /takes more than 2000 ms/,
  );
});

test('the depth and the number of values are limited', () => {
  const schema = parse(true);
  const deep = `${'['.repeat(101)}${']'.repeat(101)}`;
  assertRefused(() => schema.encode(JSON.parse(deep)), InvalidData, /deeper than 100/);
  assertRefused(() => schema.decode(Buffer.from(deep)), InvalidData, /deeper than 100/);
  assertRefused(() => schema.decode(Buffer.from(`[${'0,'.repeat(1_000_000)}0]`)), InvalidData, /more than 1000000/);
  assert.is(schema.decode(Buffer.from(JSON.stringify(`"${deep}`))), `"${deep}`);
});

test.run();
