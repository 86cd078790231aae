/** Tells the way back when a data folder refuses the code from before its upgrade. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ClusterError } from '../base/errors/errors.ts';
import { findBackups, findMark } from '../consensus/storage/backup-names.ts';
import { readMachine } from './machine-name.ts';
import type { ResolvedOptions } from './options/options.ts';

/** Adds the newest saved state to such a refusal. Other errors stay as they are. */
export async function withSavedState(error: unknown, { files, stateMachine }: ResolvedOptions): Promise<unknown> {
  const isRefusal = error instanceof ClusterError && error.code === 'UnsupportedVersion';
  if (!isRefusal || files === null || stateMachine === null) return error;
  const machine = await readMachine(stateMachine, 'when a dataDir is set').catch(() => null);
  if (!machine?.definition) return error;
  const names = await readdir(files.dataDir).catch(() => []);
  const advice = adviseOnSavedState(files.dataDir, names, machine.definition.version ?? 1);
  if (advice === null) return error;
  return new ClusterError(error.code, `${error.message} ${advice}`, error.details, { cause: error.cause });
}

/** `names`: those in the data folder. Null if no state was saved before a later version than `ownVersion`. */
export function adviseOnSavedState(dataDir: string, names: readonly string[], ownVersion: number): string | null {
  const later = findBackups(names).filter(({ version }) => version > ownVersion);
  const newest = later.at(-1);
  // Later backups have a version that this code would refuse too.
  const fitting = later.findLast(({ version }) => version === later[0]?.version);
  if (newest === undefined || fitting === undefined) return null;
  const found = `The newest saved state is ${join(dataDir, newest.name)}.`;
  const file = fitting === newest ? 'that file' : join(dataDir, fitting.name);
  if (findMark(names, fitting.name) === undefined)
    return `${found} To go back to this code, and lose the later writes, restore ${file} into a new folder.`;
  return `${found} Do not restore ${file}, since it was saved after a differing replay. To go back to this code, restore a backup of your own.`;
}
