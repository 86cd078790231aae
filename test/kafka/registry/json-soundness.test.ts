/**
 * Where a change between two generated JSON Schemas counts as harmless, the reader accepts every generated value that
 * the writer accepts. The validator judges that from the original schemas. Confluent is lenient in two rules, which are
 * left out here: a newly required property with a `default`, and a value that fits several branches of the reader's
 * `oneOf`.
 * @proof It tries many generated cases.
 */
import { Validator, type Schema } from '@cfworker/json-schema';
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { compile } from '../../../src/kafka/registry/formats/json/compile.ts';
import { isIncluded } from '../../../src/kafka/registry/formats/json/inclusion.ts';
import type { Rule } from '../../../src/kafka/registry/formats/json/rule.ts';

const test = suite('JSON Schema soundness');
const PAIRS = 1_500;
const name = fc.constantFrom('a', 'b', 'ab');
const count = fc.nat(2);
const primitive = fc.constantFrom(null, true, 0, 1, 2, 1.5, '', 'a', 'ab');
const typeName = fc.constantFrom('null', 'integer', 'number', 'string', 'array', 'object');
const few = <Item>(item: fc.Arbitrary<Item>): fc.Arbitrary<Item[]> => fc.array(item, { minLength: 1, maxLength: 2 });
const named = <Item>(item: fc.Arbitrary<Item>): fc.Arbitrary<object> =>
  fc.dictionary(name, item, { maxKeys: 3, noNullPrototype: true });

function valueOf(depth: number): fc.Arbitrary<unknown> {
  return depth === 0
    ? primitive
    : fc.oneof(primitive, fc.array(valueOf(depth - 1), { maxLength: 3 }), named(valueOf(depth - 1)));
}

function schemaOf(depth: number): fc.Arbitrary<object> {
  const inner = depth === 0 ? fc.boolean() : fc.oneof({ arbitrary: schemaOf(depth - 1), weight: 4 }, fc.boolean());
  const member = fc.oneof({ arbitrary: inner, weight: 6 }, fc.constant({ $ref: '#' }));
  const exclusive = fc.tuple(member, member).map(([a, b]) => [
    { type: 'array', items: a },
    { type: 'object', additionalProperties: b },
  ]);
  const groups = [
    { type: fc.oneof(typeName, few(typeName)), enum: few(primitive) },
    {
      type: typeName,
      const: primitive,
      minimum: count,
      exclusiveMaximum: count,
      multipleOf: fc.constantFrom(0.5, 1, 2),
    },
    { maxLength: count, minLength: count, pattern: name },
    { prefixItems: few(member), items: member, maxItems: count, uniqueItems: fc.boolean() },
    { contains: member, minContains: count, maxContains: count },
    { properties: named(member), additionalProperties: member, required: few(name) },
    { properties: named(member), patternProperties: named(member), additionalProperties: member },
    { dependentRequired: named(few(name)), dependentSchemas: named(inner), minProperties: count, propertyNames: inner },
    { anyOf: few(inner), allOf: few(inner) },
    { oneOf: exclusive, not: inner },
    { if: inner, then: inner, else: inner },
    { properties: named(member), unevaluatedProperties: member },
  ].map((group) => fc.record(group as Record<string, fc.Arbitrary<unknown>>, { requiredKeys: [] }));
  return few(fc.oneof(...groups)).map((parts) => Object.assign({}, ...parts) as object);
}

/** Changes one keyword somewhere in `schema` to what `donor` has there. Unrelated schemas are rarely compatible. */
function mutate(schema: object, donor: object, [choice = 0, action = 0]: readonly number[]): object {
  const copy = JSON.parse(JSON.stringify(schema)) as Record<string, unknown>;
  const places: Record<string, unknown>[] = [];
  const visit = (place: unknown): void => {
    if (typeof place !== 'object' || place === null || '$ref' in place) return;
    places.push(place as Record<string, unknown>);
    for (const [keyword, value] of Object.entries(place)) {
      if (/^(properties|patternProperties|dependentSchemas|anyOf|allOf|prefixItems)$/.test(keyword))
        Object.values(value as object).forEach(visit);
      else if (/^(not|if|then|else|items|contains|additionalProperties)$/.test(keyword)) visit(value);
    }
  };
  visit(copy);
  const place = places[choice % places.length] ?? copy;
  const keyword = Object.keys(place)[action % 4];
  if (keyword !== undefined) Reflect.deleteProperty(place, keyword);
  if (action % 3 > 0) Object.assign(place, donor);
  return copy;
}

function isCompatible(writer: string, reader: string): boolean {
  const ruleOf = (text: string): Rule => {
    const { rule, isValid } = compile(JSON.parse(text), new Map(), new Map());
    assert.ok(isValid, text);
    return rule;
  };
  return isIncluded(ruleOf(writer), ruleOf(reader));
}

test('a compatible reader accepts what the writer accepts', async () => {
  const values = await fc.sample(valueOf(2), { seed: 1, numRuns: 150 });
  const textOf = (schema: object): string =>
    JSON.stringify({ $schema: 'https://json-schema.org/draft/2020-12/schema', ...schema });
  const validatorOf = (text: string): Validator => new Validator(JSON.parse(text) as Schema);
  const changes = fc.tuple(schemaOf(2), schemaOf(1), fc.tuple(fc.nat(50), fc.nat(11)));
  let compatible = 0;
  for (const [schema, donor, choices] of await fc.sample(changes, { seed: 1, numRuns: PAIRS })) {
    const first = textOf(schema);
    const second = textOf(mutate(schema, donor, choices));
    for (const [writer, reader] of [
      [first, second],
      [second, first],
    ] as const) {
      if (writer === reader || !isCompatible(writer, reader)) continue;
      compatible += 1;
      const writes = validatorOf(writer);
      const reads = validatorOf(reader);
      const lost = values.filter((value) => !reads.validate(value).valid && writes.validate(value).valid);
      assert.equal(lost, [], `${writer}\n${reader}`);
    }
  }
  assert.ok(compatible > PAIRS / 2, `only ${compatible} pairs were compatible`);
});

test.run();
