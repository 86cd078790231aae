/**
 * Which changes of a JSON Schema are compatible, as Confluent's registry judges them. A `?` marks what only `strict`
 * refuses.
 * @long It parses and compares many schemas.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Undecidable, type ParsedSchema } from '../../../src/kafka/registry/formats/format.ts';
import { parseJsonSchema } from '../../../src/kafka/registry/formats/json/parse.ts';
import { assertRefused, sourceOf } from './format-checks.ts';

const test = suite('JSON Schema compatibility');
const STRING = { type: 'string' };
const NUMBER = { type: 'number' };
const INTEGER = { type: 'integer' };
const NULL = { type: 'null' };
const DRAFT_2020 = { $schema: 'https://json-schema.org/draft/2020-12/schema' };

const parse = (schema: unknown, other: unknown = {}): ParsedSchema =>
  parseJsonSchema(sourceOf(JSON.stringify(schema), { other: JSON.stringify(other) }));
const open = (properties: object, more = {}): object => ({ type: 'object', properties, ...more });
const closed = (properties: object, more = {}): object => open(properties, { additionalProperties: false, ...more });

function errorTypes(writer: unknown, reader: unknown): string {
  const found = parse(reader).findIncompatibilities(parse(writer));
  return found.map(({ errorType, isStrict }) => errorType + (isStrict ? '?' : '')).join(' ');
}

/** Each case has two schemas, the errors if the second reads the first, and the errors the other way round. */
function assertCases(cases: readonly (readonly [unknown, unknown, string, string])[]): void {
  for (const [first, second, ...expected] of cases) {
    assert.equal([errorTypes(first, second), errorTypes(second, first)], expected, JSON.stringify([first, second]));
  }
}

test('types, values and bounds', () => {
  assertCases([
    [INTEGER, NUMBER, '', 'TYPE_NARROWED'],
    [STRING, NUMBER, 'TYPE_CHANGED', 'TYPE_CHANGED'],
    [STRING, { ...STRING, title: 'a', default: 'b', format: 'date' }, '', ''],
    [STRING, { ...STRING, maximum: 1 }, 'TYPE_CHANGED?', ''],
    [{ const: 'a' }, { enum: ['a', 'b'] }, 'TYPE_CHANGED?', 'TYPE_CHANGED'],
    [{ ...STRING, 'connect.type': 'bytes' }, { ...NUMBER, 'connect.type': 'bytes' }, '', ''],
    [STRING, { type: ['string', 'null'] }, '', 'TYPE_CHANGED'],
    [{ type: ['string', 'null'] }, { type: ['string', 'null', 'array'] }, '', 'SUM_TYPE_NARROWED'],
    [{ enum: ['a', { b: 1, c: 2 }] }, { enum: [{ c: 2, b: 1 }, 'a', 'd'] }, '', 'ENUM_ARRAY_NARROWED'],
    [{ const: 1 }, { const: 2 }, 'ENUM_ARRAY_CHANGED', 'ENUM_ARRAY_CHANGED'],
    [{ maximum: 1 }, { maximum: 2 }, '', 'MAXIMUM_DECREASED'],
    [{ exclusiveMinimum: 2 }, { exclusiveMinimum: 1 }, '', 'EXCLUSIVE_MINIMUM_INCREASED'],
    [{ multipleOf: 0.3 }, { multipleOf: 0.1 }, '', 'MULTIPLE_OF_EXPANDED'],
    [{ multipleOf: 2 }, { multipleOf: 3 }, 'MULTIPLE_OF_CHANGED', 'MULTIPLE_OF_CHANGED'],
    [{ minLength: 1, pattern: 'a' }, STRING, '', 'MIN_LENGTH_ADDED PATTERN_ADDED'],
    [{ pattern: 'a' }, { pattern: 'b' }, 'PATTERN_CHANGED', 'PATTERN_CHANGED'],
    [{ maxItems: 1, uniqueItems: true }, { type: 'array' }, '', 'UNIQUE_ITEMS_ADDED MAX_ITEMS_ADDED'],
    [{ minProperties: 1 }, { type: 'object' }, '', 'MIN_PROPERTIES_ADDED'],
    [{ not: NUMBER }, { not: INTEGER }, '', 'NOT_TYPE_EXTENDED'],
  ]);
});

test('properties under open, closed and partially open content models', () => {
  const required = { required: ['a'] };
  const numbers = { additionalProperties: NUMBER };
  const removed = 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL';
  const uncovered = (change: string): string => `PROPERTY_${change}_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`;
  assertCases([
    [open({ constructor: STRING }), open({}), '', 'OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL'],
    [open({ a: STRING }, required), open({}), '', 'REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL'],
    [open({ a: {} }, required), open({}), '', ''],
    [open({ a: {} }), open({}), '', ''],
    [closed({}), closed({ a: STRING }), '', removed],
    [closed({}), closed({ a: STRING }, required), 'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL', removed],
    [closed({}), closed({ a: { ...STRING, default: '' } }, required), '', removed],
    [open({ a: STRING }, required), open({ a: STRING }), '', 'REQUIRED_ATTRIBUTE_ADDED'],
    [open({ a: INTEGER }, numbers), open({}, numbers), '', `TYPE_NARROWED ${uncovered('ADDED')}`],
    [closed({}), open({}), '', 'ADDITIONAL_PROPERTIES_REMOVED'],
    [open({}, numbers), open({}), '', 'ADDITIONAL_PROPERTIES_NARROWED'],
    [
      { ...DRAFT_2020, unevaluatedProperties: false },
      { additionalProperties: false },
      'ADDITIONAL_PROPERTIES_REMOVED?',
      'UNEVALUATED_PROPERTIES_REMOVED?',
    ],
    [{ dependencies: { a: ['b', 'c'] } }, { dependencies: { a: ['b'] } }, '', 'DEPENDENCY_ARRAY_EXTENDED'],
    [{ dependencies: { a: ['b'], c: required } }, open({}), '', 'DEPENDENCY_ARRAY_ADDED DEPENDENCY_SCHEMA_ADDED'],
  ]);
  const byPattern = closed({}, { patternProperties: { '^a': INTEGER } });
  assert.is(errorTypes(closed({ a: INTEGER }), byPattern), '');
  assert.is(errorTypes(closed({ a: NUMBER }), byPattern), `TYPE_NARROWED ${uncovered('REMOVED')}`);
});

test('items', () => {
  const none = { additionalItems: false };
  assertCases([
    [{ items: INTEGER }, { items: NUMBER }, '', 'TYPE_NARROWED'],
    [{ items: INTEGER }, { type: 'array' }, '', 'SCHEMA_ADDED'],
    [{ items: [STRING, STRING] }, { items: [STRING] }, '', 'ITEM_ADDED_TO_OPEN_CONTENT_MODEL'],
    [{ items: [STRING], ...none }, { items: [STRING, NULL], ...none }, '', 'ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL'],
    [{ items: [STRING], ...none }, { ...DRAFT_2020, prefixItems: [STRING] }, '', 'ADDITIONAL_ITEMS_REMOVED'],
    [
      { ...DRAFT_2020, contains: NULL },
      { ...DRAFT_2020, contains: NULL, minContains: 0 },
      '',
      'MIN_CONTAINS_INCREASED',
    ],
  ]);
});

test('oneOf, anyOf and allOf', () => {
  assertCases([
    [STRING, { oneOf: [NULL, STRING] }, '', 'TYPE_CHANGED'],
    [{ type: ['string', 'null'] }, { anyOf: [STRING, NULL] }, '', ''],
    [{ oneOf: [NULL, STRING] }, { oneOf: [STRING, NUMBER, NULL] }, '', 'SUM_TYPE_NARROWED'],
    [{ oneOf: [NULL, INTEGER] }, { oneOf: [NULL, NUMBER] }, '', 'COMBINED_TYPE_SUBSCHEMAS_CHANGED'],
    [{ type: ['string', 'null'] }, { oneOf: [STRING, NULL] }, 'COMBINED_TYPE_CHANGED?', ''],
    // The first partner of the integer is the only one of the number.
    [
      {
        anyOf: [
          { ...INTEGER, title: 'a' },
          { ...NUMBER, title: 'a' },
        ],
      },
      { anyOf: [NUMBER, INTEGER] },
      '',
      '',
    ],
    [{ oneOf: [NULL, STRING] }, { anyOf: [NULL, STRING] }, '', 'COMBINED_TYPE_CHANGED'],
    [
      { allOf: [STRING, { minLength: 1 }, { maxLength: 2 }] },
      { allOf: [{ minLength: 1 }, STRING] },
      '',
      'PRODUCT_TYPE_EXTENDED',
    ],
  ]);
});

test('references are followed, in circles and into other schemas', () => {
  const tree = (value: object): object => closed({ children: { items: { $ref: '#' } }, value });
  assertCases([[tree(INTEGER), tree(NUMBER), '', 'TYPE_NARROWED']]);
  const endless = { properties: { next: { $ref: '#' } }, required: ['next'] };
  assert.is(errorTypes(open({}), endless), 'REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL');
  const user = open({ id: { $ref: 'other' } });
  assert.equal(parse(user, INTEGER).findIncompatibilities(parse(user, NUMBER)), [
    { errorType: 'TYPE_NARROWED', description: 'At other#, the writer allows number, but the reader only integer.' },
  ]);
});

test('a pair that passed by relying on a failed one is compared again', () => {
  const a = { $ref: '#/$defs/a' };
  const b = { $ref: '#/$defs/b' };
  const schema = (value: object, first: object[]): object =>
    open({ first: { anyOf: first }, second: b }, { $defs: { a: open({ b, value }), b: open({ a }) } });
  assert.is(errorTypes(schema(NUMBER, [a]), schema(INTEGER, [a, { type: 'object' }])), 'TYPE_NARROWED');
});

test('a change within conditions, contains, propertyNames and patternProperties passes', () => {
  const makers = [
    (inner: object) => ({ if: NULL, then: inner }),
    (inner: object) => ({ contains: inner }),
    (inner: object) => ({ propertyNames: inner }),
    (inner: object) => ({ patternProperties: { [JSON.stringify(inner).slice(9, -2)]: inner } }),
  ];
  assertCases(makers.map((make) => [make(STRING), make(NUMBER), '', '']));
  assertCases([
    [open({}), open({}, { if: NULL }), 'TYPE_CHANGED', ''],
    [open({}), open({}, { required: ['a'] }), '', ''],
    [{ if: NULL, maximum: 2 }, { if: STRING, maximum: 3 }, '', 'COMBINED_TYPE_SUBSCHEMAS_CHANGED'],
    [closed({ A: NULL }), closed({}, { patternProperties: { '(?i)a': NULL } }), '', ''],
  ]);
});

test('the modern drafts have their own shapes', () => {
  const modern = (schema: object): object => ({ ...DRAFT_2020, ...schema });
  const texts = (maxLength: number): object => modern({ type: ['string', 'null'], maxLength });
  const sealed = (value: object): object => modern({ allOf: [open({ value })], unevaluatedProperties: false });
  assertCases([
    [texts(1), texts(2), '', 'COMBINED_TYPE_SUBSCHEMAS_CHANGED'],
    [sealed(INTEGER), sealed(NUMBER), '', 'COMBINED_TYPE_SUBSCHEMAS_CHANGED'],
    [modern(INTEGER), modern({ ...INTEGER, format: 'int32' }), '', ''],
    [INTEGER, { ...INTEGER, format: 'int32' }, 'TYPE_CHANGED?', ''],
    [
      modern(open({}, { title: 'a' })),
      modern(open({}, { unevaluatedProperties: false })),
      'UNEVALUATED_PROPERTIES_REMOVED',
      '',
    ],
    [modern(open({}, { note: 'a' })), modern(open({}, { unevaluatedProperties: false, note: 'a' })), '', ''],
  ]);
});

test('a change behind a $ref that Confluent cannot follow is still found', () => {
  const user = open({ id: { $ref: './other' } });
  assert.equal(parse(user, NUMBER).findIncompatibilities(parse(user, INTEGER)), []);
  assert.is(parse(user, INTEGER).findIncompatibilities(parse(user, NUMBER))[0]?.errorType, 'TYPE_CHANGED');
  const meta = (draft: number): object => ({ $ref: `http://json-schema.org/draft-0${draft}/schema#` });
  assertCases([
    [meta(7), { ...meta(7), title: 'a' }, '', ''],
    [meta(7), meta(4), 'TYPE_CHANGED', 'TYPE_CHANGED'],
  ]);
});

test('large schemas are compared within limits', () => {
  const chain = (length: number, last: object): object => {
    const link = (index: number): object => ({ $ref: `#/$defs/${index}` });
    const links = Array.from({ length }, (_, index) => open({ left: link(index + 1), right: link(index + 1) }));
    return { ...link(0), $defs: Object.fromEntries([...links, last].entries()) };
  };
  assert.is(errorTypes(chain(2_000, NUMBER), chain(2_000, NUMBER)), '');
  assert.is(errorTypes(chain(390, NUMBER), chain(390, INTEGER)), 'TYPE_NARROWED');
  assertRefused(() => errorTypes(chain(410, INTEGER), chain(410, NUMBER)), Undecidable, /400 levels deep/);
  const branches = Array.from({ length: 1_000 }, (_, index) => ({ const: index }));
  assert.is(errorTypes({ oneOf: branches }, { oneOf: [...branches, NULL] }), '');
  assert.is(errorTypes({ oneOf: branches }, { oneOf: branches.toReversed() }), '');
  const others = branches.map((branch) => ({ const: -1 - branch.const }));
  assertRefused(() => errorTypes({ oneOf: branches }, { oneOf: others }), Undecidable, /more than 200000 comparisons/);
  const slow = (): unknown =>
    errorTypes(open({ [`${'a'.repeat(60)}b`]: {} }), { minProperties: 1, patternProperties: { '^(a+)+$': {} } });
  assertRefused(slow, Undecidable, /takes more than 2000 ms/);
});

test.run();
