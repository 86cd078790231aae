/** Chooses the newest intact snapshot of a data folder, and counts the writes that it lacks. */
import { payloadAt, type EntryRun } from '../consensus/raft/entries.js';
import { openEnvelope } from '../consensus/state-machine/envelope.js';
import { presentFolder } from '../consensus/storage/data-folder.js';
import { newestSnapshot, verifySnapshot, type FoundSnapshot } from '../consensus/storage/snapshot-files.js';
import { ClusterError, invalid } from '../base/errors/errors.js';
import { executedAmong } from '../consensus/node/executed-results.js';
import type { StoredCluster } from './stored-cluster.js';
import { createStandIn, startingState } from './stored-state.js';
import { entriesFrom, readSurvivingLog } from './surviving-log.js';

/** Throws `InvalidArgument` if no node has a snapshot, and `CorruptLog` if none is intact. */
export function chooseSnapshot(cluster: StoredCluster): { node: number; found: FoundSnapshot; missing: number } {
  const { node, found } = newestOf(cluster);
  const missing = Math.max(...cluster.file.nodes.map((id) => countWritesAfter(cluster, id, found)));
  return { node, found, missing };
}

/**
 * Counts the writes of clients, without their retries. 0 if the log is unreadable, since the snapshot is worth saving
 * all the more.
 */
function countWritesAfter(cluster: StoredCluster, node: number, snapshot: FoundSnapshot): number {
  const { disk, dataDir, file } = cluster;
  let count = 0;
  try {
    const { stretches } = readSurvivingLog(disk, presentFolder(disk, dataDir, file.clusterId, node));
    const later = stretches.flatMap(({ runs }) => entriesFrom(runs, snapshot.description.index + 1));
    count = later.reduce((sum, run) => sum + countCommands(run), 0);
    if (count === 0) return 0;
    const state = startingState(cluster, snapshot, createStandIn());
    for (const run of later) {
      // After a gap in the log, a retry cannot be recognized.
      if (run.firstIndex !== state.appliedIndex + 1) break;
      count -= countCommands(run) - executedAmong([run], state.applyRuns([run])).length;
    }
  } catch {
    // The count only serves a warning, which must not fail the backup.
  }
  return count;
}

function countCommands(run: EntryRun): number {
  const envelopes = Array.from({ length: run.count }, (_, position) => openEnvelope(payloadAt(run, position)));
  return envelopes.filter((envelope) => envelope?.opensSession === false).length;
}

function newestOf({ disk, dataDir, file }: StoredCluster): { node: number; found: FoundSnapshot } {
  let newest: { node: number; found: FoundSnapshot } | null = null;
  let damaged: ClusterError | null = null;
  for (const node of file.nodes) {
    try {
      const found = newestSnapshot(disk, presentFolder(disk, dataDir, file.clusterId, node), null);
      if (found === null || found.description.index <= (newest?.found.description.index ?? 0)) continue;
      verifySnapshot(disk, found.path);
      newest = { node, found };
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'CorruptLog') throw error;
      damaged = error;
    }
  }
  if (newest !== null) return newest;
  throw damaged ?? invalid(`No node in ${dataDir} has taken a snapshot yet.`);
}
