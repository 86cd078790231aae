/**
 * The entry point of every thread: runs the one actor that it was started for, and posts that actor's end to the host.
 */
import { parentPort } from 'node:worker_threads';
import { must } from '../errors/assert.js';
import { createBundleLoader } from './code-cache.js';
import type { ActorOutcome, ActorTask, ThreadEnd, ThreadOutcome, ThreadTask } from './task.js';

/** Returns at once, since piscina keeps the host's process alive while a task runs. */
export default function startActor(task: ThreadTask): void {
  const host = must(parentPort, 'a thread has a parent');
  void runActor(task).then((outcome) => host.postMessage({ outcome } satisfies ThreadEnd));
}

async function runActor(task: ThreadTask): Promise<ThreadOutcome> {
  try {
    // The bundle is CommonJS, since Node 20 aborts if a thread is ended while it loads an ES module.
    const bundle = createBundleLoader(task.codeCacheFolder)(task.bundle);
    const { default: actor } = bundle as { default: (task: ActorTask) => Promise<ActorOutcome> };
    return await actor(task);
  } catch (error) {
    // An error loses its code if it is posted as it is.
    const thrown: NodeJS.ErrnoException = error instanceof Error ? error : new Error(String(error));
    return { thrown: { name: thrown.name, message: thrown.message, stack: thrown.stack, code: thrown.code } };
  }
}
