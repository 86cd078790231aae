/** Makes the error of a write or read show the line of its call, although it arises in a message handler or timer. */
import { captureSite, throwAtCaller } from '../errors/user-frames.js';

/**
 * Capturing a stack takes about 15 microseconds, so this limit keeps its cost below one percent. Further calls get
 * the line of their `await`, which is looked up only if they fail.
 */
const CAPTURES_PER_WINDOW = 200;
const WINDOW_MS = 1_000;

/** Receives the result of a call whose stack was captured. */
export type OnSuccess = (result: unknown, site: Error) => void;

export class CallSites {
  #windowEndsAt = 0;
  #captures = 0;

  /** Whether a call at this time is beyond the limit. */
  isExhausted(calledAtMs: number): boolean {
    if (calledAtMs >= this.#windowEndsAt) {
      this.#windowEndsAt = calledAtMs + WINDOW_MS;
      this.#captures = 0;
    }
    return this.#captures === CAPTURES_PER_WINDOW;
  }

  /** Call this while the caller is on the stack. */
  attach<Result>(outcome: Promise<Result>, calledAtMs: number, onSuccess?: OnSuccess): Promise<Result> {
    if (this.isExhausted(calledAtMs)) return outcome.catch(throwAtCaller);
    this.#captures += 1;
    const site = captureSite();
    const succeed = (result: Result): Result => {
      onSuccess?.(result, site);
      return result;
    };
    return outcome.then(succeed, (error: unknown) => throwAtCaller(error, site));
  }
}

/** Replaces the `reject` of a write beyond the limit. Unlike `attach`, it needs no second promise. */
export function rejectAtCaller(resolve: (outcome: unknown) => void): (error: Error) => void {
  // The promises are linked one microtask later, and only then can V8 find the caller.
  return (error) => resolve(Promise.resolve(error).then().then(throwAtCaller));
}
