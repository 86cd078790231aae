/**
 * Shows what a snapshot file contains. It is read as a node would read it: every block is verified, and every record
 * parsed.
 */
import { ClusterError, messageOf } from '../base/errors/errors.ts';
import { createMetadataMachine } from '../metadata/metadata-state-machine.ts';
import type { ClusterMetadata } from '../metadata/model.ts';
import { isMetadataSnapshot } from '../metadata/snapshot.ts';
import { corruptLog } from '../consensus/storage/corrupt-log.ts';
import { createNodeDisk } from '../consensus/storage/node-disk.ts';
import { openSnapshotFile } from '../consensus/storage/snapshot-files.ts';
import { absolutePath } from './absolute-path.ts';
import { decodeSnapshot, type SnapshotRecords } from '../consensus/state-machine/replicated-snapshot.ts';

export interface SnapshotInspection {
  /** An absolute path. */
  file: string;
  /** The id of the cluster that the snapshot belongs to. */
  clusterId: string;
  node: number;
  incarnation: string;
  /** The index of the last log entry that the snapshot includes. */
  index: number;
  term: number;
  /** The members at that entry. */
  voters: number[];
  learners: number[];
  /** The size of the content, without headers and checksums. */
  contentBytes: number;
  /** The numbers of remembered client sessions and of users' own request ids. */
  sessions: number;
  requestIds: number;
  /** The metadata. Null if the snapshot belongs to a user's own state machine. */
  state: ClusterMetadata | null;
  /** For a definition: the version in force at that entry. */
  version?: number;
}

/**
 * Reads and verifies a snapshot file. Rejects with `CorruptLog` if the file is damaged or not a snapshot, with
 * `UnsupportedVersion` if a newer program wrote it, and with `StorageFailed` if it cannot be read.
 */
export async function inspectSnapshot(file: string): Promise<SnapshotInspection> {
  const path = absolutePath(file, 'file');
  // A static import would load the serializer of definitions with the public API.
  const { versionInSnapshot } = await import('../definitions/snapshots/snapshot.ts');
  return inspect(path, versionInSnapshot);
}

function inspect(path: string, versionIn: (bytes: Uint8Array) => number | undefined): SnapshotInspection {
  const file = openSnapshotFile(createNodeDisk(), path);
  try {
    const { identity, description } = file.header;
    const records = recordsOf(path, file.read(0, file.contentBytes));
    const { index, term, configuration } = description;
    if (records.index !== index || records.term !== term)
      throw corruptLog(path, 0, `it is not the state at entry ${index}`);
    const version = versionIn(records.machine);
    return {
      file: path,
      clusterId: identity.clusterId,
      node: identity.member.id,
      incarnation: identity.member.incarnation,
      index,
      term,
      voters: configuration.voters.map(({ id }) => id),
      learners: configuration.learners.map(({ id }) => id),
      contentBytes: file.contentBytes,
      sessions: records.sessions.sessions.length,
      requestIds: records.requestIds.count,
      state: isMetadataSnapshot(records.machine) ? metadataOf(path, records.machine) : null,
      ...(version !== undefined && { version }),
    };
  } finally {
    file.close();
  }
}

function recordsOf(path: string, content: Uint8Array): SnapshotRecords {
  try {
    const records = decodeSnapshot(content);
    // Reading an entry checks it.
    for (const _ of records.requestIds.entries());
    return records;
  } catch (error) {
    throw corruptLog(path, 0, `its content is not a valid snapshot: ${String(error)}`);
  }
}

/** Throws `CorruptLog` and `UnsupportedVersion`. */
function metadataOf(path: string, bytes: Uint8Array): ClusterMetadata {
  const machine = createMetadataMachine();
  try {
    machine.restore(bytes);
  } catch (error) {
    if (error instanceof ClusterError) throw error;
    throw corruptLog(path, 0, `its metadata cannot be read (${messageOf(error)})`);
  }
  return machine.dump();
}
