/** One request to the registry's API as its handlers see it, and what its path and query select. */
import { RegistryError, subjectNotFound } from './errors.js';
import { isNumber, type Change, type Members, type Version } from './records.js';
import { RETIRED, type RegistryState } from './state.js';

export interface Call {
  readonly state: RegistryState;
  /** The parts of the path. Empty where the route has none. */
  readonly subject: string;
  readonly version: string;
  readonly id: string;
  readonly query: URLSearchParams;
  readonly body: Members;
}

/** The response is sent once the changes are committed. */
export interface Outcome {
  readonly json: string;
  readonly changes: readonly Change[];
}

export function respond(body: unknown, changes: readonly Change[] = []): Outcome {
  return { json: JSON.stringify(body), changes };
}

/** Python's client writes `True` and `False`. */
export function isSet({ query }: Call, flag: string): boolean {
  return query.get(flag)?.toLowerCase() === 'true';
}

/** Applies `offset` and `limit`. */
export function pageOf<Item>({ query }: Call, items: readonly Item[]): Item[] {
  const [offset, limit] = [Number(query.get('offset') ?? 0), Number(query.get('limit') ?? -1)];
  if (!isNumber(offset) || !Number.isInteger(limit)) {
    throw new RegistryError('BAD_REQUEST', 'offset and limit must be whole numbers.');
  }
  return items.slice(offset, limit > 0 ? offset + limit : undefined);
}

/** Throws if the subject has none. */
export function versionsOf({ state, subject }: Call, withDeleted: boolean): Version[] {
  const versions = state.versions(subject, withDeleted);
  if (versions.length === 0) throw subjectNotFound(subject);
  return versions;
}

/** Null: the latest one. */
export function versionNumber({ version }: Call): number | null {
  if (version.toLowerCase() === 'latest' || version === '-1') return null;
  if (/^\d+$/.test(version) && isNumber(Number(version)) && Number(version) > 0) return Number(version);
  const allowed = 'Allowed values are between [1, 2^31-1] and the string "latest"';
  throw new RegistryError(
    'INVALID_VERSION',
    `The specified version '${version}' is not a valid version id. ${allowed}`,
  );
}

/** The version that the path names. `latest` is never a deleted one. */
export function versionOf(call: Call, withDeleted: boolean): Version {
  const { state, subject } = call;
  const version = versionNumber(call);
  const found = version === null ? state.versions(subject).at(-1) : state.find({ subject, version });
  // Some clients follow a reference without asking for deleted versions.
  if (found !== undefined && (withDeleted || !found.deleted || subject === RETIRED)) return found;
  versionsOf(call, withDeleted);
  throw versionNotFound(version);
}

export function versionNotFound(version: number | null): RegistryError {
  return new RegistryError('VERSION_NOT_FOUND', `Version ${version ?? -1} not found.`);
}

/** For calls that store something under the subject. */
export function checkSubject(subject: string): void {
  const refuse = (reason: string): never => {
    throw new RegistryError('INVALID_SUBJECT', `The subject ${JSON.stringify(subject)} is not valid: ${reason}.`);
  };
  if (/\p{Cc}/u.test(subject)) refuse('it has a control character');
  if (subject.startsWith(':.')) refuse('this registry has no contexts');
  if (['', '*', '__GLOBAL', '__EMPTY', RETIRED].includes(subject)) refuse('the name is reserved');
}
