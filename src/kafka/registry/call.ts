/** One request to the registry's API as its handlers see it, and what its path and query select. */
import { wayOut } from '../../base/errors/strict-advice.ts';
import { DEFAULT_CONTEXT, GLOBAL_CONTEXT, inContext, splitSubject } from './contexts.ts';
import { RegistryError, subjectNotFound } from './errors.ts';
import { isNumber, type Change, type Fields, type Version } from './records.ts';
import { isRetired, RETIRED, type RegistryState } from './state.ts';

export interface RegistryContext {
  readonly state: RegistryState;
  /** The Kafka cluster's id. */
  readonly clusterId: string;
  /** The current time in Unix ms. */
  readonly now: number;
  /** The default of the setting with this name. Default: true. */
  readonly validateNewSchemas?: boolean | undefined;
  /** Whether this registry refuses what Confluent's refuses. */
  readonly isStrict: boolean;
  /** Receives a finding for what Confluent's registry refuses. */
  readonly report: (finding: RegistryFinding) => void;
}

export interface RegistryFinding {
  readonly rule: string;
  readonly subject: string;
  readonly message: string;
  /** In Unix ms. Null: the request was accepted. */
  readonly refusedAt: number | null;
}

export interface Call extends RegistryContext {
  /** The parts of the path. Empty where the route has none. */
  readonly subject: string;
  readonly version: string;
  readonly id: string;
  readonly query: URLSearchParams;
  readonly body: Fields;
}

/** The response is sent once the changes are committed. */
export interface Outcome {
  /** Empty: the response has no content. */
  readonly json: string;
  readonly changes: readonly Change[];
}

export function respond(body: unknown, changes: readonly Change[] = []): Outcome {
  return { json: JSON.stringify(body), changes };
}

/**
 * Call this for what Confluent's registry refuses. Returns whether this one does too. `action` follows "the registry".
 */
export function refusesLikeConfluent({ isStrict, report, subject, now }: Call, rule: string, action: string): boolean {
  const outcome = isStrict ? `refused a request, as Confluent's does. ${wayOut(rule)}` : action;
  report({
    rule,
    subject,
    message: `for subject ${subject}, the schema registry ${outcome}`,
    refusedAt: isStrict ? now : null,
  });
  return isStrict;
}

/** Looks a subject up. One without a context prefix is also searched in the other contexts. */
export function inAnyContext(
  { state, subject }: Pick<Call, 'state' | 'subject'>,
  find: (subject: string) => Version | undefined,
): Version | undefined {
  const { context, name } = splitSubject(subject);
  const others =
    context === DEFAULT_CONTEXT && name !== '' ? state.contextsWithIds.map((each) => inContext(each, name)) : [];
  for (const each of new Set([subject, ...others])) {
    const found = state.versions(each, true).length > 0 ? find(each) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Whether a query flag is true. Python's client writes `True` and `False`. */
export function isSet({ query }: Call, flag: string): boolean {
  return query.get(flag)?.toLowerCase() === 'true';
}

/** Applies `offset` and `limit`. */
export function pageOf<Item>({ query }: Call, items: readonly Item[]): Item[] {
  const offset = Number(query.get('offset') ?? 0);
  const limit = Number(query.get('limit') ?? -1);
  if (!isNumber(offset) || !Number.isInteger(limit)) {
    throw new RegistryError('BAD_REQUEST', 'offset and limit must be integers.');
  }
  return items.slice(offset, limit > 0 ? offset + limit : undefined);
}

/** The subject's versions. Throws if it has none. */
export function versionsOf({ state, subject }: Call, withDeleted: boolean): readonly Version[] {
  const versions = state.versions(subject, withDeleted);
  if (versions.length === 0) throw subjectNotFound(subject);
  return versions;
}

/** The version number in the path, or null for `latest`. */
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
export function versionOf(call: Call, withDeleted: boolean, { isAnywhere = false } = {}): Version {
  const { state } = call;
  const version = versionNumber(call);
  const find = (subject: string): Version | undefined => {
    const found = version === null ? state.latest(subject) : state.find({ subject, version });
    // Some clients follow a reference without asking for deleted versions.
    return found !== undefined && (withDeleted || !found.deleted || isRetired(found)) ? found : undefined;
  };
  const found = isAnywhere ? inAnyContext(call, find) : find(call.subject);
  if (found !== undefined) return found;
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
  const { context, name } = splitSubject(subject);
  if (context === GLOBAL_CONTEXT || ['', '__GLOBAL', '__EMPTY', RETIRED].includes(name)) refuse('the name is reserved');
}
