/** The OpenAPI documents allow the arguments that the service accepts, in a form that generators can read. */
import { Validator } from '@cfworker/json-schema';
import { toStandardJsonSchema } from '@valibot/to-json-schema';
import { type } from 'arktype';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import * as v from 'valibot';
import { z } from 'zod';
import { callsDocument, openApiDocument } from '../../../src/service/api/openapi.ts';
import { takesNonJsonType } from '../../../src/service/requests/non-json-types.ts';
import { findProblem } from '../../../src/definitions/calls/arguments.ts';
import { findResultProblem } from '../../../src/definitions/calls/results.ts';
import type { StandardSchema, StateMachineDefinition } from '../../../src/definitions/definition.ts';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

const test = suite('the schemas of calls');
const BODY = '#/paths/~1v1~1calls~1add/post/requestBody/content/application~1json/schema';
const price = z.object({ a: z.number().default(1) }).meta({ id: 'Price' });

function definitionWith(add: Record<string, StandardSchema>, more = {}): StateMachineDefinition {
  const handlers = { commands: { add: () => 1 }, queries: { count: () => 1 } };
  return defineStateMachine({ name: 'shop', state: () => ({}), args: { add }, ...handlers, ...more });
}

test('both forms of arguments agree with the check, and refer only to whole components', () => {
  const tree: v.GenericSchema = v.looseObject({ a: v.optional(v.lazy(() => tree)) });
  const schemas = [
    price,
    z.json(),
    z.object({ a: z.json(), b: price.optional() }),
    z.array(price).nullable(),
    z.record(z.string(), price),
    z.looseObject({ a: z.number() }).meta({ id: 'Error' }),
    z.object({ a: z.object({}).meta({ id: 'odd/name ~' }) }),
    z.object({ a: z.number().transform((same) => same), b: z.number().default(1) }),
    price.and(z.object({ b: z.number() })),
    z.union([z.object({ b: z.number() }), price]),
    z.tuple([price]),
    type({ a: 'number = 1', '+': 'delete' }),
    toStandardJsonSchema(v.strictObject({ b: tree })),
  ];
  const objects = [{}, { a: 1 }, { b: 1 }, { a: 1, b: 1 }];
  const values = [
    null,
    [{}],
    [{ a: 1 }],
    [{ a: 1 }, 1],
    ...objects.flatMap((each) => [each, { a: each }, { b: each }, { a: 1, b: each }]),
  ];
  for (const [row, schema] of schemas.entries()) {
    const definition = definitionWith({ value: schema });
    const moved = definitionWith({ first: z.null(), value: schema }, { version: 2, previous: definition });
    const forms = [
      [callsDocument(definition, definition), (value: unknown) => ({ value })],
      [callsDocument(moved, definition), (value: unknown) => [value]],
    ] as const;
    for (const [document, toArgs] of forms) {
      const text = JSON.stringify(document);
      assert.not.match(text, /\$defs|"items":false|"\$ref":"(?!#\/components\/schemas\/[\w.-]+")/);
      const validator = new Validator({ ...(JSON.parse(text) as object), $ref: BODY });
      for (const value of values) {
        const { valid } = validator.validate({ args: toArgs(value) });
        assert.is(valid, findProblem('value', schema, value) === null, `row ${row}: ${JSON.stringify(value)}`);
      }
    }
  }
});

test('the document of the calls has only them, and one component for each named schema', () => {
  const similar = z.string().meta({ id: 'price' });
  const definition = definitionWith({ one: price.optional(), many: z.array(price), other: similar.optional() });
  const document = callsDocument(definition, definition) as { paths: object; components: { schemas: object } };
  assert.equal(Object.keys(document.paths), ['/v1/calls/add', '/v1/calls/count']);
  assert.is(
    Object.keys(document.components.schemas).join(),
    'CallResult,Error,Failure,PriceInput,priceInput.other2,call_add.args',
  );
  const validator = new Validator({ ...document, $ref: BODY });
  const args = { many: [{ a: 1 }] };
  assert.ok(validator.validate({ args }).valid);
  for (const body of [
    {},
    { args: {} },
    { args: { many: [{}] } },
    { args: { ...args, more: 1 } },
    { args, requestId: '' },
  ])
    assert.not.ok(validator.validate(body).valid, JSON.stringify(body));
});

test('in the document of the calls, a number without a format is a double', () => {
  const single = z.number().meta({ format: 'float' });
  const definition = definitionWith({
    a: price,
    b: z.array(z.number().nullable()),
    c: z.int(),
    d: single,
    e: z.json(),
  });
  const formatsIn = (document: object): unknown[] => {
    const formats: unknown[] = [];
    JSON.parse(JSON.stringify(document), (_, value: { type?: unknown; format?: unknown } | null) => {
      if ([value?.type].flat().includes('number')) formats.push(value?.format);
      return value;
    });
    return formats;
  };
  assert.equal(formatsIn(callsDocument(definition, definition)), ['double', 'double', 'float']);
});

test('a call offers only the parameters that the service obeys for it', () => {
  const definition = definitionWith({});
  const namesIn = (document: object, call: string): string => {
    const { paths } = document as { paths: Record<string, { post: { parameters: { name: string }[] } }> };
    return String(paths[`/v1/calls/${call}`]?.post.parameters.map(({ name }) => name));
  };
  const withKey = callsDocument(definition, definition);
  assert.is(namesIn(withKey, 'add'), 'consistency,Conclave-Timeout-Ms,Idempotency-Key');
  assert.is(namesIn(withKey, 'count'), 'consistency,waitMs,after,Conclave-Timeout-Ms');
  assert.match(namesIn(openApiDocument('1'), '{name}'), 'Idempotency-Key');
});

test('declared results are described as they are checked, and rename no component', () => {
  const args = { count: { result: z.object({}), price } };
  const results = { add: z.object({ price }).nullable(), count: z.object({ sum: z.number() }) };
  const options = { name: 'shop', state: () => ({}), commands: { add: () => 1 }, queries: { count: () => 1 }, args };
  const definition = defineStateMachine({ ...options, results });
  const document = callsDocument(definition, definition) as { components: { schemas: Record<string, object> } };
  const plain = defineStateMachine(options);
  const { schemas } = (callsDocument(plain, plain) as typeof document).components;
  for (const [name, schema] of Object.entries(schemas)) assert.equal(document.components.schemas[name], schema, name);
  assert.equal(
    Object.keys(document.components.schemas).filter((name) => !(name in schemas)),
    ['PriceOutput', 'call_add.result', 'call_count.value', 'call_count.result.other2'],
  );
  assert.match(JSON.stringify(document.components.schemas['call_count.value']), '"format":"double"');
  assert.match(JSON.stringify(document.components.schemas['call_count.result.other2']), '"tag"');
  for (const call of ['add', 'count']) {
    const $ref = `#/paths/~1v1~1calls~1${call}/post/responses/200/content/application~1json/schema`;
    const validator = new Validator({ ...(JSON.parse(JSON.stringify(document)) as object), $ref });
    for (const result of [null, {}, { price: {} }, { price: { a: '' } }, { sum: 1, more: 1 }, { sum: '1' }]) {
      const matches = findResultProblem(definition, call, result) === null;
      assert.is(validator.validate({ result }).valid, matches, `${call}: ${JSON.stringify(result)}`);
    }
  }
});

test('a result may be null if its schema accepts undefined', () => {
  const schemas = [z.object({ price }), z.string(), z.enum(['a']), price];
  for (const schema of schemas)
    for (const get of [schema, schema.optional(), schema.nullish()]) {
      const definition = defineStateMachine({
        name: 'shop',
        state: () => ({}),
        commands: { get: () => 1 },
        results: { get },
      });
      const document = JSON.parse(JSON.stringify(callsDocument(definition, definition))) as object;
      const $ref = '#/paths/~1v1~1calls~1get/post/responses/200/content/application~1json/schema';
      const validator = new Validator({ ...document, $ref });
      assert.is(findResultProblem(definition, 'get', undefined) === null, get !== schema);
      assert.equal(
        [null, 7].map((result) => validator.validate({ result }).valid),
        [get !== schema, false],
      );
    }
});

test('z.json() becomes the schema that allows everything', () => {
  const definition = definitionWith({ alone: z.json(), inside: z.array(z.json().optional()) });
  assert.not.match(JSON.stringify(callsDocument(definition, definition)), 'anyOf');
});

test('a schema for a date, a Temporal value, a bigint or a typed array is recognized, in any library and at any depth', () => {
  const day = '2030-01-01';
  const rows: [StandardSchema, refused: unknown, expected: boolean][] = [
    [z.date().min(new Date(day)), day, true],
    [z.object({ at: z.coerce.date() }), { at: day }, true],
    [z.array(z.bigint().or(z.null())), [1, 2], true],
    [z.array(z.instanceof(Uint8Array)), ['', ''], true],
    [z.object({ files: z.array(z.custom((value) => Buffer.isBuffer(value))) }), { files: [''] }, true],
    [v.array(v.union([v.date(), v.null()])), [day, day], true],
    [type({ from: 'Date', to: 'bigint | null' }), { from: day, to: 1 }, true],
    [z.array(z.instanceof(Temporal.PlainDate)), [day, day], true],
    [v.object({ at: v.instance(Temporal.Instant) }), { at: day }, true],
    [type.instanceOf(Temporal.Duration), 'PT1H', true],
    [z.custom((value) => value instanceof Temporal.PlainTime), '09:00', true],
    [z.string().transform((text) => Temporal.PlainDate.from(text)), day, true],
    [type.instanceOf(Int32Array), [1], true],
    [z.iso.duration(), 'an hour', false],
    [z.iso.date(), 'today', false],
    [type('string.date'), 'today', false],
    [z.object({ note: z.string().optional() }), 1, false],
    [z.coerce.number(), '1', false],
    [type({ 'note?': 'string' }), 1, false],
    [v.string(), undefined, false],
  ];
  for (const [row, [schema, refused, expected]] of rows.entries())
    assert.is(takesNonJsonType(schema, refused), expected, `row ${row}`);
});

test.run();
