/**
 * Builds one log from what survives of several. Pure. The index and term of an entry determine everything before it
 * (log matching, paper 5.3). So the log is followed backwards from the end of the best one, and each entry is taken
 * from any node that has it intact.
 */
import { must } from '../base/errors/assert.ts';
import { sliceRun, type EntryRun } from '../consensus/raft/entries.ts';
import type { LogPosition } from '../consensus/raft/log.ts';
import { endOf, entriesOf, type Stretch, type SurvivingLog } from './surviving-log.ts';
import { assertWholeLog } from './invariants.ts';

/** Indexes of consecutive entries that no node has intact. */
export interface Gap {
  readonly from: number;
  readonly to: number;
}

export interface MergedLog {
  /** The index and term before the first entry. Everything up to there is in a snapshot. */
  readonly base: LogPosition;
  /** Consecutive, up to the end or the first gap. */
  readonly entries: readonly EntryRun[];
  /** The last of those entries. */
  readonly last: LogPosition;
  /** The end of the best log. */
  readonly end: LogPosition;
  /** In ascending order. */
  readonly gaps: readonly Gap[];
}

interface KnownEntry {
  readonly position: LogPosition;
  readonly before: LogPosition;
  readonly run: EntryRun;
}

/** `base`: the end of the newest intact snapshot, or index 0 if there is none. */
export function mergeLogs(logs: readonly SurvivingLog[], base: LogPosition): MergedLog {
  const best = endOf(logs);
  const end = best.index > base.index ? best : base;
  const { path, missing } = walkBack(logs, end, base);
  const gaps = gapsOf(missing.reverse());
  const whole = path.reverse().filter(({ position }) => position.index < (gaps[0]?.from ?? Infinity));
  const entries = runsOf(whole);
  assertWholeLog(base, entries, gaps[0] === undefined ? end.index : gaps[0].from - 1);
  return { base, entries, last: whole.at(-1)?.position ?? base, end, gaps };
}

/** Walks from the end to the base, and collects the intact entries and the indexes of the missing ones. */
function walkBack(
  logs: readonly SurvivingLog[],
  end: LogPosition,
  base: LogPosition,
): { path: KnownEntry[]; missing: number[] } {
  const known = new Map(logs.flatMap(({ stretches }) => stretches.flatMap(keyedEntries)));
  const others = logs.map(termsOf);
  /** Logs that share an entry with the path, and therefore everything before it. */
  const same = new Set<Terms>();
  const path: KnownEntry[] = [];
  const missing: number[] = [];
  for (let position = end; position.index > base.index;) {
    for (const terms of others) if (terms.get(position.index) === position.term) same.add(terms);
    const entry = known.get(keyOf(position));
    const before = entry?.before ?? nearestBelow(position, [...same], base);
    if (entry !== undefined) path.push(entry);
    else for (let index = position.index; index > before.index; index -= 1) missing.push(index);
    position = before;
  }
  return { path, missing };
}

function keyedEntries(stretch: Stretch): [string, KnownEntry][] {
  return Array.from(entriesOf(stretch), (entry) => [keyOf(entry.position), entry]);
}

/** The terms of all entries that a log has or once had, by index. */
type Terms = ReadonlyMap<number, number>;

function termsOf({ stretches, end }: SurvivingLog): Terms {
  const terms = new Map<number, number>();
  for (const stretch of stretches) {
    terms.set(stretch.after.index, stretch.after.term);
    for (const { position } of entriesOf(stretch)) terms.set(position.index, position.term);
  }
  if (end !== null) terms.set(end.index, end.term);
  return terms;
}

function nearestBelow(position: LogPosition, same: readonly Terms[], base: LogPosition): LogPosition {
  for (let index = position.index - 1; index > base.index; index -= 1) {
    const term = same.map((terms) => terms.get(index)).find((found) => found !== undefined);
    if (term !== undefined) return { index, term };
  }
  return base;
}

function gapsOf(missing: readonly number[]): Gap[] {
  const gaps: Gap[] = [];
  for (const index of missing) {
    const last = gaps.at(-1);
    if (last?.to === index - 1) gaps[gaps.length - 1] = { from: last.from, to: index };
    else gaps.push({ from: index, to: index });
  }
  return gaps;
}

/** Joins entries to runs. Neighbours from the same run are cut out of it in one piece. */
function runsOf(entries: readonly KnownEntry[]): EntryRun[] {
  const runs: EntryRun[] = [];
  let first = 0;
  entries.forEach(({ run, position }, index) => {
    if (entries[index + 1]?.run === run) return;
    runs.push(sliceRun(run, must(entries[first], 'first of the run').position.index, position.index));
    first = index + 1;
  });
  return runs;
}

function keyOf({ index, term }: LogPosition): string {
  return `${index}:${term}`;
}
