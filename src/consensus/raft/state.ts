/**
 * The whole state of one node's consensus core as plain data, and how it is built from stored data. The functions in
 * this folder change it in place. The exploration copies and hashes it.
 */
import { assert } from '../../base/errors/assert.ts';
import { configurationsIn, latestConfiguration, type PlacedConfiguration } from './configuration.ts';
import type { EntryRun } from './entries.ts';
import { appendRun, createLog, lastLogIndex, termAt, type LogPosition, type RaftLog } from './log.ts';
import type {
  Configuration,
  Leadership,
  Member,
  RaftMessage,
  ReadResponse,
  RequestResponse,
  Role,
  SnapshotDescription,
  SnapshotRead,
  SnapshotWrite,
  TimerCommand,
} from './messages.ts';
import type { RaftLimits } from './limits.ts';
import { progressOfMembers, type Progress } from './progress.ts';

/** What is on stable storage, what is being written there, and what must follow. */
export interface Persistence {
  /** Synced: this term, the vote cast in it, and the log up to `index`. */
  term: number;
  vote: Member | null;
  index: number;
  /** The last index that was given to storage. */
  handedIndex: number;
  /** Entries from here on were handed to storage, and have been truncated since. */
  truncateFrom: number | null;
  /** Storage has an older snapshot description than the log. */
  snapshotUnsaved: boolean;
  sequence: number;
  /** The one `Persist` that storage is working on. Truncation may lower its `index`. */
  pending: { readonly sequence: number; readonly term: number; readonly vote: Member | null; index: number } | null;
}

/** The state machine's progress. */
export interface Applying {
  /** Bytes that the state machine still accepts. Below 0 after an entry larger than the credit. */
  creditBytes: number;
  /** Entries up to here were handed over. */
  handedIndex: number;
  /** The last index that the state machine reported as applied. */
  appliedIndex: number;
}

/** A read that waits for a quorum round of the leader. `from` is null for this node's own reads. */
export interface WaitingRead {
  readonly id: number;
  readonly from: Member | null;
}

/** Reads at the leader (thesis 6.4). */
export interface LeaderReads {
  /** The latest round begun in this term. */
  round: number;
  /** The reads of the current round, and the commit index at its start. */
  running: { readonly index: number; readonly reads: readonly WaitingRead[] } | null;
  waiting: WaitingRead[];
}

/** Reads that a follower forwards to its leader in groups. The id of a group is that of its first read. */
export interface ForwardedReads {
  waiting: number[];
  asked: { readonly ids: readonly number[]; heartbeats: number }[];
}

/** A snapshot that is being received from the leader of `term`. */
export interface ReceivingSnapshot {
  readonly snapshot: SnapshotDescription;
  readonly from: Member;
  readonly term: number;
  /** The next byte wanted. */
  offset: number;
  /** The state machine has all bytes and is restoring them. Nothing is applied until it answers. */
  restoring: boolean;
}

/** What has accumulated for the next `Ready`, and what the previous one said. */
export interface Outputs {
  messages: RaftMessage[];
  readAnswers: ReadResponse[];
  answers: RequestResponse[];
  /** The last command for each timer, in the order in which the timers were first used. */
  timers: TimerCommand[];
  snapshotReads: SnapshotRead[];
  snapshotWrites: SnapshotWrite[];
  /** The leadership that was last announced. */
  leadership: Leadership | null;
  configuration: Configuration | null;
}

export interface RaftState {
  readonly self: Member;
  readonly limits: RaftLimits;
  term: number;
  vote: Member | null;
  role: Exclude<Role, 'learner'>;
  leader: Member | null;
  log: RaftLog;
  /** The newest durable snapshot. */
  snapshot: SnapshotDescription;
  /** In ascending order. The first one was in force at the snapshot, and the last one is in force now. */
  configurations: PlacedConfiguration[];
  /** All other members of the configuration in force, in its order: voters, then learners. */
  peers: Progress[];
  commitIndex: number;
  persistence: Persistence;
  applying: Applying;
  /** Whether a leader's message arrived within `leaderLease`. */
  leaseHeld: boolean;
  /** Set after the leader's death: how many early elections have been refused, and how often this node has yielded. */
  electionSoon: { attempt: number; armed: boolean; yields: number } | null;
  /** The open admission, and the number of the latest one. */
  admission: number | null;
  admissions: number;
  reads: LeaderReads;
  forwarded: ForwardedReads;
  /** The membership change whose entry is at `index`. */
  change: { readonly id: number; readonly index: number } | null;
  /** A leadership transfer. It lasts beyond this node's leadership, until another leader is known. */
  transfer: { readonly id: number; readonly to: Member; ordered: boolean } | null;
  receiving: ReceivingSnapshot | null;
  outputs: Outputs;
}

/**
 * The data that a node finds on stable storage when it starts. At the first start, that is a snapshot at index 0 with
 * the bootstrap configuration, or with an empty configuration for a blank node.
 */
export interface StoredState {
  readonly term: number;
  readonly vote: Member | null;
  /** Covers the log up to this snapshot's index. */
  readonly snapshot: SnapshotDescription;
  /** The entry just before the first of `entries`: that of the snapshot, or an earlier one (trailing entries). */
  readonly base: LogPosition;
  /** Consecutive from `base.index + 1`, at least up to the snapshot. */
  readonly entries: readonly EntryRun[];
}

export interface RaftOptions {
  readonly self: Member;
  readonly stored: StoredState;
  readonly limits: RaftLimits;
}

export function createRaft({ self, stored, limits }: RaftOptions): RaftState {
  const { term, vote, snapshot } = stored;
  const log = recoverLog(stored);
  const configurations = [{ index: snapshot.index, configuration: snapshot.configuration }];
  for (const run of log.runs) {
    configurations.push(...configurationsIn(run).filter((placed) => placed.index > snapshot.index));
  }
  const index = lastLogIndex(log);
  return {
    self,
    limits,
    term,
    vote,
    role: 'follower',
    leader: null,
    log,
    snapshot,
    configurations,
    peers: progressOfMembers(latestConfiguration(configurations).configuration, self, []),
    commitIndex: snapshot.index,
    persistence: {
      term,
      vote,
      index,
      handedIndex: index,
      truncateFrom: null,
      snapshotUnsaved: false,
      sequence: 0,
      pending: null,
    },
    applying: { creditBytes: 0, handedIndex: snapshot.index, appliedIndex: snapshot.index },
    leaseHeld: false,
    electionSoon: null,
    admission: null,
    admissions: 0,
    reads: { round: 0, running: null, waiting: [] },
    forwarded: { waiting: [], asked: [] },
    change: null,
    transfer: null,
    receiving: null,
    outputs: {
      messages: [],
      readAnswers: [],
      answers: [],
      timers: [{ action: 'start', timer: 'election', attempt: 0 }],
      snapshotReads: [],
      snapshotWrites: [],
      leadership: null,
      configuration: null,
    },
  };
}

/** Rebuilds the log from storage, including the trailing entries before the snapshot's index. */
function recoverLog({ snapshot, base, entries }: StoredState): RaftLog {
  const log = createLog(base);
  for (const run of entries) appendRun(log, run);
  assert(termAt(log, snapshot.index) === snapshot.term, 'the log does not lead to the snapshot');
  return log;
}
