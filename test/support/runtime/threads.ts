/**
 * The threads and handles of a process, for leak checks. Worker threads are counted by the diagnostic report, since
 * `process.getActiveResourcesInfo()` does not see them, and open handles by `/proc/self/fd`, which only Linux has.
 */
import { existsSync, readdirSync } from 'node:fs';

/** Live worker threads, without this one. Building a report takes milliseconds, so do not call it in hot loops. */
export function countWorkerThreads(): number {
  const report = process.report.getReport() as { workers: readonly unknown[] };
  return report.workers.length;
}

/** Open file handles, sockets and pipes of the process; undefined where the platform does not report them. */
export function countOpenHandles(): number | undefined {
  // Reading the folder opens one handle itself, which affects every count equally.
  return existsSync('/proc/self/fd') ? readdirSync('/proc/self/fd').length : undefined;
}

/** JavaScript heaps of all worker threads together, garbage included. */
export function workerHeapBytes(): number {
  const report = process.report.getReport() as {
    workers: readonly { readonly javascriptHeap: { readonly usedMemory: number } }[];
  };
  return report.workers.reduce((sum, { javascriptHeap }) => sum + javascriptHeap.usedMemory, 0);
}

/** Counts the worker threads that this thread starts during `work`. */
export async function countStartedThreads(work: () => Promise<unknown>): Promise<number> {
  let started = 0;
  const count = (): void => void (started += 1);
  process.on('worker', count);
  await work().finally(() => process.off('worker', count));
  return started;
}
