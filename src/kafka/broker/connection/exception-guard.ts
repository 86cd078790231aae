/**
 * Limits the cost of an unexpected exception to the connection that caused it. All work of a broker's thread runs
 * through here. A callback belongs to the connection whose request created it.
 */

/** Closes the connection to which the work belongs. Null for the broker's own work. */
type Owner = (() => void) | null;

export class ExceptionGuard {
  readonly #report: (error: unknown) => void;
  #owner: Owner = null;
  #isClosed = false;

  constructor(report: (error: unknown) => void) {
    this.#report = report;
  }

  run(owner: Owner, work: () => void): void {
    if (this.#isClosed) return;
    const outer = this.#owner;
    this.#owner = owner;
    try {
      work();
    } catch (error) {
      this.#report(error);
      owner?.();
    } finally {
      this.#owner = outer;
    }
  }

  /** The returned function runs the callback for the owner of the current work. */
  bind<Given extends unknown[]>(callback: (...given: Given) => void): (...given: Given) => void {
    const owner = this.#owner;
    return (...given) => {
      this.run(owner, () => callback(...given));
    };
  }

  /** From now on no work runs. */
  close(): void {
    this.#isClosed = true;
  }
}
