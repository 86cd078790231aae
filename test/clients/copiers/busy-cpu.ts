/** Keeps every core busy, so that clients and brokers are delayed as on a loaded CI machine. */
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';

export async function withBusyCpu<Result>(work: () => Promise<Result>): Promise<Result> {
  const workers = Array.from({ length: availableParallelism() }, () => new Worker('for (;;);', { eval: true }));
  try {
    return await work();
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()));
  }
}
