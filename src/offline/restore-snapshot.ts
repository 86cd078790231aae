/**
 * Creates a new cluster from a snapshot. It has its own cluster id, incarnations and members. From the old cluster it
 * keeps the state, the exactly-once tables and the log position.
 */
import { readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { findMark } from '../consensus/storage/backup-names.ts';
import { isDefinitionName } from '../consensus/storage/data-folder.ts';
import { invalid, messageOf } from '../base/errors/errors.ts';
import { warn } from '../base/errors/warn.ts';
import { refuseUnknown } from '../base/input/known-names.ts';
import type { StateMachineDefinition } from '../definitions/definition.ts';
import { isDefinition, storedNameOf } from '../definitions/calls/methods.ts';
import { joinBytes } from '../consensus/state-machine/canonical-json.ts';
import { createReplicatedState } from '../consensus/state-machine/exactly-once.ts';
import { findMachinePart } from '../consensus/state-machine/replicated-snapshot.ts';
import { createNodeDisk } from '../consensus/storage/node-disk.ts';
import { openSnapshotFile, readSnapshotContent } from '../consensus/storage/snapshot-files.ts';
import { Date } from '../base/time/real-time.ts';
import { assert } from '../base/errors/assert.ts';
import { createMetadataMachine } from '../metadata/metadata-state-machine.ts';
import { withRewoundGroups } from '../metadata/rewind-groups.ts';
import { readSnapshot, writeSnapshot } from '../metadata/snapshot.ts';
import { copySnapshot, saveContent } from './copy-snapshot.ts';
import { inspectSnapshot, type SnapshotInspection } from './inspect-snapshot.ts';
import { DEFAULT_NODES } from '../consensus/raft/limits.ts';
import { checkNodes, makeCluster } from './make-cluster.ts';
import { describeRepeatedIndexes } from './repeated-indexes.ts';

export interface RestoreOptions<Machine = string> {
  /** The number of voters, 1 to 9. Default: 3. */
  nodes?: number;
  /** Your definition, or the name that a state machine with bytes exports. Default: the metadata state machine. */
  stateMachine?: Machine;
}

export interface RestoreReport {
  clusterId: string;
  /** The last entry that the snapshot covers. */
  index: number;
}

const LOST_MESSAGES =
  'The snapshot has no messages and no schemas, so every partition and every group begins again at offset 0. ' +
  'Start the cluster without a schema registry, and run:\n  conclave partition elect --unclean --all';

/**
 * Creates a new cluster from a snapshot file. Rejects with `InvalidArgument` (also if the folder contains a cluster, or
 * the snapshot belongs to another state machine), `CorruptLog` if the snapshot is damaged, `DataDirInUse` and
 * `StorageFailed`. A failed call leaves nothing behind, and can be repeated.
 */
export async function restoreSnapshot(
  file: string,
  dataDir: string,
  options: RestoreOptions<string | StateMachineDefinition> = {},
): Promise<RestoreReport> {
  refuseUnknown(options, ['nodes', 'stateMachine'], 'option');
  const { nodes = DEFAULT_NODES } = options;
  const stateMachine = nameOf(options.stateMachine);
  checkNodes(nodes);
  const inspection = await inspectSnapshot(file);
  checkMachine(inspection, stateMachine);
  refuseMarked(inspection.file);
  if (isDefinition(options.stateMachine)) await checkFields(inspection, options.stateMachine);
  const { index, term } = inspection;
  const hasOwnBrokers = Object.values(inspection.state?.brokers ?? {}).some(({ logs }) => logs !== undefined);
  const rewound = hasOwnBrokers ? rewindGroups(inspection) : null;
  const clusterId = await makeCluster(
    dataDir,
    { nodes, stateMachine: stateMachine ?? null },
    {
      index,
      term,
      save: (disk, folder, header) =>
        rewound === null
          ? copySnapshot(disk, inspection.file, folder, header)
          : saveContent(disk, folder, header, rewound),
    },
  );
  if (hasOwnBrokers) warn(LOST_MESSAGES);
  if (isDefinitionName(stateMachine ?? null)) warn(describeRepeatedIndexes(index));
  if (isDefinition(options.stateMachine)) warnOfOtherVersion(inspection, options.stateMachine);
  return { clusterId, index };
}

/** Returns the content of the snapshot for brokers whose logs are empty. */
function rewindGroups({ file, index, term }: SnapshotInspection): Uint8Array[] {
  const machine = createMetadataMachine();
  const restore = (bytes: Uint8Array): void =>
    machine.restore(joinBytes(writeSnapshot(withRewoundGroups(readSnapshot(bytes), Date.now()))));
  const configuration = { voters: [], learners: [] };
  const state = createReplicatedState({ ...machine, restore }, configuration);
  const isRestored = state.restore(readSnapshotContent(createNodeDisk(), file), { index, term, configuration });
  assert(isRestored, 'the snapshot was inspected');
  return [...state.capture().serialize()];
}

/** A snapshot does not name its definition, so only its fields show a mix-up. */
async function checkFields({ file, version }: SnapshotInspection, definition: StateMachineDefinition): Promise<void> {
  const details = { reason: 'otherStateMachine' };
  if (version === undefined)
    throw invalid(`${file} is no snapshot of a definition that this release can read.`, details);
  // A static import would load the serializer of definitions with the public API.
  const { decodeSnapshot } = await import('../definitions/snapshots/snapshot.ts');
  const { refuseChangedField } = await import('../definitions/versions/versions.ts');
  const snapshot = openSnapshotFile(createNodeDisk(), file);
  try {
    const { offset, length } = findMachinePart(snapshot);
    const { state, ...stored } = decodeSnapshot(snapshot.read(offset, length));
    if (state !== null) refuseChangedField(definition, version, { ...stored, state });
  } catch (error) {
    throw invalid(`Cannot restore ${file}: ${messageOf(error)}`, details);
  } finally {
    snapshot.close();
  }
}

/** Someone who undoes an upgrade could otherwise repeat it with the next start. */
function warnOfOtherVersion({ version: stored }: SnapshotInspection, { version = 1 }: StateMachineDefinition): void {
  if (stored === undefined || stored === version) return;
  const effect = stored < version ? 'upgrades the state, and runs migrate()' : 'fails';
  warn(
    `The snapshot has version ${stored}, so a start with this definition, which has version ${version}, ${effect}. ` +
      `To get the state as it was saved, start the code of version ${stored}.`,
  );
}

function refuseMarked(file: string): void {
  const path = realpathSync(file);
  const mark = findMark(listIfReadable(dirname(path)), basename(path));
  if (mark === undefined) return;
  throw invalid(
    `${file} has a wrong state: it was saved after a replay that differed from the acknowledged results, as the mark ${join(dirname(path), mark)} says. ` +
      'Restore another backup. To restore this state anyway, delete the mark.',
    { reason: 'replayDiffers' },
  );
}

/** A file may be readable in a folder that cannot be listed. */
function listIfReadable(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

function nameOf(stateMachine: unknown): string | undefined {
  if (stateMachine === undefined || typeof stateMachine === 'string') return stateMachine;
  if (isDefinition(stateMachine)) return storedNameOf(stateMachine);
  throw invalid(
    'stateMachine must be the result of defineStateMachine(), or the name that a state machine with bytes exports.',
  );
}

function checkMachine({ file, state }: SnapshotInspection, stateMachine: string | undefined): void {
  if (stateMachine === undefined && state === null) {
    throw invalid(`${file} belongs to a custom state machine. Specify which one.`, { reason: 'otherStateMachine' });
  }
  if (stateMachine !== undefined && state !== null) {
    throw invalid(`${file} belongs to the metadata state machine, not to "${stateMachine}".`);
  }
}
