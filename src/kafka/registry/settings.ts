/** The configurations and modes: of subjects, of contexts, and of the whole registry. */
import { isObject } from '../../base/input/objects.ts';
import { checkSubject, isSet, refusesLikeConfluent, respond, type Call, type Outcome } from './call.ts';
import { contextOf, fullSubject, GLOBAL_CONTEXT, inContext, splitSubject } from './contexts.ts';
import { findInvalidRule, mergeMetadata } from './contracts.ts';
import { RegistryError, subjectNotFound } from './errors.ts';
import { removing, type Change, type Fields } from './records.ts';
import type { RegistryState } from './state.ts';

const LEVELS = ['NONE', ...['BACKWARD', 'FORWARD', 'FULL'].flatMap((level) => [level, `${level}_TRANSITIVE`])];
const MODES = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT', 'FORWARD'];
const DEFAULTS = { CONFIG: { compatibilityLevel: 'BACKWARD' }, MODE: { mode: 'READWRITE' } };
const EVERYWHERE = inContext(GLOBAL_CONTEXT);

export const CONTRACT_SETTINGS = ['defaultMetadata', 'overrideMetadata', 'defaultRuleSet', 'overrideRuleSet'];

type Kind = keyof typeof DEFAULTS;
/** Returns what is stored. Undefined: the value has another type. */
type Reader = (given: unknown, call: Call) => unknown;

const flag: Reader = (given) =>
  /^(true|false)$/i.test(String(given)) ? String(given).toLowerCase() === 'true' : undefined;
const text: Reader = (given) => (typeof given === 'string' || typeof given === 'number' ? String(given) : undefined);
const metadata: Reader = (given) => mergeMetadata([given]);
const ruleSet: Reader = (given, call) => checkRules(call, given);

const READERS = new Map<string, Reader>(
  Object.entries({
    alias: text,
    compatibilityGroup: text,
    normalize: flag,
    validateFields: flag,
    validateNewSchemas: flag,
    defaultMetadata: metadata,
    overrideMetadata: metadata,
    defaultRuleSet: ruleSet,
    overrideRuleSet: ruleSet,
    compatibility: (given) => oneOf(LEVELS, given, 'INVALID_LEVEL'),
    compatibilityPolicy: (given) => (String(given).toUpperCase() === 'STRICT' ? 'STRICT' : undefined),
  } satisfies Record<string, Reader>),
);

/** Here and below, a `subject` without a name stands for its context. It is empty for the default context. */
function ownOf({ settings }: RegistryState, kind: Kind, subject: string): Fields | undefined {
  return settings[kind].get(subject || null);
}

/**
 * The effective settings. As in Confluent's registry, a subject with its own configuration inherits no metadata or
 * rules, and an alias is never inherited.
 */
function inScope(state: RegistryState, kind: Kind, subject: string): Fields {
  const own = ownOf(state, kind, subject);
  const outer = { ...ownOf(state, kind, EVERYWHERE), ...ownOf(state, kind, inContext(contextOf(subject))) };
  const inherited = Object.entries(outer).filter(
    ([name]) => name !== 'alias' && (own === undefined || !CONTRACT_SETTINGS.includes(name)),
  );
  return { ...DEFAULTS[kind], ...Object.fromEntries(inherited), ...own };
}

export function configOf({ state, subject }: Call): Fields {
  return inScope(state, 'CONFIG', subject);
}

function modeOf({ state, subject }: Call): string {
  return String(inScope(state, 'MODE', subject)['mode']);
}

/** Whether ids come from another registry, which holds in mode `IMPORT` and in mode `FORWARD`. */
export function isImporting(call: Call): boolean {
  return ['IMPORT', 'FORWARD'].includes(modeOf(call));
}

/** The subject that requests for this one reach. An alias of an alias is not followed. */
export function aliasedBy(state: RegistryState, subject: string): string {
  const alias = splitSubject(subject).name === '' ? '' : ownOf(state, 'CONFIG', subject)?.['alias'];
  return typeof alias === 'string' && alias !== '' ? fullSubject(alias, subject) : subject;
}

export function checkWritable(call: Call): void {
  if (!modeOf(call).startsWith('READONLY')) return;
  const what = call.subject === '' ? 'The registry' : `Subject ${call.subject}`;
  throw new RegistryError('NOT_PERMITTED', `${what} is in read-only mode.`);
}

/** Returns the rule set, or undefined if the value is not one. */
export function checkRules(call: Call, given: unknown): Fields | undefined {
  const rules = isObject(given) ? given : undefined;
  const problem = findInvalidRule(rules);
  if (problem !== null && refusesLikeConfluent(call, 'invalid-rule', `took what Confluent's refuses: ${problem}`))
    throw new RegistryError('INVALID_RULES', `Invalid rules: ${problem}.`);
  return rules;
}

/** The subject's own settings, with the effective level or mode. Undefined if it has none. */
function describe(kind: Kind, { state, subject }: Call): Fields | undefined {
  const own = ownOf(state, kind, subject);
  const all = inScope(state, kind, subject);
  if (subject === '' || subject === EVERYWHERE) return all;
  return own && { ...Object.fromEntries(Object.keys(DEFAULTS[kind]).map((name) => [name, all[name]])), ...own };
}

export function readSettings(kind: Kind, call: Call): Outcome {
  const { state, subject } = call;
  const settings = isSet(call, 'defaultToGlobal') ? inScope(state, kind, subject) : describe(kind, call);
  if (settings !== undefined) return respond(settings);
  const [code, what] =
    kind === 'MODE' ? (['NO_SUBJECT_MODE', 'mode'] as const) : (['NO_SUBJECT_CONFIG', 'compatibility'] as const);
  throw new RegistryError(code, `Subject '${subject}' does not have subject-level ${what} configured`);
}

/**
 * Deletes the config or mode of a subject or context. With `recursive`, deleting a context's mode also deletes the
 * modes of its subjects.
 */
export function deleteSettings(kind: Kind, call: Call): Outcome {
  const { state, subject } = call;
  const before = describe(kind, call);
  const isRecursive = kind === 'MODE' && isSet(call, 'recursive');
  if (before === undefined && !isRecursive) throw subjectNotFound(subject);
  if (kind === 'CONFIG') checkWritable(call);
  const others = isRecursive ? [...state.settings.MODE.keys()].filter((each) => each && isWithin(each, subject)) : [];
  const removed = [...new Set([subject || null, ...others])];
  return respond(
    before ?? {},
    removed.map((each) => ({ keytype: kind, subject: each, value: null })),
  );
}

function isWithin(subject: string, scope: string): boolean {
  return subject === scope || inContext(contextOf(subject)) === scope;
}

/** Null removes a setting. */
export function updateConfig(call: Call): Outcome {
  const { state, subject } = call;
  checkScope(subject);
  // Some clients send back what they have read, in which the level has this name.
  const { compatibilityLevel: echoed, ...body } = call.body;
  const { compatibilityLevel, ...others } = ownOf(state, 'CONFIG', subject) ?? {};
  const next: Record<string, unknown> = { compatibility: compatibilityLevel, ...others };
  for (const [name, given] of Object.entries(body)) next[name] = readSetting(call, name, given);
  const { compatibility, ...rest } = next;
  if (echoed && !body['compatibility'] && echoed !== (compatibility ?? configOf(call)['compatibilityLevel']))
    throw new RegistryError('NOT_PERMITTED', 'To change the level, send it as "compatibility".');
  checkWritable(call);
  const value = Object.entries({ compatibilityLevel: compatibility, ...rest }).filter(([, each]) => each !== undefined);
  return respond(next, [{ keytype: 'CONFIG', subject: subject || null, value: Object.fromEntries(value) }]);
}

/** Clients that send every field of their own type use false or an empty string for unset ones. */
function readSetting(call: Call, name: string, given: unknown): unknown {
  const reader = READERS.get(name);
  if (given === null || (given === '' && name !== 'compatibility') || (reader === undefined && !given))
    return undefined;
  if (reader === undefined) throw new RegistryError('NOT_PERMITTED', `Unknown setting "${name}".`);
  const value = reader(given, call);
  if (value !== undefined) return value;
  throw new RegistryError('NOT_PERMITTED', `Invalid value ${JSON.stringify(given)} for ${name}.`);
}

export function updateMode(call: Call): Outcome {
  const { subject, body } = call;
  const mode = body['mode'] === null ? null : oneOf(MODES, body['mode'], 'INVALID_MODE');
  if (mode === 'FORWARD' && subject !== EVERYWHERE)
    throw new RegistryError('INVALID_MODE', 'Forward mode only supported on global level');
  checkScope(subject);
  const beginsImport = mode === 'IMPORT' && !isImporting(call) && !isSet(call, 'force');
  const cleared = beginsImport ? clearForImport(call) : [];
  const change: Change = { keytype: 'MODE', subject: subject || null, value: mode === null ? null : { mode } };
  return respond(change.value ?? {}, [...cleared, change]);
}

function checkScope(subject: string): void {
  const { name } = splitSubject(subject);
  checkSubject(name === '' ? `${subject.slice(1)}context` : subject);
}

/** Removes the soft-deleted versions. There must be no others. */
function clearForImport({ state, subject }: Call): Change[] {
  const subjects = state.subjects.filter((each) => isWithin(each, subject));
  const versions = subjects.flatMap((each) => state.versions(each, true));
  if (versions.some(({ deleted }) => !deleted)) {
    throw new RegistryError(
      'NOT_PERMITTED',
      'Cannot import since found existing subjects. Delete them, or add force=true.',
    );
  }
  const referrer = state.referrers(versions, true).find((each) => !isWithin(each.subject, subject));
  if (referrer === undefined) return versions.map(removing);
  throw new RegistryError('REFERENCE_EXISTS', `Subject ${referrer.subject} still refers to a deleted version.`);
}

function oneOf(allowed: readonly string[], given: unknown, code: 'INVALID_LEVEL' | 'INVALID_MODE'): string {
  const name = typeof given === 'string' ? given.toUpperCase() : '';
  if (allowed.includes(name)) return name;
  const what = code === 'INVALID_MODE' ? 'mode' : 'compatibility level';
  throw new RegistryError(code, `Invalid ${what}. Valid values are ${allowed.join(', ')}.`);
}
