/**
 * A host's unanswered commands, or its unanswered queries. Only the user's own calls count. One that was sent counts
 * even after its caller has gone, since it still occupies the replica.
 */
import { clientLimits } from './limits.js';
import type { LoadHost } from './load-gate.js';

export class Backlog {
  size = 0;
  readonly #host: LoadHost;
  #isReviewed = false;

  constructor(host: LoadHost) {
    this.#host = host;
  }

  get isFull(): boolean {
    return this.size >= (this.#host.maxPendingCalls ?? Number.POSITIVE_INFINITY);
  }

  /** Whether to search the unsent calls of an overload now. Each search schedules a flush for the next one. */
  takeReview(): boolean {
    if (this.#isReviewed) return false;
    this.#isReviewed = true;
    this.#host.clock.after(clientLimits.deadlineGranularityMs, () => {
      this.#isReviewed = false;
      this.#host.scheduleFlush();
    });
    return true;
  }
}
