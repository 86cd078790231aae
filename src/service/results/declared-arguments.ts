/** The `args` of a definition as plain data, for the command, the console and the OpenAPI document. */
import { isObject } from '../../base/input/objects.ts';
import { jsonTypeOf, type DeclaredArgument, type DeclaredArguments } from '../../base/text/call-arguments.ts';
import { isOptional } from '../../definitions/calls/arguments.ts';
import type { ArgumentOptions, StandardSchema } from '../../definitions/definition.ts';
import { jsonSchemaOf, resolve, type JsonSchema } from '../../definitions/calls/json-schemas.ts';

/** Empty for a definition without `args`. */
export function describeArguments({ args }: ArgumentOptions = {}): { args?: DeclaredArguments } {
  if (args === undefined) return {};
  const calls = Object.entries(args).map(([call, schemas]) => [call, Object.entries(schemas).map(describe)] as const);
  return { args: Object.fromEntries(calls) };
}

function describe([name, standard]: [string, StandardSchema]): DeclaredArgument {
  const named = { name, optional: isOptional(standard) };
  const schema = jsonSchemaOf(standard, 'input');
  if (schema === undefined) return named;
  const types = [...new Set(typesOf(schema, schema))];
  return types.includes('any') ? { ...named, schema } : { ...named, schema, types };
}

/** Includes `any` if the schema does not name all its types. */
function typesOf(schema: unknown, root: JsonSchema, followed: readonly unknown[] = []): string[] {
  if (!isObject(schema)) return ['any'];
  const { type, anyOf, oneOf, allOf, $ref } = schema;
  if (type !== undefined) return [type].flat() as string[];
  const values = 'const' in schema ? [schema['const']] : schema['enum'];
  if (Array.isArray(values)) return values.map(jsonTypeOf);
  const parts = anyOf ?? oneOf ?? allOf;
  if (Array.isArray(parts)) return parts.flatMap((part) => typesOf(part, root, followed));
  return followed.includes($ref) ? ['any'] : typesOf(resolve(root, $ref), root, [...followed, $ref]);
}
