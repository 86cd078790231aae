/**
 * Hides the empty batches that compaction leaves in a log. kafka-go goes back to offset 1 after such a batch, and
 * kafkajs fetches it forever. Other clients need its offsets to reach the log end, so the preceding batch is extended
 * over them, as if compaction had removed its last messages.
 */
import { must } from '../../../base/errors/assert.ts';
import { batchesIn, endOfBatches, placeBatch, readHeader, setLastOffset } from '../../protocol/record-batch.ts';
import type { PartitionLog } from './partition-log.ts';

/** A batch stores its last offset as a 32-bit delta. */
const MAX_SPAN = 2 ** 31 - 1;

/**
 * `batches` were read from the log at `offset`. They are returned unchanged if no batch can be extended over the empty
 * ones.
 */
export function foldEmptyBatches(log: PartitionLog, offset: number, batches: Uint8Array): Uint8Array {
  if (offset >= log.compactedTo) return batches;
  const all = [...batchesIn(batches)];
  const filled = all.filter((batch) => readHeader(batch)?.count !== 0);
  if (filled.length === all.length) return batches;
  if (filled.at(-1) === all.at(-1)) return Buffer.concat(filled);
  // Clients skip the messages before their offset.
  const last = filled.pop() ?? lastFilledBefore(log, offset);
  if (last === null) return batches;
  const { baseOffset, leaderEpoch, isControl } = must(readHeader(last), 'a batch');
  const lastOffset = endOfBatches(batches, offset) - 1;
  if (isControl || lastOffset - baseOffset > MAX_SPAN) return batches;
  const widened = Uint8Array.from(last);
  setLastOffset(widened, lastOffset);
  // A client checks the epoch of its position with a new leader, and would take an earlier one for a truncation.
  placeBatch(widened, baseOffset, log.epochAt(lastOffset) ?? leaderEpoch);
  return Buffer.concat([...filled, widened]);
}

function lastFilledBefore(log: PartitionLog, offset: number): Uint8Array | null {
  for (const segment of log.segments.filter(({ baseOffset }) => baseOffset < offset).reverse()) {
    let found = null;
    for (const batch of segment.batchesFrom(log.startOffset)) {
      if (batch.baseOffset >= offset) break;
      if (batch.count > 0) found = batch;
    }
    if (found !== null) return segment.read(found.position, found.bytes);
  }
  return null;
}
