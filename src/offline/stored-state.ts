/**
 * The replicated state in a data folder: the newest snapshot and the entries after it, applied as a node would apply
 * them. This includes metadata, sessions and request ids.
 */
import { createReplicatedState, type ReplicatedState } from '../consensus/state-machine/exactly-once.js';
import type { StateMachine } from '../consensus/state-machine/state-machine.js';
import { hostUserMachine } from '../consensus/state-machine/user-machine.js';
import { corruptLog } from '../consensus/storage/corrupt-log.js';
import { readSnapshotContent, type FoundSnapshot } from '../consensus/storage/snapshot-files.js';
import { ClusterError, invalid } from '../errors/errors.js';
import { createMetadataMachine } from '../metadata/metadata-state-machine.js';
import {
  contentOf,
  readStoredNode,
  type StoredCluster,
  type StoredContent,
  type StoredNode,
} from './stored-cluster.js';

export interface StoredState {
  /** The node whose files were read. */
  readonly node: number;
  /** The index of the last log entry that the state includes. */
  readonly index: number;
  readonly state: ReplicatedState;
}

interface ReadNode extends StoredContent {
  readonly id: number;
  readonly stored: StoredNode;
}

/**
 * Reads the node with the most advanced log. Throws `InvalidArgument` if the state is not metadata or a majority of the
 * nodes has no files, and `CorruptLog` if a majority is damaged.
 */
export function readStoredState(cluster: StoredCluster): StoredState {
  const { dataDir, file } = cluster;
  if (file.stateMachine !== null) {
    throw invalid(`${dataDir} belongs to the state machine "${file.stateMachine}".`);
  }
  const { id, stored, entries, last } = furthestOf(cluster);
  const state = startingState(cluster, stored.snapshot);
  state.applyRuns(entries);
  return { node: id, index: last.index, state };
}

/** Stands in for a user's own state machine, whose code a tool does not load. */
const UNREAD: StateMachine = { apply: () => null, snapshot: () => new Uint8Array(), restore: () => undefined };

/** The state before the entries of the log. Throws `CorruptLog` if no node could read the snapshot. */
export function startingState({ disk, file }: StoredCluster, snapshot: FoundSnapshot | null): ReplicatedState {
  const machine = file.stateMachine === null ? createMetadataMachine() : hostUserMachine(UNREAD);
  const state = createReplicatedState(machine, file.bootstrap);
  if (snapshot !== null && !state.restore(readSnapshotContent(disk, snapshot.path), snapshot.description)) {
    throw corruptLog(snapshot.path, 0, `it is not the state at entry ${snapshot.description.index}`);
  }
  return state;
}

function furthestOf(cluster: StoredCluster): ReadNode {
  const { dataDir, file } = cluster;
  const readable: ReadNode[] = [];
  let damaged: ClusterError | null = null;
  for (const id of file.nodes) {
    try {
      const stored = readStoredNode(cluster, id);
      if (stored !== null) readable.push({ id, stored, ...contentOf(stored) });
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'CorruptLog') throw error;
      damaged = error;
    }
  }
  const [first, ...others] = readable;
  // Everything acknowledged is on a majority of the nodes, and so on at least one node of any other majority.
  if (first === undefined || readable.length * 2 <= file.nodes.length) {
    if (damaged !== null) throw damaged;
    const count = `${readable.length} of the ${file.nodes.length} nodes`;
    throw invalid(`Only ${count} in ${dataDir} have files. See conclave recover.`);
  }
  // The election restriction: the log with the later last term wins, and then the longer one (paper 5.4.1).
  return others.reduce(
    (best, node) =>
      node.last.term > best.last.term || (node.last.term === best.last.term && node.last.index > best.last.index)
        ? node
        : best,
    first,
  );
}
