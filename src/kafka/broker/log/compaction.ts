/**
 * Decides what compaction removes from a log: messages with a later one of the same key, old tombstones, messages of
 * aborted transactions, and markers of transactions without messages. The rules are those of Kafka's log cleaner.
 */
import { must } from '../../../base/errors/assert.ts';
import {
  emptyBatch,
  HEADER_BYTES,
  readHeader,
  readMarker,
  rewriteBatch,
  type BatchHeader,
} from '../../protocol/record-batch.ts';
import { keepRecords, openValidRecords, type StoredRecord } from '../../protocol/stored-records.ts';
import type { PartitionLog } from './partition-log.ts';
import type { CompactionSettings } from './partition-state.ts';
import type { Segment } from './segment.ts';

/** Limits the memory for keys. Keys that do not fit are compacted in the next pass. */
const MAX_KEY_BYTES = 64 * 1024 * 1024;
/** The approximate overhead of an entry, in addition to its key. */
const ENTRY_BYTES = 64;
/** A producer that was silent for this long may lose its sequence numbers. Kafka's `producer.id.expiration.ms`. */
const PRODUCER_EXPIRES_MS = 86_400_000;
/**
 * The latest delete horizon, around the year 37,000. Timestamps are stored relative to the horizon, and clients may add
 * them up as doubles.
 */
const LATEST_HORIZON_MS = 2 ** 50;

export interface CompactionOptions extends CompactionSettings {
  readonly unixMs: number;
  /** Default: `PRODUCER_EXPIRES_MS`. */
  readonly producerExpiryMs?: number | undefined;
  /** See `PartitionLog.agedMs`. */
  readonly agedMs?: (offset: number) => number;
  /** The last stable offset. */
  readonly stableEnd: number;
  /** The end of the range that the last compaction deduplicated. No two messages before it have the same key. */
  readonly cleanedTo: number;
}

/** Returns the end offset of the segments to compact, or null if compaction is not due. */
export function compactionEnd(closed: readonly Segment[], options: CompactionOptions): number | null {
  const { unixMs, stableEnd, cleanedTo, minLagMs, maxLagMs, minDirtyRatio, agedMs = () => 0 } = options;
  let cleanBytes = 0;
  let dirtyBytes = 0;
  let end = cleanedTo;
  let isLate = false;
  for (const segment of closed) {
    const isDirty = segment.endOffset > cleanedTo;
    const isYoung = minLagMs > 0 && segment.maxTimestamp - agedMs(segment.endOffset - 1) > unixMs - minLagMs;
    if (isDirty && (segment.endOffset > stableEnd || isYoung)) break;
    if (isDirty) {
      dirtyBytes += segment.bytes;
      end = segment.endOffset;
      isLate ||= segment.firstTimestamp - agedMs(segment.baseOffset) < unixMs - maxLagMs;
    } else cleanBytes += segment.bytes;
  }
  if (dirtyBytes === 0) return null;
  return isLate || dirtyBytes / (cleanBytes + dirtyBytes) > minDirtyRatio ? end : null;
}

/** One compaction of one log. First it reads all new batches, and then it goes through the log from its beginning. */
export class Compaction {
  readonly #log: PartitionLog;
  readonly #options: CompactionOptions;
  /** By key: the offset of the last message. */
  readonly #latest = new Map<string, number>();
  #keyBytes = 0;
  /** The end of the messages whose keys were compared. */
  #comparedTo = Infinity;
  /** Producers with a transactional batch whose marker has not been read yet. */
  readonly #inTransaction = new Set<number>();
  /** The offsets of the markers that were removed. */
  readonly removedMarkers = new Set<number>();

  constructor(log: PartitionLog, options: CompactionOptions) {
    this.#log = log;
    this.#options = options;
  }

  /** Returns false once the memory for keys is full. The remaining messages then stay as they are. */
  compare(batch: Uint8Array): boolean {
    const header = must(readHeader(batch), 'a batch');
    if (header.isControl || this.#log.transactions.isAborted(header)) return true;
    for (const { key, offset } of openValidRecords(batch)?.((at) => at >= this.#options.cleanedTo) ?? []) {
      if (this.#keyBytes > MAX_KEY_BYTES) {
        // The producer wrote the offsets of the records, so they may lie outside their batch.
        this.#comparedTo = Math.max(header.baseOffset, Math.min(offset, header.lastOffset));
        return false;
      }
      if (key === null) continue;
      const name = nameOf(key);
      if (!this.#latest.has(name)) this.#keyBytes += key.length + ENTRY_BYTES;
      this.#latest.set(name, offset);
    }
    return true;
  }

  /** Returns what remains of a batch. Null: nothing. Must be called for all batches in order. */
  clean(batch: Uint8Array): Uint8Array | null {
    const header = must(readHeader(batch), 'a batch');
    const kept = header.isControl ? this.#cleanMarker(batch, header) : this.#cleanMessages(batch, header);
    return kept ?? (this.#isHeaderNeeded(header) ? emptyBatch(batch) : null);
  }

  #cleanMessages(batch: Uint8Array, header: BatchHeader): Uint8Array | null {
    if (header.isTransactional) this.#inTransaction.add(header.producerId);
    if (this.#log.transactions.isAborted(header)) return null;
    const scan = openValidRecords(batch);
    // Records that are damaged, or compressed in an unknown way, stay as they are.
    if (scan === null) return batch;
    let count = 0;
    let hasTombstone = false;
    for (const { value } of this.#kept(scan(), header)) {
      count += 1;
      hasTombstone ||= value === null;
    }
    if (count === 0) return null;
    const isFirstSight = header.deleteHorizonMs === null && hasTombstone;
    if (count === header.count && !isFirstSight) return batch;
    return keepRecords(batch, this.#kept(scan(), header), isFirstSight ? this.#newHorizon : header.deleteHorizonMs);
  }

  *#kept(records: Iterable<StoredRecord>, header: BatchHeader): Generator<StoredRecord, void, void> {
    for (const record of records) if (this.#isKept(record, header)) yield record;
  }

  #isKept({ key, offset, value }: StoredRecord, { deleteHorizonMs }: BatchHeader): boolean {
    if (offset >= this.#comparedTo) return true;
    if (key === null || offset < (this.#latest.get(nameOf(key)) ?? 0)) return false;
    return value !== null || deleteHorizonMs === null || this.#timeOf(offset) < deleteHorizonMs;
  }

  /**
   * Compacts a transaction marker. It stays as long as any message of its transaction does, so that the transaction
   * does not seem open.
   */
  #cleanMarker(batch: Uint8Array, header: BatchHeader): Uint8Array | null {
    const { producerId, baseOffset, deleteHorizonMs } = header;
    if (this.#inTransaction.delete(producerId)) return batch;
    if (deleteHorizonMs === null) {
      const marker = { count: 1, compression: 0, deleteHorizonMs: this.#newHorizon };
      return rewriteBatch(batch, batch.subarray(HEADER_BYTES), marker);
    }
    const isLast = !this.#log.transactions.hasEnded(producerId, readMarker(batch).number + 1);
    if (this.#timeOf(baseOffset) < deleteHorizonMs || (isLast && this.#isActive(header))) return batch;
    this.removedMarkers.add(baseOffset);
    return null;
  }

  /**
   * Whether an emptied batch must stay, because after a restart it shows where a leader epoch ended or which sequence
   * number a producer has used.
   */
  #isHeaderNeeded(header: BatchHeader): boolean {
    const endsEpoch = this.#log.endOf(header.leaderEpoch).endOffset === header.lastOffset + 1;
    return endsEpoch || (this.#log.producers.isRemembered(header, this.#options.stableEnd) && this.#isActive(header));
  }

  #isActive({ maxTimestamp }: BatchHeader): boolean {
    return this.#options.unixMs - maxTimestamp < (this.#options.producerExpiryMs ?? PRODUCER_EXPIRES_MS);
  }

  /** The current time as it applies to the message at this offset, including aging. */
  #timeOf(offset: number): number {
    return this.#options.unixMs + this.#log.agedMs(offset);
  }

  get #newHorizon(): number {
    return Math.min(this.#options.unixMs + this.#options.deleteRetentionMs, LATEST_HORIZON_MS);
  }

  /** The end of what was compacted, for the next time. */
  cleanedTo(end: number): number {
    return Math.min(end, this.#comparedTo);
  }
}

/** Converts a key to a string with one character per byte, since a `Map` compares buffers by identity. */
function nameOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}
