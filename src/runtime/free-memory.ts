/**
 * Frees large buffers at once. Left to the garbage collector, every 64 MB of them cause a full collection, and each new
 * one takes fresh pages from the system: half of a broker's time for a fetch.
 */

/** Smaller buffers cost more to free than to collect. */
const MIN_FREED_BYTES = 12 * 1024;

/** Empties each large array that covers its whole buffer. Nothing may read these buffers afterwards. */
export function freeMemory(arrays: readonly Uint8Array[]): void {
  for (const { length, buffer } of arrays)
    if (length >= MIN_FREED_BYTES && length === buffer.byteLength) (buffer as ArrayBuffer).transfer(0);
}
