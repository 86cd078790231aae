/** The calls that read subjects, versions and schemas. */
import { inAnyContext, isSet, pageOf, respond, versionOf, versionsOf, type Call, type Outcome } from './call.ts';
import { contextOf, fullSubject, splitSubject, withFullReferences } from './contexts.ts';
import { propertyOf, rulesOf } from './contracts.ts';
import { RegistryError } from './errors.ts';
import { describeVersion, type Fields, type Version } from './records.ts';
import { aliasedBy } from './settings.ts';
import { isRetired } from './state.ts';

/** In a subject prefix, this stands for all contexts. */
const ANY_CONTEXT = ':*:';

export function listContexts(call: Call): Outcome {
  const prefix = call.query.get('contextPrefix') ?? '';
  return respond(
    pageOf(
      call,
      call.state.contexts.filter((context) => context.startsWith(prefix)),
    ),
  );
}

export function listSubjects(call: Call): Outcome {
  const isListed = (subject: string): boolean => {
    const isActive = call.state.versions(subject).length > 0;
    return isSet(call, 'deletedOnly') ? !isActive : isActive || isSet(call, 'deleted');
  };
  return respond(pageOf(call, call.state.subjects.filter(prefixTest(call, ANY_CONTEXT)).filter(isListed).sort()));
}

/** With `aliases`, a subject is also listed for an alias that has the prefix. */
export function listSchemas(call: Call): Outcome {
  const { state, query } = call;
  const hasPrefix = prefixTest(call, '');
  const aliases = new Map<string, string[]>();
  for (const alias of isSet(call, 'aliases') ? state.settings.CONFIG.keys() : []) {
    const subject = aliasedBy(state, alias ?? '');
    if (alias && subject !== alias && hasPrefix(alias)) aliases.getOrInsert(subject, []).push(alias);
  }
  const ruleType = query.get('ruleType') ?? '';
  const versions = state.subjects
    .filter((subject) => hasPrefix(subject) || aliases.has(subject))
    .flatMap((subject) => state.versions(subject, isSet(call, 'deleted')).slice(isSet(call, 'latestOnly') ? -1 : 0))
    .filter((version) => ruleType === '' || rulesOf(version).some(({ type }) => type === ruleType));
  const show = (each: Version): Fields => ({
    ...showVersion(call, each),
    aliases: aliases.get(each.subject)?.sort(),
  });
  return respond(pageOf(call, versions).map(show));
}

function prefixTest({ query }: Call, usual: string): (subject: string) => boolean {
  const prefix = query.get('subjectPrefix') ?? usual;
  if (prefix.startsWith(ANY_CONTEXT))
    return (subject) => splitSubject(subject).name.startsWith(prefix.slice(ANY_CONTEXT.length));
  const { context, name } = splitSubject(prefix);
  return (subject) => contextOf(subject) === context && splitSubject(subject).name.startsWith(name);
}

export function listVersions(call: Call): Outcome {
  const isDeletedOnly = isSet(call, 'deletedOnly');
  const isSigned = isSet(call, 'deletedAsNegative');
  const versions = versionsOf(call, isDeletedOnly || isSigned || isSet(call, 'deleted'));
  const listed = versions.filter(({ deleted }) => deleted || isSigned || !isDeletedOnly);
  return respond(pageOf(call, listed).map(({ version, deleted }) => (deleted && isSigned ? -version : version)));
}

export function namedVersion(call: Call, withDeleted = isSet(call, 'deleted')): Version {
  return versionOf(call, withDeleted, { isAnywhere: true });
}

export function listReferrers(call: Call): Outcome {
  const ids = call.state.referrers([namedVersion(call, true)], isSet(call, 'deleted')).map(({ id }) => id);
  return respond(
    pageOf(
      call,
      [...new Set(ids)].sort((one, other) => one - other),
    ),
  );
}

/** The newest version whose metadata has all properties of the query. */
export function findByMetadata(call: Call): Outcome {
  const keys = call.query.getAll('key');
  const values = call.query.getAll('value');
  const found = versionsOf(call, isSet(call, 'deleted')).findLast((version) =>
    keys.every((key, index) => propertyOf(version, key) === values[index]),
  );
  if (found === undefined) throw new RegistryError('SCHEMA_NOT_FOUND', 'Schema not found');
  return respond(showVersion(call, found));
}

/** The versions with the id of the path. The query's subject names the context, and its version is first. */
export function holdersOfId({ state, id, query }: Call): [Version, ...Version[]] {
  const subject = aliasedBy(state, fullSubject(query.get('subject') ?? ''));
  const holdersIn = (place: string): Version[] => state.withId(contextOf(place), /^\d+$/.test(id) ? Number(id) : -1);
  const own = inAnyContext({ state, subject }, (place) => holdersIn(place).find((each) => each.subject === place));
  const others = holdersIn(own?.subject ?? subject).filter((each) => each !== own);
  return found(id, own === undefined ? others : [own, ...others]);
}

/** The versions with this GUID, those in the default context first. */
export function holdersOfGuid({ state, id }: Call): [Version, ...Version[]] {
  const all = state.withGuid(id);
  return found(
    id,
    state.contextsWithIds.flatMap((context) => all.filter(({ subject }) => contextOf(subject) === context)),
  );
}

function found(id: string, [first, ...others]: readonly Version[]): [Version, ...Version[]] {
  if (first === undefined) throw new RegistryError('SCHEMA_NOT_FOUND', `Schema ${id} not found`);
  return [first, ...others];
}

export function listIds(call: Call): Outcome {
  const ids = new Map(
    holdersOfGuid(call)
      .reverse()
      .map(({ subject, id }) => [contextOf(subject), id]),
  );
  return respond(Array.from(ids, ([context, id]) => ({ context, id })).reverse());
}

export function listHolders(call: Call): { subject: string; version: number }[] {
  return holdersOfId(call)
    .filter((each) => !isRetired(each) && (!each.deleted || isSet(call, 'deleted')))
    .map(({ subject, version }) => ({ subject, version }));
}

export function showSchema(call: Call, [holder]: readonly [Version, ...Version[]]): Outcome {
  const { id: _id, ...schema } = showVersion(call, holder);
  const maxId = isSet(call, 'fetchMaxId') ? call.state.maxIdOf(contextOf(holder.subject)) : undefined;
  return respond({ ...schema, maxId });
}

export function showVersion(call: Call, version: Version): Fields {
  const isQualified = call.query.get('referenceFormat') === 'qualified' && version.references.length > 0;
  return {
    ...describeVersion(version),
    ...(isQualified && { references: withFullReferences(version, version.subject).references }),
    schema: textOf(call, version),
    ts: version.ts,
    deleted: version.deleted,
  };
}

export function textOf({ state, query }: Call, version: Version): string {
  const format = query.get('format') ?? '';
  return format === '' ? version.schema : state.parsed(version).formatted(format);
}
