/** The OpenAPI documents allow the arguments that the service accepts, in a form that generators can read. */
import { Validator } from '@cfworker/json-schema';
import { toStandardJsonSchema } from '@valibot/to-json-schema';
import { type } from 'arktype';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import * as v from 'valibot';
import { z } from 'zod';
import { callsDocument, openApiDocument } from '../../../src/service/api/openapi.js';
import { takesNonJsonType } from '../../../src/service/requests/non-json-types.js';
import { findProblem } from '../../../src/typed/calls/arguments.js';
import type { StandardSchema, StateMachineDefinition } from '../../../src/typed/definition.js';
import { defineStateMachine } from '../../../src/typed/state-machine.js';

const test = suite('the schemas of calls');
const BODY = '#/paths/~1v1~1calls~1add/post/requestBody/content/application~1json/schema';
const price = z.object({ a: z.number().default(1) }).meta({ id: 'Price' });

function definitionWith(add: Record<string, StandardSchema>): StateMachineDefinition {
  const handlers = { commands: { add: () => 1 }, queries: { count: () => 1 } };
  return defineStateMachine({ name: 'shop', state: () => ({}), args: { add }, ...handlers });
}

test('both documents agree with the check, and refer only to whole components', () => {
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
    const forms = [
      [callsDocument(definition, definition), (value: unknown) => ({ value })],
      [openApiDocument('1', definition), (value: unknown) => [value]],
    ] as const;
    for (const [document, toArgs] of forms) {
      const text = JSON.stringify(document);
      assert.not.match(text, /\$defs|"items":false|"\$ref":"(?!#\/components\/schemas\/[\w.-]+")/);
      const validator = new Validator({ ...(JSON.parse(text) as object), $ref: BODY }, '2020-12');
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
  const validator = new Validator({ ...document, $ref: BODY }, '2020-12');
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

test('z.json() becomes the schema that allows everything', () => {
  const definition = definitionWith({ alone: z.json(), inside: z.array(z.json().optional()) });
  assert.not.match(JSON.stringify(callsDocument(definition, definition)), 'anyOf');
});

test('a schema for a date, a bigint or bytes is recognized, in any library and at any depth', () => {
  const day = '2030-01-01';
  const rows: [StandardSchema, refused: unknown, expected: boolean][] = [
    [z.date().min(new Date(day)), day, true],
    [z.object({ at: z.coerce.date() }), { at: day }, true],
    [z.array(z.bigint().or(z.null())), [1, 2], true],
    [z.array(z.instanceof(Uint8Array)), ['', ''], true],
    [z.object({ files: z.array(z.custom((value) => Buffer.isBuffer(value))) }), { files: [''] }, true],
    [v.array(v.union([v.date(), v.null()])), [day, day], true],
    [type({ from: 'Date', to: 'bigint | null' }), { from: day, to: 1 }, true],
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
