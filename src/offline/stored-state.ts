/**
 * The replicated state in a data folder: the newest snapshot and the entries after it, applied as a node would apply
 * them. This includes metadata, sessions and request ids.
 */
import { createReplicatedState, type ReplicatedState } from '../consensus/state-machine/exactly-once.js';
import type { HostedStateMachine, StateMachineError } from '../consensus/state-machine/state-machine.js';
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
import { entriesFrom } from './surviving-log.js';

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

/** An empty state machine of a user, and the name that ties stored data to it. */
export interface OwnMachine {
  readonly name: string;
  readonly machine: HostedStateMachine;
}

/**
 * Reads the node with the most advanced log. Without `own`, the state must be the metadata. Throws `InvalidArgument` if
 * it is another one or a majority of the nodes has no files, and `CorruptLog` if a majority is damaged.
 */
export function readStoredState(cluster: StoredCluster, own?: OwnMachine): StoredState {
  const { dataDir, file } = cluster;
  if (file.stateMachine !== (own?.name ?? null)) {
    const owner = file.stateMachine === null ? "Kafka's metadata" : `the state machine "${file.stateMachine}"`;
    throw invalid(`${dataDir} belongs to ${owner}${own === undefined ? '' : `, not to "${own.name}"`}.`);
  }
  const nodes = readNodes(cluster);
  const { id, entries, last } = furthestOf(nodes);
  // A definition may have changed since the entries that any node's snapshot covers.
  const { stored, base } = nodes.reduce((newest, node) => (node.base.index > newest.base.index ? node : newest));
  const state = startingState(cluster, stored.snapshot, own?.machine);
  state.applyRuns(entriesFrom(entries, base.index + 1));
  return { node: id, index: last.index, state };
}

/** Stands in for a user's own state machine, without its code. It keeps a snapshot as it is, and applies nothing. */
export function createStandIn(): HostedStateMachine {
  let kept: Uint8Array = new Uint8Array();
  return hostUserMachine({ apply: () => null, snapshot: () => kept, restore: (bytes) => void (kept = bytes) });
}

/** The state before the entries of the log. Throws `CorruptLog` if no node could read the snapshot. */
export function startingState(
  { disk, file }: StoredCluster,
  snapshot: FoundSnapshot | null,
  machine: HostedStateMachine = file.stateMachine === null ? createMetadataMachine() : createStandIn(),
): ReplicatedState {
  const state = createReplicatedState(machine, file.bootstrap);
  if (
    snapshot !== null &&
    !state.restore(readSnapshotContent(disk, snapshot.path), snapshot.description, refuseState)
  ) {
    throw corruptLog(snapshot.path, 0, `it is not the state at entry ${snapshot.description.index}`);
  }
  return state;
}

/** The snapshot is intact, so the user's code is at fault. */
export function refuseState(error: StateMachineError): never {
  throw error;
}

/** The intact nodes, which are a majority. */
function readNodes(cluster: StoredCluster): ReadNode[] {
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
  // Everything acknowledged is on a majority of the nodes, and so on at least one node of any other majority.
  if (readable.length * 2 <= file.nodes.length) {
    if (damaged !== null) throw damaged;
    const count = `${readable.length} of the ${file.nodes.length} nodes`;
    throw invalid(`Only ${count} in ${dataDir} have files. See conclave recover.`);
  }
  return readable;
}

function furthestOf(nodes: readonly ReadNode[]): ReadNode {
  // The election restriction: the log with the later last term wins, and then the longer one (paper 5.4.1).
  return nodes.reduce((best, node) =>
    node.last.term > best.last.term || (node.last.term === best.last.term && node.last.index > best.last.index)
      ? node
      : best,
  );
}
