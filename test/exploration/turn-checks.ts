/**
 * The checks of one turn of one node, independent of the others: no message depends on unsynced data (thesis 3.8),
 * terms and the commit index only grow, a node votes once per term, and a leader never changes its own log.
 */
import { sameMember } from '../../src/consensus/raft/configuration.ts';
import { lastIndexOf, type EntryRun } from '../../src/consensus/raft/entries.ts';
import { lastLogIndex, termAt } from '../../src/consensus/raft/log.ts';
import type { RaftMessage, Persist } from '../../src/consensus/raft/messages.ts';
import type { RaftState } from '../../src/consensus/raft/state.ts';
import { demand } from '../../src/simulation/checks/violation.ts';
import {
  lastSyncedIndex,
  lastWrittenIndex,
  syncedTerm,
  syncedVote,
  writtenTermAt,
  type Disk,
} from '../../src/simulation/disk/disk.ts';

/**
 * `cluster`: single turns are not checked, so that a defect is found only by the harm that it does to the whole
 * cluster.
 */
export type Checks = 'all' | 'cluster';

export function checkSent(state: RaftState, disk: Disk, message: RaftMessage): void {
  const { kind, term } = message;
  if (kind === 'requestPreVote' || kind === 'preVoteResponse') return;
  demand(
    term <= syncedTerm(disk),
    'persist before send',
    () => `${kind} of term ${term} leaves while term ${syncedTerm(disk)} is synced`,
  );
  const isVote = kind === 'requestVote' || (kind === 'voteResponse' && message.granted);
  const candidate = kind === 'requestVote' ? message.from : message.to;
  demand(
    !isVote || syncedTerm(disk) > term || sameMember(syncedVote(disk), candidate),
    'persist before send',
    () => `a vote of term ${term} leaves before it is synced`,
  );
  const proven = lastSyncedIndex(disk);
  const acknowledged = acknowledgedBy(message);
  demand(
    acknowledged <= Math.max(proven, disk.snapshot.description.index),
    'persist before send',
    () => `entry ${acknowledged} is acknowledged while entries up to ${proven} are synced`,
  );
  if (kind === 'appendEntries' && message.runs.length > 0) checkOwnEntries(state, message.runs);
}

/** The index up to which the message claims that entries are synced. */
function acknowledgedBy(message: RaftMessage): number {
  if (message.kind === 'appendResponse' && message.success) return message.index;
  return message.kind === 'installSnapshotResponse' && message.installed ? message.snapshotIndex : 0;
}

function checkOwnEntries(state: RaftState, runs: readonly EntryRun[]): void {
  for (const run of runs) {
    const last = lastIndexOf(run);
    demand(
      termAt(state.log, last) === run.term,
      'log matching',
      () => `sends entry ${last} of term ${run.term}, which is not its own`,
    );
  }
}

export function checkPersist(disk: Disk, { term, vote }: Persist): void {
  demand(term >= disk.term, 'monotone', () => `term ${term} is written over ${disk.term}`);
  demand(
    term > disk.term || disk.vote === null || sameMember(disk.vote, vote),
    'one vote a term',
    () => `another vote is written in term ${term}`,
  );
}

export function checkApplied(disk: Disk, runs: readonly EntryRun[]): void {
  for (const run of runs) {
    demand(
      lastIndexOf(run) <= lastSyncedIndex(disk),
      'persist before send',
      () => `entry ${lastIndexOf(run)} is applied while entries up to ${lastSyncedIndex(disk)} are synced`,
    );
  }
}

/** Parts of the state that were read at the start of the turn. */
export interface Before {
  readonly term: number;
  readonly commitIndex: number;
  readonly lastIndex: number;
  readonly led: boolean;
}

export function noteBefore(state: RaftState): Before {
  const { term, commitIndex, role, log } = state;
  return { term, commitIndex, lastIndex: lastLogIndex(log), led: role === 'leader' };
}

export function checkGrowth(before: Before, state: RaftState): void {
  const { term, commitIndex, log } = state;
  demand(term >= before.term, 'monotone', () => `the term goes from ${before.term} to ${term}`);
  demand(
    commitIndex >= before.commitIndex,
    'monotone',
    () => `the commit index goes from ${before.commitIndex} to ${commitIndex}`,
  );
  demand(
    !before.led || term > before.term || lastLogIndex(log) >= before.lastIndex,
    'leader append-only',
    () => `the log of a leader ends at ${lastLogIndex(log)}, after ${before.lastIndex}`,
  );
}

/** Between two turns everything is synced: the core's memory and its disk hold the same. */
export function checkAtRest(state: RaftState, disk: Disk): void {
  const { term, vote, log } = state;
  const last = lastLogIndex(log);
  const same = syncedTerm(disk) === term && sameMember(syncedVote(disk), vote) && lastWrittenIndex(disk) === last;
  demand(
    same && writtenTermAt(disk, last) === termAt(log, last),
    'persist before send',
    () =>
      `term ${term} and entries up to ${last} are held, ` +
      `term ${syncedTerm(disk)} and entries up to ${lastWrittenIndex(disk)} are on disk`,
  );
}
