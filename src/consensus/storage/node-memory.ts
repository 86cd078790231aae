/**
 * The files of one node in memory: one shared memory for its log and one for its snapshots, since different threads
 * write them. Memory that a node no longer needs is reused for the next one.
 */
import type { Disk } from './disk.ts';
import { DiskRecord } from './disk-record.ts';
import { createLogFiles } from './log-files.ts';
import { createNodeDisk } from './node-disk.ts';
import { clearSharedMemory, createSharedDisk, createSharedMemory } from './shared-disk.ts';
import type { NodeFiles, NodeMemory, StorageIdentity } from './storage.ts';

/** The most spare buffers to keep: enough for the nodes of two large clusters. */
const MAX_SPARE = 36;
/** The largest buffer that is kept for reuse. Larger ones are left to the garbage collector. */
const MAX_SPARE_BYTES = 32 * 1024 * 1024;
const spare: SharedArrayBuffer[] = [];

/** Creates files that contain an empty log. */
export function createFilesInMemory(identity: StorageIdentity): NodeFiles {
  const memory = { log: spare.pop() ?? createSharedMemory(), snapshots: spare.pop() ?? createSharedMemory() };
  const files = { folder: 'node', identity, durability: 'memory', lock: null, memory } as const;
  createLogFiles({ ...files, disk: diskOf(files, 'log') });
  return files;
}

/** Called once no thread uses the files any more. */
export function releaseFilesInMemory({ memory }: NodeFiles): void {
  for (const each of Object.values(memory ?? {}) as SharedArrayBuffer[]) {
    if (each.byteLength > MAX_SPARE_BYTES || spare.length >= MAX_SPARE) continue;
    clearSharedMemory(each);
    spare.push(each);
  }
}

/** `synced` is called with the duration of each sync of a file; a disk in memory never syncs. */
export function diskOf(files: NodeFiles, part: keyof NodeMemory, synced?: (tookMs: number) => void): Disk {
  const { lock, memory, diskRecord } = files;
  if (memory !== null) return createSharedDisk(memory[part]);
  const record = new DiskRecord(diskRecord);
  return createNodeDisk({
    ...(lock !== null && { lock }),
    record,
    synced(tookMs) {
      record.lastSyncMs = tookMs;
      synced?.(tookMs);
    },
  });
}
