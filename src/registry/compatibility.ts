/** Applies a subject's compatibility level: which versions a new schema is compared with, and in which direction. */
import type { Call } from './call.js';
import { RegistryError } from './errors.js';
import { Undecidable, type ParsedSchema, type SchemaType } from './formats/format.js';
import type { Version } from './records.js';
import { levelOf } from './settings.js';

export interface NewSchema {
  readonly schemaType: SchemaType;
  readonly parsed: ParsedSchema;
}

/** `earlier`: the oldest is first. Returns the reasons for the newest one that conflicts. Empty: none does. */
export function findConflicts(call: Call, schema: NewSchema, earlier: readonly Version[]): string[] {
  const level = levelOf(call);
  if (level === 'NONE') return [];
  for (const version of level.endsWith('_TRANSITIVE') ? earlier.toReversed() : earlier.slice(-1)) {
    try {
      const reasons = compare(schema, { ...version, parsed: call.state.parsed(version) }, level);
      if (reasons.length > 0)
        return [...reasons, `{oldSchemaVersion: ${version.version}}`, `{compatibility: '${level}'}`];
    } catch (error) {
      if (!(error instanceof Undecidable)) throw error;
      const question = `whether the schema is compatible with version ${version.version} of subject "${call.subject}"`;
      const advice = 'To register it anyway, set the compatibility of the subject to NONE';
      throw new RegistryError('UNDECIDABLE', `This registry cannot decide ${question}: ${error.message}. ${advice}.`);
    }
  }
  return [];
}

function compare(next: NewSchema, old: NewSchema, level: string): string[] {
  if (next.schemaType !== old.schemaType) return ['Incompatible because of different schema type'];
  const reasons = (reader: NewSchema, writer: NewSchema): string[] =>
    reader.parsed.findIncompatibilities(writer.parsed).map(({ errorType, description }) => {
      const named = description.replace(/(?<=\b[Tt]he )(reader|writer)\b/g, (role) =>
        (role === 'reader' ? reader : writer) === next ? 'new schema' : 'old schema',
      );
      return `{errorType:'${errorType}', description:'${named}'}`;
    });
  return [
    ...(level.startsWith('BACKWARD') ? [] : reasons(old, next)),
    ...(level.startsWith('FORWARD') ? [] : reasons(next, old)),
  ];
}
