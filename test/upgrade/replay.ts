/**
 * Applies a stored log with the code of one program: the build of an older commit when a fixture is made, and this one
 * when it is checked.
 */
import type * as machines from '../../src/metadata/metadata-state-machine.ts';
import type * as storedClusters from '../../src/offline/stored-cluster.ts';
import type * as layout from '../../src/etcd/log/layout.ts';
import type { EntryRun } from '../../src/consensus/raft/entries.ts';
import type * as exactlyOnce from '../../src/consensus/state-machine/exactly-once.ts';
import type * as snapshotFiles from '../../src/consensus/storage/snapshot-files.ts';
import type { EtcdFixture, Replayed } from './fixture.ts';

export interface Program {
  readonly createMetadataMachine: typeof machines.createMetadataMachine;
  readonly createReplicatedState: typeof exactlyOnce.createReplicatedState;
  readonly storedClusters: Pick<typeof storedClusters, 'readStoredCluster' | 'readStoredNode' | 'contentOf'>;
  readonly readSnapshotContent: typeof snapshotFiles.readSnapshotContent;
  readonly layout: Pick<typeof layout, 'decodeBatch' | 'keys' | 'noMembers'>;
}

/** Reads the newest snapshot of the first node, and the entries after it. */
export async function replayFolder(program: Program, dataDir: string): Promise<Replayed> {
  const { readStoredCluster, readStoredNode, contentOf } = program.storedClusters;
  return readStoredCluster(dataDir, (cluster) => {
    const stored = readStoredNode(cluster, 1);
    if (stored === null) throw new Error('node 1 has no files');
    const state = program.createReplicatedState(program.createMetadataMachine(), cluster.file.bootstrap);
    if (stored.snapshot !== null) {
      const { path, description } = stored.snapshot;
      if (!state.restore(program.readSnapshotContent(cluster.disk, path), description)) throw new Error('not a state');
    }
    return outcomeOf(state, contentOf(stored).entries);
  });
}

export function replayBatches(program: Program, keys: EtcdFixture['keys']): Replayed {
  const { decodeBatch, noMembers, keys: names } = program.layout;
  const batches = Object.entries(keys)
    .filter(([key]) => key.startsWith(names.log))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => decodeBatch({ key, value: Buffer.from(value, 'base64') }));
  return outcomeOf(program.createReplicatedState(program.createMetadataMachine(), noMembers), batches);
}

function outcomeOf(state: exactlyOnce.ReplicatedState, entries: readonly EntryRun[]): Replayed {
  const answers = state.applyRuns(entries).map(({ index, result, refusal }) => ({
    index,
    ...(result === undefined ? {} : { result }),
    ...(refusal === undefined ? {} : { refusal }),
  }));
  return { answers, state: state.dump() };
}
