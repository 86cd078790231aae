/**
 * The records of the topic `_schemas`, in the format of Confluent's registry. Keys and values are JSON. The order of a
 * key's fields is fixed, since compaction compares their bytes.
 */
import { createHash } from 'node:crypto';
import { isObject } from '../../base/input/objects.ts';
import { identityOf, type Contract, type Fields } from './contracts.ts';
import type { Reference, SchemaText } from './formats/parse-schema.ts';

export const SCHEMAS_TOPIC = '_schemas';

export const SETTING_KINDS = ['CONTEXT', 'CONFIG', 'MODE'] as const;

export type { Fields };

/** What an id stands for. */
export type SchemaContent = SchemaText & Contract;

export interface Version extends SchemaContent {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly deleted: boolean;
  /** A stored GUID is kept, whichever rule produced it. Default: the hash of the content. */
  readonly guid?: string | undefined;
  /** When it was registered. */
  readonly ts?: number | undefined;
}

/**
 * `subject`: null is the default context, and in `CONTEXT` it is the name of one. A `value` of null removes what has
 * that key.
 */
export type Change =
  | { readonly keytype: 'SCHEMA'; readonly subject: string; readonly version: number; readonly value: Version | null }
  | {
      readonly keytype: 'DELETE_SUBJECT';
      readonly subject: string;
      readonly value: { readonly version: number } | null;
    }
  | {
      readonly keytype: (typeof SETTING_KINDS)[number];
      readonly subject: string | null;
      readonly value: Fields | null;
    }
  | { readonly keytype: 'NOOP'; readonly subject: null; readonly value: null };

export function storing(value: Version): Change {
  return { keytype: 'SCHEMA', subject: value.subject, version: value.version, value };
}

export function removing({ subject, version }: Version): Change {
  return { keytype: 'SCHEMA', subject, version, value: null };
}

export function writeRecord(change: Change): { readonly key: string; readonly value: string | null } {
  const { keytype } = change;
  if (keytype === 'CONTEXT') {
    const names = { tenant: 'default', context: change.subject };
    return { key: JSON.stringify({ keytype, ...names, magic: 0 }), value: change.value && JSON.stringify(names) };
  }
  const subject = change.subject ?? undefined;
  const isSchema = change.keytype === 'SCHEMA';
  const key = JSON.stringify({ keytype, subject, version: isSchema ? change.version : undefined, magic: +isSchema });
  if (change.value === null) return { key, value: null };
  const value = isSchema
    ? { ...describeVersion(change.value), ts: change.value.ts, deleted: change.value.deleted }
    : change.value;
  return { key, value: JSON.stringify({ subject, ...value }) };
}

/** A version in the form that both records and responses use. */
export function describeVersion(version: Version): Fields {
  const { subject, id, schemaType, references, metadata, ruleSet, schema } = version;
  const content = { schemaType, references: references.length > 0 ? references : undefined, metadata, ruleSet, schema };
  return { subject, version: version.version, id, guid: guidOf(version), ...content };
}

/** Returns null if the record has no effect here, or is not a registry record. */
export function readRecord(keyBytes: Uint8Array | null, valueBytes: Uint8Array | null): Change | null {
  const key = readObject(keyBytes);
  const value = readObject(valueBytes);
  if (key === null || (value === null && valueBytes !== null)) return null;
  const { keytype, context = null, subject = context, version } = key;
  if (subject !== null && typeof subject !== 'string') return null;
  const kind = SETTING_KINDS.find((each) => each === keytype);
  if (kind !== undefined) return { keytype: kind, subject, value: value && settingsIn(value) };
  return subject === null ? null : readSubjectRecord(keytype, { subject, version }, value);
}

function readSubjectRecord(
  keytype: unknown,
  { subject, version }: { readonly subject: string; readonly version: unknown },
  value: Fields | null,
): Change | null {
  const last = value?.['version'];
  if (keytype === 'DELETE_SUBJECT' && isNumber(last)) return { keytype, subject, value: { version: last } };
  if (keytype !== 'SCHEMA' || !isNumber(version)) return null;
  if (value === null) return { keytype, subject, version, value };
  const { id, deleted, guid, ts } = value;
  const content = readContent(value);
  if (!isNumber(id) || typeof content === 'string') return null;
  const known = { guid: typeof guid === 'string' ? guid : undefined, ts: typeof ts === 'number' ? ts : undefined };
  return storing({ ...content, ...known, subject, version, id, deleted: deleted === true });
}

function settingsIn({ subject: _subject, offset: _offset, ts: _ts, ...settings }: Fields): Fields {
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== null));
}

/** Reads the fields that a record and a request share. Returns an error string if one is malformed. */
export function readContent(given: Fields): SchemaContent | string {
  const schema = given['schema'] ?? '';
  const schemaType = given['schemaType'] || 'AVRO';
  const references = given['references'] ?? [];
  const metadata = given['metadata'];
  const ruleSet = given['ruleSet'];
  if (typeof schema !== 'string' || typeof schemaType !== 'string') return 'schema and schemaType must be strings';
  const read = Array.isArray(references) ? references.map(readReference) : [null];
  if (!read.every((each) => each !== null))
    return 'references must be an array of objects with name, subject and version';
  return {
    schemaType: schemaType as SchemaText['schemaType'],
    schema,
    references: read,
    metadata: isObject(metadata) ? metadata : undefined,
    ruleSet: isObject(ruleSet) ? ruleSet : undefined,
  };
}

function readReference(given: unknown): Reference | null {
  if (!isObject(given)) return null;
  const [name, subject] = [given['name'], given['subject']].map((each) =>
    typeof each === 'number' ? String(each) : each,
  );
  const version = coerceInteger(given['version']);
  if (typeof name !== 'string' || typeof subject !== 'string') return null;
  return isNumber(version) || version === -1 ? { name, subject, version } : null;
}

/** Templates and shell scripts write a number as a string. Returns anything else as it is. */
export function coerceInteger(given: unknown): unknown {
  return typeof given === 'string' && /^\s*[+-]?\d+\s*$/.test(given) ? Number(given) : given;
}

/** Ids and versions have 32 bits. */
export function isNumber(given: unknown): given is number {
  return Number.isInteger(given) && (given as number) >= 0 && (given as number) < 2 ** 31;
}

/** Null: the bytes are not a JSON object. */
export function readObject(bytes: Uint8Array | null): Fields | null {
  try {
    const parsed: unknown = JSON.parse(Buffer.from(bytes ?? []).toString());
    // What is nested too deeply to be written again must not be stored. Only with a replacer does V8 find that out.
    return isObject(parsed) && JSON.stringify(parsed, (_, value: unknown) => value) !== '' ? parsed : null;
  } catch {
    return null;
  }
}

export function guidOf(version: Version): string {
  return version.guid ?? hashOf(version);
}

const hashes = new WeakMap<SchemaContent, string>();

/** Identifies the content, as the GUIDs of Confluent's registry do. */
export function hashOf(content: SchemaContent): string {
  const known = hashes.get(content);
  if (known !== undefined) return known;
  const hash = createHash('md5').update(content.schema);
  for (const { name, subject, version } of content.references) {
    hash.update(name).update(subject).update(version.toString(16).padStart(8, '0'), 'hex');
  }
  const text = guidText(hash.update(identityOf(content)).digest());
  hashes.set(content, text);
  return text;
}

export function guidText(bytes: Uint8Array): string {
  return Buffer.from(bytes)
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
