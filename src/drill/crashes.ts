/** Turns an uncaught error, which would end the process, into a failure of the run that has started its code. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { runInThisContext } from 'node:vm';

const EVENTS: readonly unknown[] = ['uncaughtException', 'unhandledRejection'];

interface Emitter {
  emit: (event: unknown, ...given: unknown[]) => boolean;
}

/**
 * It wraps `process.emit`. A listener would not do: test runners listen too, and would fail the whole test at the first
 * crash, without naming the fault.
 */
export class Crashes {
  readonly #run = new AsyncLocalStorage<(error: unknown) => void>();
  /** Under Jest, the global `process` is a copy that gets no events. */
  readonly #process = runInThisContext('process') as Emitter;
  readonly #formerEmit = this.#process.emit;

  constructor() {
    this.#process.emit = this.#emit;
  }

  /** The `fail` of the run that has started the calling code. */
  get current(): ((error: unknown) => void) | undefined {
    return this.#run.getStore();
  }

  during<Result>(fail: (error: unknown) => void, work: () => Result): Result {
    return this.#run.run(fail, work);
  }

  /** If other code has wrapped `emit` since, ours stays below it, and passes every event on. */
  close(): void {
    if (this.#process.emit === this.#emit) this.#process.emit = this.#formerEmit;
    this.#run.disable();
  }

  readonly #emit: Emitter['emit'] = (event, ...given) => {
    const fail = EVENTS.includes(event) ? this.#run.getStore() : undefined;
    if (fail === undefined) return this.#formerEmit.call(this.#process, event, ...given);
    fail(given[0]);
    return true;
  };
}
