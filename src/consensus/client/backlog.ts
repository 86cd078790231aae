/**
 * A host's unanswered commands, or its unanswered queries. Only the user's own calls count. One that was sent counts
 * even after its caller has gone, since it still occupies the replica.
 */
import type { Call, TimedCall } from './call.js';
import { clientLimits } from './limits.js';
import type { LoadGate, LoadHost, LoadSample } from './load-gate.js';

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

/** One call's place in a backlog. */
export class Ticket {
  readonly call: TimedCall;
  /** The replica's totals when the call began to wait for it. Null: it has had no replica so far. */
  since: LoadSample | null;
  /** The gate at which the call is in flight. Null while it is not. */
  gate: LoadGate | null = null;
  #backlog: Backlog | null;

  constructor(backlog: Backlog, call: TimedCall, since: LoadSample | null) {
    this.call = call;
    this.since = since;
    this.#backlog = backlog;
    backlog.size += 1;
  }

  /** The call is no longer in flight, but may be sent again. */
  recall(): void {
    if (this.gate !== null) this.gate.inFlight -= 1;
    this.gate = null;
  }

  /** Can be repeated. */
  close(): void {
    this.recall();
    if (this.#backlog !== null) this.#backlog.size -= 1;
    this.#backlog = null;
  }
}

/** `ticket` is null for a call that does not count. */
export interface TicketedCall extends Pick<Call, 'interrupt'> {
  readonly ticket: Ticket | null;
}
