/**
 * Moves a whole state between the data folder of a stopped cluster and a prefix of etcd, including the sessions and
 * request ids that make writes exactly once. The source stays unchanged. The target must be empty, and receives
 * everything or nothing. The report about the target is based on reading it back.
 */
import type { ReplicatedState } from '../../consensus/state-machine/exactly-once.js';
import { decodeSnapshot } from '../../consensus/state-machine/replicated-snapshot.js';
import { invalid } from '../../errors/errors.js';
import { refuseUnknown } from '../../input/known-names.js';
import type { ClusterMetadata } from '../../metadata/model.js';
import { saveContent } from '../../offline/copy-snapshot.js';
import { checkNodes, DEFAULT_NODES, emptyFolder, makeCluster } from '../../offline/make-cluster.js';
import { readStoredCluster } from '../../offline/stored-cluster.js';
import { readStoredState } from '../../offline/stored-state.js';
import { resolveAccess, type ConnectOptions } from '../connect-options.js';
import { withEtcdKeys } from './etcd-keys.js';
import { importState } from './import-state.js';
import { readStateInEtcd } from './state-in-etcd.js';

/** The address and credentials of etcd, as for `connectStore`. */
export type EtcdPlace = Pick<
  ConnectOptions,
  'endpoints' | 'prefix' | 'username' | 'password' | 'caFile' | 'certFile' | 'keyFile'
>;

/** A summary of the state in the source or the target. */
export interface MigratedState {
  /** The index of the last log entry that the state includes. */
  index: number;
  /** A hash over the metadata, the sessions and the request ids, as in `dump`. */
  stateHash: string;
  brokers: number;
  topics: number;
  partitions: number;
  /** The numbers of remembered client sessions and of users' own request ids. */
  sessions: number;
  requestIds: number;
}

export interface MigrateReport {
  source: MigratedState;
  /** The state as read back from the target. */
  target: MigratedState;
  /** Whether index and hash are equal on both sides. */
  equal: boolean;
  /** A process that was still using the source prefix. The target does not contain its later writes. */
  controller: string | null;
}

/**
 * Copies the state of a stopped cluster to an empty etcd prefix. Rejects with `InvalidArgument` (no cluster, an empty
 * one, one with a state machine of your own, or a prefix that is not empty), `DataDirInUse`, `CorruptLog` and
 * `StorageFailed`, and with `NoLeader` if etcd does not respond.
 */
export async function migrateToEtcd(dataDir: string, to: EtcdPlace): Promise<MigrateReport> {
  const access = resolveAccess(to);
  const source = await readStoredCluster(dataDir, (cluster) => held(readStoredState(cluster).state));
  if (source.summary.index === 0) throw invalid(`${dataDir} contains no entries yet.`);
  return withEtcdKeys(access, async (etcd) => {
    await importState(etcd, { ...source.position, content: source.content });
    const { state } = await readStateInEtcd(etcd);
    return report(source.summary, held(state).summary, null);
  });
}

/**
 * Creates a new cluster of `nodes` in the folder, by default 3. Rejects with `InvalidArgument` (nothing below the
 * prefix, or a folder that already contains a cluster), `CorruptLog`, `DataDirInUse`, `StorageFailed` and `NoLeader`.
 */
export async function migrateFromEtcd(
  from: EtcdPlace,
  dataDir: string,
  options: { nodes?: number } = {},
): Promise<MigrateReport> {
  const access = resolveAccess(from);
  refuseUnknown(options, ['nodes'], 'option');
  const { nodes = DEFAULT_NODES } = options;
  checkNodes(nodes);
  emptyFolder(dataDir);
  return withEtcdKeys(access, async (etcd) => {
    const { head, controller, state } = await readStateInEtcd(etcd);
    if (head.index === 0) throw invalid(`No log exists under the prefix ${etcd.prefix}.`);
    const { position, content, summary } = held(state);
    await makeCluster(
      dataDir,
      { nodes, stateMachine: null },
      {
        ...position,
        save: (disk, folder, header) => saveContent(disk, folder, header, [content]),
      },
    );
    const target = await readStoredCluster(dataDir, (cluster) => held(readStoredState(cluster).state).summary);
    return report(summary, target, controller);
  });
}

interface Held {
  readonly position: { readonly index: number; readonly term: number };
  /** The state, encoded as a snapshot. */
  readonly content: Uint8Array;
  readonly summary: MigratedState;
}

function held(state: ReplicatedState): Held {
  const captured = state.capture();
  const { index, term } = captured.description;
  const content = Buffer.concat([...captured.serialize()]);
  const { sessions, requestIds } = decodeSnapshot(content);
  const { brokers, topics, partitions } = state.dump() as ClusterMetadata;
  const summary = {
    index,
    stateHash: state.digest(),
    brokers: Object.keys(brokers).length,
    topics: Object.keys(topics).length,
    partitions: Object.keys(partitions).length,
    sessions: sessions.sessions.length,
    requestIds: requestIds.length,
  };
  return { position: { index, term }, content, summary };
}

function report(source: MigratedState, target: MigratedState, controller: string | null): MigrateReport {
  const equal = source.index === target.index && source.stateHash === target.stateHash;
  return { source, target, equal, controller };
}
