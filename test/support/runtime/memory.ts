/** The memory that an idle process holds, for leak checks. */
import { setImmediate } from 'node:timers/promises';
import { getHeapCodeStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

setFlagsFromString('--expose-gc');
export const collectGarbage = runInNewContext('gc') as () => void;

/** Reachable bytes of this thread, without the code that the engine compiles for frequent functions. */
export async function heldBytes(): Promise<number> {
  // Memory of ended threads is freed by finalizers, which run between the rounds.
  for (let round = 0; round < 3; round += 1) {
    collectGarbage();
    await setImmediate();
  }
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external - getHeapCodeStatistics().code_and_metadata_size;
}
