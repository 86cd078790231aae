/** The term at each index of the log, without the entries: one row for each change of term. */
import { must } from '../../base/errors/assert.ts';
import { lastIndexOf } from '../raft/entries.ts';
import type { LogPosition } from '../raft/log.ts';
import type { LogRecord } from './log-record.ts';

export class LogTerms {
  /** In ascending order. The first one is the base, and each holds up to the next. */
  #changes: LogPosition[];
  #lastIndex: number;

  constructor(base: LogPosition) {
    this.#changes = [base];
    this.#lastIndex = base.index;
  }

  last(): LogPosition {
    return { index: this.#lastIndex, term: must(this.#changes.at(-1), 'term').term };
  }

  /** Null before the base and after the end. */
  at(index: number): LogPosition | null {
    if (index > this.#lastIndex) return null;
    const change = this.#changes.findLast((position) => position.index <= index);
    return change === undefined ? null : { index, term: change.term };
  }

  /** Applies a record. One that begins before the base moves the base back. */
  follow({ after, reset, entries }: LogRecord): void {
    if (reset || after.index < must(this.#changes[0], 'base').index) this.#changes = [after];
    while (must(this.#changes.at(-1), 'term').index > after.index) this.#changes.pop();
    this.#lastIndex = after.index;
    for (const run of entries) {
      if (run.term !== this.last().term) this.#changes.push({ index: run.firstIndex, term: run.term });
      this.#lastIndex = lastIndexOf(run);
    }
  }
}
