/** The calls that read subjects, versions and schemas. */
import { isSet, pageOf, respond, versionOf, versionsOf, type Call, type Outcome } from './call.js';
import { RegistryError } from './errors.js';
import { describeVersion, type Members, type Version } from './records.js';
import { RETIRED } from './state.js';

export function listSubjects(call: Call): Outcome {
  const isListed = (subject: string): boolean => {
    const isActive = call.state.versions(subject).length > 0;
    return isSet(call, 'deletedOnly') ? !isActive : isActive || isSet(call, 'deleted');
  };
  return respond(pageOf(call, subjectsWithPrefix(call).filter(isListed)));
}

export function listSchemas(call: Call): Outcome {
  const versions = subjectsWithPrefix(call).flatMap((subject) =>
    call.state.versions(subject, isSet(call, 'deleted')).slice(isSet(call, 'latestOnly') ? -1 : 0),
  );
  return respond(pageOf(call, versions).map((version) => showVersion(call, version)));
}

/** `:*:` stands for all contexts, and `:.:` for the only one that there is. */
function subjectsWithPrefix({ state, query }: Call): string[] {
  const prefix = (query.get('subjectPrefix') ?? '').replace(/^:[*.]:/, '');
  return state.subjects.filter((subject) => subject.startsWith(prefix));
}

export function listVersions(call: Call): Outcome {
  const isDeletedOnly = isSet(call, 'deletedOnly');
  const versions = versionsOf(call, isDeletedOnly || isSet(call, 'deleted'));
  const numbers = versions.filter(({ deleted }) => deleted || !isDeletedOnly).map(({ version }) => version);
  return respond(pageOf(call, numbers));
}

export function listReferrers(call: Call): Outcome {
  const ids = call.state.referrers([versionOf(call, true)], isSet(call, 'deleted')).map(({ id }) => id);
  return respond(
    pageOf(
      call,
      [...new Set(ids)].sort((one, other) => one - other),
    ),
  );
}

/** The newest version whose metadata has all properties of the query. */
export function findByMetadata(call: Call): Outcome {
  const [keys, values] = [call.query.getAll('key'), call.query.getAll('value')];
  const found = versionsOf(call, isSet(call, 'deleted')).findLast(({ metadata }) =>
    keys.every((key, index) => (metadata?.['properties'] as Members | undefined)?.[key] === values[index]),
  );
  if (found === undefined) throw new RegistryError('SCHEMA_NOT_FOUND', 'Schema not found');
  return respond(showVersion(call, found));
}

/** The versions with the id or GUID of the path. Those of the query's subject are first. */
export function holdersOf({ state, id, query }: Call, kind: 'id' | 'guid'): [Version, ...Version[]] {
  const all = kind === 'guid' ? state.withGuid(id) : state.withId(/^\d+$/.test(id) ? Number(id) : -1);
  const isAsked = ({ subject }: Version): boolean => subject === query.get('subject');
  const [first, ...others] = [...all.filter(isAsked), ...all.filter((each) => !isAsked(each))];
  if (first === undefined) throw new RegistryError('SCHEMA_NOT_FOUND', `Schema ${id} not found`);
  return [first, ...others];
}

export function listHolders(call: Call): { subject: string; version: number }[] {
  return holdersOf(call, 'id')
    .filter(({ subject, deleted }) => subject !== RETIRED && (!deleted || isSet(call, 'deleted')))
    .map(({ subject, version }) => ({ subject, version }));
}

export function showSchema(call: Call, kind: 'id' | 'guid'): Outcome {
  const { id: _id, ...schema } = showVersion(call, holdersOf(call, kind)[0]);
  return respond({ ...schema, ...(isSet(call, 'fetchMaxId') && { maxId: call.state.maxId }) });
}

export function showVersion(call: Call, version: Version): Members {
  return { ...describeVersion(version), schema: textOf(call, version), ...(version.deleted && { deleted: true }) };
}

export function textOf({ state, query }: Call, version: Version): string {
  const format = query.get('format') ?? '';
  return format === '' ? version.schema : state.parsed(version).formatted(format);
}
