/**
 * The JSON Schemas of declared arguments and results, as parts of one OpenAPI document. Generators read only
 * references to whole components, so every schema that is referred to becomes one.
 */
import { isDeepStrictEqual } from 'node:util';
import type { StandardSchema } from '../../definitions/definition.ts';
import { isOptional } from '../../definitions/calls/arguments.ts';
import { lenientJsonSchemaOf, reachableFrom, resolve, type JsonSchema } from '../../definitions/calls/json-schemas.ts';
import { acceptsUndefined } from '../../definitions/calls/results.ts';
import { acceptedSchema } from './accepted-schema.ts';

type Declared = Readonly<Record<string, StandardSchema>>;

export class ArgumentSchemas {
  readonly components: Record<string, object> = {};
  /** By content, so that calls which share a named schema get one type. */
  readonly #references = new Map<string, string>();
  readonly #typeNames = new Set<string>();

  /** `id`: the call's operation id, with which the names of its components begin. */
  asTuple(id: string, declared: Declared): object {
    const prefixItems = Object.entries(declared).map(([title, standard], position) => {
      return { ...this.#embed(`${id}.${position + 1}`, acceptedSchema(standard), 'Input'), title };
    });
    const minItems = Object.values(declared).findLastIndex((standard) => !isOptional(standard)) + 1;
    const items = prefixItems.length === 0 ? { items: {} } : { prefixItems };
    return { type: 'array', ...items, minItems, maxItems: prefixItems.length };
  }

  byName(id: string, declared: Declared): object {
    const entries = Object.entries(declared);
    const fields = entries.map(([name, standard]) => {
      return [name, this.#embedField(`${id}.${name}`, acceptedSchema(standard), 'Input')] as const;
    });
    const required = entries.flatMap(([name, standard]) => (isOptional(standard) ? [] : name));
    const schema = { type: 'object', properties: Object.fromEntries(fields), required, additionalProperties: false };
    return { $ref: this.#add(`${id}.args`, schema) };
  }

  /** The body of a call's response. `others`: its fields beside the result. */
  asResponse(id: string, standard: StandardSchema, others: object): object {
    const declared = lenientJsonSchemaOf(standard) ?? {};
    const value = this.#embedField(`${id}.value`, declared, 'Output');
    const result = acceptsUndefined(standard) && !allowsNull(value) ? { anyOf: [value, { type: 'null' }] } : value;
    const schema = { type: 'object', properties: { result, ...others }, required: ['result'] };
    return { $ref: this.#add(`${id}.result`, schema) };
  }

  /** Objects become components too, since they would otherwise be anonymous structs in Go. */
  #embedField(name: string, root: JsonSchema, suffix: string): JsonSchema {
    const schema = this.#embed(name, root, suffix);
    return 'properties' in schema ? { $ref: this.#add(name, schema) } : schema;
  }

  /** Changes `root`, whose references are relative to itself, and returns what stands for it in the document. */
  #embed(name: string, root: JsonSchema, suffix: string): JsonSchema {
    for (const schema of reachableFrom(root, root)) simplify(schema, root);
    const schemas = reachableFrom(root, root);
    const moved = new Map<unknown, string>();
    for (const { $ref } of schemas) {
      const target = resolve(root, $ref);
      if (target === undefined || moved.has($ref)) continue;
      const wanted = givenNameOf($ref as string, suffix) ?? (target === root ? name : `${name}.part`);
      const content = JSON.stringify([wanted, reachableFrom(target, root)]);
      const reference = this.#references.getOrInsertComputed(content, () => this.#add(wanted, target));
      moved.set($ref, reference);
    }
    for (const schema of schemas) {
      if (moved.has(schema['$ref'])) schema['$ref'] = moved.get(schema['$ref']);
      delete schema['$defs'];
      delete schema['$id'];
    }
    // Only now, since `simplify` and the names of components depend on the schema as its library gave it.
    // Go's generator would give a number without a format 32 bits.
    markDoubles(schemas);
    return moved.has('#') ? { $ref: moved.get('#') } : root;
  }

  /** Returns its reference. Generators drop case and punctuation from a name, which must be unique even then. */
  #add(wanted: string, schema: object): string {
    const typeNameOf = (name: string): string => name.replaceAll(/[\W_]/g, '').toLowerCase();
    const allowed = wanted.replaceAll(/[^\w.-]/g, '_');
    let name = allowed;
    for (let count = 2; this.#typeNames.has(typeNameOf(name)); count += 1) name = `${allowed}.other${count}`;
    this.#typeNames.add(typeNameOf(name));
    this.components[name] = schema;
    return `#/components/schemas/${name}`;
  }
}

/** The suffix keeps a name such as Error or Client apart from the document's and the generator's own types. */
function givenNameOf(reference: string, suffix: string): string | undefined {
  const given = /^#\/\$defs\/([a-z][^/]*)$/i.exec(reference)?.[1];
  return given === undefined ? undefined : `${given}${suffix}`;
}

/** Recognizes the forms in which libraries write a nullable or an open schema. */
function allowsNull(schema: JsonSchema): boolean {
  const { type, anyOf } = schema;
  if (Array.isArray(anyOf)) return (anyOf as JsonSchema[]).some(allowsNull);
  return Object.keys(schema).length === 0 || [type].flat().includes('null');
}

function markDoubles(schemas: readonly JsonSchema[]): void {
  for (const schema of schemas) if ([schema['type']].flat().includes('number')) schema['format'] ??= 'double';
}

/** Rewrites two forms on which generators fail, without changing what they allow. */
function simplify(schema: JsonSchema, root: JsonSchema): void {
  const { items, prefixItems, $ref } = schema;
  // openapi-python-client rejects a document with `items: false`.
  if (items === false) {
    schema['maxItems'] ??= Array.isArray(prefixItems) ? prefixItems.length : 0;
    delete schema['items'];
  }
  // openapi-typescript turns the recursive union of all JSON values into a type that does not compile.
  const anyJson = [
    ...['string', 'number', 'boolean', 'null'].map((type) => ({ type })),
    { type: 'array', items: { $ref } },
    { type: 'object', propertyNames: { type: 'string' }, additionalProperties: { $ref } },
  ];
  const target = resolve(root, $ref);
  if (target !== undefined && isDeepStrictEqual(target['anyOf'], anyJson)) delete target['anyOf'];
}
