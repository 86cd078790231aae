/**
 * One thread as the host sees it: from its start, which may fail, to its end, which is always reported. Each thread has
 * its own piscina pool. A shared pool loses the error of a thread that failed before its first task, and rejects tasks
 * queued for a thread that the system refused where nothing can handle it. Only this file uses piscina.
 */
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import type { MessagePort } from 'node:worker_threads';
import { Piscina } from 'piscina';
import { findCodeCacheFolder } from './code-cache-folder.js';
import type { ActorEnd, ActorTask, ThreadEnd, ThreadOutcome, ThreadTask } from './task.js';
import { withoutDebugger } from './thread-flags.js';

interface Thread {
  /** Settles once the thread has released everything. Never rejects. */
  readonly ended: Promise<ActorEnd>;
  /** Ends the thread. It runs no further code. */
  readonly kill: () => void;
}

/**
 * V8 doubles a thread's young generation whenever enough objects have survived in it, by default up to 48 MB. With
 * little work that takes thousands of tests, and looks like a leak. This size is reached in the first few hundred.
 */
const YOUNG_GENERATION_MB = 12;
/**
 * With a limit of 2 GB or more, V8 lets the old generation grow to four times its live objects before it collects, and
 * below that to twice. Node's `--max-old-space-size` replaces this limit.
 */
const OLD_GENERATION_MB = 2_000;
const HEAP_LIMITS = { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB, maxOldGenerationSizeMb: OLD_GENERATION_MB };

const folder = fileURLToPath(new URL('../../threads/', import.meta.url));
const codeCacheFolder = findCodeCacheFolder();

/**
 * `ports`: all ports of the task, which move to the thread. `online`: called once the thread runs and loads its code.
 */
export function startThread(task: ActorTask, ports: readonly MessagePort[], online: () => void): Thread {
  const debuggerOptions = withoutDebugger(process.execArgv, process.env, `${folder}without-break.cjs`);
  const pool = new Piscina({
    atomics: 'disabled',
    minThreads: 0,
    maxThreads: 1,
    maxQueue: 0,
    idleTimeout: Number.POSITIVE_INFINITY,
    recordTiming: false,
    ...debuggerOptions,
    // A metadata store keeps V8's default: it reaches that size soon, and would lose a fifth of its throughput with
    // less.
    ...(task.kind !== 'metadata-store' && { resourceLimits: HEAP_LIMITS }),
  });
  let started: Promise<unknown>;
  try {
    const threadTask: ThreadTask = { ...task, bundle: `${folder}${task.kind}.cjs`, codeCacheFolder };
    started = pool.run(threadTask, { filename: `${folder}thread.cjs`, transferList: [...ports] });
  } catch (error) {
    for (const port of ports) port.close();
    return { ended: Promise.resolve(crashed(error)), kill: () => undefined };
  }
  const settled = new Promise<ActorEnd>((resolve) => {
    pool.on('message', ({ outcome }: ThreadEnd) => resolve(endOf(outcome)));
    pool.on('error', (error) => resolve(crashed(error)));
    for (const worker of pool.threads) {
      passOn(worker.stdout, 'stdout');
      passOn(worker.stderr, 'stderr');
      worker.once('online', online);
      worker.once('exit', (code) => resolve(crashed(new Error(`its thread exited with code ${code}`))));
    }
    started.catch((error: unknown) => {
      if (!lostPartner(error)) resolve(crashed(error));
    });
  });
  let killed = false;
  const ended = settled.then(async (end): Promise<ActorEnd> => {
    await pool.destroy();
    for (const port of ports) port.close(); // those that never reached the thread
    return killed ? { kind: 'killed' } : end;
  });
  const kill = (): void => {
    killed = true;
    void pool.destroy();
  };
  return { ended, kill };
}

/**
 * Node pipes the output of each thread into that of the process, which adds listeners there. With those of a cluster,
 * the next `pipe` of the user would print a warning about a leak.
 */
function passOn(output: Readable, name: 'stdout' | 'stderr'): void {
  output.unpipe();
  output.on('data', (bytes: Buffer) => process[name].write(bytes)).resume();
}

/**
 * Whether a port was closed before the thread could take it, because the actor at its other end has ended. Only that
 * actor's end has the real reason. `linkLifetimes` ends this thread too.
 */
function lostPartner(error: unknown): boolean {
  return error instanceof DOMException && error.name === 'DataCloneError' && error.message.includes('detached');
}

function endOf(outcome: ThreadOutcome): ActorEnd {
  if (outcome === null) return { kind: 'stopped' };
  return 'thrown' in outcome ? crashed(Object.assign(new Error(), outcome.thrown)) : { kind: 'failed', error: outcome };
}

function crashed(thrown: unknown): ActorEnd {
  const cause = thrown instanceof Error ? thrown : new Error(String(thrown));
  // Further lines only list the modules that required a missing one.
  return { kind: 'crashed', message: cause.message.split('\n', 1)[0] ?? '', cause };
}
