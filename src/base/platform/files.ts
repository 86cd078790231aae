/**
 * Changes to files and folders that Windows treats differently. There a virus scanner, an indexer or a backup opens
 * new files for a moment, and meanwhile nobody can rename, replace or delete them.
 */
import fs from 'node:fs';
import { dirname, join, toNamespacedPath } from 'node:path';
import { codeOf } from '../errors/system-errors.ts';
import { onWindows } from './system.ts';

/** Windows reports a file in use like a forbidden one, so a real permission error also goes through all retries. */
const IN_USE = ['EBUSY', 'EPERM', 'EACCES', 'ENOTEMPTY'];
const PAUSES_MS = [1, 2, 5, 10, 20, 50, 100, 200, 300, 500, 800, 1_000];
/** How Windows and its file systems refuse to open or to sync a folder. */
const CANNOT_SYNC = ['EPERM', 'EACCES', 'EBUSY', 'EISDIR', 'EINVAL', 'ENOTSUP'];

/** A state can hold credentials, so only its user may read what is created for it. Windows ignores these modes. */
export const PRIVATE_FILE = 0o600;
export const PRIVATE_FOLDER = 0o700;

/** Returns the result of the call. On Windows it blocks for up to three seconds while the file is in use. */
export function whenNotInUse<T>(call: () => T): T {
  for (const pauseMs of onWindows ? PAUSES_MS : []) {
    try {
      return call();
    } catch (error) {
      if (!IN_USE.includes(codeOf(error) ?? '')) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
    }
  }
  return call();
}

export function openFile(path: string, flags: string): number {
  return whenNotInUse(() => fs.openSync(path, flags, PRIVATE_FILE));
}

/** Replaces an existing file at `to`. The caller must have closed that file, or Windows refuses. */
export function renamePath(from: string, to: string): void {
  whenNotInUse(() => fs.renameSync(from, to));
}

/** Does nothing if the file does not exist. */
export function removeFile(path: string): void {
  if (onWindows) removeWith(fs.unlinkSync, path);
  else fs.rmSync(path, { force: true });
}

/** Removes a file, or a folder with its contents. Does nothing if it does not exist. */
export function removeAll(path: string): void {
  if (onWindows) removeOneByOne(path);
  else fs.rmSync(path, { recursive: true, force: true });
}

/** Each entry may be in use, so each gets its own retries. */
function removeOneByOne(path: string): void {
  const isFolder = whenNotInUse(() => fs.lstatSync(path, { throwIfNoEntry: false }))?.isDirectory() === true;
  if (isFolder) for (const name of fs.readdirSync(path)) removeOneByOne(join(path, name));
  removeWith(isFolder ? fs.rmdirSync : fs.unlinkSync, path);
}

function removeWith(remove: (path: string) => void, path: string): void {
  try {
    whenNotInUse(() => remove(path));
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error;
  }
}

/**
 * Flushes a folder's entries to disk. Windows syncs only what is open for writing, and does not promise to do that for
 * a folder. Where it refuses, the entries are left to the file system's journal.
 */
export function syncFolder(path: string): void {
  try {
    const descriptor = fs.openSync(path, onWindows ? 'r+' : 'r');
    try {
      fs.fsyncSync(descriptor);
    } finally {
      fs.closeSync(descriptor);
    }
  } catch (error) {
    if (!onWindows || !CANNOT_SYNC.includes(codeOf(error) ?? '')) throw error;
  }
}

/** Creates the folder and its parents, and flushes their entries to disk. */
export function makeSyncedFolder(folder: string): void {
  const first = fs.mkdirSync(folder, { recursive: true, mode: PRIVATE_FOLDER });
  if (first === undefined) return;
  // On Windows, Node may return the long form of the path.
  const isNew = (path: string): boolean => toNamespacedPath(path).length >= toNamespacedPath(first).length;
  for (let made = folder; isNew(made); made = dirname(made)) syncFolder(dirname(made));
}
