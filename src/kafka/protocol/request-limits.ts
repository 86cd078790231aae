/**
 * The limits for one request, as documented on the limits page. Two bytes of a request can decode into a 100-byte
 * object, so the frame size does not bound its memory use.
 */
import type { RequestOf } from './api.ts';
import type { produce } from './schemas/records.ts';
import { MalformedMessage, type ReadBudget } from './bytes.ts';
import { MAX_BATCH_RECORDS, readHeader } from './record-batch.ts';

/** The items of all lists together, and tagged fields. */
export const MAX_REQUEST_ITEMS = 200_000;
/** The topics, groups or other entries of one outermost list. Each may need a call to the metadata store. */
export const MAX_REQUEST_ENTRIES = 50_000;
/** All strings and byte fields together, except record batches. */
const MAX_CONTENT_BYTES = 16 * 1024 * 1024;
const MAX_PRODUCE_RECORDS = 2_000_000;
/** Clients send one batch for each partition. Every further one may have to be decompressed too. */
const MAX_REPEATED_PARTITIONS = 16;

function checkLimit(count: number, limit: number, what: string): void {
  if (count > limit) throw new MalformedMessage(`a request may have at most ${limit} ${what}`);
}

/** Counts while a request is decoded, so that it is refused before the memory is allocated. */
export class RequestBudget implements ReadBudget {
  #items = 0;
  #bytes = 0;

  spendItems(count: number): void {
    this.#items += count;
    checkLimit(this.#items, MAX_REQUEST_ITEMS, 'items in all its lists');
  }

  spendBytes(count: number): void {
    this.#bytes += count;
    checkLimit(this.#bytes, MAX_CONTENT_BYTES, 'bytes in fields other than record batches');
  }
}

export function checkEntries(request: object): void {
  for (const field of Object.values(request)) {
    if (Array.isArray(field)) checkLimit(field.length, MAX_REQUEST_ENTRIES, 'topics, groups or other entries');
  }
}

export function checkBatches({ topicData }: RequestOf<typeof produce>): void {
  const seen = new Map<string, Set<number>>();
  let repeated = 0;
  let total = 0;
  for (const { name, topicId, partitionData } of topicData) {
    const partitions = seen.getOrInsertComputed(name || topicId, () => new Set());
    for (const { index, records } of partitionData) {
      if (partitions.has(index)) repeated += 1;
      partitions.add(index);
      total += acceptableCount(records);
    }
  }
  checkLimit(repeated, MAX_REPEATED_PARTITIONS, 'repeated partitions');
  checkLimit(total, MAX_PRODUCE_RECORDS, 'records');
}

/**
 * The number of records that a batch may unpack. A batch with an impossible count is never unpacked, and gets its own
 * error code.
 */
function acceptableCount(batch: Uint8Array | null): number {
  const count = batch === null ? 0 : (readHeader(batch)?.count ?? 0);
  return count > 0 && count <= MAX_BATCH_RECORDS ? count : 0;
}
