/**
 * The JSON Schema of the values that the service accepts for an argument. It refuses a value that the schema would
 * change, so a field with a default is required, and a field that would be removed is not allowed. Only the library's
 * output schema says that.
 */
import { isDeepStrictEqual } from 'node:util';
import type { StandardSchema } from '../../definitions/definition.ts';
import { jsonSchemaOf, reachableFrom, subschemasOf, type JsonSchema } from '../../definitions/calls/json-schemas.ts';

const SAME_VALUE = /^(allOf|anyOf|oneOf|\$ref)/;

export function acceptedSchema(standard: StandardSchema): JsonSchema {
  const input = jsonSchemaOf(standard, 'input') ?? {};
  const output = jsonSchemaOf(standard, 'output') ?? {};
  // Each side of an intersection must allow the fields of the other.
  const intersected = reachableFrom(input, input).flatMap((each) =>
    'allOf' in each ? reachableFrom(each, input, SAME_VALUE) : [],
  );
  const pairs = new Map([[input, output]]);
  for (const [before, after] of pairs) {
    // A conversion may return another kind of object, which says nothing about its input.
    if (!isDeepStrictEqual(fieldsOf(before), fieldsOf(after))) continue;
    const counterparts = subschemasOf(after, output);
    for (const [place, each] of subschemasOf(before, input)) pairs.set(each, counterparts.get(place) ?? {});
    if ('required' in after) before['required'] = [...new Set([after['required'], before['required'] ?? []].flat())];
    if (after['additionalProperties'] === false && !intersected.includes(before))
      before['additionalProperties'] = false;
  }
  return input;
}

function fieldsOf(schema: JsonSchema): Set<string> {
  return new Set(Object.keys(schema['properties'] ?? {}));
}
