/** The queries of a batch cross threads in one buffer, since each further buffer costs an allocation in each thread. */
import { isUint8Array } from 'node:util/types';
import type { ReadBatch } from '../engine.ts';
import { endsOf, packPayloads, payloadBytes } from '../raft/entries.ts';

/** A batch with any other request than bytes stays as it is. */
export function packReads(batch: ReadBatch): ReadBatch {
  const { id, requests } = batch;
  return requests.every(isUint8Array) ? { id, requests: [], packed: packPayloads(requests) } : batch;
}

/** Each request owns its buffer, which a user's `query()` may read whole. */
export function unpackReads(batch: ReadBatch): ReadBatch {
  const { id, packed } = batch;
  if (packed === undefined) return batch;
  const head = packed.data.length - payloadBytes(packed);
  const requests: Uint8Array[] = [];
  let start = head;
  for (const end of endsOf(packed)) {
    requests.push(packed.data.slice(start, head + end));
    start = head + end;
  }
  return { id, requests };
}
