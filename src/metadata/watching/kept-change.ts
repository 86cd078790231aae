/**
 * A change as a metadata-store keeps it for subscribers: a single record, or a list if there are several. Most have one
 * record, and a list around each would double the memory.
 */
import { must } from '../../errors/assert.js';
import { GroupRecord } from '../groups/group-record.js';
import { differingPart } from '../groups/offsets.js';
import type { RecordChange } from '../image.js';
import { MetadataChange } from '../metadata-change.js';

/** Long settings, such as the marks of `cluster.age()`, count as several records, since they take as much memory. */
const CHARACTERS_PER_RECORD = 32;

export type KeptChange = RecordChange | readonly RecordChange[];

export function keepChange({ records }: MetadataChange): KeptChange {
  const [first] = records;
  // A copy of exact length, since a list that has grown reserves space for more.
  return records.length === 1 ? slim(must(first, 'a record')) : records.map(slim);
}

/** Events name only the offsets that differ. A whole table would keep 4 KB alive for each commit. */
function slim(change: RecordChange): RecordChange {
  if (change.kind !== 'group') return change;
  const { before, after } = change;
  if (before === undefined || after === undefined) return change;
  return {
    kind: 'group',
    before: new GroupRecord(before.group, differingPart(before.offsets, after.offsets)),
    after: new GroupRecord(after.group, differingPart(after.offsets, before.offsets)),
  };
}

export function changeOf(index: number, kept: KeptChange): MetadataChange {
  return new MetadataChange(index, isList(kept) ? kept : [kept]);
}

/** The number of records, possibly slightly too high. */
export function sizeOfChange(kept: KeptChange): number {
  return isList(kept) ? kept.reduce((size, record) => size + sizeOfRecord(record), 0) : sizeOfRecord(kept);
}

function sizeOfRecord(change: RecordChange): number {
  if (change.kind === 'settings') {
    const texts = Object.values((change.after ?? change.before)?.values ?? {});
    return 1 + Math.floor(texts.reduce((sum, { length }) => sum + length, 0) / CHARACTERS_PER_RECORD);
  }
  if (change.kind !== 'topicAndPartitions') return 1;
  return 1 + must(change.after ?? change.before, 'a side of the change').info.numPartitions;
}

function isList(kept: KeptChange): kept is readonly RecordChange[] {
  return Array.isArray(kept);
}
