/** Registers a schema under a subject: finds it there, or gives it a version and an id. */
import { checkSubject, isSet, refusesLikeConfluent, respond, type Call, type Outcome } from './call.ts';
import { findConflicts } from './compatibility.ts';
import { contextOf, DEFAULT_CONTEXT } from './contexts.ts';
import { RegistryError } from './errors.ts';
import { InvalidSchema } from './formats/format.ts';
import { findSame } from './lookup.ts';
import { checkValidationErrors, completed, readPosted, type Posted } from './posted.ts';
import { showVersion } from './reading.ts';
import {
  guidOf,
  hashOf,
  isNumber,
  coerceInteger,
  removing,
  storing,
  type Change,
  type Fields,
  type SchemaContent,
  type Version,
} from './records.ts';
import { checkRules, checkWritable, configOf, CONTRACT_SETTINGS, isImporting } from './settings.ts';
import { isRetired } from './state.ts';

/** This version number requests the next version, even for a schema that an earlier version has. */
const NEXT = -1;
const TAG_CHANGES = ['schemaTagsToAdd', 'schemaTagsToRemove', 'propagateSchemaTags'];

/** The id and version that the request asks for. Null leaves the choice to the registry. */
interface RequestedIds {
  readonly id: number | null;
  readonly version: number | null;
}

export function register(call: Call): Outcome {
  const { state, subject } = call;
  checkSubject(subject);
  checkRules(call, call.body['ruleSet']);
  const wishes = readRequestedIds(call);
  const next = (state.versions(subject, true).at(-1)?.version ?? 0) + 1;
  const given = readPosted(call, { inherits: true });
  const posted = completed(call, given, { number: next, isWished: wishes.version !== null });
  const known = findKnown(call, given, posted, wishes);
  if (known !== undefined && !refusesRepetition(call, wishes)) return respond(showRegistered(call, known));
  checkMode(call, wishes.id !== null);
  checkValidationErrors(call, posted, !isImporting(call));
  const { parsed: _parsed, asSent: _asSent, ...content } = posted;
  const version = chooseVersion(call, wishes.version, next);
  const stored: Version = {
    ...content,
    ...identify(call, content, wishes.id),
    subject,
    version,
    deleted: false,
    ts: call.now,
  };
  const isChecked = !isImporting(call) && !isSet(call, 'force');
  const conflicts = isChecked ? findConflicts(call, posted, state.versions(subject, true)) : [];
  if (conflicts.length > 0) {
    const message = `Schema being registered is incompatible with an earlier schema for subject "${subject}"`;
    throw new RegistryError('INCOMPATIBLE_SCHEMA', `${message}, details: [${conflicts.join(', ')}]`);
  }
  const changes = [...newContext(call), ...findSuperseded(call, stored).map(removing), storing(stored)];
  return respond(showRegistered(call, stored), changes);
}

function showRegistered(call: Call, version: Version): Fields {
  const { ts: _ts, deleted: _deleted, ...shown } = showVersion(call, version);
  return shown;
}

/** Whether a request for an existing version is refused. Only an import, which names the id too, may repeat one. */
function refusesRepetition(call: Call, { id, version }: RequestedIds): boolean {
  const action = `took version ${version} a second time; Confluent's takes only the next number`;
  return (
    id === null && version !== null && version !== NEXT && refusesLikeConfluent(call, 'schema-version-repeated', action)
  );
}

function readRequestedIds({ body }: Call): RequestedIds {
  const tags = TAG_CHANGES.find((name) => body[name] === true || Object.keys(body[name] ?? {}).length > 0);
  if (tags !== undefined)
    throw new RegistryError('NOT_PERMITTED', `This registry does not edit tags, so it has no ${tags}.`);
  const [id, version] = ['id', 'version'].map((name) => {
    const given = coerceInteger(body[name] ?? 0);
    if (given === NEXT || isNumber(given)) return given;
    throw new RegistryError('BAD_REQUEST', `${name} must be an integer from 1 to 2^31-1.`);
  }) as [number, number];
  return { id: id > 0 ? id : null, version: version === 0 ? null : version };
}

/** `given` is the schema as it was sent. It cannot be the same if the subject adds metadata or rules. */
function findKnown(call: Call, given: Posted, posted: Posted, { id, version }: RequestedIds): Version | undefined {
  const number = version === NEXT ? call.state.latest(call.subject)?.version : version;
  const isWanted = (each: Version): boolean =>
    !each.deleted && (id ?? each.id) === each.id && (number === null || number === each.version);
  const config = configOf(call);
  const isAsGiven = CONTRACT_SETTINGS.every((name) => config[name] === undefined) || isImporting(call);
  return (isAsGiven ? findSame(call, given, isWanted) : undefined) ?? findSame(call, posted, isWanted);
}

function checkMode(call: Call, hasId: boolean): void {
  checkWritable(call);
  if (hasId === isImporting(call)) return;
  const reason = hasId ? 'is not in import mode, so it takes no id' : 'is in import mode, so it needs an id';
  throw new RegistryError('NOT_PERMITTED', `Subject ${call.subject} ${reason}.`);
}

/** Assigns the id and GUID. Equal schemas share them across all subjects of a context. */
function identify(
  { state, subject }: Call,
  content: SchemaContent,
  wished: number | null,
): Pick<Version, 'id' | 'guid'> {
  const context = contextOf(subject);
  const isEqual = (each: Version): boolean =>
    each.schemaType === content.schemaType && contextOf(each.subject) === context && hashOf(each) === hashOf(content);
  const id = wished ?? state.withGuid(hashOf(content)).find(isEqual)?.id ?? state.maxIdOf(context) + 1;
  if (!isNumber(id))
    throw new RegistryError('NOT_PERMITTED', 'The highest id is taken. Import the schema with a free one.');
  const [holder] = state.withId(context, id);
  if (holder === undefined) return { id };
  if (isEqual(holder)) return { id, guid: guidOf(holder) };
  const refusal = `Overwrite new schema with id ${id} is not permitted.`;
  if (!isRetired(holder)) throw new RegistryError('NOT_PERMITTED', refusal);
  if (state.meansSame({ ...content, subject }, holder)) return { id };
  const reason = 'Another schema had this id before the cluster was emptied, and clients may have cached it.';
  throw new RegistryError('NOT_PERMITTED', `${refusal} ${reason} Import the schema with a free id.`);
}

/** Chooses the version number. An import may fill a gap, or replace a version. */
function chooseVersion(call: Call, wished: number | null, next: number): number {
  const version = wished === null || wished === NEXT ? next : wished;
  if (!isNumber(version))
    throw new RegistryError('NOT_PERMITTED', `Subject ${call.subject} has reached the highest version number.`);
  if (version === next || isImporting(call)) return version;
  throw new InvalidSchema(`its version must be ${next}, which is one more than the previous version`);
}

function newContext({ state, subject }: Call): Change[] {
  const context = contextOf(subject);
  const isKnown = context === DEFAULT_CONTEXT || state.settings.CONTEXT.has(context);
  return isKnown ? [] : [{ keytype: 'CONTEXT', subject: context, value: {} }];
}

/** The soft-deleted versions of the subject with the same id, unless other schemas need them. */
function findSuperseded({ state }: Call, { subject, id, version }: Version): Version[] {
  const older = state
    .withId(contextOf(subject), id)
    .filter((each) => each.subject === subject && each.deleted && each.version < version);
  return older.filter((each) => state.referrers([each], true).length === 0);
}
