/** Copies the newest snapshot of a data folder to another place. */
import fs from 'node:fs';
import { dirname } from 'node:path';
import { presentFolder } from '../consensus/storage/data-folder.js';
import type { Disk } from '../consensus/storage/disk.js';
import { newestSnapshot, verifySnapshot, type FoundSnapshot } from '../consensus/storage/snapshot-files.js';
import { ClusterError, invalid } from '../errors/errors.js';
import { removeFile, renamePath } from '../platform/files.js';
import { causeOf, codeOf } from '../errors/system-errors.js';
import { absolutePath } from './absolute-path.js';
import { readStoredCluster, type StoredCluster } from './stored-cluster.js';

export interface SaveReport {
  /** The node that took the snapshot. */
  node: number;
  /** The index of the last log entry that the snapshot includes. */
  index: number;
}

/**
 * Copies a data folder's newest snapshot to `file`, which it replaces atomically. Rejects with `InvalidArgument` if
 * there is no cluster, if none of its nodes has taken a snapshot, or if the name belongs to something other than a
 * file. Also with `DataDirInUse`, `CorruptLog` if no snapshot is intact, and `StorageFailed`.
 */
export async function saveSnapshot(dataDir: string, file: string): Promise<SaveReport> {
  const target = absolutePath(file, 'file');
  demandPlainFile(target);
  return readStoredCluster(dataDir, (cluster) => save(cluster, target));
}

/** The target is replaced, so it must not be a device or a pipe. */
function demandPlainFile(target: string): void {
  const found = fs.statSync(target, { throwIfNoEntry: false });
  if (found === undefined || found.isFile()) return;
  throw invalid(`${target} exists and is not a file, so it cannot be replaced.`);
}

function save(cluster: StoredCluster, target: string): SaveReport {
  const { disk } = cluster;
  const { node, found } = newestOf(cluster);
  const temporary = `${target}.tmp`;
  try {
    fs.copyFileSync(found.path, temporary);
    syncFile(disk, temporary);
    renamePath(temporary, target);
    disk.syncFolder(dirname(target));
  } catch (error) {
    removeFile(temporary);
    const cause = codeOf(error) ?? String(error);
    throw new ClusterError('StorageFailed', `Could not write ${target}: ${causeOf(error)}.`, { file: target, cause });
  }
  return { node, index: found.description.index };
}

function syncFile(disk: Disk, path: string): void {
  const file = disk.open(path, 'write');
  try {
    file.sync();
  } finally {
    file.close();
  }
}

function newestOf({ disk, dataDir, file }: StoredCluster): { node: number; found: FoundSnapshot } {
  let newest: { node: number; found: FoundSnapshot } | null = null;
  let damaged: ClusterError | null = null;
  for (const node of file.nodes) {
    try {
      const found = newestSnapshot(disk, presentFolder(disk, dataDir, file.clusterId, node), null);
      if (found === null || found.description.index <= (newest?.found.description.index ?? 0)) continue;
      verifySnapshot(disk, found.path);
      newest = { node, found };
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'CorruptLog') throw error;
      damaged = error;
    }
  }
  if (newest !== null) return newest;
  throw damaged ?? invalid(`No node in ${dataDir} has taken a snapshot yet.`);
}
