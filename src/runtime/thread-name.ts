/** The names of threads, which debuggers and profilers show. */
import type { WorkerOptions } from 'node:worker_threads';

const threads = process.getBuiltinModule('node:worker_threads');

/**
 * Names the threads that `start` creates before it returns. Node takes a name only in the constructor of `Worker`, and
 * piscina has no option for it.
 */
export function withThreadName<Result>(name: string, start: () => Result): Result {
  const { Worker } = threads;
  const construct = (_: unknown, [file, options]: [string, WorkerOptions]): object =>
    new Worker(file, { ...options, name });
  // If the runtime has frozen its module, this does nothing, and the thread has no name.
  Reflect.set(threads, 'Worker', new Proxy(Worker, { construct }));
  try {
    return start();
  } finally {
    Reflect.set(threads, 'Worker', Worker);
  }
}
