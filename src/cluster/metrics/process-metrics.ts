/** The resources that the host's process has used, for whatever purpose. */
import { ThreadMeter } from '../../consensus/metrics/thread-meter.ts';
import { performance } from '../../base/time/real-time.ts';
import type { ProcessMetrics } from './metrics.ts';

const hostThread = new ThreadMeter();

export function processMetrics(): ProcessMetrics {
  const { user, system } = process.cpuUsage();
  return {
    startSeconds: performance.timeOrigin / 1_000,
    cpuSeconds: (user + system) / 1_000_000,
    residentBytes: process.memoryUsage.rss(),
    thread: hostThread.read(),
  };
}
