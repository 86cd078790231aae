/** Changes, removes and restores the records of `resource-settings.ts`. */
import { assert } from '../../base/errors/assert.ts';
import { has } from '../../base/versions/rules.ts';
import { malformed, type OperationResult } from '../operation-result.ts';
import type { ImageDraft } from '../image.ts';
import { InputReader } from '../input-reader.ts';
import { MAX_SETTING_LENGTH, MAX_SETTINGS_PER_RESOURCE } from '../limits.ts';
import { settingsKey, type ResourceKind, type ResourceSettings } from '../model.ts';
import { frozen, update } from '../update.ts';
import { SETTABLE_KINDS, findSettings, listSettings, isStatic } from './resource-settings.ts';

const STORED_KINDS: readonly ResourceKind[] = [...SETTABLE_KINDS, 'age', 'offsetsTopic'];
const SETTING = /^[a-z][a-z0-9._-]{0,127}$/;

export function alterSettings(draft: ImageDraft, input: InputReader): OperationResult {
  const resource = readResource(input, SETTABLE_KINDS);
  const changes = input.readers('changes', MAX_SETTINGS_PER_RESOURCE).map((change) => ({
    setting: readSetting(change),
    value: change.value('value') === null ? null : readValue(change, 'value'),
  }));
  if (!has(draft.rules, 'coordinatorMoves') && resource.kind === 'coordinator')
    input.reportProblem('Coordinators cannot be moved under the current metadata rules.');
  if (!has(draft.rules, 'userQuotas') && resource.kind === 'quota')
    input.reportProblem('Only client ids can have quotas under the current metadata rules.');
  if (input.problem !== undefined) return malformed(input.problem);
  const before = findSettings(draft, settingsKey(resource));
  const after = update<ResourceSettings>(before ?? { ...resource, values: {} }, ({ values }) => {
    for (const { setting, value } of changes) {
      if (value === null) Reflect.deleteProperty(values, setting);
      else values[setting] = value;
    }
  });
  if (Object.keys(after.values).length > MAX_SETTINGS_PER_RESOURCE) {
    const most = MAX_SETTINGS_PER_RESOURCE;
    return malformed(`A resource can have at most ${most} settings.`);
  }
  putSettings(draft, after);
  return { value: after };
}

/** Removes everything that `alter_settings` can set, except the startup settings. Result: null. */
export function clearSettings(draft: ImageDraft): OperationResult {
  removeSettings(draft, ({ kind }) => SETTABLE_KINDS.includes(kind));
  return { value: null };
}

export function removeSettings(draft: ImageDraft, isMeant: (resource: ResourceSettings) => boolean): void {
  for (const resource of listSettings(draft)) {
    if (has(draft.rules, 'brokerSettings') && isStatic(resource)) continue;
    if (isMeant(resource)) replaceSettings(draft, resource, undefined);
  }
}

function replaceSettings(
  draft: ImageDraft,
  before: ResourceSettings | undefined,
  after: ResourceSettings | undefined,
): void {
  const either = after ?? before;
  if (either === undefined) return;
  draft.changedSettings.set(settingsKey(either), after === undefined ? null : frozen(after));
  draft.changes.push({ kind: 'settings', before, after });
}

/** Restores settings from a snapshot. Throws for records that no operation could have created. */
export function putStoredSettings(draft: ImageDraft, records: readonly unknown[]): void {
  for (const record of records) {
    const input = new InputReader(record);
    const resource = readSettings(input, STORED_KINDS);
    assert(input.problem === undefined, `settings in the snapshot are invalid: ${input.problem ?? ''}`);
    assert(findSettings(draft, settingsKey(resource)) === undefined, 'a resource has one record of settings');
    putSettings(draft, resource);
  }
}

/** Replaces all settings of the resource. */
export function putSettings(draft: ImageDraft, resource: ResourceSettings): void {
  const isEmpty = Object.keys(resource.values).length === 0;
  replaceSettings(draft, findSettings(draft, settingsKey(resource)), isEmpty ? undefined : resource);
}

export function readSettings(input: InputReader, kinds = SETTABLE_KINDS): ResourceSettings {
  const resource = readResource(input, kinds);
  const stored = input.nested('values');
  // Ages are limited by the number of their marks, not by their length.
  const read = (name: string): string =>
    resource.kind === 'age' ? stored.text(name, 'a string', () => true) : readValue(stored, name);
  return { ...resource, values: Object.fromEntries(stored.names().map((name) => [name, read(name)])) };
}

function readResource(input: InputReader, kinds: readonly ResourceKind[]): Pick<ResourceSettings, 'kind' | 'name'> {
  return { kind: input.choice('kind', kinds) ?? 'broker', name: readValue(input, 'name') };
}

function readSetting(input: InputReader): string {
  return input.text('setting', 'the name of a setting', (text) => SETTING.test(text));
}

function readValue(input: InputReader, field: string): string {
  const wanted = `a string of at most ${MAX_SETTING_LENGTH} characters`;
  return input.text(field, wanted, ({ length }) => length <= MAX_SETTING_LENGTH);
}
