/**
 * Dynamic settings of brokers, clients, groups and users. Topics keep their settings in their own record. The metadata
 * stores any setting; its readers know which ones have an effect.
 */
import { assert } from '../../errors/assert.js';
import { has } from '../../versions/rules.js';
import { malformed, type OperationResult } from '../operation-result.js';
import { isDraft, type ImageDraft, type ReadableImage } from '../image.js';
import { InputReader } from '../input-reader.js';
import { MAX_SETTING_LENGTH, MAX_SETTINGS_PER_RESOURCE } from '../limits.js';
import { settingsKey, type ResourceKind, type ResourceSettings } from '../model.js';

/** Result: the ResourceSettings. */
export interface AlterSettings {
  kind: ResourceKind;
  name: string;
  /** Null removes the setting. */
  changes: readonly { setting: string; value: string | null }[];
}

/** In the order of the key types of FindCoordinator. */
export const COORDINATOR_KINDS = ['group', 'transactionalId'] as const;
export type CoordinatorKind = (typeof COORDINATOR_KINDS)[number];

/** The resource whose `broker` setting is the id of the coordinator that an operator has chosen. */
export function coordinatorResource(kind: CoordinatorKind, key: string): Pick<ResourceSettings, 'kind' | 'name'> {
  return { kind: 'coordinator', name: `${kind}:${key}` };
}

const KINDS: readonly ResourceKind[] = ['acl', 'broker', 'client', 'coordinator', 'group', 'quota', 'user'];
const STORED_KINDS: readonly ResourceKind[] = [...KINDS, 'age', 'offsetsTopic'];
const SETTING = /^[a-z][a-z0-9._-]{0,127}$/;

/** The resource with the brokers' startup settings. A reset keeps it. */
export const STATIC_SETTINGS = { kind: 'broker', name: 'static' } as const;

export function findSettings(image: ReadableImage, key: string): ResourceSettings | undefined {
  if (!isDraft(image)) return image.settings.get(key);
  const changed = image.changedSettings.get(key);
  return changed === undefined ? image.base.settings.get(key) : (changed ?? undefined);
}

export function alterSettings(draft: ImageDraft, input: InputReader): OperationResult {
  const resource = readResource(input, KINDS);
  const changes = input.readers('changes', MAX_SETTINGS_PER_RESOURCE).map((change) => ({
    setting: readSetting(change),
    value: change.value('value') === null ? null : readValue(change, 'value'),
  }));
  if (!has(draft.rules, 'coordinatorMoves') && resource.kind === 'coordinator')
    input.reportProblem(
      'Coordinators cannot be moved under the current metadata rules.',
      'coordinators cannot be moved yet',
    );
  if (!has(draft.rules, 'userQuotas') && resource.kind === 'quota')
    input.reportProblem(
      'Only client ids can have quotas under the current metadata rules.',
      'only client ids can have quotas yet',
    );
  if (input.problem !== undefined) return malformed(input.problem);
  const before = findSettings(draft, settingsKey(resource));
  const values = new Map(Object.entries(before?.values ?? {}));
  for (const { setting, value } of changes) {
    if (value === null) values.delete(setting);
    else values.set(setting, value);
  }
  if (values.size > MAX_SETTINGS_PER_RESOURCE) {
    const most = MAX_SETTINGS_PER_RESOURCE;
    return malformed(input.worded(`A resource can have at most ${most} settings.`, `more than ${most} settings`));
  }
  const after = { ...resource, values: Object.fromEntries(values) };
  replaceSettings(draft, before, values.size === 0 ? undefined : after);
  return { value: after };
}

/** Removes everything that `alter_settings` can set, except the startup settings. Result: null. */
export function clearSettings(draft: ImageDraft): OperationResult {
  removeSettings(draft, ({ kind }) => KINDS.includes(kind));
  return { value: null };
}

export function listSettings(draft: ImageDraft): ResourceSettings[] {
  const keys = new Set([...draft.base.settings.keys(), ...draft.changedSettings.keys()]);
  return [...keys].flatMap((key) => findSettings(draft, key) ?? []);
}

export function removeSettings(draft: ImageDraft, isMeant: (resource: ResourceSettings) => boolean): void {
  for (const resource of listSettings(draft)) {
    if (has(draft.rules, 'brokerSettings') && isStatic(resource)) continue;
    if (isMeant(resource)) replaceSettings(draft, resource, undefined);
  }
}

/** Whether a baseline keeps these settings. A moved coordinator is a fault, which a reset must end. */
export function isLasting(resource: ResourceSettings): boolean {
  return KINDS.includes(resource.kind) && resource.kind !== 'coordinator' && !isStatic(resource);
}

function isStatic({ kind, name }: ResourceSettings): boolean {
  return kind === STATIC_SETTINGS.kind && name === STATIC_SETTINGS.name;
}

function replaceSettings(
  draft: ImageDraft,
  before: ResourceSettings | undefined,
  after: ResourceSettings | undefined,
): void {
  const either = after ?? before;
  if (either === undefined) return;
  if (after !== undefined) Object.freeze(after.values);
  draft.changedSettings.set(settingsKey(either), after === undefined ? null : Object.freeze(after));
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

export function readSettings(input: InputReader, kinds = KINDS): ResourceSettings {
  const resource = readResource(input, kinds);
  const stored = input.nested('values');
  return { ...resource, values: Object.fromEntries(stored.names().map((name) => [name, readValue(stored, name)])) };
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
