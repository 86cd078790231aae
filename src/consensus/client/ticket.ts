/** One call's place in a `Backlog`, and at a `LoadGate`. */
import type { HandlerTimes, HandlerTotals } from '../state-machine/handler-times.ts';
import type { Call, TimedCall } from './call.ts';

/** A replica's totals at one moment. */
export interface LoadSample extends HandlerTotals {
  readonly times: HandlerTimes;
  readonly atMs: number;
  /** The calls of the sampling gate that were answered until then. */
  readonly answered: number;
}

interface BacklogCounts {
  size: number;
  longestTimeoutMs: number;
}

export class Ticket {
  readonly call: TimedCall;
  /** The replica's totals when the call began to wait for it. Null: it has had no replica so far. */
  since: LoadSample | null;
  /** The gate at which the call is in flight. Null while it is not. */
  gate: { inFlight: number } | null = null;
  wasSent = false;
  readonly backlog: BacklogCounts;
  #isClosed = false;

  constructor(backlog: BacklogCounts, call: TimedCall, since: LoadSample | null) {
    this.call = call;
    this.since = since;
    this.backlog = backlog;
    const timeoutMs = call.deadline - call.calledAtMs;
    if (backlog.size === 0 || timeoutMs > backlog.longestTimeoutMs) backlog.longestTimeoutMs = timeoutMs;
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
    if (!this.#isClosed) this.backlog.size -= 1;
    this.#isClosed = true;
  }
}

/** `ticket` is null for a call that does not count. */
export interface TicketedCall extends Pick<Call, 'interrupt'> {
  readonly ticket: Ticket | null;
}
