/** Clusters started and stopped, a few at a time. Each elects a leader, and none leaves threads or handles. */
import * as assert from 'uvu/assert';
import { startCluster } from '../../../src/index.ts';
import { eventually, withDeadline } from '../../support/deadline.ts';
import { countOpenHandles, countWorkerThreads } from '../../support/runtime/threads.ts';

const STARTS_AT_ONCE = 3;
/** The handles that are open after these starts are the measure for the others. */
const FIRST_STARTS = 10;
const START_TIMEOUT_MS = 120_000;
export const STOP_TIMEOUT_MS = 60_000;

/** Rejects when a start or stop does not end in time, or when threads or handles are left at the end. */
export async function manyStarts(count: number): Promise<void> {
  await startAndStop(FIRST_STARTS);
  await eventually(() => countWorkerThreads() === 0, 'no thread left');
  // Some threads that have ended are still closing their handles.
  const handles = countOpenHandles() ?? 0;
  await startAndStop(count - FIRST_STARTS);
  await eventually(() => countWorkerThreads() === 0, 'no thread left');
  await eventually(() => (countOpenHandles() ?? 0) <= handles, 'no more handles than in the beginning');
}

async function startAndStop(count: number): Promise<void> {
  let started = 0;
  const worker = async (): Promise<void> => {
    while (started < count) {
      started += 1;
      const start = started;
      const cluster = await withDeadline(`start ${start}`, START_TIMEOUT_MS, startCluster({ nodes: 3, seed: start }));
      assert.ok((await cluster.status()).leader, `start ${start} has a leader`);
      await withDeadline(`stop ${start}`, STOP_TIMEOUT_MS, cluster.stop());
    }
  };
  await Promise.all(Array.from({ length: STARTS_AT_ONCE }, worker));
}
