/**
 * Work on a whole image, divided into small parts. It yields after each part, so that the caller can handle writes in
 * between. The image does not change meanwhile.
 */
import type { Buckets } from './buckets.ts';
import { compareCodeUnits } from './code-units.ts';

export type LongWork<Result> = Generator<null, Result, void>;

export function atOnce<Result>(work: LongWork<Result>): Result {
  for (;;) {
    const part = work.next();
    if (part.done === true) return part.value;
  }
}

type Keyed<Kept> = readonly [key: string, record: Kept];

/** The records of all buckets in one order: each bucket is sorted in a part of its own, and they are merged lazily. */
export function* sorted<Kept>(buckets: Buckets<string, Kept>, keyOf: (kept: Kept) => string): LongWork<Iterable<Kept>> {
  const keyed: Keyed<Kept>[][] = [];
  for (const bucket of buckets) {
    if (bucket.size === 0) continue;
    const records = Array.from(bucket.values(), (record): Keyed<Kept> => [keyOf(record), record]);
    keyed.push(records.sort(([a], [b]) => compareCodeUnits(a, b)));
    yield null;
  }
  return recordsOf(merged(keyed));
}

function* recordsOf<Kept>(keyed: Iterable<Keyed<Kept>>): Generator<Kept, void, void> {
  for (const [, record] of keyed) yield record;
}

function* merged<Kept>(lists: readonly (readonly Keyed<Kept>[])[]): Generator<Keyed<Kept>, void, void> {
  if (lists.length <= 1) {
    yield* lists[0] ?? [];
    return;
  }
  const half = lists.length >> 1;
  const left = merged(lists.slice(0, half));
  const right = merged(lists.slice(half));
  let a = left.next();
  let b = right.next();
  while (a.done !== true || b.done !== true) {
    if (a.done !== true && (b.done === true || a.value[0] < b.value[0])) {
      yield a.value;
      a = left.next();
    } else if (b.done !== true) {
      yield b.value;
      b = right.next();
    }
  }
}
