/** The compatibility levels and modes, of the whole registry and of single subjects. */
import { checkSubject, isSet, respond, type Call, type Outcome } from './call.js';
import { RegistryError, subjectNotFound } from './errors.js';
import { removing, type Change, type Members } from './records.js';
import type { RegistryState } from './state.js';

const LEVELS = ['NONE', ...['BACKWARD', 'FORWARD', 'FULL'].flatMap((level) => [level, `${level}_TRANSITIVE`])];
const MODES = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT'];
const DEFAULTS = { CONFIG: { compatibilityLevel: 'BACKWARD' }, MODE: { mode: 'READWRITE' } };
/** Confluent's registry would act on these, so they are refused instead of being ignored. */
const MISSING_SETTINGS = [
  'alias',
  'compatibilityGroup',
  'compatibilityPolicy',
  'validateFields',
  'defaultMetadata',
  'overrideMetadata',
  'defaultRuleSet',
  'overrideRuleSet',
];

type Kind = keyof typeof DEFAULTS;

/** An empty `subject` is the whole registry, here and below. */
function inScope({ settings }: RegistryState, kind: Kind, subject: string): Members {
  return { ...DEFAULTS[kind], ...settings[kind].get(null), ...settings[kind].get(subject) };
}

export function levelOf({ state, subject }: Call): string {
  return String(inScope(state, 'CONFIG', subject)['compatibilityLevel']);
}

export function modeOf({ state, subject }: Call): string {
  return String(inScope(state, 'MODE', subject)['mode']);
}

export function normalizes(call: Call): boolean {
  return isSet(call, 'normalize') || inScope(call.state, 'CONFIG', call.subject)['normalize'] === true;
}

export function checkWritable(call: Call): void {
  if (!modeOf(call).startsWith('READONLY')) return;
  const what = call.subject === '' ? 'The registry' : `Subject ${call.subject}`;
  throw new RegistryError('NOT_PERMITTED', `${what} is in read-only mode.`);
}

export function readSettings(kind: Kind, call: Call): Outcome {
  const { state, subject } = call;
  if (subject === '' || isSet(call, 'defaultToGlobal')) return respond(inScope(state, kind, subject));
  const own = state.settings[kind].get(subject);
  if (own !== undefined) return respond(own);
  const [code, what] =
    kind === 'MODE' ? (['NO_SUBJECT_MODE', 'mode'] as const) : (['NO_SUBJECT_CONFIG', 'compatibility'] as const);
  throw new RegistryError(code, `Subject '${subject}' does not have subject-level ${what} configured`);
}

export function deleteSettings(kind: Kind, call: Call): Outcome {
  const { state, subject } = call;
  const before = subject === '' ? inScope(state, kind, subject) : state.settings[kind].get(subject);
  if (before === undefined) throw subjectNotFound(subject);
  if (kind === 'CONFIG') checkWritable(call);
  return respond(before, [{ keytype: kind, subject: subject || null, value: null }]);
}

export function updateConfig(call: Call): Outcome {
  const { state, subject, body } = call;
  if (subject !== '') checkSubject(subject);
  const missing = MISSING_SETTINGS.find((name) => Boolean(body[name]));
  if (missing !== undefined) throw new RegistryError('NOT_PERMITTED', `This registry has no setting ${missing}.`);
  const { compatibility = null, normalize } = body;
  const value = { ...state.settings.CONFIG.get(subject || null) };
  if (compatibility !== null) value['compatibilityLevel'] = oneOf(LEVELS, compatibility, 'INVALID_LEVEL');
  if (typeof normalize === 'boolean') value['normalize'] = normalize;
  checkWritable(call);
  return respond(body, [{ keytype: 'CONFIG', subject: subject || null, value }]);
}

export function updateMode(call: Call): Outcome {
  const { subject, body } = call;
  if (subject !== '') checkSubject(subject);
  const mode = oneOf(MODES, body['mode'], 'INVALID_MODE');
  const beginsImport = mode === 'IMPORT' && modeOf(call) !== 'IMPORT' && !isSet(call, 'force');
  const cleared = beginsImport ? clearForImport(call) : [];
  return respond({ mode }, [...cleared, { keytype: 'MODE', subject: subject || null, value: { mode } }]);
}

/** Removes the soft-deleted versions. There must be no others. */
function clearForImport({ state, subject }: Call): Change[] {
  const versions = (subject === '' ? state.subjects : [subject]).flatMap((each) => state.versions(each, true));
  if (versions.some(({ deleted }) => !deleted)) {
    throw new RegistryError(
      'NOT_PERMITTED',
      'Cannot import since found existing subjects. Delete them, or add force=true.',
    );
  }
  if (subject !== '' && state.referrers(versions, true).some((referrer) => referrer.subject !== subject)) {
    throw new RegistryError('REFERENCE_EXISTS', `Other schemas still refer to subject ${subject}.`);
  }
  return versions.map(removing);
}

function oneOf(allowed: readonly string[], given: unknown, code: 'INVALID_LEVEL' | 'INVALID_MODE'): string {
  const name = typeof given === 'string' ? given.toUpperCase() : '';
  if (allowed.includes(name)) return name;
  const what = code === 'INVALID_MODE' ? 'mode' : 'compatibility level';
  throw new RegistryError(code, `Invalid ${what}. Valid values are ${allowed.join(', ')}.`);
}
