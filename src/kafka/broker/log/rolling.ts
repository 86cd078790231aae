/** Decides when to roll a log's active segment, by Kafka's rules. */
import { crc32 } from 'node:zlib';
import type { BatchHeader } from '../../protocol/record-batch.ts';
import type { Segment } from './segment.ts';

/** The sizes of an entry in Kafka's two index files. */
const OFFSET_ENTRY_BYTES = 8;
const TIME_ENTRY_BYTES = 12;

export interface RollSettings {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  /** Each segment rolls up to this much earlier than `segmentMs`. */
  readonly segmentJitterMs?: number;
  /** The size of Kafka's index files, and the distance between their entries. */
  readonly index?: { readonly bytes: number; readonly intervalBytes: number };
}

/**
 * This broker has no index files, so it counts the entries that Kafka would write. After a restart, the count and the
 * age begin again.
 */
export class RollPolicy {
  readonly segment: Segment;
  /** A factor from 0 to 1. It is the same on all replicas, and differs between partitions and segments. */
  readonly #jitter: number;
  readonly #intervalBytes: number;
  #freeOffsetEntries: number;
  #freeTimeEntries: number;
  #unindexedBytes = 0;
  #indexedTimestamp = -1;
  #firstTickAt: number | null = null;
  #ageMs = 0;
  #isFull = false;

  /** As in Kafka, a change of the index settings applies from the next segment on. */
  constructor(segment: Segment, { index = { bytes: Infinity, intervalBytes: Infinity } }: RollSettings) {
    this.segment = segment;
    this.#jitter = crc32(segment.path.split('/').slice(-2).join()) / 2 ** 32;
    this.#intervalBytes = index.intervalBytes;
    this.#freeOffsetEntries = Math.floor(index.bytes / OFFSET_ENTRY_BYTES);
    // Kafka reserves the last entry for the moment when it closes the segment.
    this.#freeTimeEntries = Math.floor(index.bytes / TIME_ENTRY_BYTES) - 1;
  }

  /** `gapMs`: by how much the segment was aged before the batch came. */
  hasRoomFor({ bytes, maxTimestamp }: BatchHeader, settings: RollSettings, gapMs = 0): boolean {
    const { segment } = this;
    if (segment.bytes === 0) return true;
    if (this.#isFull) return false;
    const { segmentBytes, segmentMs, segmentJitterMs = 0 } = settings;
    const ageMs = segment.firstTimestamp < 0 ? this.#ageMs : maxTimestamp - segment.firstTimestamp;
    const isYoung = ageMs + gapMs <= segmentMs - Math.floor(this.#jitter * Math.min(segmentJitterMs, segmentMs));
    return isYoung && segment.bytes + bytes <= segmentBytes && this.#freeOffsetEntries > 0 && this.#freeTimeEntries > 0;
  }

  /** Kafka rolls the segment before it checks sequence numbers, so a batch that is not appended may roll it too. */
  offer(header: BatchHeader, settings: RollSettings): void {
    this.#isFull = !this.hasRoomFor(header, settings);
  }

  /** Must be called after each appended batch. */
  count({ bytes }: BatchHeader): void {
    if (this.#unindexedBytes > this.#intervalBytes) {
      this.#freeOffsetEntries -= 1;
      if (this.segment.maxTimestamp > this.#indexedTimestamp) this.#freeTimeEntries -= 1;
      this.#indexedTimestamp = this.segment.maxTimestamp;
      this.#unindexedBytes = 0;
    }
    this.#unindexedBytes += bytes;
  }

  /** A segment whose first batch has no timestamp ages by the clock. */
  tick(unixMs: number): void {
    this.#firstTickAt ??= unixMs;
    this.#ageMs = unixMs - this.#firstTickAt;
  }
}
