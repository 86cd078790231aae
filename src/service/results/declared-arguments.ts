/** The `args` of a definition as plain data, for the command, the console and the OpenAPI document. */
import { isObject } from '../../input/objects.js';
import { jsonTypeOf, type DeclaredArgument, type DeclaredArguments } from '../../text/call-arguments.js';
import { findProblem } from '../../typed/calls/arguments.js';
import type { ArgumentOptions, StandardSchema } from '../../typed/definition.js';

/** The extension "Standard JSON Schema", which a library may lack. */
interface Convertible {
  readonly jsonSchema?: { input(options: { target: string }): unknown };
}

/** Empty for a definition without `args`. */
export function describeArguments({ args }: ArgumentOptions = {}): { args?: DeclaredArguments } {
  if (args === undefined) return {};
  const calls = Object.entries(args).map(([call, schemas]) => [call, Object.entries(schemas).map(describe)] as const);
  return { args: Object.fromEntries(calls) };
}

function describe([name, standard]: [string, StandardSchema]): DeclaredArgument {
  const named = { name, optional: findProblem(name, standard, undefined) === null };
  try {
    const converted = (standard['~standard'] as Convertible).jsonSchema?.input({ target: 'draft-2020-12' });
    if (converted === undefined) return named;
    const { $schema: _dialect, ...schema } = JSON.parse(JSON.stringify(converted)) as Record<string, unknown>;
    const types = [...new Set(typesOf(schema, schema))];
    return types.includes('any') ? { ...named, schema } : { ...named, schema, types };
  } catch {
    // JSON Schema has no form for some types, such as dates and bigints.
    return named;
  }
}

/** Includes `any` if the schema does not name all its types. */
function typesOf(schema: unknown, root: object): string[] {
  if (!isObject(schema)) return ['any'];
  const { type, anyOf, oneOf, allOf, $ref } = schema;
  if (type !== undefined) return [type].flat() as string[];
  const values = 'const' in schema ? [schema['const']] : schema['enum'];
  if (Array.isArray(values)) return values.map(jsonTypeOf);
  const parts = anyOf ?? oneOf ?? allOf;
  if (Array.isArray(parts)) return parts.flatMap((part) => typesOf(part, root));
  if (typeof $ref !== 'string' || !$ref.startsWith('#/')) return ['any'];
  const target = $ref
    .split('/')
    .slice(1)
    .reduce<unknown>((parent, key) => (isObject(parent) ? parent[key] : undefined), root);
  return typesOf(target, root);
}
