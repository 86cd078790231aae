/** Shows what the schema registry has. */
import type { SchemaVersion } from '../../service/routes/schema-routes.js';
import { showValue } from './message-text.js';

export const FORMATS: Readonly<Record<string, string>> = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };

export function formatName(schemaType: string): string {
  return FORMATS[schemaType] ?? schemaType;
}

/** The registry keeps schemas in JSON on one line, so they are indented. Those of Protobuf stay as they are. */
export function schemaText({ schema }: Pick<SchemaVersion, 'schema'>): string {
  return showValue({ value: schema }, 'json', Infinity)?.text ?? schema.replaceAll('\r\n', '\n');
}

/** Resolves a reference. One that names no context, such as `:.team:`, is in the context of the referring subject. */
export function inContextOf(subject: string, referred: string): string {
  return referred.startsWith(':.') ? referred : (/^:\.[^:]*:/.exec(subject)?.[0] ?? '') + referred;
}
