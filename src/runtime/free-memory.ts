/**
 * Frees large buffers at once. Left to the garbage collector, every 64 MB of them cause a full collection, and each new
 * one takes fresh pages from the system: half of a broker's time for a fetch.
 */
import { MessageChannel, type MessagePort } from 'node:worker_threads';

/** Smaller buffers cost more to free than to collect. Node's pooled buffers, which others share, are smaller too. */
const MIN_FREED_BYTES = 12 * 1024;

let closedPort: MessagePort | null = null;

/** Empties each large array that covers its whole buffer. Nothing may read these buffers afterwards. */
export function freeMemory(arrays: readonly Uint8Array[]): void {
  const owners = arrays.filter(({ length, buffer }) => length >= MIN_FREED_BYTES && length === buffer.byteLength);
  if (owners.length === 0) return;
  // Node 20 lacks `ArrayBuffer.transfer`. What is moved to a closed port is dropped.
  if (closedPort === null) (closedPort = new MessageChannel().port1).close();
  closedPort.postMessage(null, [...new Set(owners.map(({ buffer }) => buffer as ArrayBuffer))]);
}
