/**
 * Creates a data folder with a new cluster whose nodes begin with an existing state. The folder becomes a cluster when
 * `cluster.json` gets its name. Until then the nodes' folders have temporary names, so even a killed attempt
 * leaves nothing that looks like the data of a cluster.
 */
import { existsSync, rmdirSync } from 'node:fs';
import { dirname } from 'node:path';
import {
  makeNewFolder,
  newClusterFile,
  nodeFolder,
  readClusterFile,
  refuseOrphans,
  takeNewFolders,
  writeClusterFile,
  type ClusterFile,
} from '../consensus/storage/data-folder.ts';
import { MAX_NODES } from '../consensus/raft/limits.ts';
import type { Disk } from '../consensus/storage/disk.ts';
import { lockFolder } from '../consensus/storage/folder-lock.ts';
import { createLogFiles } from '../consensus/storage/log-files.ts';
import { createNodeDisk } from '../consensus/storage/node-disk.ts';
import type { SnapshotHeader } from '../consensus/storage/snapshot-files.ts';
import { invalid } from '../base/errors/errors.ts';
import { warn } from '../base/errors/warn.ts';
import { absolutePath } from './absolute-path.ts';

/** What each node begins with: a state, and its index and term in the log. */
export interface FirstState {
  readonly index: number;
  readonly term: number;
  /** Writes the state as a snapshot with this header. */
  readonly save: (disk: Disk, folder: string, header: SnapshotHeader) => void;
}

/** Throws `InvalidArgument`. */
export function checkNodes(nodes: number): void {
  if (Number.isInteger(nodes) && nodes >= 1 && nodes <= MAX_NODES) return;
  throw invalid(`nodes must be an integer from 1 to ${MAX_NODES}.`);
}

/**
 * Returns the new cluster's id. Rejects with `InvalidArgument` if the folder already contains a cluster, with
 * `DataDirInUse`, and with `StorageFailed`. After a failure, it removes what it has created.
 */
export async function makeCluster(
  dataDir: string,
  { nodes, stateMachine }: { readonly nodes: number; readonly stateMachine: string | null },
  state: FirstState,
): Promise<string> {
  const folder = emptyFolder(dataDir);
  const missing = missingFolders(folder);
  const file = newClusterFile(nodes, stateMachine);
  try {
    const lock = await lockFolder(folder);
    try {
      fillFolder(createNodeDisk({ lock }), folder, file, state);
    } finally {
      lock.release();
    }
  } catch (error) {
    tryToUndo(() => missing.forEach((path) => rmdirSync(path)));
    throw error;
  }
  return file.clusterId;
}

/** The folder and its parents as far as they do not exist, the innermost first. */
function missingFolders(path: string): string[] {
  return existsSync(path) || dirname(path) === path ? [] : [path, ...missingFolders(dirname(path))];
}

function fillFolder(disk: Disk, dataDir: string, file: ClusterFile, state: FirstState): void {
  if (readClusterFile(disk, dataDir) !== null) throw invalid(`${dataDir} already contains a cluster.`);
  refuseOrphans(disk, dataDir);
  const folders = file.nodes.map((id) => nodeFolder(dataDir, id)).flatMap((folder) => [folder, `${folder}.new`]);
  const undo: (() => void)[] = [];
  try {
    for (const path of [...folders, `${dataDir}/cluster.json.tmp`, `${dataDir}/cluster.json`]) {
      if (existsSync(path)) undo.push(setAside(disk, path, `${path}.before-${file.clusterId}`));
      undo.push(() => disk.remove(path));
    }
    makeNodes(disk, dataDir, file, state);
    writeClusterFile(disk, dataDir, file);
    takeNewFolders(disk, dataDir, file);
  } catch (error) {
    tryToUndo(() => undo.reverse().forEach((step) => step()));
    throw error;
  }
  for (const name of disk.list(dataDir).filter((each) => each.endsWith(`.before-${file.clusterId}`)))
    warn(`Earlier files were in the way of the new cluster, and are now in ${dataDir}/${name}. It does not need them.`);
}

/** Returns the function that puts it back. */
function setAside(disk: Disk, path: string, newPath: string): () => void {
  disk.rename(path, newPath);
  return () => disk.rename(newPath, path);
}

function tryToUndo(undo: () => void): void {
  try {
    undo();
  } catch {
    // The caller needs the first failure.
  }
}

/** Checks that the folder holds no cluster, before even a lock file is written. Throws `InvalidArgument`. */
export function emptyFolder(dataDir: string): string {
  const folder = absolutePath(dataDir, 'dataDir');
  if (existsSync(`${folder}/cluster.json`))
    throw invalid(`${folder} already contains a cluster. Choose another folder.`);
  return folder;
}

/** Each node gets the state as its own snapshot, and a log that continues after it. */
function makeNodes(
  disk: Disk,
  dataDir: string,
  { clusterId, bootstrap }: ClusterFile,
  { index, term, save }: FirstState,
): void {
  const description = { index, term, configuration: bootstrap };
  for (const member of bootstrap.voters) {
    const identity = { clusterId, member };
    makeNewFolder(disk, dataDir, identity, (folder) => {
      save(disk, folder, { identity, description });
      const options = { disk, folder, identity, durability: 'fsync' } as const;
      createLogFiles(options, { term, vote: null, base: { index, term }, entries: [] });
    });
  }
}
