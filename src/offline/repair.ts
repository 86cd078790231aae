/**
 * Repairs logs when different records are damaged on different nodes, and each is intact on another one. The damaged
 * logs are rebuilt from the intact records of all nodes. If entries are lost, they are reported and nothing is changed.
 * A repaired node keeps its identity but forgets its vote. Its new term is one in which it cannot have voted for any
 * remaining entry.
 */
import { configurationsIn } from '../consensus/raft/configuration.ts';
import type { LogPosition } from '../consensus/raft/log.ts';
import type { Configuration } from '../consensus/raft/messages.ts';
import { assert } from '../base/errors/assert.ts';
import { ClusterError } from '../base/errors/errors.ts';
import { makeNewFolder, nodeFolder, takeNewFolders } from '../consensus/storage/data-folder.ts';
import { createLogFiles } from '../consensus/storage/log-files.ts';
import { numberOldFolders } from '../consensus/storage/old-folders.ts';
import { verifiedSnapshot, type FoundSnapshot } from '../consensus/storage/snapshot-files.ts';
import type { StorageIdentity } from '../consensus/storage/storage.ts';
import { copySnapshot } from './copy-snapshot.ts';
import { mergeLogs, type MergedLog } from './merge-logs.ts';
import { changeStoredCluster, readStoredNode, type StoredCluster, type StoredNode } from './stored-cluster.ts';
import { startingState } from './stored-state.ts';
import { readSurvivingLog, type SurvivingLog } from './surviving-log.ts';

export interface RepairReport {
  nodes: RepairedNode[];
  /** The last index of the repaired logs, or of what could be read if entries are lost. */
  lastIndex: number;
  /** Lost entries. Empty if everything acknowledged is intact; otherwise nothing was changed. */
  lost: LostEntries[];
}

export interface RepairedNode {
  node: number;
  /** `missing`: the node has no files. It copies the leader's data at the next start. */
  state: 'intact' | 'damaged' | 'repaired' | 'missing';
  /** The damaged places, by file and offset. */
  damages: { file: string; offset: number; reason: string }[];
}

/** Entries that may have been acknowledged and are intact on no node. */
export interface LostEntries {
  from: number;
  /** The last lost index, or null if it is unknown. */
  to: number | null;
}

/**
 * Rebuilds damaged logs from the intact records of all nodes. Rejects with `InvalidArgument` (no cluster),
 * `DataDirInUse`, `CorruptLog` (`cluster.json`), `UnsupportedVersion` and `StorageFailed`.
 */
export async function repair(dataDir: string): Promise<RepairReport> {
  return changeStoredCluster(dataDir, repairCluster);
}

interface Inspection {
  readonly id: number;
  /** Why the node would refuse to start. Null if it would start. */
  readonly refusal: ClusterError | null;
  readonly log: SurvivingLog;
  readonly snapshot: FoundSnapshot | null;
}

/** @internal Its declaration would bring the types of the storage into the package. */
export function repairCluster(cluster: StoredCluster): RepairReport {
  const inspections = cluster.file.nodes.map((id) => inspect(cluster, id));
  const snapshot = newest(inspections);
  const logs = inspections.map(({ log }) => log);
  const merged = mergeLogs(logs, snapshot?.description ?? { index: 0, term: 0 });
  const configuration = configurationOf(merged, snapshot?.description.configuration ?? cluster.file.bootstrap);
  const lost = lostEntries(merged, inspections, configuration);
  const damaged = inspections.filter(({ refusal }) => refusal !== null);
  const identities = damaged.flatMap((each) => identityOf(each, cluster.file.clusterId, configuration) ?? []);
  if (lost.length === 0) {
    // Throws before anything changes if the nodes could not replay the merged log.
    startingState(cluster, snapshot).applyRuns(merged.entries);
    const term = 1 + Math.max(...logs.map((log) => log.term));
    if (identities.length > 0) numberOldFolders(cluster.disk, cluster.dataDir);
    for (const identity of identities) rebuild(cluster, identity, { merged, snapshot, term });
    takeNewFolders(cluster.disk, cluster.dataDir, cluster.file);
  }
  const repaired = new Set(lost.length === 0 ? identities.map(({ member }) => member.id) : []);
  return {
    nodes: inspections.map((each) => reportOf(each, repaired.has(each.id))),
    lastIndex: merged.last.index,
    lost,
  };
}

function inspect(cluster: StoredCluster, id: number): Inspection {
  const { disk, dataDir, file } = cluster;
  const folder = nodeFolder(dataDir, id);
  const node = orRefusal(() => startableNode(cluster, id));
  if (node === null) return { id, refusal: null, log: NOTHING, snapshot: null };
  const log = readSurvivingLog(disk, folder);
  if (!(node instanceof ClusterError)) return { id, refusal: null, log, snapshot: node.snapshot };
  if (log.identity !== null && log.identity.clusterId !== file.clusterId) {
    return { id, refusal: node, log: NOTHING, snapshot: null };
  }
  return { id, refusal: node, log, snapshot: intactSnapshot(cluster, folder) };
}

/** Null if the node was wiped. Throws `CorruptLog` if the node could not start. */
function startableNode(cluster: StoredCluster, id: number): StoredNode | null {
  const node = readStoredNode(cluster, id);
  if (node !== null) startingState(cluster, node.snapshot);
  return node;
}

/** The snapshot of a damaged node, if it is intact, belongs to this cluster and can be restored. */
function intactSnapshot(cluster: StoredCluster, folder: string): FoundSnapshot | null {
  const found = orRefusal(() => {
    const snapshot = verifiedSnapshot(cluster.disk, folder, null);
    if (snapshot?.identity.clusterId !== cluster.file.clusterId) return null;
    startingState(cluster, snapshot);
    return snapshot;
  });
  return found instanceof ClusterError ? null : found;
}

const NOTHING: SurvivingLog = { identity: null, term: 0, stretches: [], end: null, damages: [] };

function orRefusal<T>(read: () => T): T | ClusterError {
  try {
    return read();
  } catch (error) {
    if (error instanceof ClusterError && error.code === 'CorruptLog') return error;
    throw error;
  }
}

function newest(inspections: readonly Inspection[]): FoundSnapshot | null {
  let best: FoundSnapshot | null = null;
  for (const { snapshot } of inspections) {
    if (snapshot !== null && snapshot.description.index > (best?.description.index ?? 0)) best = snapshot;
  }
  return best;
}

/** The last configuration in the log. */
function configurationOf({ entries, base }: MergedLog, before: Configuration): Configuration {
  const placed = entries.flatMap(configurationsIn).filter(({ index }) => index > base.index);
  return placed.at(-1)?.configuration ?? before;
}

/** Entries that a majority may have held, and that may therefore have been acknowledged. */
function lostEntries(
  { last, end, gaps }: MergedLog,
  inspections: readonly Inspection[],
  { voters }: Configuration,
): LostEntries[] {
  const majority = Math.floor(voters.length / 2) + 1;
  const mayHold = (index: number): boolean => {
    const holders = inspections.filter(({ id, log }) => {
      if (!voters.some((voter) => voter.id === id)) return false;
      // Entries after the end of the best log were never committed (leader completeness, paper 5.4.3).
      return log.end === null || (log.end.index >= index && index <= end.index);
    });
    return holders.length >= majority;
  };
  if (!mayHold(last.index + 1)) return [];
  const lost: LostEntries[] = gaps.map(({ from, to }) => ({ from, to }));
  if (mayHold(end.index + 1)) lost.push({ from: end.index + 1, to: null });
  return lost;
}

/** Returns null if no file records the node's identity. */
function identityOf(
  { id, log }: Inspection,
  clusterId: string,
  { voters, learners }: Configuration,
): StorageIdentity | null {
  if (log.identity?.clusterId === clusterId && log.identity.member.id === id) return log.identity;
  const member = [...voters, ...learners].find((each) => each.id === id);
  return member === undefined ? null : { clusterId, member };
}

interface Restored {
  readonly merged: MergedLog;
  readonly snapshot: FoundSnapshot | null;
  readonly term: number;
}

function rebuild(cluster: StoredCluster, identity: StorageIdentity, { merged, snapshot, term }: Restored): void {
  const { disk, dataDir } = cluster;
  const base: LogPosition = { index: merged.base.index, term: merged.base.term };
  assert(base.index === (snapshot?.description.index ?? 0), 'the log continues its snapshot');
  makeNewFolder(disk, dataDir, identity, (folder) => {
    if (snapshot !== null) copySnapshot(disk, snapshot.path, folder, { identity, description: snapshot.description });
    const { entries } = merged;
    createLogFiles(
      { disk, folder, identity, durability: 'fsync', ...cluster.logOptions },
      { term, vote: null, base, entries },
    );
  });
}

function reportOf({ id, refusal, log }: Inspection, repaired: boolean): RepairedNode {
  const damages = log.damages.map(({ file, offset, reason }) => ({ file, offset, reason }));
  if (refusal === null) return { node: id, state: log.identity === null ? 'missing' : 'intact', damages: [] };
  const { file, offset, reason } = refusal.details as { file: string; offset: number; reason: string };
  const seen = damages.some((damage) => damage.file === file && damage.offset === offset);
  return {
    node: id,
    state: repaired ? 'repaired' : 'damaged',
    damages: seen ? damages : [{ file, offset, reason }, ...damages],
  };
}
