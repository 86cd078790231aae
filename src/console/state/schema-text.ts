/** Shows what the schema registry has. */
import type { SchemaVersion } from '../../service/routes/schema-routes.ts';
import { indentJson } from '../../base/text/indented-json.ts';
import { isJson } from './message-text.ts';

export const FORMATS: Readonly<Record<string, string>> = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };

export function formatName(schemaType: string): string {
  return FORMATS[schemaType] ?? schemaType;
}

/** The registry keeps schemas in JSON on one line, so they are indented. Those of Protobuf stay as they are. */
export function schemaText({ schema }: Pick<SchemaVersion, 'schema'>): string {
  return isJson(schema) ? indentJson(schema, Infinity, (token) => token).text : schema.replaceAll('\r\n', '\n');
}

/** The full names of the message types in a Protobuf schema, in their order. */
export function messageTypesIn(schema: string): string[] {
  const code = schema.replace(/"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\/\/.*|\/\*[^]*?\*\//g, ' ');
  const scopes = [/\bpackage\s+([\w.]+)\s*;/.exec(code)?.[1] ?? ''];
  const names: string[] = [];
  for (const [token, name] of code.matchAll(/\bmessage\s+(\w+)\s*\{|[{}]/g)) {
    if (token === '}') scopes.pop();
    else scopes.push(name ?? '');
    if (name !== undefined) names.push(scopes.filter(Boolean).join('.'));
  }
  return names;
}

/** Resolves a reference. One that names no context, such as `:.team:`, is in the context of the referring subject. */
export function inContextOf(subject: string, referred: string): string {
  return referred.startsWith(':.') ? referred : (/^:\.[^:]*:/.exec(subject)?.[0] ?? '') + referred;
}

/**
 * The JSON to send for what a user has typed. For a schema of strings, `42` is a string too. Throws a `SyntaxError` for
 * a broken object or array, which the service would take for a string.
 */
export function jsonForSchema(typed: string, schema: string): string {
  const types = isJson(schema) ? typesOf(JSON.parse(schema)) : [];
  if (typed === 'null' && types.includes('null')) return typed;
  if (types.filter((type) => type !== 'null').join() === 'string')
    return /^".*"$/s.test(typed) && isJson(typed) ? typed : JSON.stringify(typed);
  if (/^\s*[[{]/.test(typed)) JSON.parse(typed);
  return typed;
}

/** Avro and JSON Schema both write `"string"` or a union with `"null"`, alone or as the field `type`. */
function typesOf(schema: unknown): unknown[] {
  if (Array.isArray(schema)) return schema.flatMap(typesOf);
  return typeof schema === 'object' && schema !== null && 'type' in schema ? typesOf(schema.type) : [schema];
}
