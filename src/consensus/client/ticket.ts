/** One call's place in a `Backlog`, and at a `LoadGate`. */
import type { HandlerTimes, HandlerTotals } from '../state-machine/handler-times.js';
import type { Call, TimedCall } from './call.js';

/** A replica's totals at one moment. */
export interface LoadSample extends HandlerTotals {
  readonly times: HandlerTimes;
  readonly atMs: number;
  /** The calls of the sampling gate that were answered until then. */
  readonly answered: number;
}

export class Ticket {
  readonly call: TimedCall;
  /** The replica's totals when the call began to wait for it. Null: it has had no replica so far. */
  since: LoadSample | null;
  /** The gate at which the call is in flight. Null while it is not. */
  gate: { inFlight: number } | null = null;
  wasSent = false;
  #backlog: { size: number } | null;

  constructor(backlog: { size: number }, call: TimedCall, since: LoadSample | null) {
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
