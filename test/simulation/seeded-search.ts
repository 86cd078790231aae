/** Searches for all defects in two threads. Each search has its own copy of the code. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Found } from './detectors/search.ts';
import type { SeededDefect } from './seeded-defect.ts';
import { SEEDED_DEFECTS } from './seeded-defects.ts';
import type { Results } from './seeded-table.ts';

const THREADS = 2;

/**
 * The results in the order of `SEEDED_DEFECTS`. The seeds in `recorded` are tried first. `onResult` is called with each
 * result as soon as it is known.
 */
export async function searchAll(
  recorded: Results,
  onResult: (defect: SeededDefect, found: Found | null) => void,
): Promise<(Found | null)[]> {
  const queue = SEEDED_DEFECTS.entries();
  const results: (Found | null)[] = [];
  const work = async (): Promise<void> => {
    const worker = new Worker(new URL('./seeded-worker.ts', import.meta.url));
    try {
      for (const [place, defect] of queue) {
        worker.postMessage([place, recorded[place]?.seeds]);
        const [found] = (await once(worker, 'message')) as [Found | null];
        results[place] = found;
        onResult(defect, found);
      }
    } finally {
      await worker.terminate();
    }
  };
  await Promise.all(Array.from({ length: THREADS }, work));
  return results;
}
