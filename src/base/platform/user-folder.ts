/** A temporary folder that belongs to this user, and the local sockets through which the user's processes meet. */
import { lstatSync, mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { removeFile } from './files.ts';
import { onWindows } from './system.ts';

/** The longest usable path of the temporary folder, since a socket path has at most about 100 bytes. */
const MAX_TEMPORARY_FOLDER_BYTES = 60;

/** Creates it if necessary. `isPrivate`: no other user can write to it. */
export function userFolder(): { readonly folder: string; readonly isPrivate: boolean } {
  const user = process.getuid?.();
  if (user === undefined) {
    // Windows gives each user a temporary folder of their own.
    const folder = join(tmpdir(), 'conclave-user');
    mkdirSync(folder, { recursive: true });
    return { folder, isPrivate: true };
  }
  const folder = join(Buffer.byteLength(tmpdir()) > MAX_TEMPORARY_FOLDER_BYTES ? '/tmp' : tmpdir(), `conclave-${user}`);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const found = lstatSync(folder);
  return { folder, isPrivate: found.isDirectory() && found.uid === user && (found.mode & 0o022) === 0 };
}

/**
 * The address of the socket that belongs to a path in that folder. Windows has named pipes instead, outside any folder.
 */
export function socketAt(path: string): string {
  return onWindows ? `\\\\.\\pipe\\conclave-${basename(path)}` : `${path}.sock`;
}

/** Removes a socket file. A named pipe on Windows disappears with its process. */
export function removeSocket(address: string): void {
  if (!onWindows) removeFile(address);
}
