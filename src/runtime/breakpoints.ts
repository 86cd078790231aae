/** Stops the host's clock while a debugger has paused a user's state machine, so that no call times out meanwhile. */
import { isMainThread, type Worker } from 'node:worker_threads';
import { clearTimeout, setTimeout, stopClock } from '../base/time/real-time.ts';
import { attachToThreads } from './inspected-threads.ts';

const CHECK_INTERVAL_MS = 100;

/** `name`: the name of the worker's thread. */
export function watchForBreakpoints(worker: Worker, name: string): void {
  // Bun prints an error when it is asked for a worker's utilization.
  if ('Bun' in globalThis) return;
  let lastIdleMs = 0;
  let releaseClock: (() => void) | undefined;
  const check = async (): Promise<void> => {
    const { idle } = worker.performance.eventLoopUtilization();
    const isBlocked = idle === lastIdleMs;
    lastIdleMs = idle;
    const isPaused = isBlocked && (await isAtBreakpoint(name));
    releaseClock?.();
    if (worker.threadId === -1) return;
    releaseClock = isPaused ? stopClock() : undefined;
    timer.refresh();
  };
  // A runtime without Node's inspector ends the watch.
  const timer = setTimeout(() => void check().catch(() => releaseClock?.()), CHECK_INTERVAL_MS).unref();
  worker.once('exit', () => {
    clearTimeout(timer);
    releaseClock?.();
  });
}

/** Asks V8, since an endless loop must still time out under `--inspect`. */
async function isAtBreakpoint(name: string): Promise<boolean> {
  const inspector = process.getBuiltinModule('node:inspector/promises');
  if (inspector.url() === undefined) return false;
  const session = new inspector.Session();
  if (isMainThread) session.connect();
  else session.connectToMainThread();
  try {
    const threads = (await attachToThreads(session)).filter((thread) => thread.name === name);
    // This command has no effect. Only a paused thread gets as far as refusing the frame.
    const probe = { callFrameId: '', expression: '' };
    const responses = await Promise.all(threads.map(({ send }) => send('Debugger.evaluateOnCallFrame', probe)));
    return responses.some(({ error }) => /call frame/i.test(error?.message ?? ''));
  } finally {
    session.disconnect();
  }
}
