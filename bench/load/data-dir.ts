/** A folder for one benchmark, removed afterwards, and the cost of a sync on its disk. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { invalid } from '../../src/base/errors/errors.ts';
import { median } from '../report/figure.ts';

/** The types that `statfs` reports on Linux for tmpfs and ramfs. */
const MEMORY_FILE_SYSTEMS = new Set([0x01_02_19_94, 0x85_84_58_f6]);

/** Call it before measuring with `fsync`. */
export function checkSyncsReachDisk(): void {
  if (MEMORY_FILE_SYSTEMS.has(fs.statfsSync(tmpdir()).type))
    throw invalid(
      `Cannot measure fsync in ${tmpdir()}, which is a file system in memory, where a sync costs nothing. ` +
        'Set TMPDIR to a folder on a disk, such as /var/tmp.',
    );
}

export async function withDataDir<T>(body: (dataDir: string) => Promise<T>): Promise<T> {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'conclave-bench-'));
  const remove = (): void => fs.rmSync(dataDir, { recursive: true, force: true, maxRetries: 3 });
  process.on('exit', remove); // Ctrl-C skips what follows
  try {
    return await body(dataDir);
  } finally {
    process.off('exit', remove);
    remove();
  }
}

/** The median time of many writes of 512 bytes, each with its fdatasync, in a preallocated file; in microseconds. */
export function measureSyncUs(dataDir: string, syncs: number): number {
  const path = join(dataDir, 'sync-probe');
  const file = fs.openSync(path, 'w');
  const block = Buffer.alloc(512, 1);
  try {
    fs.ftruncateSync(file, 16 * 1024 * 1024);
    const took = Array.from({ length: syncs }, (_, position) => {
      const startedAt = performance.now();
      fs.writeSync(file, block, 0, block.length, position * block.length);
      fs.fdatasyncSync(file);
      return (performance.now() - startedAt) * 1000;
    });
    return median(took);
  } finally {
    fs.closeSync(file);
    fs.rmSync(path);
  }
}

/** Bytes this process has had written to disks so far; null where the platform does not report them. */
export function diskBytesWritten(): number | null {
  if (!fs.existsSync('/proc/self/io')) return null;
  return Number(/^write_bytes: (\d+)$/m.exec(fs.readFileSync('/proc/self/io', 'utf8'))?.[1]);
}
