/** Opens a log's files, detects corruption, and salvages what is left if no replica has more. */
import { HEADER_BYTES, readHeader } from '../../protocol/record-batch.ts';
import type { Disk } from '../../../consensus/storage/disk.ts';
import {
  baseOffsetIn,
  isIntact,
  MAGIC,
  MAGIC_AT,
  mayFollow,
  offsetName,
  Segment,
  type StoredBatch,
} from './segment.ts';

/** The file name suffix of a compacted copy that is not complete yet. */
export const COPY = 'cleaned';

export interface LogBounds {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly lastEpoch: number;
}

export interface Opening {
  /** The log's bounds at its last checkpoint. Null if there is none. */
  readonly expected: LogBounds | null;
  readonly isCompacted: boolean;
  /** Whether the older segments are verified now, and not when they are first read. */
  readonly verifiesAll: boolean;
}

/** `endOffset` and `lastEpoch` are those of the log that a rescue would leave. */
export interface Damage extends Omit<LogBounds, 'startOffset'> {
  /** The number of segments before the first damaged one. */
  readonly wholeSegments: number;
  /** The number of offsets before the end that cannot be read. */
  readonly holes: number;
}

/** Appends each segment to `segments` as it is opened, so that the caller can close them after a failure. */
export function openSegments(disk: Disk, folder: string, opening: Opening, segments: Segment[]): void {
  const bases = disk.list(folder).flatMap((name) => baseOffsetIn(name) ?? []);
  const newest = bases.at(-1) ?? 0;
  for (const base of bases) {
    const before = segments.at(-1);
    const end = opening.isCompacted && before !== undefined && isComplete(before) ? before.endOffset : base;
    if (base < end && end <= newest) {
      // A crash can leave segments whose compacted copy is part of an earlier one.
      before?.verify();
      disk.remove(pathOf(folder, base));
      continue;
    }
    // Releases without checkpoints left gaps between segments when they copied a compacted log.
    const start = opening.expected === null ? Math.min(base, end) : base;
    if (start < base) disk.rename(pathOf(folder, base), pathOf(folder, start));
    segments.push(Segment.open(disk, pathOf(folder, start), start, opening.verifiesAll || base === newest));
  }
}

/** Returns null if the log is intact. A last write that a crash interrupted is removed, and is not damage. */
export function findDamage(
  segments: readonly Segment[],
  startOffset: number,
  expected: LogBounds | null,
): Damage | null {
  const wanted = expected ?? { startOffset, endOffset: 0 };
  const lostStart = Math.max(0, startOffset - wanted.startOffset);
  const flawed = lostStart > 0 ? 0 : segments.findIndex((_, index) => !isWhole(segments, index, expected));
  const last = segments.at(-1);
  if (flawed === -1 && (last?.endOffset ?? startOffset) >= wanted.endOffset) {
    if (last !== undefined && !isComplete(last)) last.truncate(last.bytes);
    return null;
  }
  const left = countReadable(segments, startOffset, expected);
  return { ...left, holes: left.holes + lostStart, wholeSegments: flawed === -1 ? segments.length : flawed };
}

function isComplete(segment: Segment): boolean {
  return segment.bytes === segment.fileBytes();
}

function isWhole(segments: readonly Segment[], index: number, expected: LogBounds | null): boolean {
  const [segment, next] = segments.slice(index, index + 2) as [Segment, Segment?];
  if (next !== undefined) {
    const [first] = next.batchesFrom(0);
    const isJoined = segment.endOffset === next.baseOffset && (first === undefined || mayFollow(first, segment));
    return isJoined && isComplete(segment) && !hasOtherEpoch(segment, expected);
  }
  if (!isComplete(segment) && readableIn(segments, index, null).some(({ position }) => position >= segment.bytes))
    return false;
  if (expected === null || expected.endOffset <= segment.baseOffset) return true;
  const [last] = segment.batchesFrom(expected.endOffset - 1);
  return last?.lastOffset === expected.endOffset - 1 && last.leaderEpoch === expected.lastEpoch;
}

/**
 * Whether the log's epoch contradicts its checkpoint, which reveals an older copy even if that is longer. Compaction
 * may have removed the last recorded batch.
 */
function hasOtherEpoch(segment: Segment, expected: LogBounds | null): boolean {
  if (expected === null || expected.endOffset <= segment.baseOffset || expected.endOffset > segment.endOffset)
    return false;
  const [last] = segment.batchesFrom(expected.endOffset - 1);
  return last !== undefined && last.baseOffset < expected.endOffset && last.leaderEpoch !== expected.lastEpoch;
}

function countReadable(
  segments: readonly Segment[],
  startOffset: number,
  expected: LogBounds | null,
): Omit<Damage, 'wholeSegments'> {
  const left = { endOffset: startOffset, lastEpoch: -1, holes: 0 };
  for (const [index, segment] of segments.entries()) {
    const readable = isWhole(segments, index, expected)
      ? segment.batchesFrom(0)
      : readableIn(segments, index, expected);
    // Between physically adjacent batches, only compaction leaves offset gaps.
    let touchesAt = segment.baseOffset <= left.endOffset ? 0 : -1;
    for (const { baseOffset, lastOffset, leaderEpoch, position, bytes } of readable) {
      if (position !== touchesAt) left.holes += Math.max(0, baseOffset - left.endOffset);
      left.endOffset = Math.max(startOffset, lastOffset + 1);
      left.lastEpoch = leaderEpoch;
      touchesAt = position + bytes;
    }
  }
  return left;
}

const UNBOUNDED = { endOffset: Infinity, lastEpoch: Infinity };

/** If the first batch of the segment has a damaged epoch, the second one still has the right one. */
function boundsBefore(segment: Segment): typeof UNBOUNDED {
  const [first, second = first] = segment.batchesFrom(0);
  return { endOffset: segment.baseOffset, lastEpoch: Math.max(0, second?.leaderEpoch ?? Infinity) };
}

/** The batches of a damaged file that have the right checksum and fit between their neighbours. */
function readableIn(segments: readonly Segment[], index: number, expected: LogBounds | null): StoredBatch[] {
  const [segment, next] = segments.slice(index, index + 2) as [Segment, Segment?];
  const start = { endOffset: segment.baseOffset, lastEpoch: 0 };
  const { endOffset, lastEpoch } = next === undefined ? (expected ?? UNBOUNDED) : boundsBefore(next);
  const found = [...searchBatches(segment.read(0, segment.fileBytes()))].filter((batch) => {
    return mayFollow(batch, start) && batch.lastOffset < endOffset && batch.leaderEpoch <= lastEpoch;
  });
  const isInOrder = (one?: StoredBatch, other?: StoredBatch): boolean =>
    one === undefined ||
    other === undefined ||
    mayFollow(other, { endOffset: one.lastOffset + 1, lastEpoch: one.leaderEpoch });
  const kept: StoredBatch[] = [];
  for (const [at, batch] of found.entries()) {
    if (isInOrder(kept.at(-1), batch) && isInOrder(found[at - 1], batch) && isInOrder(batch, found[at + 1]))
      kept.push(batch);
  }
  return kept;
}

/**
 * Searches damaged bytes for batches. A damaged length hides where the next batch begins, so every later byte is tried.
 */
function* searchBatches(bytes: Uint8Array): Generator<StoredBatch, void, void> {
  for (let position = 0; position + HEADER_BYTES <= bytes.length; position += 1) {
    const header = bytes[position + MAGIC_AT] === MAGIC ? readHeader(bytes, position) : null;
    if (header === null || header.bytes < HEADER_BYTES || position + header.bytes > bytes.length) continue;
    if (!Number.isSafeInteger(header.baseOffset) || !isIntact(bytes.subarray(position, position + header.bytes)))
      continue;
    yield { ...header, position };
    position += header.bytes - 1;
  }
}

/**
 * Rewrites the files so that they are intact, with offset gaps as after a compaction. The caller must then reopen them.
 */
export function rescueSegments(
  disk: Disk,
  folder: string,
  segments: readonly Segment[],
  expected: LogBounds | null,
): void {
  let end = segments[0]?.baseOffset ?? 0;
  for (const [index, segment] of segments.entries()) {
    const { path, baseOffset } = segment;
    let kept = segment;
    if (!isWhole(segments, index, expected)) {
      kept = Segment.create(disk, folder, baseOffset, COPY);
      for (const batch of readableIn(segments, index, expected))
        kept.append(segment.read(batch.position, batch.bytes), batch);
      kept.sync();
      kept.close();
      disk.rename(kept.path, path);
    }
    // Each segment is named after the previous segment's end offset, and replaces that segment if it is empty.
    if (baseOffset > end) disk.rename(path, pathOf(folder, end));
    if (kept.bytes > 0) end = kept.endOffset;
  }
}

function pathOf(folder: string, baseOffset: number): string {
  return `${folder}/${offsetName(baseOffset)}.log`;
}
