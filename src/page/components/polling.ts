/** Keeps what a view shows up to date: requests it again one second after each answer, while the page is visible. */
import { useEffect, useState } from 'preact/hooks';
import { asFailure, read, type ApiFailure } from '../api.js';

const AGAIN_MS = 1_000;
/** The least pause after an answer, as a multiple of the time that it took. So a search does not keep the cluster busy. */
const REST = 4;
const LONGEST_PAUSE_MS = 10_000;

export interface Polled<Value> {
  /** Null before the first answer. After a change of the request, the former answer stays until the next one is there. */
  readonly value: Value | null;
  /** The error of the last request. */
  readonly failure: ApiFailure | null;
  /** Whether the value or the failure belongs to the present request. */
  readonly isCurrent: boolean;
}

interface Polling {
  /** Makes the request a POST, which must change nothing. */
  readonly body?: object;
  /** True: once there is an answer, it is requested again only after a change that was made on this page. */
  readonly isPaused?: boolean;
}

const pollers = new Set<() => void>();

/** Call this after a change, so that it shows at once. */
export function askAllAgain(): void {
  for (const askAgain of pollers) askAgain();
}

/** `path` null: nothing is requested. */
export function usePolled<Value>(path: string | null, { body, isPaused = false }: Polling = {}): Polled<Value> {
  const request = JSON.stringify([path, body]);
  const [last, setLast] = useState({ request: '', value: null as Value | null, failure: null as ApiFailure | null });
  const isCurrent = last.request === request;
  const isDone = isPaused && isCurrent && last.failure === null;
  useEffect(() => {
    if (path === null) return undefined;
    return repeat(isDone, async (signal) => {
      try {
        const value = await read<Value>(path, body, signal);
        if (!signal.aborted) setLast({ request, value, failure: null });
      } catch (error) {
        if (signal.aborted) return;
        setLast((was) => ({ request, value: was.request === request ? was.value : null, failure: asFailure(error) }));
      }
    });
  }, [request, isDone]);
  return path === null ? { value: null, failure: null, isCurrent: false } : { ...last, isCurrent };
}

/** Returns a function that ends the repetition. `isResting`: only `askAllAgain` causes a request. */
function repeat(isResting: boolean, ask: (signal: AbortSignal) => Promise<void>): () => void {
  let running = new AbortController();
  let timer: number | undefined;
  const stop = (): void => {
    running.abort();
    clearTimeout(timer);
  };
  const start = (): void => {
    stop();
    const { signal } = (running = new AbortController());
    const beganAt = performance.now();
    void (document.visibilityState === 'visible' ? ask(signal) : Promise.resolve()).then(() => {
      const restMs = Math.min(LONGEST_PAUSE_MS, REST * (performance.now() - beganAt));
      if (!signal.aborted && !isResting) timer = window.setTimeout(start, Math.max(AGAIN_MS, restMs));
    });
  };
  pollers.add(start);
  if (!isResting) start();
  return () => {
    pollers.delete(start);
    stop();
  };
}
