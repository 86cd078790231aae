/**
 * One pending write: its payload, sealed once, and its place among all unanswered writes, which form a linked list in
 * call order.
 */
import { assert } from '../../base/errors/assert.js';
import type { ResultForm, Call, Interruption, TimedCall } from './call.js';
import { clientLimits } from './limits.js';
import { Caller } from './call-sites.js';
import { generatedRequestId, sessionOfUuid } from '../state-machine/request-id.js';
import { randomUuid } from '../../base/random/random-uuid.js';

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

/** All unanswered writes in call order, with a cursor at the first one not yet sent to the current target. */
export class WriteList {
  operations = 0;
  bytes = 0;
  cursor: Write | null = null;
  #first: Write | null = null;
  #last: Write | null = null;

  append(write: Write): void {
    write.linked = true;
    write.previous = this.#last;
    if (this.#last === null) this.#first = write;
    else this.#last.next = write;
    this.#last = write;
    this.cursor ??= write;
    this.operations += 1;
    this.bytes += write.payload.length;
  }

  remove(write: Write): void {
    if (!write.linked) return;
    write.linked = false;
    if (this.cursor === write) this.cursor = write.next;
    if (write.previous === null) this.#first = write.next;
    else write.previous.next = write.next;
    if (write.next === null) this.#last = write.previous;
    else write.next.previous = write.previous;
    write.previous = null;
    write.next = null;
    this.operations -= 1;
    this.bytes -= write.payload.length;
  }

  /** Sends everything again. */
  rewind(): void {
    this.cursor = this.#first;
  }

  /** The visitor may remove the write that it receives, but no other. */
  visit(visitor: (write: Write) => void): void {
    let write = this.#first;
    while (write !== null) {
      const next: Write | null = write.next;
      visitor(write);
      write = next;
    }
  }
}

const FIRST_LENGTH = 16;

/**
 * The pending items of one session by sequence number, as a ring from the lowest to the highest. A Map would leave an
 * old table behind each time it removes deleted entries. Such a table keeps its former content from being collected
 * with the young objects, which took a quarter of a busy host's time.
 */
export class PendingWindow<Item> {
  size = 0;
  /** The item is stored at its sequence number modulo the length, which is a power of two. */
  #ring = new Array<Item | undefined>(FIRST_LENGTH);
  /** The lowest pending sequence number ... */
  #lowest = 0;
  /** ... and the one after the highest. */
  #end = 0;

  /** Sequence numbers must grow. */
  add(sequence: number, item: Item): void {
    assert(sequence >= this.#end, 'sequence numbers grow');
    if (this.size === 0) this.#lowest = sequence;
    while (sequence - this.#lowest >= this.#ring.length) this.#grow();
    this.#ring[this.#placeOf(sequence)] = item;
    this.#end = sequence + 1;
    this.size += 1;
  }

  get(sequence: number): Item | undefined {
    return sequence >= this.#lowest && sequence < this.#end ? this.#ring[this.#placeOf(sequence)] : undefined;
  }

  delete(sequence: number): void {
    if (this.get(sequence) === undefined) return;
    this.#ring[this.#placeOf(sequence)] = undefined;
    this.size -= 1;
    while (this.#lowest < this.#end && this.get(this.#lowest) === undefined) this.#lowest += 1;
  }

  /** Sorted by sequence number. */
  items(): Item[] {
    const items: Item[] = [];
    for (let sequence = this.#lowest; sequence < this.#end; sequence += 1) {
      const item = this.get(sequence);
      if (item !== undefined) items.push(item);
    }
    return items;
  }

  #placeOf(sequence: number): number {
    return sequence & (this.#ring.length - 1);
  }

  #grow(): void {
    const length = 2 * this.#ring.length;
    const ring = new Array<Item | undefined>(length);
    for (let sequence = this.#lowest; sequence < this.#end; sequence += 1) {
      ring[sequence & (length - 1)] = this.get(sequence);
    }
    this.#ring = ring;
  }
}

/** One `propose` message. */
export interface Batch {
  /** The number of the target that received it. */
  readonly target: number;
  unanswered: number;
}

/** Writes that were sent to the current target and not answered yet: the credit that limits the leader's queue. */
export class SendWindow {
  #target = 0;
  #batches = 0;
  #operations = 0;
  #bytes = 0;

  get empty(): boolean {
    return this.#operations === 0;
  }

  get batches(): number {
    return this.#batches;
  }

  /** Whether another write may be sent. */
  get hasRoom(): boolean {
    return this.#operations < clientLimits.maxInFlightOperations && this.#bytes < clientLimits.maxInFlightBytes;
  }

  /** There is a new target, which has no load from writes to the old one. */
  reset(target: number): void {
    assert(target > this.#target, 'no batch of an earlier target counts for a new one');
    this.#target = target;
    this.#batches = 0;
    this.#operations = 0;
    this.#bytes = 0;
  }

  openBatch(): Batch {
    return { target: this.#target, unanswered: 0 };
  }

  take(batch: Batch, bytes: number): void {
    if (batch.unanswered === 0) this.#batches += 1;
    batch.unanswered += 1;
    this.#operations += 1;
    this.#bytes += bytes;
  }

  /** Whether a write in this batch still uses credit, because its target is the current one. */
  holds(batch: Batch | null): boolean {
    return batch?.target === this.#target;
  }

  /** A write in this batch was answered. Does nothing if the batch went to an earlier target. */
  giveBack(batch: Batch | null, bytes: number): void {
    if (batch?.target !== this.#target) return;
    assert(batch.unanswered > 0 && this.#bytes >= bytes, 'a write gives back only the credit that it has taken');
    batch.unanswered -= 1;
    if (batch.unanswered === 0) this.#batches -= 1;
    this.#operations -= 1;
    this.#bytes -= bytes;
  }
}

/**
 * One client session (thesis 6.3). It numbers a store's writes, and knows the lowest one whose result is still needed.
 * The state machine can drop all results below it. Sequence number 0 opens the session.
 */
export class StoreSession<Pending> {
  /** In the form that envelopes use. */
  readonly id: string;
  /** Writes whose response has not arrived, settled or not. */
  readonly pending = new PendingWindow<Pending>();
  /**
   * Sequence numbers that ended as `OutcomeUnknown`, oldest first, with the next number at that time. A retry with
   * their request id returns the first result.
   */
  readonly #unknown = new Map<number, number>();
  /** How many there were at most, since there was none. */
  #mostUnknown = 0;
  #nextSequence = 0;
  #lowest = 1;

  constructor() {
    this.id = sessionOfUuid(randomUuid());
  }

  takeSequence(): number {
    const sequence = this.#nextSequence;
    this.#nextSequence += 1;
    return sequence;
  }

  get exhausted(): boolean {
    return this.#nextSequence > clientLimits.maxSequence;
  }

  /** The next unused number, unless an earlier write is still waiting. */
  lowestUnanswered(): number {
    while (this.#lowest < this.#nextSequence && this.pending.get(this.#lowest) === undefined) {
      const endedAt = this.#unknown.get(this.#lowest);
      if (endedAt !== undefined) {
        if (this.#nextSequence - endedAt <= this.#unknownAge) break;
        this.#unknown.delete(this.#lowest);
      }
      this.#lowest += 1;
    }
    return this.#lowest;
  }

  get #unknownAge(): number {
    return Math.min(clientLimits.minUnknownAge + 2 * (this.#mostUnknown - 1), clientLimits.maxUnknownAge);
  }

  addUnknown(sequence: number): void {
    this.#mostUnknown = this.#unknown.size === 0 ? 1 : Math.max(this.#mostUnknown, this.#unknown.size + 1);
    this.#unknown.set(sequence, this.#nextSequence);
    if (this.#unknown.size <= clientLimits.maxUnknownWrites) return;
    for (const oldest of this.#unknown.keys()) {
      this.#unknown.delete(oldest);
      return;
    }
  }

  /** The outcome has become known. */
  dropUnknown(sequence: number): void {
    this.#unknown.delete(sequence);
  }

  requestId(sequence: number): string {
    return generatedRequestId({ session: this.id, sequence });
  }
}
