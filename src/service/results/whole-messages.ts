/** Messages in the form in which launchers read them: never cut, and with the bytes of every part beside its text. */
import { shownJson } from '../../base/text/exact-json.ts';
import type { TopicMessage } from '../../index.ts';

/** The raw fields are in Base64. */
export interface WholeMessage extends Pick<TopicMessage, 'partition' | 'offset' | 'timestamp' | 'key' | 'value'> {
  readonly headers: Readonly<Record<string, string>>;
  readonly rawKey: string | null;
  readonly rawValue: string | null;
  readonly rawHeaders: Readonly<Record<string, (string | null)[]>>;
  readonly decodedKey?: string;
  readonly undecodable?: string;
  readonly schemaType?: string;
  readonly keySchemaType?: string;
}

/** For a message that was read as bytes, or with its schema. */
export function wholeMessage(message: TopicMessage<unknown>): WholeMessage {
  const { partition, offset, timestamp, key, schema, keySchema, undecodable } = message;
  const bytes = message.rawValue ?? (message.value as Uint8Array | null);
  const raw = new Map(Object.entries(message.rawHeaders ?? {}));
  const headers = Object.entries(message.headers);
  return {
    partition,
    offset,
    timestamp,
    key,
    value: schema === undefined ? bytes && Buffer.from(bytes).toString() : shownJson(schema, message.value, bytes),
    headers: Object.fromEntries(headers.map(([name, texts]) => [name, [texts].flat().at(-1) ?? ''])),
    rawKey: base64Of(message.rawKey ?? key),
    rawValue: base64Of(bytes),
    rawHeaders: Object.fromEntries(
      headers.map(([name, texts]) => [name, [raw.has(name) ? raw.get(name) : texts].flat().map(base64Of)]),
    ),
    ...(keySchema && { decodedKey: shownJson(keySchema, message.decodedKey, message.rawKey ?? key) }),
    ...(undecodable !== undefined && { undecodable }),
    ...(schema && { schemaType: schema.type }),
    ...(keySchema && { keySchemaType: keySchema.type }),
  };
}

function base64Of(field: string | Uint8Array | null = null): string | null {
  return field === null ? null : Buffer.from(field).toString('base64');
}
