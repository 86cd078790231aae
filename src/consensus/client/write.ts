/** One pending write: its payload, sealed once, and its place among all unanswered writes. */
import type { Ticket } from './ticket.ts';
import type { ResultForm, Call, Interruption, TimedCall } from './call.ts';
import { Caller } from './call-sites.ts';
import type { Batch } from './send-window.ts';
import type { StoreSession } from './store-session.ts';

/** A command in the form that the state machine receives. */
export interface EncodedCommand {
  readonly bytes: Uint8Array;
  /** Computed from what the caller passed in, so that it is the same for a repetition. See the envelope. */
  readonly fingerprint: number;
  /** Nobody waits for the result, so the leader may keep the command until it syncs another one. */
  readonly isDeferrable?: boolean;
}

export interface PendingWriteOptions extends TimedCall {
  readonly requestId: string | undefined;
  /** The result does not reach the user, for whom the outcome stays unknown. */
  readonly isResultLost?: boolean;
}

/** The source of writes. Each store has one, and its writes take effect in call order. */
export interface Writer {
  /** Null: the current leader. */
  readonly nodeId: number | null;
  /** The first write opens it. */
  session: StoreSession<Write> | null;
}

export interface Settlement {
  readonly form: ResultForm<Write>;
  readonly caller: Caller;
}

/** For the opening of a session, for which no caller waits. */
export const openingOptions: PendingWriteOptions = {
  calledAtMs: 0,
  deadline: Number.POSITIVE_INFINITY,
  signal: undefined,
  requestId: undefined,
};
export const nobody: Settlement = { form: () => undefined, caller: new Caller() };
// So that a failed opening is no unhandled rejection.
nobody.caller.settle(undefined);

export class Write implements Call {
  previous: Write | null = null;
  next: Write | null = null;
  linked = false;
  settled = false;
  /** The batch in which it was last sent. Null: it was not sent. */
  batch: Batch | null = null;
  timesSent = 0;
  /** Whether the write has already moved to a new session once. */
  moved = false;
  /** Null unless this is a user's command. */
  ticket: Ticket | null = null;
  readonly writer: Writer;
  readonly session: StoreSession<Write>;
  readonly sequence: number;
  readonly payload: Uint8Array;
  readonly options: PendingWriteOptions;
  readonly form: ResultForm<Write>;
  readonly deadline: number;
  readonly caller: Caller;
  readonly #owner: { interrupt(write: Write, cause: Interruption): void };

  constructor(owner: WriteOwner, position: WritePosition, options: PendingWriteOptions, settlement: Settlement) {
    this.#owner = owner;
    this.writer = position.writer;
    this.session = position.session;
    this.sequence = position.sequence;
    this.payload = position.payload;
    this.options = options;
    this.deadline = options.deadline;
    this.form = settlement.form;
    this.caller = settlement.caller;
  }

  get signal(): AbortSignal | undefined {
    return this.options.signal;
  }

  get opensSession(): boolean {
    return this.sequence === 0;
  }

  interrupt(cause: Interruption): void {
    this.#owner.interrupt(this, cause);
  }
}

interface WriteOwner {
  interrupt(write: Write, cause: Interruption): void;
}

interface WritePosition {
  readonly writer: Writer;
  readonly session: StoreSession<Write>;
  readonly sequence: number;
  readonly payload: Uint8Array;
}
