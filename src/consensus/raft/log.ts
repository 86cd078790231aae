/**
 * The log in memory: runs of packed entries after a base entry whose term is known (paper 5.3, 7). Entries are never
 * separate objects. This file knows nothing of commits or stable storage.
 */
import { assert, must } from '../../base/errors/assert.ts';
import { entriesWithin, lastIndexOf, payloadBytes, sliceRun, type EntryRun } from './entries.ts';

export interface RaftLog {
  /** The entry just before the first one in memory. Index 0 with term 0 is the empty log. */
  baseIndex: number;
  baseTerm: number;
  /** Consecutive, from `baseIndex + 1`. */
  runs: EntryRun[];
}

/**
 * An entry's index and term. If two logs share a position, all entries before it are the same too (log matching, paper
 * 5.3).
 */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

export function createLog(base: LogPosition): RaftLog {
  return { baseIndex: base.index, baseTerm: base.term, runs: [] };
}

export function firstLogIndex(log: RaftLog): number {
  return log.baseIndex + 1;
}

export function lastLogIndex(log: RaftLog): number {
  const last = log.runs.at(-1);
  return last === undefined ? log.baseIndex : lastIndexOf(last);
}

export function lastLogTerm(log: RaftLog): number {
  return log.runs.at(-1)?.term ?? log.baseTerm;
}

/** Null for indexes before the base (compacted) and after the end. */
export function termAt(log: RaftLog, index: number): number | null {
  if (index === log.baseIndex) return log.baseTerm;
  if (index < log.baseIndex || index > lastLogIndex(log)) return null;
  return runAt(log, runPosition(log, index)).term;
}

export function appendRun(log: RaftLog, run: EntryRun): void {
  assert(run.count > 0 && run.firstIndex === lastLogIndex(log) + 1, `append at ${run.firstIndex}`);
  assert(run.term >= lastLogTerm(log), `term ${run.term} after ${lastLogTerm(log)}`);
  log.runs.push(run);
}

/** Drops the entries from `from` on. */
export function truncateLog(log: RaftLog, from: number): void {
  assert(from > log.baseIndex, `truncate from ${from}, base ${log.baseIndex}`);
  if (from > lastLogIndex(log)) return;
  const position = runPosition(log, from);
  const run = runAt(log, position);
  log.runs.length = position;
  if (from > run.firstIndex) log.runs.push(sliceRun(run, run.firstIndex, from - 1));
}

/**
 * The first entry of `run` that conflicts with the log, which has an entry of another term there. Null if there is
 * none.
 */
export function firstConflict(log: RaftLog, run: EntryRun): number | null {
  const end = Math.min(lastIndexOf(run), lastLogIndex(log));
  let index = Math.max(run.firstIndex, log.baseIndex + 1);
  for (let position = index <= end ? runPosition(log, index) : 0; index <= end; position += 1) {
    const held = runAt(log, position);
    if (held.term !== run.term) return index;
    index = lastIndexOf(held) + 1;
  }
  return null;
}

/**
 * The last position at or before `index` whose term is at most `term`. A conflict moves back by one such step (paper
 * 5.3).
 */
export function lastPositionNotAbove(log: RaftLog, index: number, term: number): LogPosition {
  const last = Math.min(index, lastLogIndex(log));
  for (let position = last > log.baseIndex ? runPosition(log, last) : -1; position >= 0; position -= 1) {
    const run = runAt(log, position);
    if (run.term <= term) return { index: Math.min(last, lastIndexOf(run)), term: run.term };
  }
  return { index: log.baseIndex, term: log.baseTerm };
}

/**
 * Returns entries `from` to `to`, or as many of them as fit into `maxBytes`, but at least one. Whole runs are shared,
 * not copied.
 */
export function sliceLog(log: RaftLog, from: number, to: number, maxBytes: number): EntryRun[] {
  const slice: EntryRun[] = [];
  let index = from;
  let bytes = maxBytes;
  for (let position = index <= to ? runPosition(log, index) : 0; index <= to; position += 1) {
    const run = runAt(log, position);
    const whole = index === run.firstIndex && payloadBytes(run) <= bytes;
    const fitting = whole ? run.count : entriesWithin(run, index, bytes);
    const part = sliceRun(run, index, Math.min(to, index + fitting - 1));
    if (slice.length > 0 && payloadBytes(part) > bytes) break;
    slice.push(part);
    bytes -= payloadBytes(part);
    index += part.count;
    if (bytes <= 0 || index <= lastIndexOf(run)) break;
  }
  return slice;
}

/** Removes entries up to `index`, but only whole runs, so that nothing is copied. */
export function compactLog(log: RaftLog, index: number): void {
  let dropped = 0;
  for (const run of log.runs) {
    if (lastIndexOf(run) > index) break;
    log.baseIndex = lastIndexOf(run);
    log.baseTerm = run.term;
    dropped += 1;
  }
  if (dropped > 0) log.runs.splice(0, dropped);
}

/** The position of the run that holds `index`, by binary search. */
function runPosition(log: RaftLog, index: number): number {
  let low = 0;
  let high = log.runs.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (runAt(log, middle).firstIndex <= index) low = middle;
    else high = middle - 1;
  }
  return low;
}

function runAt(log: RaftLog, position: number): EntryRun {
  return must(log.runs[position], `run ${position}`);
}
