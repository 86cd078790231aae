/**
 * The part of the log that this process has accepted: each batch once, in order. Batches come from its own appends,
 * from refused ones, from the watch and from reads, so that one may arrive twice or too early. Each names the previous
 * one. If etcd was reset to an earlier state, or the prefix was deleted, and other processes have continued from there,
 * this store contains entries that are no longer in the log, and must end.
 */
import type { Comparison } from './kv.ts';
import { UnreadableLog, emptyHead, headAfter, keys, type Head, type LogBatch } from './layout.ts';

/** Replaces the name of the last batch after a snapshot, which does not contain it. */
const OF_SNAPSHOT = 'snapshot';

export interface LogTailOptions {
  /** Called for each batch, in the order of the log. */
  readonly taken: (batch: LogBatch) => void;
  /** Called before a batch that begins a new term. */
  readonly newTerm: () => void;
}

export class LogTail {
  #head = emptyHead;
  #revision = 0;
  readonly #ahead = new Map<number, LogBatch>();
  readonly #terms = new Terms();
  readonly #options: LogTailOptions;

  constructor(options: LogTailOptions) {
    this.#options = options;
  }

  get head(): Head {
    return this.#head;
  }

  /** Fails once the prefix was deleted, even if it has a new log. Every write beside the log must compare it. */
  get sameLog(): Comparison {
    return { key: keys.head, existsSince: this.#revision };
  }

  /** Records that etcd had this log at that revision. */
  existsAt(revision: number): void {
    this.#revision = revision;
  }

  /** The term in which an entry was appended. 0 before the first. */
  termAt(index: number): number {
    return this.#terms.at(index);
  }

  /** Terms of earlier entries are no longer needed. */
  forgetTermsBefore(index: number): void {
    this.#terms.forgetBefore(index);
  }

  /** Returns false if an earlier batch is missing. */
  accept(batch: LogBatch): boolean {
    if (batch.firstIndex <= this.#head.index) return true;
    this.#ahead.set(batch.firstIndex, batch);
    for (let next = this.#takeNext(); next !== undefined; next = this.#takeNext()) this.#options.taken(next);
    return batch.firstIndex <= this.#head.index;
  }

  /** Called when a snapshot with this last entry has replaced everything before it. */
  restored({ index, term }: Pick<Head, 'index' | 'term'>): void {
    this.#head = { index, term, batch: OF_SNAPSHOT };
    this.#terms.add({ firstIndex: index, term });
    this.#ahead.clear();
  }

  /** Checks that a log with the same last index also has the same last batch. */
  confirmEnd(head: Head): void {
    this.#demandEnd(head.batch);
    this.#head = head;
  }

  forgetAhead(): void {
    this.#ahead.clear();
  }

  #takeNext(): LogBatch | undefined {
    const next = this.#ahead.get(this.#head.index + 1);
    if (next === undefined) return undefined;
    this.#demandEnd(next.previous);
    this.#ahead.delete(next.firstIndex);
    if (next.term !== this.#head.term) this.#options.newTerm();
    this.#terms.add(next);
    this.#head = headAfter(next);
    return next;
  }

  #demandEnd(expected: string): void {
    const { index, batch } = this.#head;
    if (batch === expected || batch === OF_SNAPSHOT) return;
    throw new UnreadableLog(`a different batch now ends at ${index}, so the log was replaced`);
  }
}

/** The term of each entry. A snapshot must contain that of its last one. */
class Terms {
  /** The first index of each term, in order. */
  #starts: { readonly index: number; readonly term: number }[] = [];

  /** The term of the last entry. 0 before the first. */
  get last(): number {
    return this.#starts.at(-1)?.term ?? 0;
  }

  /** The term applies from this entry on. */
  add({ firstIndex, term }: { readonly firstIndex: number; readonly term: number }): void {
    if (term !== this.last) this.#starts.push({ index: firstIndex, term });
  }

  at(index: number): number {
    return this.#starts.findLast((start) => start.index <= index)?.term ?? 0;
  }

  /** Entries before this one are no longer needed. */
  forgetBefore(index: number): void {
    const kept = this.#starts.findLastIndex((start) => start.index <= index);
    if (kept > 0) this.#starts = this.#starts.slice(kept);
  }
}
