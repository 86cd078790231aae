/** An event that happens at its deadline unless it is cancelled. */
interface Deadline {
  readonly at: number;
  readonly passed: () => void;
}

export class Deadlines {
  readonly #open = new Set<Deadline>();
  /** A lower bound on the next deadline, which may have been cancelled since. */
  earliest = Number.POSITIVE_INFINITY;
  /** Wraps each callback when it is added. The thread uses this to attribute an exception to the waiting request. */
  guard: (callback: () => void) => () => void = (callback) => callback;

  /** Returns a function that cancels the deadline, and says whether that was in time. */
  add(at: number, passed: () => void): () => boolean {
    const deadline = { at, passed: this.guard(passed) };
    this.#open.add(deadline);
    this.earliest = Math.min(this.earliest, at);
    return () => this.#open.delete(deadline);
  }

  endDue(now: number): void {
    if (now < this.earliest) return;
    this.earliest = Number.POSITIVE_INFINITY;
    for (const deadline of this.#open) {
      if (deadline.at > now) this.earliest = Math.min(this.earliest, deadline.at);
      else {
        this.#open.delete(deadline);
        deadline.passed();
      }
    }
  }
}
