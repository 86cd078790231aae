/** Checks the entries and snapshots that a node passes to its store. */
import { payloadAt, type EntryRun } from '../../consensus/raft/entries.ts';
import type { SnapshotDescription } from '../../consensus/raft/messages.ts';
import { digestBytes } from '../digest.ts';
import { lastSyncedIndex } from '../disk/disk.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { committedAt, type History } from './history.ts';
import { checkSnapshotConfiguration } from './log-checks.ts';
import { demand } from './violation.ts';

/** A node may pass on only committed entries that it has synced. */
export function checkCommittedRun(history: History, { member, disk }: SimulatedNode, run: EntryRun): void {
  for (let position = 0; position < run.count; position += 1) {
    const index = run.firstIndex + position;
    demand(
      index <= lastSyncedIndex(disk),
      'persist before send',
      () => `node ${member.id} applies ${index}, synced is ${lastSyncedIndex(disk)}`,
    );
    const expected = committedAt(history, index);
    demand(
      expected?.term === run.term && expected.digest === digestBytes(payloadAt(run, position)),
      'state machine safety',
      () => `node ${member.id} applies ${index} of term ${run.term}, committed is ${expected?.term ?? 'nothing'} there`,
    );
  }
}

export function checkReceivedSnapshot(history: History, node: SimulatedNode, snapshot: SnapshotDescription): void {
  const { index, term } = snapshot;
  checkSnapshotConfiguration(history, node.disk, snapshot);
  demand(
    committedAt(history, index)?.term === term,
    'state machine safety',
    () => `node ${node.member.id} restores a state at ${index} of term ${term}, which is not committed`,
  );
  demand(
    index >= node.machine.appliedIndex,
    'monotone',
    () => `node ${node.member.id} restores ${index} over ${node.machine.appliedIndex}`,
  );
}
