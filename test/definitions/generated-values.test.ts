/** The values that `simulate()` generates for the schemas of three libraries. */
import { toStandardJsonSchema as converted } from '@valibot/to-json-schema';
import { type } from 'arktype';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import * as v from 'valibot';
import { z } from 'zod';
import { createRandom } from '../../src/base/random/random.ts';
import { ArgumentValues } from '../../src/simulation/workloads/generated/argument-values.ts';
import { ValuePool } from '../../src/simulation/workloads/generated/value-pool.ts';
import { drawsOf } from '../../src/simulation/workloads/user-options.ts';
import { findProblem } from '../../src/definitions/calls/arguments.ts';
import type { StandardSchema } from '../../src/definitions/state-machine.ts';

const test = suite('generated values');
const NOW = Date.UTC(2031, 5, 1);

function valuesOf(schema: StandardSchema, count = 20, state = {}, name = 'value'): unknown[] {
  const random = drawsOf(createRandom(1));
  const values = new ArgumentValues(name, schema);
  return Array.from({ length: count }, () => values.draw(random, new ValuePool(random, state).forCall(random, NOW)));
}

const tree: z.ZodType = z.object({ name: z.string(), children: z.array(z.lazy(() => tree)) });
const SCHEMAS: Record<string, StandardSchema> = {
  'zod, formats': z.object({
    a: z.email(),
    b: z.uuid(),
    c: z.url(),
    d: z.ulid(),
    e: z.string().regex(/^[A-Z]{3}-\d{4}$/),
  }),
  'zod, patterns with a least length': z.tuple([
    z.hex().length(64),
    z
      .string()
      .regex(/^[0-9]+$/)
      .min(16),
    z
      .string()
      .regex(/^ID-(\d\d-)+[A-Z]$/)
      .length(34),
    z.base64().length(44),
    z.email().min(60),
  ]),
  'zod, risky patterns with a least length': z.tuple([
    z
      .string()
      .regex(/^(\w\w|\d\d)+$/)
      .min(81),
    z
      .string()
      .regex(/^\w+([.-]?\w+)*@\w+(\.\w{2,3})+$/)
      .length(80),
  ]),
  'zod, types beyond JSON': z.object({
    a: z.date(),
    b: z.date(),
    c: z.bigint().positive(),
    d: z.bigint(),
    e: z.date(),
  }),
  'zod, collections': z.tuple([z.set(z.string()), z.map(z.string(), z.int()), z.instanceof(Uint8Array)]),
  'zod, a default': z.object({
    limit: z.int().default(3),
    rates: z.record(z.enum(['a', 'b']), z.number().gt(0).lt(1)),
  }),
  'zod, bounds': z.tuple([z.int().negative(), z.int().min(7).multipleOf(5), z.int().min(2e12), z.string().length(40)]),
  'zod, a refinement': z
    .object({ from: z.iso.date(), to: z.iso.date() })
    .refine(({ from, to }) => from < to, { path: ['to'] }),
  'zod, a union': z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('a') }),
    z.object({ kind: z.literal('b'), at: z.date() }),
  ]),
  'zod, recursion': z.object({ tree, json: z.json() }),
  'zod, examples': z
    .string()
    .refine((text) => text === 'DE89')
    .meta({ examples: ['DE89'] }),
  valibot: converted(
    v.object({
      a: v.date(),
      b: v.pipe(v.string(), v.isoDateTime()),
      c: v.pipe(v.string(), v.email()),
      d: v.picklist([1, 2]),
    }),
  ),
  'valibot without its converter': v.pipe(v.number(), v.minValue(1)),
  ArkType: type({ a: 'Date', b: 'bigint', c: 'string.uuid', 'd?': 'string[]', e: '0 < number.integer <= 3' }),
};

for (const [name, schema] of Object.entries(SCHEMAS)) {
  test(`nearly every draw is valid: ${name}`, () => {
    const values = valuesOf(schema).filter((value) => value !== undefined);
    assert.ok(values.length >= 14, `${values.length} of 20`);
    for (const value of values) assert.is(findProblem('value', schema, value), null);
  });
}

test('it tries the bounds, but no number that only the library has set', () => {
  const numbers = valuesOf(z.int().min(5).max(300), 100);
  const lengths = valuesOf(z.string().max(17), 200).map((text) => (text as string).length);
  assert.ok(numbers.includes(5) && numbers.includes(300) && lengths.includes(0) && lengths.includes(17));
  const open = valuesOf(z.int(), 100, { createdAt: NOW }) as number[];
  assert.ok(open.includes(-1) && open.every((number) => Math.abs(number) <= 100_000));
});

test('strings reach their greatest length, also with a pattern', () => {
  const longestOf = (schema: StandardSchema) => Math.max(...valuesOf(schema, 100).map((text) => String(text).length));
  const schemas = [
    z.string().max(1_024),
    z
      .string()
      .regex(/^[a-z]+\.txt$/)
      .max(255),
    z.email().max(254),
    z.string().max(1e9),
  ];
  assert.equal(schemas.map(longestOf), [1_024, 255, 254, 10_000]);
});

const WORDS = /^(\w+ ?)+$/;
const PADDED_ID = '1f'.padStart(24, '0');
const words = z.string().regex(WORDS);
const hex = z.string().regex(/^[0-9a-f]{24}$/);
const long = z.string().max(500);

/** Also the keys of objects. */
function stringsIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return typeof value === 'string' ? [value] : [];
  return Object.entries(value).flatMap(([key, each]) => [key, ...stringsIn(each)]);
}

test('a field without a risky pattern gets a padded id, also beside a risky field', () => {
  const schemas = [
    hex,
    z.string().regex(/^([0-9a-f]{2})+$/),
    z.union([z.email(), hex]),
    z.object({ title: words, id: hex }),
    z.tuple([words, hex]),
    z.record(hex, words),
    z.record(words, hex),
  ];
  for (const [position, schema] of schemas.entries())
    assert.ok(stringsIn(valuesOf(schema, 50, { id: PADDED_ID })).includes(PADDED_ID), `schema ${position}`);
});

const RISKY: Record<string, StandardSchema> = {
  alone: words.max(500),
  'in a union': z.union([words, long]),
  'in a union with a pattern': z.union([words, z.string().regex(/^\w+$/).max(500)]),
  'with a second pattern': words.regex(/^\w+$/).max(500),
  'in a union of objects': z.union([z.object({ name: words }), z.object({ name: long })]),
  'in a union of arrays': z.union([z.array(words), z.tuple([long])]),
  'in a union of a record and an object': z.union([z.record(z.literal(['name']), words), z.object({ name: long })]),
  'as a key': z.union([z.record(words, z.int()), z.record(long, z.int())]),
  'behind a reference': z.union([words.meta({ id: 'words' }), long]),
  valibot: converted(v.union([v.pipe(v.string(), v.regex(WORDS)), v.pipe(v.string(), v.maxLength(500))])),
  ArkType: type({ name: WORDS, kind: '1' }).or({ name: 'string <= 500', kind: '2' }),
  'as a key of ArkType': type({ [`[${String(WORDS)}]`]: 'number', '+': 'reject' } as never),
};

for (const [name, schema] of Object.entries(RISKY)) {
  test(`a risky pattern meets no long string: ${name}`, () => {
    const strings = stringsIn(valuesOf(schema, 100, { id: PADDED_ID, short: 'known' }));
    assert.ok(strings.includes('known'));
    assert.equal(
      strings.filter((text) => /\w{21}/.test(text)),
      [],
    );
  });
}

test('a field with a risky pattern reaches its least length, and uses such a sample again', () => {
  const random = drawsOf(createRandom(1));
  const pool = new ValuePool(random, {});
  const draw = (schema: StandardSchema, count: number): unknown[] => {
    const values = new ArgumentValues('name', schema);
    return Array.from({ length: count }, () => values.draw(random, pool.forCall(random, NOW)));
  };
  const [first] = draw(words.min(60), 1);
  assert.is(String(first).length, 60);
  pool.known.setState({ name: first });
  assert.ok(draw(words, 20).includes(first));
});

test('a pattern that takes polynomial time gets a padded id, but no very long string', () => {
  const values = valuesOf(z.string().regex(/\w+\d*\w+/), 50, { id: PADDED_ID, text: 'x'.repeat(10_000) });
  assert.ok(values.includes(PADDED_ID) && values.every((text) => String(text).length < 100));
});

test('dates lie within a week of this.now', () => {
  const isNear = (value: unknown) => Math.abs(new Date(value as string).getTime() - NOW) < 7 * 86_400_000;
  for (const schema of [z.date(), z.iso.datetime(), z.iso.date(), type('string.date.iso')])
    assert.ok(valuesOf(schema).every(isNear));
  assert.ok(valuesOf(z.int(), 20, {}, 'expiresAt').some(isNear));
});

test('ids come from every kind of collection in the state', () => {
  const state = { jobs: new Map([['j-1', 0]]), users: { 'u-2': 0 }, tags: new Set(['t-3']), rows: [{ id: 'r-4' }] };
  const values = valuesOf(z.string(), 100, state);
  for (const id of ['j-1', 'u-2', 't-3', 'r-4']) assert.ok(values.includes(id), id);
});

test('a schema without a finite value ends the search', () => {
  const endless: z.ZodType = z.object({ next: z.lazy(() => endless) });
  for (const schema of [endless, z.never(), z.object({}).refine(() => Promise.resolve(true))])
    assert.equal(valuesOf(schema, 1), [undefined]);
});

test.run();
