/** The entry point of every thread: runs one actor at a time, and posts that actor's end to the host. */
import { parentPort } from 'node:worker_threads';
import { must } from '../base/errors/assert.ts';
import { toThrownError } from '../base/errors/errors.ts';
import { setImmediate } from '../base/time/real-time.ts';
import { createBundleLoader } from './code-cache.ts';
import type { ActorOutcome, ActorTask, ThreadEnd, ThreadOutcome, ThreadTask } from './task.ts';
import { sendOutput } from './thread-output.ts';

interface ActorModule {
  readonly default: (task: ActorTask) => Promise<ActorOutcome>;
  /** Exported by the actors that open files. */
  readonly countOpenFiles?: () => number;
}

/** Ports and sockets need a few turns of the event loop to close. */
const MAX_CLOSING_TURNS = 10;

/** All actors of a thread are of one kind. */
let actorModule: ActorModule | undefined;

/** Returns at once, since piscina keeps the host's process alive while a task runs. */
export default function startActor(task: ThreadTask): void {
  const host = must(parentPort, 'a thread has a parent');
  if (task.output !== undefined) sendOutput(task.output);
  const resources = task.isReusable ? listResources() : null;
  void runActor(task).then(async (outcome) => {
    const isClean = outcome === null && resources !== null && (await hasReleasedAll(resources));
    host.postMessage({ kind: 'conclave:threadEnd', outcome, isClean } satisfies ThreadEnd);
  });
}

async function runActor(task: ThreadTask): Promise<ThreadOutcome> {
  try {
    actorModule ??= createBundleLoader(task.codeCacheRoot)(task.bundle) as ActorModule;
    return await actorModule.default(task);
  } catch (error) {
    // An error loses its code if it is posted as it is.
    return { crash: toThrownError(error) };
  }
}

/** Whether the stopped actor has left no timer, port, socket, request or file behind. */
async function hasReleasedAll(resourcesBefore: string): Promise<boolean> {
  for (let turn = 0; turn < MAX_CLOSING_TURNS; turn += 1) {
    await new Promise((resolve) => setImmediate(resolve));
    if (listResources() === resourcesBefore) return (actorModule?.countOpenFiles?.() ?? 0) === 0;
  }
  return false;
}

/** Node lists only what keeps a thread alive, so an actor in a reusable thread must not call `unref()`. */
function listResources(): string {
  return process.getActiveResourcesInfo().sort().join();
}
