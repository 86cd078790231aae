/**
 * A change as a metadata store keeps it for subscribers: a single record, or a list if there are several. Most have one
 * record, and a list around each would double the memory.
 */
import { must } from '../../base/errors/assert.ts';
import type { RecordChange } from '../image.ts';
import { MetadataChange } from '../metadata-change.ts';

/** Long settings, such as the marks of `cluster.age()`, count as several records, since they take as much memory. */
const CHARACTERS_PER_RECORD = 32;

export type KeptChange = RecordChange | readonly RecordChange[];

export function keepChange({ records }: MetadataChange): KeptChange {
  const [first] = records;
  // A copy of exact length, since a list that has grown reserves space for more.
  return records.length === 1 ? must(first, 'a record') : records.slice();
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
