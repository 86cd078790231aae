/** Finds which messages a consumer gets from the batches of a Fetch response. */
import { must } from '../../base/errors/assert.ts';
import { AbortedTransactions, readHeader, type AbortedStart } from './record-batch.ts';
import { openValidRecords } from './stored-records.ts';

/**
 * The offsets and the number of the messages from `start` on, in batches of a log. Null: there are none. `aborted`: the
 * transactions that the reader skips, as a Fetch lists them.
 */
export function messagesIn(
  batches: Uint8Array,
  start: number,
  aborted: readonly AbortedStart[] = [],
): { from: number; to: number; count: number } | null {
  const transactions = new AbortedTransactions(aborted);
  const found = { from: -1, count: 0 };
  let lastBatchAt = 0;
  for (let at = 0, header = readHeader(batches); header !== null; header = readHeader(batches, at)) {
    at += header.bytes;
    if (at > batches.length) break;
    if (!transactions.shows(header) || header.count === 0 || header.lastOffset < start) continue;
    if (found.count === 0) found.from = Math.max(start, header.baseOffset);
    lastBatchAt = at - header.bytes;
    found.count += Math.min(header.count, header.lastOffset + 1 - start);
  }
  if (found.count === 0) return null;
  const to = endOfRecords(batches.subarray(lastBatchAt));
  return to > start ? { from: found.from, to, count: Math.min(found.count, to - found.from) } : null;
}

/** The offset after the first batch's last record. A compacted batch keeps its last offset even without that record. */
function endOfRecords(batches: Uint8Array): number {
  const { baseOffset, lastOffset, count, bytes } = must(readHeader(batches), 'a batch');
  if (count > lastOffset - baseOffset) return lastOffset + 1;
  let last = lastOffset;
  openValidRecords(batches.subarray(0, bytes), (offset) => {
    last = offset;
  });
  return last + 1;
}
