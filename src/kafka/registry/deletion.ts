/**
 * Deletes contexts, subjects and versions. A soft deletion hides them, and only a subsequent permanent deletion removes
 * their ids.
 */
import { checkSubject, isSet, respond, versionOf, versionsOf, type Call, type Outcome } from './call.ts';
import { contextOf } from './contexts.ts';
import { RegistryError } from './errors.ts';
import { removing, storing, type Change, type Version } from './records.ts';
import { checkWritable } from './settings.ts';
import { isRetired } from './state.ts';

const PERMANENTLY = 'Set permanent=true to delete permanently.';
const FIRST = 'was not deleted first before being permanently deleted.';

export function deleteSubject(call: Call): Outcome {
  const { subject } = call;
  const isPermanent = isSet(call, 'permanent');
  const versions = versionsOf(call, true).filter(({ deleted }) => isPermanent || !deleted);
  const last = versions.at(-1);
  if (last === undefined) {
    throw new RegistryError('SUBJECT_SOFT_DELETED', `Subject '${subject}' was soft deleted. ${PERMANENTLY}`);
  }
  checkDeletable(call, versions);
  if (isPermanent && versions.some(({ deleted }) => !deleted)) {
    throw new RegistryError('SUBJECT_NOT_SOFT_DELETED', `Subject '${subject}' ${FIRST}`);
  }
  const soft: Change = { keytype: 'DELETE_SUBJECT', subject, value: { version: last.version } };
  return respond(
    versions.map(({ version }) => version),
    isPermanent ? [...versions.map(removing), ...removeSettings(call)] : [soft],
  );
}

export function deleteVersion(call: Call): Outcome {
  const version = versionOf(call, true);
  const isPermanent = isSet(call, 'permanent');
  const name = `Subject '${call.subject}' Version ${version.version}`;
  if (version.deleted && !isPermanent) {
    throw new RegistryError('VERSION_SOFT_DELETED', `${name} was soft deleted. ${PERMANENTLY}`);
  }
  checkDeletable(call, [version]);
  if (!isPermanent) return respond(version.version, [storing({ ...version, deleted: true })]);
  if (!version.deleted) throw new RegistryError('VERSION_NOT_SOFT_DELETED', `${name} ${FIRST}`);
  const isLast = versionsOf(call, true).length === 1;
  return respond(version.version, [removing(version), ...(isLast ? removeSettings(call) : [])]);
}

export function deleteContext({ state, subject }: Call): Outcome {
  const context = contextOf(subject);
  if (state.subjects.some((each) => contextOf(each) === context))
    throw new RegistryError('CONTEXT_NOT_EMPTY', `The context ${context} has subjects. Delete them permanently first.`);
  return { json: '', changes: [{ keytype: 'CONTEXT', subject: context, value: null }] };
}

function checkDeletable(call: Call, versions: readonly Version[]): void {
  if (isRetired(call)) checkSubject(call.subject);
  checkWritable(call);
  const together = new Set(versions);
  const referrer = call.state.referrers(versions, isSet(call, 'permanent')).find((each) => !together.has(each));
  if (referrer === undefined) return;
  const first = `version ${referrer.version} of subject '${referrer.subject}'`;
  throw new RegistryError('REFERENCE_EXISTS', `One or more references exist to the schema. Delete ${first} first.`);
}

function removeSettings({ state, subject }: Call): Change[] {
  const kinds = (['CONFIG', 'MODE'] as const).filter((kind) => state.settings[kind].has(subject));
  return kinds.map((keytype) => ({ keytype, subject, value: null }));
}
