/**
 * A disk that keeps only the most recently opened files open, and opens the others again when they are needed. All
 * threads share the descriptors of one process, and a broker may have thousands of segments. A file must not be used
 * after it was renamed or removed. One that is replaced or removed is closed first, as Windows demands.
 */
import type { Disk, DiskFile } from '../../../consensus/storage/disk.ts';

/** The limit per broker. Nine brokers then stay below the 256 descriptors that macOS gives a process. */
const MAX_OPEN_FILES = 16;

export function limitOpenFiles(disk: Disk): Disk {
  const opened = new Map<ReopenedFile, DiskFile>();
  const closeAt = (path: string): void => {
    for (const file of opened.keys()) if (file.path === path || file.path.startsWith(`${path}/`)) file.close();
  };
  return {
    bootId: disk.bootId,
    open(path, mode) {
      const file = new ReopenedFile(disk, path, opened);
      if (mode === 'create') file.use(mode);
      return file;
    },
    list: (folder) => disk.list(folder),
    makeFolder: (path) => disk.makeFolder(path),
    rename(from, to) {
      closeAt(to);
      disk.rename(from, to);
    },
    remove(path) {
      closeAt(path);
      disk.remove(path);
    },
    syncFolder: (path) => disk.syncFolder(path),
    folderId: (path) => disk.folderId(path),
  };
}

class ReopenedFile implements DiskFile {
  readonly path: string;
  readonly #disk: Disk;
  /** All open files, beginning with the oldest. */
  readonly #opened: Map<ReopenedFile, DiskFile>;

  constructor(disk: Disk, path: string, opened: Map<ReopenedFile, DiskFile>) {
    this.#disk = disk;
    this.path = path;
    this.#opened = opened;
  }

  use(mode: 'create' | 'write' = 'write'): DiskFile {
    const known = this.#opened.get(this);
    if (known !== undefined) return known;
    if (this.#opened.size >= MAX_OPEN_FILES) this.#opened.keys().next().value?.close();
    const file = this.#disk.open(this.path, mode);
    this.#opened.set(this, file);
    return file;
  }

  size(): number {
    return this.use().size();
  }

  write(parts: readonly Uint8Array[], offset: number): void {
    this.use().write(parts, offset);
  }

  read(offset: number, length: number): Uint8Array {
    return this.use().read(offset, length);
  }

  truncate(size: number): void {
    this.use().truncate(size);
  }

  sync(): void {
    this.use().sync();
  }

  close(): void {
    const file = this.#opened.get(this);
    this.#opened.delete(this);
    file?.close();
  }
}
