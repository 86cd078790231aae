/**
 * A tool's access to a data folder while no cluster uses it: the content of `cluster.json`, and which of the nodes
 * could start. Tools that change the folder lock it. Tools that only read leave no trace there.
 */
import { existsSync } from 'node:fs';
import type { EntryRun } from '../consensus/raft/entries.ts';
import type { LogPosition } from '../consensus/raft/log.ts';
import {
  presentFolder,
  readClusterFile,
  readIdentity,
  takeNewFolders,
  type ClusterFile,
} from '../consensus/storage/data-folder.ts';
import type { Disk } from '../consensus/storage/disk.ts';
import { lockFolder, readUnused } from '../consensus/storage/folder-lock.ts';
import { recoverLog, type RecoveredLog } from '../consensus/storage/log-recovery.ts';
import { createNodeDisk } from '../consensus/storage/node-disk.ts';
import { verifiedSnapshot, type FoundSnapshot } from '../consensus/storage/snapshot-files.ts';
import type { StorageIdentity } from '../consensus/storage/storage.ts';
import { invalid } from '../base/errors/errors.ts';
import { absolutePath } from './absolute-path.ts';
import { entriesFrom } from './surviving-log.ts';
import { assertWholeLog } from './invariants.ts';

export interface StoredCluster {
  readonly disk: Disk;
  /** An absolute path. */
  readonly dataDir: string;
  readonly file: ClusterFile;
  /** For the logs that a tool writes. Only tests use smaller segments. */
  readonly logOptions?: { readonly segmentBytes: number };
}

/**
 * For work that changes the folder. Rejects with `InvalidArgument` (no cluster), `DataDirInUse`, `CorruptLog` and
 * `StorageFailed`.
 */
export async function changeStoredCluster<T>(folder: string, work: (cluster: StoredCluster) => T): Promise<T> {
  const dataDir = folderOfCluster(folder);
  const lock = await lockFolder(dataDir);
  try {
    return work(openForChange(createNodeDisk({ lock }), dataDir));
  } finally {
    lock.release();
  }
}

/** Writes nothing to the folder, so it may be on a read-only disk. Rejects like `changeStoredCluster`. */
export async function readStoredCluster<T>(folder: string, read: (cluster: StoredCluster) => T): Promise<T> {
  const dataDir = folderOfCluster(folder);
  return readUnused(dataDir, () => read(openCluster(createNodeDisk(), dataDir)));
}

/** Checked first, since taking a lock would create the folder. */
function folderOfCluster(folder: string): string {
  const dataDir = absolutePath(folder, 'dataDir');
  if (existsSync(`${dataDir}/cluster.json`)) return dataDir;
  throw invalid(`${dataDir} contains no cluster.`);
}

/** The tools' decisions take the result, and reach files only through its disk. */
export function openCluster(disk: Disk, dataDir: string): StoredCluster {
  const file = readClusterFile(disk, dataDir);
  if (file === null) throw invalid(`${dataDir} contains no cluster.`);
  return { disk, dataDir, file };
}

/** First completes the change of a tool that was interrupted. */
export function openForChange(disk: Disk, dataDir: string): StoredCluster {
  const cluster = openCluster(disk, dataDir);
  takeNewFolders(disk, dataDir, cluster.file);
  return cluster;
}

/** The data of an intact node. */
export interface StoredNode {
  readonly identity: StorageIdentity;
  readonly snapshot: FoundSnapshot | null;
  readonly log: RecoveredLog;
}

/** Null if the node was wiped. Throws `CorruptLog` if the node itself would refuse its files. Changes nothing. */
export function readStoredNode({ disk, dataDir, file }: StoredCluster, id: number): StoredNode | null {
  const identity = readIdentity(disk, dataDir, file.clusterId, id);
  if (identity === null) return null;
  const folder = presentFolder(disk, dataDir, file.clusterId, id);
  const snapshot = verifiedSnapshot(disk, folder, identity);
  return { identity, snapshot, log: recoverLog(disk, folder, identity, snapshot?.description.index ?? 0) };
}

/** What the node continues from: its snapshot's log position, the entries after it, and the last entry of both. */
export interface StoredContent {
  readonly base: LogPosition;
  readonly entries: EntryRun[];
  readonly last: LogPosition;
}

export function contentOf({ snapshot, log }: StoredNode): StoredContent {
  const { index, term } = snapshot?.description ?? { index: 0, term: 0 };
  const base = { index, term };
  // A log with another term at this index is older than the snapshot, which has replaced it.
  if (log.terms.at(index)?.term !== term) return { base, entries: [], last: base };
  const entries = entriesFrom(log.entries, index + 1);
  const last = log.terms.last();
  assertWholeLog(base, entries, last.index);
  return { base, entries, last };
}
