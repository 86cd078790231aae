/** Finds out whether concurrent tests really share a cluster, or whether only one of them uses it. */
import { AsyncLocalStorage } from 'node:async_hooks';

export class ConcurrentTests {
  readonly #running = new AsyncLocalStorage<object>();
  /** The tests that have used the present cluster. Undefined stands for a use elsewhere, such as in a hook. */
  readonly #users = new Set<object | undefined>();
  #haveOverlapped = false;

  /** Runs the function of a test that may be concurrent. Others need not pay for an asynchronous context. */
  run<Result>(test: object, body: () => Result): Result {
    return this.#running.run(test, body);
  }

  /** Call it when a test begins beside another one, of which it is no subtest. */
  noteOverlap(): void {
    this.#haveOverlapped = true;
  }

  noteUse(): void {
    this.#users.add(this.#running.getStore());
  }

  /** `hasHadClients`: Kafka clients may have used the cluster without any call of a test. */
  mayShare(hasHadClients: boolean): boolean {
    if (!this.#haveOverlapped) return false;
    return this.#users.size === 0 ? hasHadClients : this.#users.size > 1 || this.#users.has(undefined);
  }

  /** Call it while no test runs. */
  reset(): void {
    this.#running.disable();
    this.#users.clear();
    this.#haveOverlapped = false;
  }
}
