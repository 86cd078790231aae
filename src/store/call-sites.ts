/** Makes the error of a write or read show the line of its call, although it arises in a message handler or timer. */
import { captureSite, throwAtCaller } from '../errors/user-frames.js';

/** Further calls get the line of their `await`, which is looked up only if they fail. */
const CAPTURES_PER_WINDOW = 200;
/** The limit after a window with more calls. The full one would cost a client under load 5 % of its rate. */
const CAPTURES_UNDER_LOAD = 20;
const WINDOW_MS = 1_000;
const LOAD_ENDS_AFTER_MS = 3_000;

/** Receives the result of a call whose stack was captured. */
export type OnSuccess = (result: unknown, site: Error) => void;

export class CallSites {
  #windowEndsAt = 0;
  #calls = 0;
  #limit = CAPTURES_PER_WINDOW;

  /** Call this once for each call, before the other members. */
  count(calledAtMs: number): void {
    if (calledAtMs >= this.#windowEndsAt) {
      const isUnderLoad = this.#calls > CAPTURES_PER_WINDOW && calledAtMs < this.#windowEndsAt + LOAD_ENDS_AFTER_MS;
      this.#windowEndsAt = calledAtMs + WINDOW_MS;
      this.#limit = isUnderLoad ? CAPTURES_UNDER_LOAD : CAPTURES_PER_WINDOW;
      this.#calls = 0;
    }
    this.#calls += 1;
  }

  /** Whether the latest call is beyond the limit. */
  get isExhausted(): boolean {
    return this.#calls > this.#limit;
  }

  /** Call this while the caller is on the stack. */
  attach<Result>(outcome: Promise<Result>, onSuccess?: OnSuccess): Promise<Result> {
    if (this.isExhausted) return outcome.catch(throwAtCaller);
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
