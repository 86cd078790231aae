/** The counters of one Raft node's thread. They are reported on request only. */
import type { Leadership, Persist, Role } from '../raft/messages.ts';
import type { RaftStatus } from '../raft/status.ts';
import { Histogram, type HistogramCounts } from './histogram.ts';
import { ThreadMeter, type ThreadUsage } from './thread-meter.ts';

export interface RaftNodeMetrics {
  readonly role: Role;
  readonly voter: boolean;
  readonly term: number;
  /** Null: no leader is known. */
  readonly leader: number | null;
  readonly commitIndex: number;
  readonly lastLogIndex: number;
  readonly snapshotIndex: number;
  /** How often the node has learned of a new leader, or of a new term of the same one, since it started. */
  readonly leaderChanges: number;
  /** Entries that the node has learned are committed, since it started. */
  readonly committedEntries: number;
  /** Messages that were waiting when a turn began. */
  readonly mailboxDepth: HistogramCounts;
  /** Entries written to the log in one batch. */
  readonly batchEntries: HistogramCounts;
  /**
   * The duration of each sync of the log. Logs in memory never sync, and those with durability 'os' only when a new
   * segment begins.
   */
  readonly walSyncSeconds: HistogramCounts;
  readonly thread: ThreadUsage;
}

export class RaftNodeMeters {
  readonly #thread = new ThreadMeter();
  readonly #mailboxDepth = new Histogram(1, 12);
  readonly #batchEntries = new Histogram(1, 14);
  readonly #walSyncSeconds = new Histogram(0.000_125, 16);
  #firstCommitIndex = 0;
  #leaderTerm = 0;
  #leaderChanges = 0;

  /** The log was read, and is known to be committed up to this index. */
  recovered(commitIndex: number): void {
    this.#firstCommitIndex = commitIndex;
  }

  turn(inputs: number): void {
    this.#mailboxDepth.observe(inputs);
  }

  persisting({ entries }: Persist): void {
    let count = 0;
    for (const run of entries) count += run.count;
    if (count > 0) this.#batchEntries.observe(count);
  }

  synced(tookMs: number): void {
    this.#walSyncSeconds.observe(tookMs / 1_000);
  }

  /** A term has at most one leader. */
  learned({ leader, term }: Leadership): void {
    if (leader === null || term === this.#leaderTerm) return;
    this.#leaderTerm = term;
    this.#leaderChanges += 1;
  }

  read({ role, voter, term, leader, commitIndex, lastLogIndex, snapshotIndex }: RaftStatus): RaftNodeMetrics {
    return {
      role,
      voter,
      term,
      leader,
      commitIndex,
      lastLogIndex,
      snapshotIndex,
      leaderChanges: this.#leaderChanges,
      committedEntries: commitIndex - this.#firstCommitIndex,
      mailboxDepth: this.#mailboxDepth.read(),
      batchEntries: this.#batchEntries.read(),
      walSyncSeconds: this.#walSyncSeconds.read(),
      thread: this.#thread.read(),
    };
  }
}
