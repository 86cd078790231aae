/** Measures work without a clock, so that the result is the same on a busy machine. */
import type { HeapProfiler } from 'node:inspector';
import { Session } from 'node:inspector/promises';
import * as assert from 'uvu/assert';

const session = new Session();
session.connect();
await session.post('Profiler.enable');
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });

function bytesOf({ selfSize, children }: HeapProfiler.SamplingHeapProfileNode): number {
  return children.reduce((sum, child) => sum + bytesOf(child), selfSize);
}

/** The blocks of code that ran, and the bytes that they allocated, which show the copies made by built-in functions. */
export async function measure(act: () => unknown): Promise<{ steps: number; bytes: number }> {
  const garbageToo = { includeObjectsCollectedByMajorGC: true, includeObjectsCollectedByMinorGC: true };
  await session.post('Profiler.takePreciseCoverage');
  await session.post('HeapProfiler.startSampling', { samplingInterval: 4_096, ...garbageToo });
  await act();
  const { profile } = await session.post('HeapProfiler.stopSampling');
  const { result } = await session.post('Profiler.takePreciseCoverage');
  const ranges = result.flatMap(({ functions }) => functions).flatMap((each) => each.ranges);
  return { steps: ranges.reduce((sum, { count }) => sum + count, 0), bytes: bytesOf(profile.head) };
}

/** Asserts that `large` takes less than `factor` times the work of `small`. */
export async function assertGrowth(small: () => unknown, large: () => unknown, factor: number): Promise<void> {
  const few = await measure(small);
  const many = await measure(large);
  assert.ok(many.steps < factor * few.steps && many.bytes < factor * few.bytes, JSON.stringify({ few, many }));
}
