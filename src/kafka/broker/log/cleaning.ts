/**
 * Compacts one log in small steps, between which the broker serves its clients. Closed segments are copied into new
 * files without what is no longer needed. Each complete copy then takes the place of the old files in one step.
 */
import { must } from '../../../base/errors/assert.ts';
import { batchesIn, countRecords, emptyBatch, endOfBatches, readHeader } from '../../protocol/record-batch.ts';
import { Compaction, type CompactionOptions } from './compaction.ts';
import type { PartitionLog } from './partition-log.ts';
import type { Segment } from './segment.ts';

/** How much is read in one step, at most. */
const STEP_BYTES = 64 * 1024;
/** The message limit of one step, since a few compressed bytes can contain many messages. */
const STEP_MESSAGES = 300;
/** The limit on unsynced bytes, which keeps each sync short. */
const SYNC_BYTES = 1024 * 1024;

export interface CleaningRange {
  /** The end offset of the last closed segment to compact. */
  readonly end: number;
  /** The size up to which segments are merged. */
  readonly segmentBytes: number;
}

/**
 * Returns the end of what was compacted. Null: the log has lost segments in the meantime, and must be compacted again.
 */
export function* cleanLog(
  log: PartitionLog,
  options: CompactionOptions,
  { end, segmentBytes }: CleaningRange,
): Generator<void, number | null, void> {
  const { removals } = log;
  const compaction = new Compaction(log, options);
  for (const batches of readDirty(log, options.cleanedTo, end)) {
    if (![...batchesIn(batches)].every((batch) => compaction.compare(batch))) break;
    yield;
    if (log.removals !== removals) return null;
  }
  const cleanedTo = compaction.cleanedTo(end);
  const left = log.closedSegments.filter(({ baseOffset }) => baseOffset < cleanedTo);
  while (left.length > 0) {
    const copy = new SegmentsCopy(log, must(left[0], 'a segment'));
    try {
      while (left[0] !== undefined && copy.hasRoomFor(left[0], segmentBytes)) {
        for (const batches of readAll(left[0])) {
          for (const batch of batchesIn(batches)) copy.add(batch, compaction.clean(batch));
          yield;
          if (log.removals !== removals) return null;
        }
        copy.replaced.push(must(left.shift(), 'a segment'));
      }
      copy.finish(compaction.removedMarkers);
    } finally {
      copy.discard();
    }
  }
  return cleanedTo;
}

function* readDirty(log: PartitionLog, cleanedTo: number, end: number): Generator<Uint8Array, void, void> {
  for (const segment of log.closedSegments) {
    if (segment.endOffset > cleanedTo && segment.baseOffset < end) yield* readAll(segment);
  }
}

function* readAll(segment: Segment): Generator<Uint8Array, void, void> {
  for (let offset = segment.baseOffset; offset < segment.endOffset;) {
    const batches = segment.readFrom(offset, STEP_BYTES);
    yield* splitIntoSteps(batches);
    offset = endOfBatches(batches, offset);
  }
}

function* splitIntoSteps(batches: Uint8Array): Generator<Uint8Array, void, void> {
  let start = 0;
  let end = 0;
  let messages = 0;
  for (const batch of batchesIn(batches)) {
    end += batch.length;
    messages += countRecords(batch);
    if (messages < STEP_MESSAGES) continue;
    yield batches.subarray(start, end);
    start = end;
    messages = 0;
  }
  if (end > start) yield batches.subarray(start, end);
}

/** The compacted copy of one or more segments, in a file of its own until it is complete. */
class SegmentsCopy {
  readonly replaced: Segment[] = [];
  readonly #log: PartitionLog;
  readonly #copy: Segment;
  #unsyncedBytes = 0;
  /** The last batch, if all of its records were removed. */
  #lost: Uint8Array | null = null;
  #isFinished = false;

  constructor(log: PartitionLog, first: Segment) {
    this.#log = log;
    this.#copy = log.createCopy(first);
  }

  hasRoomFor(segment: Segment, segmentBytes: number): boolean {
    return this.replaced.length === 0 || this.#copy.bytes + segment.bytes <= segmentBytes;
  }

  /** `kept`: what remains of the batch. */
  add(batch: Uint8Array, kept: Uint8Array | null): void {
    this.#lost = kept === null ? batch : null;
    if (kept === null) return;
    this.#copy.append(kept, must(readHeader(kept), 'a batch'));
    this.#unsyncedBytes += kept.length;
    if (this.#unsyncedBytes < SYNC_BYTES) return;
    this.#copy.sync();
    this.#unsyncedBytes = 0;
  }

  /** The copy must end where the replaced segments end, since that shows after a crash which ones it replaces. */
  finish(removedMarkers: ReadonlySet<number>): void {
    if (this.#lost !== null) this.add(this.#lost, emptyBatch(this.#lost));
    this.#copy.sync();
    this.#log.replace(this.replaced, this.#copy);
    this.#log.transactions.forgetMarkers(removedMarkers, this.#copy.baseOffset, this.#copy.endOffset);
    this.#isFinished = true;
  }

  /** Discards the copy, unless it was finished. */
  discard(): void {
    if (!this.#isFinished) this.#log.discardCopy(this.#copy);
  }
}
