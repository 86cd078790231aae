/** A definition's `args` with the schemas of zod, valibot and ArkType, and in clients and watches. */
import { rejects } from 'node:assert/strict';
import { toStandardJsonSchema } from '@valibot/to-json-schema';
import { type } from 'arktype';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import * as v from 'valibot';
import { z } from 'zod';
import { describeArguments } from '../../src/service/results/declared-arguments.ts';
import { findBrokenJson, labelOf, readArguments } from '../../src/base/text/call-arguments.ts';
import { findRefusal } from '../../src/definitions/calls/arguments.ts';
import type { StandardSchema } from '../../src/definitions/definition.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { withCluster } from '../support/clusters.ts';
import { everyValue } from '../support/machines/every-value.ts';
import { hotel, hotel2, HOTEL_MODULE } from '../support/machines/hotel-machine.ts';

const test = suite('declared arguments');

const check = (order: StandardSchema, ...values: unknown[]): string =>
  findRefusal({ args: { buy: { order } } }, 'buy', values)?.message ?? 'accepted';

const fail = (): never => {
  throw new Error('broken');
};

const LIBRARIES = {
  zod: {
    order: z.object({ id: z.string().trim(), sizes: z.array(z.number()), count: z.number().default(1) }),
    throwing: z.string().transform(fail),
  },
  valibot: {
    order: v.object({ id: v.pipe(v.string(), v.trim()), sizes: v.array(v.number()), count: v.optional(v.number(), 1) }),
    throwing: v.pipe(v.string(), v.transform(fail)),
  },
  ArkType: {
    order: type({ '+': 'delete', id: 'string.trim', sizes: 'number[]', count: 'number = 1' }),
    throwing: type('string').pipe(fail),
  },
};

for (const [library, { order, throwing }] of Object.entries(LIBRARIES)) {
  test(`${library} checks, and may not convert`, () => {
    const valid = { count: 2, sizes: [1], id: 'a' };
    assert.is(check(order, valid), 'accepted');
    assert.match(check(order), 'order is missing');
    assert.match(check(order, valid, 1), 'takes 1 argument, but got 2');
    assert.match(check(order, { ...valid, sizes: [1, '2'] }), 'order.sizes[1] is invalid');
    assert.match(check(order, { ...valid, id: ' a' }), /changes order\.id.*belong in the handler/);
    assert.match(check(order, { id: 'a', sizes: [] }), 'adds order.count');
    assert.match(check(order, { ...valid, note: 1 }), 'removes order.note');
    assert.match(check(throwing, 'a'), /of order .*has thrown/);
  });
}

test('every kind of value is compared, even if the schema changes it in place', () => {
  assert.is(check(z.unknown(), everyValue()), 'accepted');
  assert.is(check(z.string().optional()), 'accepted');
  const list = [2, 1];
  const changes: [StandardSchema, unknown][] = [
    [z.any().transform((given: number[]) => given.reverse()), list],
    [z.any().transform((given: Buffer) => given.fill(0)), Buffer.from('a')],
    [z.any().transform(() => new URL('a:b')), {}],
    [z.any().transform(() => null), {}],
    [z.date().transform(() => new Date(1)), new Date(0)],
    [z.set(z.coerce.number()), new Set(['1'])],
    [z.map(z.string().trim(), z.number()), new Map([[' a', 1]])],
    [z.map(z.string(), z.coerce.number()), new Map([['a', '1']])],
  ];
  for (const [schema, value] of changes) assert.match(check(schema, value), 'the schema changes order');
  assert.equal(list, [2, 1]);
});

test('async schemas and wrong declarations are refused', () => {
  for (const schema of [z.string().refine(() => Promise.resolve(true)), v.pipeAsync(v.string())])
    assert.match(check(schema, 'a'), 'is async');
  const wrong: [unknown, RegExp][] = [
    [null, /args must be an object/],
    [{ boook: {} }, /"boook".*\bbook\b/],
    [{ book: [z.string()] }, /a schema for each argument/],
    [{ book: z.object({}) }, /a schema for each argument/],
    [{ book: { room: z.string(), 1: z.number() } }, /integer keys/],
    [{ book: { room: String } }, /args\.book\.room must be a Standard Schema/],
  ];
  for (const [args, message] of wrong)
    assert.throws(() => defineStateMachine({ ...hotel, args: args as never }), message);
});

test('types come from JSON Schema where there is one, and keep a string as text', () => {
  const rows: [StandardSchema, string, unknown][] = [
    [z.string().meta({ id: 'Release' }), 'a: string', '1.10'],
    [z.string().nullish(), 'a?: string | null', '1.10'],
    [z.union([z.string(), z.int()]), 'a: string | integer', '1.10'],
    [z.number(), 'a: number', 1.1],
    [z.bigint(), 'a', 1.1],
    [v.string(), 'a', 1.1],
    [toStandardJsonSchema(v.picklist(['1.10'])), 'a: string', '1.10'],
    [type('string'), 'a: string', '1.10'],
  ];
  for (const [a, label, value] of rows) {
    const declared = describeArguments({ args: { call: { a } } }).args?.['call'];
    assert.equal([declared?.map(labelOf), readArguments(['1.10'], declared)], [[label], [value]]);
  }
});

test('a word that only begins like JSON is text for a string, unless the argument takes any JSON', () => {
  const isBroken = (a: StandardSchema): boolean =>
    findBrokenJson(['[draft] title'], describeArguments({ args: { call: { a } } }).args?.['call']) !== null;
  const list = z.array(z.string());
  assert.equal([z.string(), z.string().or(list), list, z.json()].map(isBroken), [false, false, true, true]);
});

test('clients and watches apply the schemas of the version in force, and a replica applies none', () =>
  withCluster('hotel', { stateMachine: HOTEL_MODULE, nodes: 1 }, async (cluster) => {
    const details = { reason: 'refusedArguments', argument: 'nights' };
    await rejects(cluster.client(hotel).book('a', -1), { code: 'InvalidArgument', details });
    await rejects(
      cluster.client(hotel, { requestId: 'r' }).book('a', -1),
      /sent this request id before, that attempt may have taken effect/,
    );
    await rejects(
      cluster
        .watch(hotel)
        .nights(1 as never)
        .next(),
      /room is invalid/,
    );
    assert.is((await cluster.watch(hotel).nights('a').next()).value, 0);

    const newer = cluster.client(hotel2);
    await rejects(newer.book(1 as never, 1), /room is invalid/);
    assert.equal(await Promise.all([newer.book('a', 3), newer.book('a', 1)]), [
      ['a', 3],
      ['a', 4],
    ]);
    const unchecked = defineStateMachine({ ...hotel, args: undefined });
    assert.equal(await cluster.client(unchecked).book('a', -1), ['a', 3]);
  }));

test('after an upgrade, the schemas of previous no longer apply', () =>
  withCluster('hotel', { stateMachine: new URL('?v2', HOTEL_MODULE), nodes: 1 }, async (cluster) => {
    assert.equal(await cluster.client(hotel2).book(1 as never, 1), [1, 1]);
    await rejects(cluster.client(hotel2).book('a', 1), /room is invalid/);
  }));

test.run();
