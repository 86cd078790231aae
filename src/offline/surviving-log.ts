/**
 * Reads what is left of one node's log, whatever is damaged: stretches of entries that the log held when it ended,
 * separated by gaps. It judges nothing. That is done in `merge-logs.ts`.
 */
import { lastIndexOf, sliceRun, truncateRuns, type EntryRun } from '../consensus/raft/entries.ts';
import type { LogPosition } from '../consensus/raft/log.ts';
import { identitySeed } from '../consensus/storage/checksum.ts';
import type { Disk } from '../consensus/storage/disk.ts';
import type { LogRecord } from '../consensus/storage/log-record.ts';
import { scanLogFiles, type ScannedDamage } from '../consensus/storage/log-scan.ts';
import type { SegmentHeader } from '../consensus/storage/log-segment.ts';
import type { StorageIdentity } from '../consensus/storage/storage.ts';
import { readMarkBeside, readSyncedMark } from '../consensus/storage/synced-mark.ts';

/** Consecutive entries, and the index and term of the entry before them. */
export interface Stretch {
  readonly after: LogPosition;
  readonly runs: readonly EntryRun[];
}

export interface SurvivingLog {
  /** The node that the files belong to. Null if no intact header names it. */
  readonly identity: StorageIdentity | null;
  /** The highest term found in the log. */
  readonly term: number;
  /** In ascending order. */
  readonly stretches: readonly Stretch[];
  /** The last entry when the log was last synced. Null if unknown. */
  readonly end: LogPosition | null;
  /** Damaged parts that were once safely stored. */
  readonly damages: readonly ScannedDamage[];
}

function lastOf({ after, runs }: Stretch): LogPosition {
  const last = runs.at(-1);
  return last === undefined ? after : { index: lastIndexOf(last), term: last.term };
}

function lastOfAll(stretches: readonly Stretch[]): LogPosition | null {
  const last = stretches.at(-1);
  return last === undefined ? null : lastOf(last);
}

export function readSurvivingLog(disk: Disk, folder: string): SurvivingLog {
  const damages: ScannedDamage[] = [];
  let stretches: GrowingStretch[] = [];
  let identity: StorageIdentity | null = null;
  let term = 0;
  let endPosition = 0;
  let damageAtEnd = false;
  for (const item of scanLogFiles(disk, folder)) {
    damageAtEnd = item.kind === 'damage' && item.synced;
    if (item.kind === 'damage') {
      if (item.synced) damages.push(item);
      continue;
    }
    if (item.kind === 'segment') identity ??= item.header.identity;
    const record = item.kind === 'segment' ? begun(item.header) : item.record;
    stretches = follow(stretches, record);
    term = Math.max(term, record.term, record.after.term);
    endPosition = item.kind === 'segment' ? item.header.startPosition : item.endPosition;
  }
  const end = damageAtEnd ? endByMark(disk, folder, identity, endPosition) : lastOfAll(stretches);
  return { identity, term: Math.max(term, end?.term ?? 0), stretches, end, damages };
}

/** The end of the log according to its marks, if that lies after what can be read. Otherwise null. */
function endByMark(
  disk: Disk,
  folder: string,
  identity: StorageIdentity | null,
  endPosition: number,
): LogPosition | null {
  if (identity === null) return null;
  const seed = identitySeed(identity);
  const marks = [readSyncedMark(disk, folder, seed), readMarkBeside(disk, folder, seed)];
  const highest = marks.reduce((one, other) => ((other?.position ?? 0) > (one?.position ?? 0) ? other : one));
  return highest !== null && highest.position > endPosition ? highest.last : null;
}

/** The header of a segment describes the log's state, like a record without entries. */
function begun({ base: after, term, vote }: SegmentHeader): LogRecord {
  return { term, vote, after, reset: false, entries: [] };
}

interface GrowingStretch {
  readonly after: LogPosition;
  readonly runs: EntryRun[];
}

/** Applies one more record to the stretches. The last one grows in place, since a log has as many records as writes. */
function follow(stretches: GrowingStretch[], { after, reset, entries }: LogRecord): GrowingStretch[] {
  const next = { after, runs: [...entries] };
  if (reset) return [next];
  const kept = stretches.filter((stretch) => stretch.after.index <= after.index);
  const last = kept.at(-1);
  if (last === undefined) return [next];
  if (lastOf(last).index < after.index) return [...kept, next];
  if (lastOf(last).index > after.index) truncateRuns(last.runs, after.index);
  if (lastOf(last).term === after.term) {
    last.runs.push(...entries);
    return kept;
  }
  // The record that replaced the entries in between is lost.
  truncateRuns(last.runs, after.index - 1);
  return [...(last.after.index < after.index ? kept : kept.slice(0, -1)), next];
}

/** Yields each entry of a stretch with its own log position and that of the entry before it. */
export function* entriesOf(stretch: Stretch): Generator<{ position: LogPosition; before: LogPosition; run: EntryRun }> {
  let before = stretch.after;
  for (const run of stretch.runs) {
    for (let index = run.firstIndex; index <= lastIndexOf(run); index += 1) {
      const position = { index, term: run.term };
      yield { position, before, run };
      before = position;
    }
  }
}

/** The entries of consecutive runs, starting at one index. */
export function entriesFrom(runs: readonly EntryRun[], firstIndex: number): EntryRun[] {
  return runs
    .filter((run) => lastIndexOf(run) >= firstIndex)
    .map((run) => sliceRun(run, Math.max(run.firstIndex, firstIndex), lastIndexOf(run)));
}

/** The election restriction: the log with the later last term wins, and then the longer one (paper 5.4.1). */
export function isFurther(last: LogPosition, other: LogPosition): boolean {
  return last.term > other.term || (last.term === other.term && last.index > other.index);
}

/** The last entry of the best log, as far as known. */
export function endOf(logs: readonly SurvivingLog[]): LogPosition {
  let highest: LogPosition = { index: 0, term: 0 };
  for (const { stretches, end } of logs) {
    for (const position of [...stretches.slice(-1).map(lastOf), ...(end === null ? [] : [end])]) {
      if (isFurther(position, highest)) highest = position;
    }
  }
  return highest;
}
