/**
 * Log entries as packed bytes. A run is a sequence of consecutive entries of one term, in a single array that owns its
 * buffer. So the bytes that a client encoded are posted, stored, checksummed and applied without being split into
 * objects. One thread can pass on 7.1 million packed operations per second, but only 481,000 objects.
 *
 * Layout of `EntryRun.data`: `count` end offsets (uint32, host order, counted from the first payload byte), then the
 * payloads. The first byte of a payload is its kind. Indexes and terms start at 1. Index 0 with term 0 stands for the
 * empty log.
 */
import { assert, must } from '../../base/errors/assert.ts';

/** First byte of an entry's payload. */
export const EntryKind = { noOp: 0, configuration: 1, application: 2 } as const;
export type EntryKind = (typeof EntryKind)[keyof typeof EntryKind];

const BYTES_PER_END = Uint32Array.BYTES_PER_ELEMENT;

/** Payloads that have no log index yet, as a client proposes them. */
export interface PackedPayloads {
  readonly count: number;
  /** Owns its whole buffer; never changed once posted or appended. */
  readonly data: Uint8Array;
}

/** Consecutive entries of one term. */
export interface EntryRun extends PackedPayloads {
  readonly firstIndex: number;
  readonly term: number;
}

export function packPayloads(payloads: readonly Uint8Array[]): PackedPayloads {
  let bytes = 0;
  for (const payload of payloads) bytes += payload.length;
  const head = payloads.length * BYTES_PER_END;
  const data = new Uint8Array(head + bytes);
  const ends = new Uint32Array(data.buffer, 0, payloads.length);
  let end = 0;
  payloads.forEach((payload, position) => {
    data.set(payload, head + end);
    end += payload.length;
    ends[position] = end;
  });
  return { count: payloads.length, data };
}

export function lastIndexOf(run: EntryRun): number {
  return run.firstIndex + run.count - 1;
}

/** Bytes of the payloads alone. */
export function payloadBytes(packed: PackedPayloads): number {
  return packed.data.length - packed.count * BYTES_PER_END;
}

/** The payload at a position, 0..count-1, as a view: copy it before posting it. */
export function payloadAt(packed: PackedPayloads, position: number): Uint8Array {
  assert(position >= 0 && position < packed.count, `payload ${position} of ${packed.count}`);
  const ends = endsOf(packed);
  const head = packed.count * BYTES_PER_END;
  const start = position === 0 ? 0 : must(ends[position - 1], 'end offset');
  return packed.data.subarray(head + start, head + must(ends[position], 'end offset'));
}

/** The end offsets as a view, for loops over all payloads. */
export function endsOf(packed: PackedPayloads): Uint32Array {
  return new Uint32Array(packed.data.buffer, packed.data.byteOffset, packed.count);
}

/**
 * Returns entries `from` to `to` of a run (inclusive indexes): the run itself if that is all of it, otherwise a copy.
 */
export function sliceRun(run: EntryRun, from: number, to: number): EntryRun {
  assert(
    from >= run.firstIndex && to <= lastIndexOf(run) && from <= to,
    `slice ${from}..${to} of run at ${run.firstIndex}`,
  );
  if (from === run.firstIndex && to === lastIndexOf(run)) return run;
  const first = from - run.firstIndex;
  const count = to - from + 1;
  const ends = endsOf(run);
  const base = first === 0 ? 0 : must(ends[first - 1], 'end offset');
  const bytes = must(ends[first + count - 1], 'end offset') - base;
  const data = new Uint8Array(count * BYTES_PER_END + bytes);
  const newEnds = new Uint32Array(data.buffer, 0, count);
  for (let position = 0; position < count; position += 1) {
    newEnds[position] = must(ends[first + position], 'end offset') - base;
  }
  const start = run.count * BYTES_PER_END + base;
  data.set(run.data.subarray(start, start + bytes), count * BYTES_PER_END);
  return { firstIndex: from, term: run.term, count, data };
}

/** Drops all entries after `index` from consecutive runs, in place. */
export function truncateRuns(runs: EntryRun[], index: number): void {
  for (let last = runs.at(-1); last !== undefined && lastIndexOf(last) > index; last = runs.at(-1)) {
    runs.pop();
    if (last.firstIndex <= index) runs.push(sliceRun(last, last.firstIndex, index));
  }
}

/**
 * The number of entries from index `from` on that fit into `bytes`. At least one, so that a large entry can be sent.
 */
export function entriesWithin(run: EntryRun, from: number, bytes: number): number {
  const ends = endsOf(run);
  const first = from - run.firstIndex;
  const base = first === 0 ? 0 : must(ends[first - 1], 'end offset');
  let low = first;
  let high = run.count - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (must(ends[middle], 'end offset') - base <= bytes) low = middle;
    else high = middle - 1;
  }
  return low - first + 1;
}

/** Splits consecutive runs with at least two entries in the middle. */
export function halveRuns(runs: readonly EntryRun[]): [EntryRun[], EntryRun[]] {
  const middle = Math.floor((must(runs[0], 'a run').firstIndex + lastIndexOf(must(runs.at(-1), 'a run'))) / 2);
  return splitRuns(runs, middle);
}

/** Splits consecutive runs after the entry at `index`. */
export function splitRuns(runs: readonly EntryRun[], index: number): [EntryRun[], EntryRun[]] {
  const first = [...runs];
  truncateRuns(first, index);
  const second = runs
    .filter((run) => lastIndexOf(run) > index)
    .map((run) => sliceRun(run, Math.max(run.firstIndex, index + 1), lastIndexOf(run)));
  return [first, second];
}
