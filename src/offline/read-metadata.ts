/** Reads the metadata in a data folder while no cluster uses it. Starts no thread and changes no file. */
import type { ClusterMetadata } from '../metadata/model.ts';
import { readStoredState } from './stored-state.ts';

export interface StoredMetadata {
  /** The node whose files were read. */
  node: number;
  /** The index of the last log entry that the state includes. */
  index: number;
  state: ClusterMetadata;
}

/**
 * Reads the node with the most advanced log. The cluster will continue from this state if that node leads: it contains
 * everything acknowledged, and possibly later writes of unknown outcome. Rejects with `InvalidArgument` (no cluster, a
 * state machine of your own, or a majority of nodes without files), `CorruptLog` if a majority of the nodes is damaged,
 * `DataDirInUse` and `StorageFailed`.
 */
export async function readMetadata(dataDir: string): Promise<StoredMetadata> {
  const { identity, state } = await readStoredState(dataDir);
  return { node: identity.member.id, index: state.appliedIndex, state: state.dump() as ClusterMetadata };
}
