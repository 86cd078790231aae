/**
 * Dynamic settings of brokers, clients, groups and users. Topics keep their settings in their own record. The metadata
 * stores any setting; its readers know which ones have an effect.
 */
import { sortedByKey } from '../code-units.ts';
import { isDraft, type ReadableImage } from '../image.ts';
import type { ResourceKind, ResourceSettings } from '../model.ts';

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

export const SETTABLE_KINDS: readonly ResourceKind[] = [
  'acl',
  'broker',
  'client',
  'coordinator',
  'group',
  'quota',
  'user',
];

/** The resource with the brokers' startup settings. A reset keeps it. */
export const STATIC_SETTINGS = { kind: 'broker', name: 'static' } as const;

export function findSettings(image: ReadableImage, key: string): ResourceSettings | undefined {
  if (!isDraft(image)) return image.settings.get(key);
  const changed = image.changedSettings.get(key);
  return changed === undefined ? image.base.settings.get(key) : (changed ?? undefined);
}

/** Sorted by key, so that all nodes have the same order. */
export function listSettings(image: ReadableImage): ResourceSettings[] {
  const settings = isDraft(image) ? new Map([...image.base.settings, ...image.changedSettings]) : image.settings;
  return sortedByKey(settings).flatMap(([, resource]) => resource ?? []);
}

/** Whether a baseline keeps these settings. A moved coordinator is a fault, which a reset must end. */
export function isLasting(resource: ResourceSettings): boolean {
  return SETTABLE_KINDS.includes(resource.kind) && resource.kind !== 'coordinator' && !isStatic(resource);
}

export function isStatic({ kind, name }: ResourceSettings): boolean {
  return kind === STATIC_SETTINGS.kind && name === STATIC_SETTINGS.name;
}
