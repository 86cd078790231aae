/**
 * A host's unanswered commands, or its unanswered queries. Only the user's own calls count. One that was sent counts
 * even after its caller has gone, since it still occupies the replica.
 */
import { clientLimits } from './limits.ts';
import type { LoadHost } from './load-gate.ts';

export class Backlog {
  size = 0;
  /** Of the calls since the backlog was last empty. */
  longestTimeoutMs = 0;
  readonly #host: LoadHost;
  #isReviewed = false;

  constructor(host: LoadHost) {
    this.#host = host;
  }

  get limit(): number {
    return this.#host.maxPendingCalls ?? Number.POSITIVE_INFINITY;
  }

  /** `uncounted`: how many of its calls do not count for the caller. */
  isFull(uncounted = 0): boolean {
    return this.size - uncounted >= this.limit;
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
