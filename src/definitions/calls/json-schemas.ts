/** Reads the JSON Schema of an argument from its library, and walks through it. */
import { isObject } from '../../base/input/objects.ts';
import type { StandardSchema } from '../definition.ts';

export type JsonSchema = Record<string, unknown>;
type Side = 'input' | 'output';

/** The extension "Standard JSON Schema", which a library may lack. */
interface Convertible {
  readonly jsonSchema?: Record<Side, (options: { target: string; libraryOptions?: object }) => unknown>;
}

/** The keywords that hold schemas. Others, such as `const`, may hold data that only looks like a schema. */
const WITH_ONE = [
  'items',
  'contains',
  'additionalProperties',
  'propertyNames',
  'contentSchema',
  'not',
  'if',
  'then',
  'else',
];
const WITH_SEVERAL = ['properties', 'patternProperties', 'dependentSchemas', 'prefixItems', 'anyOf', 'oneOf', 'allOf'];

/** Returns a copy that the caller may change, or undefined if the library gives none. */
export function jsonSchemaOf(standard: StandardSchema, side: Side): JsonSchema | undefined {
  // One transform would otherwise cost zod's whole output schema.
  return convert(standard, side, side === 'output' ? { unrepresentable: 'any' } : undefined);
}

/** Leaves open what JSON Schema cannot express. The options are those of zod, valibot's converter and ArkType. */
export function lenientJsonSchemaOf(standard: StandardSchema): JsonSchema | undefined {
  const fallback = ({ base }: { readonly base: unknown }): unknown => base;
  return convert(standard, 'input', { unrepresentable: 'any', errorMode: 'ignore', fallback });
}

function convert(standard: StandardSchema, side: Side, libraryOptions: object | undefined): JsonSchema | undefined {
  try {
    const converted = (standard['~standard'] as Convertible).jsonSchema?.[side]({
      target: 'draft-2020-12',
      ...(libraryOptions && { libraryOptions }),
    });
    if (converted === undefined) return undefined;
    const { $schema: _dialect, ...schema } = JSON.parse(JSON.stringify(converted)) as JsonSchema;
    return schema;
  } catch {
    // JSON Schema has no form for some types, such as dates and bigints.
    return undefined;
  }
}

/** The schema within `root` that a `$ref` names. */
export function resolve(root: JsonSchema, reference: unknown): JsonSchema | undefined {
  if (typeof reference !== 'string' || !/^#(\/|$)/.test(reference)) return undefined;
  let target: unknown = root;
  for (const step of reference.split('/').slice(1))
    target = (Object(target) as JsonSchema)[step.replaceAll('~1', '/').replaceAll('~0', '~')];
  return isObject(target) ? target : undefined;
}

/** The schemas that `schema` contains directly or refers to, by their places, such as `anyOf/0` or `$ref`. */
export function subschemasOf(schema: JsonSchema, root: JsonSchema): Map<string, JsonSchema> {
  const found: [string, unknown][] = [['$ref', resolve(root, schema['$ref'])]];
  for (const keyword of WITH_ONE) found.push([keyword, schema[keyword]]);
  for (const keyword of WITH_SEVERAL)
    for (const [key, each] of Object.entries(schema[keyword] ?? {})) found.push([`${keyword}/${key}`, each]);
  return new Map(found.filter((entry): entry is [string, JsonSchema] => isObject(entry[1])));
}

/** `start`, and every schema that it leads to. `places` limits the steps that are taken. */
export function reachableFrom(start: JsonSchema, root: JsonSchema, places = /^/): JsonSchema[] {
  const reached = new Set([start]);
  for (const schema of reached)
    for (const [place, each] of subschemasOf(schema, root)) if (places.test(place)) reached.add(each);
  return [...reached];
}
