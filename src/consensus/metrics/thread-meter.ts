/**
 * How busy one actor's thread was and how large its heap is. Node is asked only when the values are read, so the meter
 * costs nothing before.
 */
import { performance } from 'node:perf_hooks';
import { getHeapStatistics, type HeapInfo } from 'node:v8';

export interface ThreadUsage {
  /** Time spent working since the actor began, including waits for the disk. */
  readonly activeSeconds: number;
  /** Time spent waiting for messages and timers. */
  readonly idleSeconds: number;
  readonly heapUsedBytes: number;
  readonly heapTotalBytes: number;
  /** Memory outside the heap, such as buffers. */
  readonly externalBytes: number;
}

/** Heap statistics are expensive, since V8 visits all its pages, so they are cached for this long. */
const HEAP_STATISTICS_MS = 1_000;

export class ThreadMeter {
  /** Excludes the time before the actor began. */
  readonly #atStart = performance.eventLoopUtilization();

  #heap: HeapInfo | null = null;
  #heapReadAtMs = 0;

  read(): ThreadUsage {
    const { active, idle } = performance.eventLoopUtilization(this.#atStart);
    const heap = this.#heapStatistics();
    return {
      activeSeconds: active / 1_000,
      idleSeconds: idle / 1_000,
      heapUsedBytes: heap.used_heap_size,
      heapTotalBytes: heap.total_heap_size,
      externalBytes: heap.external_memory,
    };
  }
  #heapStatistics(): HeapInfo {
    const now = performance.now();
    if (this.#heap === null || now - this.#heapReadAtMs >= HEAP_STATISTICS_MS) {
      this.#heap = getHeapStatistics();
      this.#heapReadAtMs = now;
    }
    return this.#heap;
  }
}
