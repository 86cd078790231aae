/** A pause in real time, also while the user's test has installed fake timers. */
import { ClusterError } from '../errors/errors.ts';
import { clearTimeout, setTimeout } from './real-time.ts';

/** Rejects with `Aborted`. With `ref: false`, the wait does not keep the process alive. */
export function sleep(ms: number, signal?: AbortSignal, { ref = true } = {}): Promise<void> {
  return new Promise((resolve, reject) => {
    const end = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', end);
      if (signal?.aborted === true) reject(new ClusterError('Aborted', 'The wait was aborted.'));
      else resolve();
    };
    const timer = setTimeout(end, ms);
    if (!ref) timer.unref();
    signal?.addEventListener('abort', end);
    if (signal?.aborted === true) end();
  });
}
