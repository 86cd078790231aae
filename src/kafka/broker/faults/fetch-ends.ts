/** Ends the response to a Fetch at an offset, as if the later messages had been written in later batches. */
import { must } from '../../../base/errors/assert.ts';
import type { Request } from '../../protocol/frames.ts';
import { batchesIn, readHeader, setLastOffset } from '../../protocol/record-batch.ts';
import { keepRecords, openValidRecords } from '../../protocol/stored-records.ts';
import type { Broker } from '../broker.ts';
import type { CaughtPartition, Disturbance } from './fault-messages.ts';
import { selectsPartition } from './fault-selection.ts';
import { changeEntries, entriesIn, fetchOffsetsOf, responsePath, type PartitionEntry } from './partition-entries.ts';

export interface EndedFetch {
  readonly response: object;
  /** The partitions from which messages were removed. */
  readonly partitions: readonly CaughtPartition[];
}

const NOTHING = new Uint8Array(0);

/** Returns null if the fault removes nothing from this response. */
export function endFetch(broker: Broker, fault: Disturbance, request: Request, response: object): EndedFetch | null {
  const end = must(fault.endFetchAt, 'a fault that ends fetches');
  const offsets = fetchOffsetsOf(broker, request);
  const partitions: CaughtPartition[] = [];
  const ended = changeEntries(broker, response, responsePath(request), (entry) => {
    const { id, topic, partition, fields } = entry;
    const offset = offsets.get(id) ?? Number.POSITIVE_INFINITY;
    if (!selectsPartition(fault, entry) || offset > end || offset < (fault.offset ?? 0)) return fields;
    const batches = [...batchesIn(recordsOf(entry))];
    if (batches.every((batch) => must(readHeader(batch), 'a batch').lastOffset < end)) return fields;
    partitions.push({ topic, partition, offset, count: 0 });
    return { ...fields, records: offset === end ? NOTHING : Buffer.concat(batches.map((each) => before(each, end))) };
  });
  return partitions.length === 0 ? null : { response: ended, partitions };
}

export function hasRecords(broker: Broker, request: Request, response: object): boolean {
  return entriesIn(broker, response, responsePath(request)).some((entry) => recordsOf(entry).length > 0);
}

export function recordsOf({ fields }: PartitionEntry): Uint8Array {
  return (fields['records'] ?? NOTHING) as Uint8Array;
}

function before(batch: Uint8Array, end: number): Uint8Array {
  const { baseOffset, lastOffset, deleteHorizonMs } = must(readHeader(batch), 'a batch');
  if (lastOffset < end) return batch;
  const scan = baseOffset < end ? openValidRecords(batch) : null;
  if (scan === null) return NOTHING;
  const kept = keepRecords(
    batch,
    scan((offset) => offset < end),
    deleteHorizonMs,
  );
  // Consumers continue after the last offset of a batch, whatever records it has.
  setLastOffset(kept, end - 1);
  return kept;
}
