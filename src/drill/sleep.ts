/** A pause in real time, also while the user's test has installed fake timers. */
import { ClusterError } from '../base/errors/errors.js';
import { clearTimeout, setTimeout } from '../base/time/real-time.js';

/** Rejects with `Aborted`. */
export function sleep(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
      if (signal.aborted) reject(new ClusterError('Aborted', 'The drill was aborted.'));
      else resolve();
    };
    const timer = setTimeout(end, ms);
    signal.addEventListener('abort', end);
    if (signal.aborted) end();
  });
}
