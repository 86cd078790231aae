/**
 * Gives all nodes of a definition one state before a start. The snapshots that differ from the chosen one are set
 * aside, so that their nodes adopt it, as they adopt any newer snapshot. Load it late, like `compare-snapshots.ts`.
 */
import { describeStateDifference } from '../consensus/state-machine/state-difference.ts';
import { presentFolder } from '../consensus/storage/data-folder.ts';
import { newestSnapshot } from '../consensus/storage/snapshot-files.ts';
import { ClusterError } from '../base/errors/errors.ts';
import { compareStoredSnapshots } from './compare-snapshots.ts';
import { contentOf, readStoredNode, type StoredCluster, type StoredNode } from './stored-cluster.ts';

/** Returns the warning, or null if no snapshots differ. Throws `StorageFailed`. */
export function unifySnapshots(cluster: StoredCluster): string | null {
  const difference = compareStoredSnapshots(cluster);
  if (difference === null) return null;
  const intact = cluster.file.nodes.flatMap((id) => readIfIntact(cluster, id) ?? []);
  const newestIndex = Math.max(difference.index, ...intact.map(snapshotIndexOf));
  const candidates = intact.filter((node) => snapshotIndexOf(node) === newestIndex).map(idOf);
  // The start fails for the damage of these nodes, or does without them.
  if (candidates.length === 0) return null;
  const leader = findLastLeader(intact);
  const source = leader !== null && candidates.includes(leader) ? leader : Math.min(...candidates);
  const others = difference.groups.filter((group) => !group.includes(source)).flat();
  const files = others.flatMap((id) => setAside(cluster, id) ?? []);
  const reason = source === leader ? 'which led last' : 'which has the newest snapshot';
  return (
    `The nodes' snapshots differed: ${describeStateDifference(difference)}. All nodes now have the state of node ${source}, ${reason}. ` +
    `The other states are kept as ${files.join(' and ')}. ` +
    'Correct the definition, and see "What is detected" in the guide operate.md.'
  );
}

/** The callers have seen this node's state. Null if the last term has had no leader, or if its votes are gone. */
function findLastLeader(nodes: readonly StoredNode[]): number | null {
  const term = Math.max(...nodes.map(({ log }) => log.term));
  if (!nodes.some((node) => contentOf(node).last.term === term)) return null;
  const votes = nodes.flatMap(({ log }) => (log.term === term && log.vote !== null ? [log.vote.id] : []));
  return votes.find((id) => votes.filter((each) => each === id).length * 2 > votes.length) ?? null;
}

/** Returns the file's new path. */
function setAside({ disk, dataDir, file }: StoredCluster, id: number): string | null {
  const folder = presentFolder(disk, dataDir, file.clusterId, id);
  const snapshot = newestSnapshot(disk, folder, null);
  if (snapshot === null) return null;
  const taken = disk.list(dataDir);
  const stem = `diverged-node-${id}-at-${snapshot.description.index}`;
  let name = `${stem}.snapshot`;
  for (let number = 2; taken.includes(name); number += 1) name = `${stem}-${number}.snapshot`;
  disk.rename(snapshot.path, `${dataDir}/${name}`);
  disk.syncFolder(dataDir);
  disk.syncFolder(folder);
  return `${dataDir}/${name}`;
}

/** The node itself reports its damage. */
function readIfIntact(cluster: StoredCluster, id: number): StoredNode | null {
  try {
    return readStoredNode(cluster, id);
  } catch (error) {
    if (error instanceof ClusterError) return null;
    throw error;
  }
}

function idOf({ identity }: StoredNode): number {
  return identity.member.id;
}

function snapshotIndexOf({ snapshot }: StoredNode): number {
  return snapshot?.description.index ?? 0;
}
