/**
 * Checks whether data from outside (a link, a port, a file) has the format that this program writes. It runs once, on
 * arrival, so that later code never meets an entry that it cannot read. It does not check whether the data is true:
 * terms and log matching (paper 5.3) do that.
 */
import { must } from '../../base/errors/assert.ts';
import { EntryKind, endsOf, lastIndexOf, payloadAt, payloadBytes, type EntryRun } from './entries.ts';
import type { PackedPayloads } from './entries.ts';
import type { LogPosition } from './log.ts';
import type { AppendEntries, Configuration, Member, SnapshotDescription } from './messages.ts';

const decoder = new TextDecoder();

/** The end offsets must ascend up to the end of the bytes, and configurations must be readable. */
export function isWellPacked(packed: PackedPayloads): boolean {
  const { count, data } = packed;
  if (!Number.isSafeInteger(count) || count < 1 || payloadBytes(packed) < 0) return false;
  const head = count * Uint32Array.BYTES_PER_ELEMENT;
  const ends = endsOf(packed);
  let start = 0;
  for (let position = 0; position < count; position += 1) {
    const end = must(ends[position], 'end offset');
    if (end < start) return false;
    const isConfigurationEntry = end > start && data[head + start] === EntryKind.configuration;
    if (isConfigurationEntry && readConfiguration(payloadAt(packed, position)) === null) return false;
    start = end;
  }
  return head + start === data.length;
}

/** Whether the runs continue a log after the position `after`, with terms that never fall and do not exceed `term`. */
export function areWellFormed(runs: readonly EntryRun[], after: LogPosition, term: number): boolean {
  let last = after;
  for (const run of runs) {
    if (run.firstIndex !== last.index + 1 || !isIndexOrTerm(run.term) || run.term < last.term || run.term > term)
      return false;
    if (!isWellPacked(run)) return false;
    last = { index: lastIndexOf(run), term: run.term };
  }
  return isIndexOrTerm(last.index);
}

export function isWellFormedAppend({ runs, previousIndex, previousTerm, term }: AppendEntries): boolean {
  return areWellFormed(runs, { index: previousIndex, term: previousTerm }, term);
}

/** Reads the payload of a configuration entry. Null if it holds no configuration. */
export function readConfiguration(payload: Uint8Array): Configuration | null {
  try {
    const value: unknown = JSON.parse(decoder.decode(payload.subarray(1)));
    return isConfiguration(value) ? value : null;
  } catch {
    return null;
  }
}

/** An index, a term, or another count. */
export function isIndexOrTerm(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

export function isLogPosition(value: unknown): value is LogPosition {
  const { index, term } = fieldsOf<LogPosition>(value);
  return isIndexOrTerm(index) && isIndexOrTerm(term);
}

export function isMember(value: unknown): value is Member {
  const { id, incarnation } = fieldsOf<Member>(value);
  return isIndexOrTerm(id) && id > 0 && typeof incarnation === 'string';
}

export function isConfiguration(value: unknown): value is Configuration {
  const { voters, learners } = fieldsOf<Configuration>(value);
  return [voters, learners].every((members) => Array.isArray(members) && members.every(isMember));
}

export function isSnapshotDescription(value: unknown): value is SnapshotDescription {
  return isLogPosition(value) && isConfiguration(fieldsOf<SnapshotDescription>(value).configuration);
}

/** Returns the value's fields, or an empty object if it is not an object. */
function fieldsOf<T>(value: unknown): Partial<Record<keyof T, unknown>> {
  return typeof value === 'object' && value !== null ? value : {};
}
