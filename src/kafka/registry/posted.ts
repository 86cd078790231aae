/** The schema in the body of a request: how it is read, completed from its subject, and checked as a new one. */
import { isSet, refusesLikeConfluent, type Call } from './call.ts';
import { fullSubject } from './contexts.ts';
import { mergeMetadata, mergeRuleSets, propertyOf, VERSION_PROPERTY, withVersion, type Contract } from './contracts.ts';
import { RegistryError } from './errors.ts';
import { InvalidSchema, type ValidationError, type ParsedSchema } from './formats/format.ts';
import { MAX_SCHEMA_BYTES } from './formats/limits.ts';
import type { Reference } from './formats/parse-schema.ts';
import { readContent, type SchemaContent } from './records.ts';
import { configOf, isImporting } from './settings.ts';

const WITHOUT_VALIDATION =
  'to let an old schema in, start the registry with --no-validate-new-schemas or validateNewSchemas: false';

export interface Posted extends SchemaContent {
  readonly parsed: ParsedSchema;
  /** The schema before normalization, which can lose details. */
  readonly asSent: ParsedSchema;
}

/** `inherits`: a request without a schema text means the subject's latest schema. */
export function readPosted(call: Call, { inherits = false } = {}): Posted {
  const read = readContent(call.body);
  if (typeof read === 'string') throw new InvalidSchema(read);
  const latest = inherits && !isImporting(call) ? call.state.latest(call.subject) : undefined;
  const { schemaType, schema, references: named } = read.schema.trim() === '' ? (latest ?? read) : read;
  if (schema.trim() === '') throw new InvalidSchema('it is empty');
  if (Buffer.byteLength(schema) > MAX_SCHEMA_BYTES)
    throw new RegistryError(
      'SCHEMA_TOO_LARGE',
      `A schema must not exceed ${MAX_SCHEMA_BYTES} bytes. Split it with references.`,
    );
  const references = named.map((reference) => pin(call, reference));
  const parsed = call.state.parse({ schemaType, schema, references }, call.subject);
  const posted = {
    schemaType,
    references,
    parsed,
    asSent: parsed,
    metadata: mergeMetadata([read.metadata]),
    ruleSet: read.ruleSet,
  };
  if (!normalizes(call)) return { ...posted, schema: parsed.canonical };
  const normal = { schemaType, schema: parsed.normalized(), references: references.toSorted(inOrder) };
  return {
    ...posted,
    ...normal,
    parsed: needsNewParse(parsed, normal.schema) ? call.state.parse(normal, call.subject) : parsed,
  };
}

/**
 * Whether the normalized text must be parsed again. An invalid schema is not, since normalizing can hide its error,
 * such as an invalid default.
 */
function needsNewParse(parsed: ParsedSchema, normalized: string): boolean {
  return normalized !== parsed.canonical && parsed.findValidationErrors().length === 0;
}

function normalizes(call: Call): boolean {
  return (isSet(call, 'normalize') || configOf(call)['normalize'] === true) && !isImporting(call);
}

/** Replaces -1 with the latest version. */
function pin({ state, subject: parent }: Call, reference: Reference): Reference {
  const { name, version } = reference;
  const subject = fullSubject(reference.subject, parent);
  const found = version === -1 ? state.latest(subject) : state.find({ subject, version });
  if (found !== undefined) return { ...reference, version: found.version };
  throw new InvalidSchema(
    `its reference ${name} needs version ${version} of subject "${subject}", which does not exist`,
  );
}

function inOrder(one: Reference, other: Reference): number {
  return one.subject === other.subject ? one.version - other.version : one.subject < other.subject ? -1 : 1;
}

/**
 * A schema without its own metadata or rules inherits those of the latest version. They are merged over the subject's
 * defaults, and under its overrides. `version`: the number that the schema gets, and whether the request asked for one.
 */
export function completed(call: Call, posted: Posted, version?: { number: number; isWished: boolean }): Posted {
  if (isImporting(call)) return posted;
  const latest = call.state.latest(call.subject);
  const config = configOf(call);
  const contract: Contract = {
    metadata: mergeMetadata([
      config['defaultMetadata'],
      posted.metadata ?? latest?.metadata,
      config['overrideMetadata'],
    ]),
    ruleSet: mergeRuleSets([config['defaultRuleSet'], posted.ruleSet ?? latest?.ruleSet, config['overrideRuleSet']]),
  };
  const isNumbered =
    version !== undefined && (version.isWished || propertyOf(contract, VERSION_PROPERTY) !== undefined);
  return { ...posted, ...(isNumbered ? withVersion(contract, version.number) : contract) };
}

/**
 * Throws for a validation error that the subject does not accept. `isNew` is false if the schema is only looked up or
 * imported.
 */
export function checkValidationErrors(call: Call, { parsed, references }: Posted, isNew: boolean): void {
  const config = configOf(call);
  const validates = isNew && (config['validateNewSchemas'] ?? call.validateNewSchemas) !== false;
  const deleted = references
    .filter(
      ({ subject, version }) => call.state.find({ subject: fullSubject(subject, call.subject), version })?.deleted,
    )
    .map(({ name }): ValidationError => ({
      refused: 'validation',
      reason: `its reference ${name} needs a version that is deleted`,
    }));
  for (const { refused, reason, unresolved } of [...deleted, ...parsed.findValidationErrors()]) {
    const isRefused = { always: true, validation: validates, fields: isNew && config['validateFields'] === true };
    const action = `took a schema that Confluent's refuses: ${reason}`;
    if (refused === 'strict' ? refusesLikeConfluent(call, 'invalid-schema', action) : isRefused[refused])
      throw new InvalidSchema(refused === 'validation' ? `${reason}; ${WITHOUT_VALIDATION}` : reason, unresolved);
  }
}
