/**
 * Finds where the replay of a starting node ends. It replays its own log, and the entries that it had missed: those of
 * the terms before that of its first leader.
 */
import { lastIndexOf, type EntryRun } from '../raft/entries.ts';
import { lastLogIndex, termAt, type RaftLog } from '../raft/log.ts';

export class ReplayEnd {
  /** The last replayed entry. Infinity until a later one is committed. */
  index = Number.POSITIVE_INFINITY;
  readonly #storedIndex: number;
  readonly #storedTerm: number | null;
  #firstTerm: number | null = null;

  constructor(stored: RaftLog) {
    this.#storedIndex = lastLogIndex(stored);
    this.#storedTerm = termAt(stored, this.#storedIndex);
  }

  /** Call it for all committed entries, with the node's current term. Returns `index`. */
  find(committed: readonly EntryRun[], currentTerm: number): number {
    if (this.index !== Number.POSITIVE_INFINITY) return this.index;
    this.#firstTerm ??= currentTerm;
    for (const run of committed) {
      const end = Math.max(run.firstIndex - 1, run.term === this.#storedTerm ? this.#storedIndex : 0);
      if (run.term >= this.#firstTerm && end < lastIndexOf(run)) this.index = Math.min(this.index, end);
    }
    return this.index;
  }
}
