/**
 * The records of the topic `_schemas`, in the format of Confluent's registry. Keys and values are JSON. The order of a
 * key's members is fixed, since compaction compares their bytes.
 */
import { createHash } from 'node:crypto';
import { isObject } from '../objects.js';
import type { Reference, SchemaText } from './formats/parse-schema.js';

export const SCHEMAS_TOPIC = '_schemas';

export type Members = Readonly<Record<string, unknown>>;

/** What an id stands for. Metadata and rules are for clients, and are only kept here. */
export interface SchemaContent extends SchemaText {
  readonly metadata?: Members | undefined;
  readonly ruleSet?: Members | undefined;
}

export interface Version extends SchemaContent {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly deleted: boolean;
}

/** `subject` null: the whole registry. A `value` of null removes what has that key. */
export type Change =
  | { readonly keytype: 'SCHEMA'; readonly subject: string; readonly version: number; readonly value: Version | null }
  | {
      readonly keytype: 'DELETE_SUBJECT';
      readonly subject: string;
      readonly value: { readonly version: number } | null;
    }
  | { readonly keytype: 'CONFIG' | 'MODE'; readonly subject: string | null; readonly value: Members | null }
  | { readonly keytype: 'NOOP'; readonly subject: null; readonly value: null };

export function storing(value: Version): Change {
  return { keytype: 'SCHEMA', subject: value.subject, version: value.version, value };
}

export function removing({ subject, version }: Version): Change {
  return { keytype: 'SCHEMA', subject, version, value: null };
}

export function writeRecord(change: Change): { readonly key: string; readonly value: string | null } {
  const { keytype } = change;
  const subject = change.subject ?? undefined;
  const isSchema = change.keytype === 'SCHEMA';
  const key = JSON.stringify({ keytype, subject, version: isSchema ? change.version : undefined, magic: +isSchema });
  if (change.value === null) return { key, value: null };
  const value = isSchema ? { ...describeVersion(change.value), deleted: change.value.deleted } : change.value;
  return { key, value: JSON.stringify({ subject, ...value }) };
}

/** As both records and responses have it. */
export function describeVersion(version: Version): Members {
  const { subject, id, schemaType, references, metadata, ruleSet, schema } = version;
  const content = { schemaType, references: references.length > 0 ? references : undefined, metadata, ruleSet, schema };
  return { subject, version: version.version, id, guid: guidOf(version), ...content };
}

/** Null: it changes nothing here, or is not a record of a registry. */
export function readRecord(keyBytes: Uint8Array | null, valueBytes: Uint8Array | null): Change | null {
  const [key, value] = [readObject(keyBytes), readObject(valueBytes)];
  if (key === null || (value === null && valueBytes !== null)) return null;
  const { keytype, subject = null, version } = key;
  if (subject !== null && typeof subject !== 'string') return null;
  if (keytype === 'CONFIG' || keytype === 'MODE') return { keytype, subject, value: value && settingsIn(value) };
  return subject === null ? null : readSubjectRecord(keytype, { subject, version }, value);
}

function readSubjectRecord(
  keytype: unknown,
  { subject, version }: { readonly subject: string; readonly version: unknown },
  value: Members | null,
): Change | null {
  const last = value?.['version'];
  if (keytype === 'DELETE_SUBJECT' && isNumber(last)) return { keytype, subject, value: { version: last } };
  if (keytype !== 'SCHEMA' || !isNumber(version)) return null;
  if (value === null) return { keytype, subject, version, value };
  const { id, deleted } = value;
  const content = readContent(value);
  if (!isNumber(id) || typeof content === 'string') return null;
  return storing({ ...content, subject, version, id, deleted: deleted === true });
}

function settingsIn({ subject: _subject, offset: _offset, ts: _ts, ...settings }: Members): Members {
  return settings;
}

/** Reads the members that a record and a request share. Returns a text if one of them is malformed. */
export function readContent(given: Members): SchemaContent | string {
  const [schema, schemaType] = [given['schema'] ?? '', given['schemaType'] || 'AVRO'];
  const [references, metadata, ruleSet] = [given['references'] ?? [], given['metadata'], given['ruleSet']];
  if (typeof schema !== 'string' || typeof schemaType !== 'string') return 'schema and schemaType must be strings';
  if (!Array.isArray(references) || !references.every(isReference)) {
    return 'references must be a list of objects with name, subject and version';
  }
  return {
    schemaType: schemaType as SchemaText['schemaType'],
    schema,
    references: references.map(({ name, subject, version }) => ({ name, subject, version })),
    metadata: isObject(metadata) ? metadata : undefined,
    ruleSet: isObject(ruleSet) ? ruleSet : undefined,
  };
}

function isReference(given: unknown): given is Reference {
  if (!isObject(given)) return false;
  const { name, subject, version } = given;
  return typeof name === 'string' && typeof subject === 'string' && (isNumber(version) || version === -1);
}

/** Ids and versions have 32 bits. */
export function isNumber(given: unknown): given is number {
  return Number.isInteger(given) && (given as number) >= 0 && (given as number) < 2 ** 31;
}

/** Null: the bytes are not a JSON object. */
export function readObject(bytes: Uint8Array | null): Members | null {
  try {
    const parsed: unknown = JSON.parse(Buffer.from(bytes ?? []).toString());
    // What is nested too deeply to be written again must not be stored.
    return isObject(parsed) && JSON.stringify(parsed) !== '' ? parsed : null;
  } catch {
    return null;
  }
}

const guids = new WeakMap<SchemaContent, string>();

/** Identifies the content. Without metadata and rules, it is the same as in Confluent's registry. */
export function guidOf(content: SchemaContent): string {
  const known = guids.get(content);
  if (known !== undefined) return known;
  const { schema, references, metadata, ruleSet } = content;
  const hash = createHash('md5').update(schema);
  for (const { name, subject, version } of references) {
    hash.update(name).update(subject).update(version.toString(16).padStart(8, '0'), 'hex');
  }
  if (metadata ?? ruleSet) hash.update(JSON.stringify([metadata, ruleSet]));
  const guid = guidText(hash.digest());
  guids.set(content, guid);
  return guid;
}

export function guidText(bytes: Uint8Array): string {
  return Buffer.from(bytes)
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
