/**
 * Extracts a schema's format and names from its text, without the format libraries. It does not validate: for broken
 * input it finds what it can, and the registry reports the error.
 */
import { isObject } from '../../../base/input/objects.ts';
import type { SchemaType } from '../formats/format.ts';

export interface Outline {
  /** The full name of an Avro type, or the `$id` of a JSON Schema. */
  readonly name: string | undefined;
  /** The schema's own name, and the names of its nested types. */
  readonly defines: ReadonlySet<string>;
  /** What the schema needs from other schemas: maps each reference name to the name that the other schema defines. */
  readonly needs: ReadonlyMap<string, string>;
}

interface Names {
  readonly defines: Set<string>;
  readonly needs: Map<string, string>;
}

const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'];
const NAMED = ['record', 'error', 'enum', 'fixed'];
const JSON_TYPES = ['null', 'boolean', 'integer', 'number', 'string', 'array', 'object'];
const RULE_KEYWORD =
  /^(type|enum|const|\$ref|\$defs|definitions|(all|any|one)Of|not|if|properties|(additional|pattern)Properties|items|prefixItems)$/;
/** Includes the keywords that generators add, such as `connect.type` and `x-owner`. */
const OTHER_KEYWORD =
  /^(\$\w+|id|title|description|default|examples|deprecated|(read|write)Only|nullable|format|pattern|required|then|else|contains|multipleOf|propertyNames|(min|max|exclusive|unique|additional|unevaluated|dependen|content)\w+|javaType|(x-|connect\.|confluent:).+)$/;
/** The nesting limit. The registry refuses a schema long before it is this deep. */
const MAX_LEVELS = 500;
const TEXT_OR_COMMENT = /("(?:[^"\\\n]|\\.)*"?|'(?:[^'\\\n]|\\.)*'?)|\/\/.*|\/\*[^]*?(?:\*\/|$)/g;

/** Undefined: nothing shows that the text is a schema, as with `package.json` or sample data. */
export function recognize(text: string): SchemaType | undefined {
  const json = readJson(text);
  if (json === undefined) return recognizeOther(withoutComments(text));
  if ([json].flat().some(isNamedType)) return 'AVRO';
  if (!isObject(json)) return undefined;
  const { $schema, type, properties } = json;
  if (typeof $schema === 'string') return $schema.includes('json-schema.org') ? 'JSON' : undefined;
  return type === 'object' && isObject(properties) ? 'JSON' : undefined;
}

/**
 * For a text that `recognize` does not know, such as `"string"`, the usual schema of a key. In a folder it may be data.
 */
export function isAvroPrimitive(text: string): boolean {
  return PRIMITIVES.includes(readJson(text) as string);
}

/**
 * For a text that `recognize` does not know, such as `{"type":"string"}`: it has nothing but keywords of JSON Schema.
 */
export function mayBeJsonSchema(text: string): boolean {
  const json = readJson(text);
  if (!isObject(json) || !Object.keys(json).every((key) => RULE_KEYWORD.test(key) || OTHER_KEYWORD.test(key)))
    return false;
  const hasRule = Object.keys(json).some((key) => RULE_KEYWORD.test(key));
  return hasRule && [json['type'] ?? []].flat().every((type) => JSON_TYPES.includes(type as string));
}

/**
 * Recognizes text that is not valid JSON. A schema with a syntax error must still reach the registry, which reports the
 * error.
 */
function recognizeOther(text: string): SchemaType | undefined {
  if (!/^\s*[[{"]/.test(text)) return /\b(syntax|edition|message|enum)\b/.test(text) ? 'PROTOBUF' : undefined;
  if (/"type"\s*:\s*"record"/.test(text) && text.includes('"fields"')) return 'AVRO';
  const isObjectType = /"type"\s*:\s*"object"/.test(text) && text.includes('"properties"');
  return isObjectType || text.includes('//json-schema.org/') ? 'JSON' : undefined;
}

function isNamedType(part: unknown): boolean {
  if (!isObject(part) || typeof part['name'] !== 'string') return false;
  return NAMED.includes(part['type'] as string) && ['fields', 'symbols', 'size'].some((key) => key in part);
}

export function outlineOf(schemaType: SchemaType, text: string): Outline {
  const names: Names = { defines: new Set(), needs: new Map() };
  if (schemaType === 'PROTOBUF') {
    const imports = withoutComments(text).matchAll(/\bimport\s*(?:(?:public|weak)\s*)?["']([^"'\n]+)["']\s*;/g);
    return { ...names, name: undefined, needs: new Map(Array.from(imports, ([, path = '']) => [path, path])) };
  }
  const name = (schemaType === 'AVRO' ? visitAvro : visitJson)(readJson(text), '', names, 0);
  return { ...names, name, needs: new Map([...names.needs].filter(([, target]) => !names.defines.has(target))) };
}

/** Returns the name that the part defines. */
function visitAvro(part: unknown, namespace: string, names: Names, level: number): string | undefined {
  const qualify = (name: string, space: string): string =>
    name.includes('.') || space === '' ? name : `${space}.${name}`;
  if (level > MAX_LEVELS) return undefined;
  if (typeof part === 'string' && !PRIMITIVES.includes(part))
    names.needs.set(qualify(part, namespace), qualify(part, namespace));
  if (Array.isArray(part)) for (const branch of part) visitAvro(branch, namespace, names, level + 1);
  if (!isObject(part)) return undefined;
  const { type, items, values, fields } = part;
  if (!isNamedType(part)) {
    visitAvro({ array: items, map: values }[type as string] ?? type, namespace, names, level + 1);
    return undefined;
  }
  const name = qualify(part['name'] as string, typeof part['namespace'] === 'string' ? part['namespace'] : namespace);
  names.defines.add(name);
  const types = [fields].flat().map((field) => isObject(field) && field['type']);
  visitAvro(types, name.split('.').slice(0, -1).join('.'), names, level + 1);
  return name;
}

/** Returns the id of the part. */
function visitJson(part: unknown, outer: string, names: Names, level: number): string | undefined {
  if (typeof part !== 'object' || part === null || level > MAX_LEVELS) return undefined;
  const { id, $id = id, $ref } = part as Readonly<Record<string, unknown>>;
  const [own = '', reference = ''] = [$id, $ref].map((text) => (typeof text === 'string' ? text.split('#')[0] : ''));
  const resolve = (name: string, base: string): string => (URL.canParse(name, base) ? new URL(name, base).href : name);
  const base = own === '' ? outer : resolve(own, outer);
  if (own !== '') names.defines.add(base);
  if (reference !== '') names.needs.set(reference, resolve(reference, base));
  for (const inner of Object.values(part)) visitJson(inner, base, names, level + 1);
  return own === '' ? undefined : base;
}

/** Avro's parser for Java allows comments. Undefined: it is not JSON. */
function readJson(text: string): unknown {
  try {
    return JSON.parse(withoutComments(text));
  } catch {
    return undefined;
  }
}

function withoutComments(text: string): string {
  return text.replace(TEXT_OR_COMMENT, (_, quoted?: string) => quoted ?? ' ');
}
