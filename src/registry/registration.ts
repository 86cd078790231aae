/** The calls that bring a schema: they register it, look it up, or test it against a subject. */
import { isDeepStrictEqual } from 'node:util';
import {
  checkSubject,
  isSet,
  respond,
  versionNotFound,
  versionNumber,
  versionsOf,
  type Call,
  type Outcome,
} from './call.js';
import { RegistryError } from './errors.js';
import { InvalidSchema, Undecidable, type ParsedSchema, type SchemaType } from './formats/format.js';
import { MAX_SCHEMA_BYTES } from './formats/limits.js';
import type { Reference } from './formats/parse-schema.js';
import { showVersion } from './reading.js';
import { guidOf, isNumber, readContent, removing, storing, type SchemaContent, type Version } from './records.js';
import { checkWritable, levelOf, modeOf, normalizes } from './settings.js';

type Posted = SchemaContent & NewSchema;

export function register(call: Call): Outcome {
  checkSubject(call.subject);
  const { id, version } = readWishes(call);
  const posted = readPosted(call);
  const isWished = (each: Version): boolean =>
    (id ?? each.id) === each.id && (version ?? each.version) === each.version;
  const known = findSame(call, posted, call.state.versions(call.subject).filter(isWished));
  if (known !== undefined) return respond(showVersion(call, known));
  checkMode(call, id !== null);
  const { parsed: _parsed, ...content } = inherit(call, posted);
  const stored: Version = {
    ...content,
    subject: call.subject,
    id: chooseId(call, content, id),
    version: chooseVersion(call, version),
    deleted: false,
  };
  const isChecked = id === null && !isSet(call, 'force');
  const conflicts = isChecked ? findConflicts(call, posted, call.state.versions(call.subject)) : [];
  if (conflicts.length > 0) {
    const message = `Schema being registered is incompatible with an earlier schema for subject "${call.subject}"`;
    throw new RegistryError('INCOMPATIBLE_SCHEMA', `${message}, details: [${conflicts.join(', ')}]`);
  }
  return respond(showVersion(call, stored), [...findSuperseded(call, stored).map(removing), storing(stored)]);
}

export function lookUp(call: Call): Outcome {
  const posted = readPosted(call);
  const known = findSame(call, posted, versionsOf(call, isSet(call, 'deleted')));
  if (known === undefined) throw new RegistryError('SCHEMA_NOT_FOUND', 'Schema not found');
  return respond(showVersion(call, known));
}

/** Without a version in the path, the level of the subject chooses the versions. */
export function testCompatibility(call: Call): Outcome {
  const all = call.state.versions(call.subject);
  const number = call.version === '' ? null : versionNumber(call);
  const named = number === null ? all.slice(-1) : all.filter(({ version }) => version === number);
  if (number !== null && named.length === 0) throw versionNotFound(number);
  const isVerbose = isSet(call, 'verbose');
  let messages: string[];
  try {
    messages = findConflicts(call, readPosted(call), call.version === '' ? all : named);
  } catch (error) {
    if (!isVerbose || !(error instanceof InvalidSchema)) throw error;
    messages = [`Invalid schema: ${error.message}`];
  }
  return respond({ is_compatible: messages.length === 0, ...(isVerbose && { messages }) });
}

/** Clients write 0, -1 or null for an id or a version that they leave to the registry. */
function readWishes({ body }: Call): { readonly id: number | null; readonly version: number | null } {
  const read = (name: string): number | null => {
    const given = body[name] ?? -1;
    if (given === -1 || given === 0) return null;
    if (isNumber(given)) return given;
    throw new RegistryError('BAD_REQUEST', `${name} must be a whole number from 1 to 2^31-1.`);
  };
  return { id: read('id'), version: read('version') };
}

function readPosted(call: Call): Posted {
  const given = readContent(call.body);
  if (typeof given === 'string') throw new InvalidSchema(given);
  if (given.schema.trim() === '') throw new InvalidSchema('it is empty');
  const checkSize = (text: string): string => {
    if (Buffer.byteLength(text) <= MAX_SCHEMA_BYTES) return text;
    throw new RegistryError(
      'SCHEMA_TOO_LARGE',
      `A schema has at most ${MAX_SCHEMA_BYTES} bytes. Split it with references.`,
    );
  };
  checkSize(given.schema);
  const references = given.references.map((reference) => pin(call, reference));
  const parsed = call.state.parse({ ...given, references });
  if (!normalizes(call)) return { ...given, references, schema: checkSize(parsed.canonical), parsed };
  return { ...given, references: references.sort(inOrder), schema: checkSize(parsed.normalized()), parsed };
}

/** Replaces -1 with the latest version. A new schema cannot refer to a deleted one. */
function pin({ state }: Call, { name, subject, version }: Reference): Reference {
  const found = version === -1 ? state.versions(subject).at(-1) : state.find({ subject, version });
  if (found?.deleted === false) return { name, subject, version: found.version };
  throw new InvalidSchema(
    `its reference ${name} needs version ${version} of subject "${subject}", which does not exist`,
  );
}

function inOrder(one: Reference, other: Reference): number {
  return one.subject === other.subject ? one.version - other.version : one.subject < other.subject ? -1 : 1;
}

/** A schema without metadata or rules takes over those of the latest version. */
function inherit(call: Call, posted: Posted): Posted {
  const latest = modeOf(call) === 'IMPORT' ? undefined : call.state.versions(call.subject).at(-1);
  return { ...posted, metadata: posted.metadata ?? latest?.metadata, ruleSet: posted.ruleSet ?? latest?.ruleSet };
}

/** The newest one with the same meaning. Only for Protobuf does the order within the text count. */
function findSame(call: Call, posted: Posted, versions: readonly Version[]): Version | undefined {
  const { schemaType, schema, references, parsed } = posted;
  const extras = [posted, inherit(call, posted)].map(({ metadata, ruleSet }) => [metadata, ruleSet]);
  const candidates = versions.filter(
    (each) =>
      each.schemaType === schemaType && extras.some((own) => isDeepStrictEqual(own, [each.metadata, each.ruleSet])),
  );
  const refersAlike = (each: Version): boolean => isDeepStrictEqual(each.references, references);
  const exact = candidates.findLast((each) => each.schema === schema && refersAlike(each));
  if (exact !== undefined || schemaType === 'PROTOBUF') return exact;
  const normalized = parsed.normalized();
  return candidates.findLast((each) => {
    if (refersAlike(each)) return call.state.parsed(each).normalized() === normalized;
    // Classes that Avro generates contain the schemas that they refer to.
    return references.length === 0 && call.state.parsed(each).formatted('resolved') === parsed.canonical;
  });
}

function checkMode(call: Call, hasId: boolean): void {
  checkWritable(call);
  if (hasId === (modeOf(call) === 'IMPORT')) return;
  const reason = hasId ? 'is not in import mode, so it takes no id' : 'is in import mode, so it needs an id';
  throw new RegistryError('NOT_PERMITTED', `Subject ${call.subject} ${reason}.`);
}

/** Equal schemas have one id in all subjects. */
function chooseId({ state }: Call, content: SchemaContent, wished: number | null): number {
  const isEqual = (each: Version): boolean =>
    each.schemaType === content.schemaType && guidOf(each) === guidOf(content);
  const id = wished ?? state.withGuid(guidOf(content)).find(isEqual)?.id ?? state.maxId + 1;
  if (!isNumber(id))
    throw new RegistryError('NOT_PERMITTED', 'The highest id is taken. Import the schema with a free one.');
  const [holder] = state.withId(id);
  if (holder === undefined || isEqual(holder)) return id;
  throw new RegistryError('NOT_PERMITTED', `Overwrite new schema with id ${id} is not permitted.`);
}

function chooseVersion(call: Call, wished: number | null): number {
  const { state, subject } = call;
  const next = (state.versions(subject, true).at(-1)?.version ?? 0) + 1;
  const version = wished ?? next;
  if (!isNumber(version) || state.find({ subject, version })?.deleted === false) {
    throw new RegistryError('NOT_PERMITTED', `Subject ${subject} cannot take version ${version}.`);
  }
  if (version === next || modeOf(call) === 'IMPORT') return version;
  throw new InvalidSchema(`its version must be ${next}, which is one more than the previous version`);
}

/** The soft-deleted versions of the subject with the same id, unless other schemas need them. */
function findSuperseded({ state }: Call, { subject, id, version }: Version): Version[] {
  const older = state.withId(id).filter((each) => each.subject === subject && each.deleted && each.version < version);
  return older.filter((each) => state.referrers([each], true).length === 0);
}

interface NewSchema {
  readonly schemaType: SchemaType;
  readonly parsed: ParsedSchema;
}

/** `earlier`: the oldest is first. Returns the reasons for the newest one that conflicts. Empty: none does. */
function findConflicts(call: Call, schema: NewSchema, earlier: readonly Version[]): string[] {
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
