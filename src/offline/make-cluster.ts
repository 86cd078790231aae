/**
 * Creates a data folder with a new cluster whose nodes begin with an existing state. The folder becomes a cluster when
 * `cluster.json` gets its name. Until then it is unusable.
 */
import { existsSync } from 'node:fs';
import {
  makeNodeFolder,
  newClusterFile,
  readClusterFile,
  refuseOrphans,
  writeClusterFile,
  type ClusterFile,
} from '../consensus/storage/data-folder.js';
import type { Disk } from '../consensus/storage/disk.js';
import { lockFolder } from '../consensus/storage/folder-lock.js';
import { createLogFiles } from '../consensus/storage/log-files.js';
import { createNodeDisk } from '../consensus/storage/node-disk.js';
import type { SnapshotHeader } from '../consensus/storage/snapshot-files.js';
import { invalid } from '../errors/errors.js';
import { absolutePath } from './absolute-path.js';

export const DEFAULT_NODES = 3;
const MAX_NODES = 9;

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
 * `DataDirInUse`, and with `StorageFailed`.
 */
export async function makeCluster(
  dataDir: string,
  { nodes, stateMachine }: { readonly nodes: number; readonly stateMachine: string | null },
  state: FirstState,
): Promise<string> {
  const folder = emptyFolder(dataDir);
  const lock = await lockFolder(folder);
  const disk = createNodeDisk({ lock });
  try {
    if (readClusterFile(disk, folder) !== null) throw invalid(`${folder} already contains a cluster.`);
    refuseOrphans(disk, folder);
    const clusterFile = newClusterFile(nodes, stateMachine);
    makeNodes(disk, folder, clusterFile, state);
    writeClusterFile(disk, folder, clusterFile);
    return clusterFile.clusterId;
  } finally {
    lock.release();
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
    makeNodeFolder(disk, dataDir, identity, (folder) => {
      save(disk, folder, { identity, description });
      const options = { disk, folder, identity, durability: 'fsync' } as const;
      createLogFiles(options, { term, vote: null, base: { index, term }, entries: [] });
    });
  }
}
