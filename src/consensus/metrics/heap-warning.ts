/** Warns before the thread of a user's state machine runs out of memory, which would end it again at each start. */
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics } from 'node:v8';
import { resourceLimits } from 'node:worker_threads';

const MIB = 2 ** 20;
/** A node that receives a snapshot holds two states for a moment. */
const WARNED_SHARE = 0.5;

/** Measures after each full garbage collection, when the heap holds little but the state. */
export function warnOfFullHeap(warn: (cause: string, message: string) => void): void {
  const observer = new PerformanceObserver((list) => {
    const kinds = list.getEntries().map((entry) => (entry as { detail?: { kind?: number } }).detail?.kind);
    if (!kinds.includes(constants.NODE_PERFORMANCE_GC_MAJOR)) return;
    const heap = getHeapStatistics();
    const youngMib = resourceLimits.maxYoungGenerationSizeMb ?? 0;
    const usedMib = Math.round(heap.used_heap_size / MIB);
    const limitMib = Math.round(heap.heap_size_limit / MIB - youngMib);
    if (usedMib < WARNED_SHARE * limitMib) return;
    observer.disconnect();
    warn(
      'heap',
      `The state machine's thread uses ${usedMib} MiB of its heap of ${limitMib} MiB. A full heap ends the replica, also at its next start. ` +
        `Remove data from the state, or start Node with --max-old-space-size=${2 * limitMib}.`,
    );
  });
  // Other runtimes than Node may not report their garbage collections.
  const types = Reflect.get(PerformanceObserver, 'supportedEntryTypes') as readonly string[] | undefined;
  if (types?.includes('gc') === true) observer.observe({ entryTypes: ['gc'] });
}
