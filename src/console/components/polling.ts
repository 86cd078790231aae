/** Keeps a view's data up to date: requests it again one second after each response, while the page is visible. */
import { useEffect, useState } from 'preact/hooks';
import { asFailure, read, type ApiFailure, type Reading } from '../api.ts';

const AGAIN_MS = 1_000;
/**
 * The minimum pause after a response, as a multiple of the time that it took, so that a search does not keep the
 * cluster busy.
 */
const PAUSE_FACTOR = 4;
/** The longest pause after a failed request. Most slow failures are timeouts, whose cause may soon be gone. */
const LONGEST_AFTER_FAILURE_MS = 5_000;

export interface Polled<Value> {
  /**
   * Null before the first response. After the request changes, the previous value stays until the next response
   * arrives.
   */
  readonly value: Value | null;
  /** The error of the last request. */
  readonly failure: ApiFailure | null;
  /** Whether the value or the failure belongs to the present request. */
  readonly isCurrent: boolean;
}

/** A request that is polled. If it is a POST, it must change nothing, since it is repeated. */
interface Polling extends Reading {
  /** If true, a value is requested again only after a change that was made on this page. */
  readonly isPaused?: boolean;
  /** A change of it counts as a new request. */
  readonly dependsOn?: string | null;
}

const pollers = new Set<() => void>();

/** Call this after a change, so that it shows at once. */
export function refreshAll(): void {
  for (const askAgain of pollers) askAgain();
}

/** Polls `path`, or nothing if it is null. */
export function usePolled<Value>(path: string | null, { isPaused = false, ...reading }: Polling = {}): Polled<Value> {
  const request = JSON.stringify([path, reading]);
  const [last, setLast] = useState({ request: '', value: null as Value | null, failure: null as ApiFailure | null });
  const isCurrent = last.request === request;
  const isDone = isPaused && isCurrent && last.failure === null;
  useEffect(() => {
    if (path === null) return undefined;
    return repeat(isDone, async (signal) => {
      try {
        const value = await read<Value>(path, reading, signal);
        if (!signal.aborted) setLast({ request, value, failure: null });
        return true;
      } catch (error) {
        const failure = asFailure(error);
        if (!signal.aborted)
          setLast((was) => ({ request, value: was.request === request ? was.value : null, failure }));
        return false;
      }
    });
  }, [request, isDone]);
  return path === null ? { value: null, failure: null, isCurrent: false } : { ...last, isCurrent };
}

/**
 * Polls until the returned function is called. With `isIdle`, only `refreshAll` causes a request. `ask` resolves to
 * whether it has succeeded.
 */
function repeat(isPaused: boolean, ask: (signal: AbortSignal) => Promise<boolean>): () => void {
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
    void (document.visibilityState === 'visible' ? ask(signal) : Promise.resolve(true)).then((isAnswered) => {
      const restMs = Math.min(
        isAnswered ? Infinity : LONGEST_AFTER_FAILURE_MS,
        PAUSE_FACTOR * (performance.now() - beganAt),
      );
      if (!signal.aborted && !isPaused) timer = window.setTimeout(start, Math.max(AGAIN_MS, restMs));
    });
  };
  pollers.add(start);
  if (!isPaused) start();
  return () => {
    pollers.delete(start);
    stop();
  };
}
