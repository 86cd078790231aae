/** Checks the files of a stopped cluster's Raft nodes, without writing and without the user's module. */
import { existsSync } from 'node:fs';
import { refuseOrphans } from '../consensus/storage/data-folder.ts';
import { createNodeDisk } from '../consensus/storage/node-disk.ts';
import { ClusterError } from '../base/errors/errors.ts';
import { absolutePath } from './absolute-path.ts';
import { compareStoredSnapshots, type SnapshotDifference } from './compare-snapshots.ts';
import { contentOf, readStoredCluster, readStoredNode, type StoredCluster, type StoredNode } from './stored-cluster.ts';
import { isMajorityOfVoters, startingState } from './stored-state.ts';

export interface FolderReport {
  nodes: VerifiedNode[];
  /** Whether the intact nodes include a majority of the voters. */
  hasMajority: boolean;
  /** Where the snapshots of a definition differ at the same log index. */
  divergence: SnapshotDifference | null;
}

export type VerifiedNode =
  | { node: number; state: 'intact'; snapshotFile: string | null; snapshotIndex: number; lastIndex: number }
  | { node: number; state: 'wiped' }
  | ({ node: number; state: 'damaged' } & Damage);

/** The first damage in a node's files. */
interface Damage {
  file: string;
  offset: number;
  reason: string;
}

/**
 * Calls `onNode` before it reads each node. Rejects with `InvalidArgument` (no cluster), `DataDirInUse`,
 * `UnsupportedVersion`, `StorageFailed`, and with `CorruptLog` if `cluster.json` is damaged or missing.
 */
export async function verifyFolder(dataDir: string, onNode?: (node: number) => void): Promise<FolderReport> {
  const folder = absolutePath(dataDir, 'dataDir');
  if (!existsSync(`${folder}/cluster.json`)) refuseOrphans(createNodeDisk(), folder);
  return readStoredCluster(folder, (cluster) => verifyNodes(cluster, onNode));
}

export function verifyNodes(cluster: StoredCluster, onNode?: (node: number) => void): FolderReport {
  const intact: StoredNode[] = [];
  const nodes = cluster.file.nodes.map((node) => {
    onNode?.(node);
    return verifyNode(cluster, node, intact);
  });
  return { nodes, hasMajority: isMajorityOfVoters(cluster, intact), divergence: compareStoredSnapshots(cluster) };
}

/** Adds the node to `intact` if it is. */
function verifyNode(cluster: StoredCluster, node: number, intact: StoredNode[]): VerifiedNode {
  try {
    const stored = readStoredNode(cluster, node);
    if (stored === null) return { node, state: 'wiped' };
    const { base, entries, last } = contentOf(stored);
    // Valid checksums do not show that a node can read the content.
    startingState(cluster, stored.snapshot).applyRuns(entries);
    intact.push(stored);
    return {
      node,
      state: 'intact',
      snapshotFile: stored.snapshot?.path ?? null,
      snapshotIndex: base.index,
      lastIndex: last.index,
    };
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code !== 'CorruptLog') throw error;
    return { node, state: 'damaged', ...(error.details as unknown as Damage) };
  }
}
