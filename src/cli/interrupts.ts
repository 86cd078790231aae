/** Handles signals. The first one ends the work cleanly, and a deliberate second one ends the process at once. */
import { endBySignal } from '../base/platform/own-signals.ts';

/**
 * npm forwards a Ctrl-C that the terminal has already sent to this process. Only a later signal counts as a second one.
 */
export const SAME_PRESS_MS = 300;

export type Interruption = 'SIGINT' | 'SIGTERM' | 'SIGHUP';

export interface Interrupts {
  /** Aborted by the first signal. */
  readonly signal: AbortSignal;
  /** The first signal. Undefined if none has arrived. */
  readonly received: Interruption | undefined;
  receive(name: Interruption): void;
  /** Later signals have no effect here, since a child process gets them. */
  ignore(): void;
}

/** `nowMs`: a clock that never goes back. */
export function createInterrupts(nowMs: () => number, endAtOnce: (first: Interruption) => void): Interrupts {
  const interrupt = new AbortController();
  let received: Interruption | undefined;
  let firstAtMs = 0;
  let isIgnoring = false;
  return {
    signal: interrupt.signal,
    get received() {
      return received;
    },
    ignore() {
      isIgnoring = true;
    },
    receive(name) {
      if (isIgnoring) return;
      if (received !== undefined) {
        if (nowMs() - firstAtMs > SAME_PRESS_MS) endAtOnce(received);
        return;
      }
      received = name;
      firstAtMs = nowMs();
      interrupt.abort();
    },
  };
}

export const endBy: (name: Interruption) => void = endBySignal;
