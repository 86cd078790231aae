/**
 * The operations that storage needs from a file system. `node-disk.ts` implements them on the real disk, and the
 * simulator has a disk that loses, tears and reorders what was not synced. They are synchronous, so that a node's turn
 * is a sequence of calls at each of which a crash may happen. A call that fails throws `StorageFailed` and names the
 * path.
 */
import { ClusterError } from '../../base/errors/errors.ts';
import { causeOf } from '../../base/errors/system-errors.ts';

export interface DiskFile {
  readonly path: string;
  size(): number;
  /** Writes all parts, one after another, from this offset on in one call. The file grows as needed. */
  write(parts: readonly Uint8Array[], offset: number): void;
  /** Returns fewer bytes at the end of the file. The caller owns the returned memory. */
  read(offset: number, length: number): Uint8Array;
  /** Cuts, or extends with zeros. */
  truncate(size: number): void;
  /** Puts the contents and the size on the disk. The name is safe only once the folder is synced. */
  sync(): void;
  close(): void;
}

export interface Disk {
  /** `create`: a new, empty file, also in place of an old one. `write` and `read`: it must exist. */
  open(path: string, mode: 'create' | 'write' | 'read'): DiskFile;
  /** The sorted names in a folder. Empty if the folder does not exist. */
  list(folder: string): readonly string[];
  /** Creates the folder and all its parents. Does nothing if it exists. */
  makeFolder(path: string): void;
  /** Atomic. Replaces an existing file of that name, which must be closed for the sake of Windows. */
  rename(from: string, to: string): void;
  /** Removes a file, or a folder with its contents. Does nothing if it does not exist. */
  remove(path: string): void;
  /** Puts all names created, renamed and removed in this folder on the disk. */
  syncFolder(path: string): void;
  /** An id that differs between a folder and its copies. */
  folderId(path: string): string;
  /** How many more bytes fit into this folder. Absent or null if that is unknown. */
  usableBytes?(folder: string): number | null;
  /** Changes at each boot of the machine. Until then everything written is readable, synced or not. */
  readonly bootId: string;
}

/** The same disk, on which every folder has this id. */
export function withFolderId(disk: Disk, id: string): Disk {
  return {
    open: (path, mode) => disk.open(path, mode),
    list: (folder) => disk.list(folder),
    makeFolder: (path) => disk.makeFolder(path),
    rename: (from, to) => disk.rename(from, to),
    remove: (path) => disk.remove(path),
    syncFolder: (path) => disk.syncFolder(path),
    folderId: () => id,
    bootId: disk.bootId,
  };
}

/** Closes what was opened if `use` fails. */
export function closingOnFailure<T>(opened: { close(): void }, use: () => T): T {
  try {
    return use();
  } catch (error) {
    opened.close();
    throw error;
  }
}

export function diskFailure(operation: string, path: string, cause: string): ClusterError {
  return new ClusterError('StorageFailed', `Could not ${operation} ${path}: ${causeOf(cause)}.`, {
    file: path,
    operation,
    cause,
  });
}

export function isStorageFailure(error: unknown): error is ClusterError {
  return error instanceof ClusterError && error.code === 'StorageFailed';
}

export function readDiskFile(disk: Disk, path: string, length?: number): Uint8Array {
  const file = disk.open(path, 'read');
  try {
    return file.read(0, length ?? file.size());
  } finally {
    file.close();
  }
}
