/**
 * The time that one replica spends in the user's commands and queries. The replica's thread writes it, and the host
 * reads it to recognise an overload. It is in shared memory, since a busy thread would send its figures too late.
 */

export type CallKind = 'command' | 'query';

export interface CallTotals {
  readonly calls: number;
  readonly ms: number;
  /** A recent slow call: its time, and the value of `calls` after it. */
  readonly slowestMs: number;
  readonly slowestCall: number;
}

/** The totals of the calls that have returned. */
export interface HandlerTotals extends Readonly<Record<CallKind, CallTotals>> {
  /** Includes the queries of watches. */
  readonly ms: number;
  readonly running: { readonly kind: CallKind | 'watch'; readonly ms: number } | null;
}

/** The calls of one command or query since its replica has started. */
export interface HandlerMetrics {
  readonly name: string;
  calls: number;
  ms: number;
}

interface RecentWork {
  readonly name: string;
  ms: number;
  readonly total: HandlerMetrics;
}

/** Positions in the memory. `running` holds the position of a kind, or 0. */
const Field = { running: 0, startedAt: 1, costliestMs: 2, command: 3, query: 8, watch: 13, length: 18 } as const;
/** Positions after that of a kind. */
const Total = { calls: 0, ms: 1, slowestMs: 2, slowestCall: 3, slowestEndedAt: 4 } as const;
const KINDS = ['command', 'query', 'watch'] as const;
/** A longer name is cut. Each name is stored after its length. */
const MAX_NAME_LENGTH = 127;
const NAME_BYTES = (MAX_NAME_LENGTH + 1) * Uint16Array.BYTES_PER_ELEMENT;
const FIELD_BYTES = Field.length * Float64Array.BYTES_PER_ELEMENT;
/** After this much further work, earlier calls count half towards the costliest one. */
const HALF_LIFE_MS = 1_000;

export const HANDLER_TIMES_BYTES = FIELD_BYTES + 2 * NAME_BYTES;

export class HandlerTimes {
  readonly #fields: Float64Array;
  readonly #runningName: Uint16Array;
  readonly #costliestName: Uint16Array;
  readonly #now: () => number;
  // Only the replica's thread uses the fields below.
  readonly #recentByName = new Map<string, RecentWork>();
  #current: RecentWork | null = null;
  #costliest: RecentWork | null = null;
  #kind: number = Field.command;
  #halvedAgoMs = 0;

  constructor(now: () => number, memory = new SharedArrayBuffer(HANDLER_TIMES_BYTES), offset = 0) {
    this.#fields = new Float64Array(memory, offset, Field.length);
    this.#runningName = new Uint16Array(memory, offset + FIELD_BYTES, MAX_NAME_LENGTH + 1);
    this.#costliestName = new Uint16Array(memory, offset + FIELD_BYTES + NAME_BYTES, MAX_NAME_LENGTH + 1);
    this.#now = now;
  }

  /**
   * Call it before a query, or a batch of commands. Each command then begins where the previous one has ended, since a
   * reading of the clock is a noticeable part of a cheap one. A call counts only if `name` precedes its `end`, so that
   * Conclave's own calls do not.
   */
  begin(kind: CallKind | 'watch'): void {
    this.#kind = Field[kind];
    this.#fields[Field.startedAt] = this.#now();
  }

  /** Returns a function that tells whether a call has ended `sliceMs` from now, or later. */
  beginSlice(sliceMs: number): () => boolean {
    const endsAt = this.#now() + sliceMs;
    return () => this.#get(Field.startedAt) >= endsAt;
  }

  /** The name is empty for a state machine with bytes. */
  name(name: string): void {
    this.#fields[Field.running] = this.#kind;
    if (name === this.#current?.name) return;
    this.#current = this.#recentByName.get(name) ?? null;
    if (this.#current === null)
      this.#recentByName.set(name, (this.#current = { name, ms: 0, total: { name, calls: 0, ms: 0 } }));
    writeName(this.#runningName, name);
  }

  end(): void {
    const current = this.#get(Field.running) === 0 ? null : this.#current;
    const endedAt = this.#now();
    const tookMs = endedAt - this.#get(Field.startedAt);
    this.#fields[Field.running] = 0;
    this.#fields[Field.startedAt] = endedAt;
    if (current === null) return;
    this.#addCall(tookMs, endedAt);
    current.ms += tookMs;
    current.total.calls += 1;
    current.total.ms += tookMs;
    if (current !== this.#costliest && current.ms >= (this.#costliest?.ms ?? 0)) {
      this.#costliest = current;
      writeName(this.#costliestName, current.name);
    }
    this.#fields[Field.costliestMs] = this.#costliest?.ms ?? 0;
    this.#halvedAgoMs += tookMs;
    if (this.#halvedAgoMs < HALF_LIFE_MS) return;
    this.#halvedAgoMs = 0;
    for (const recent of this.#recentByName.values()) recent.ms /= 2;
  }

  read(): HandlerTotals {
    const command = this.#totalsAt(Field.command);
    const query = this.#totalsAt(Field.query);
    return { command, query, ms: command.ms + query.ms + this.#get(Field.watch + Total.ms), running: this.#running() };
  }

  /** Only in the replica's thread. */
  listByName(): HandlerMetrics[] {
    return Array.from(this.#recentByName.values(), ({ total }) => ({ ...total }));
  }

  /** The name of the call that has recently taken most of the time. Empty if the calls have no names. */
  costliest(): string {
    const isRunning = (this.#running()?.ms ?? 0) > this.#get(Field.costliestMs);
    return readName(isRunning ? this.#runningName : this.#costliestName);
  }

  /** The name of the call that is running. Null if there is none. */
  runningName(): string | null {
    return this.#running() === null ? null : readName(this.#runningName);
  }

  /** The slowest call is remembered for as long as it took. */
  #addCall(tookMs: number, endedAt: number): void {
    const kind = this.#kind;
    const calls = this.#get(kind + Total.calls) + 1;
    if (tookMs + endedAt >= this.#get(kind + Total.slowestMs) + this.#get(kind + Total.slowestEndedAt)) {
      this.#fields[kind + Total.slowestMs] = tookMs;
      this.#fields[kind + Total.slowestCall] = calls;
      this.#fields[kind + Total.slowestEndedAt] = endedAt;
    }
    this.#fields[kind + Total.calls] = calls;
    this.#fields[kind + Total.ms] = this.#get(kind + Total.ms) + tookMs;
  }

  #running(): HandlerTotals['running'] {
    const position = this.#get(Field.running);
    const kind = KINDS.find((each) => Field[each] === position);
    return kind === undefined ? null : { kind, ms: Math.max(0, this.#now() - this.#get(Field.startedAt)) };
  }

  #totalsAt(position: number): CallTotals {
    return {
      calls: this.#get(position + Total.calls),
      ms: this.#get(position + Total.ms),
      slowestMs: this.#get(position + Total.slowestMs),
      slowestCall: this.#get(position + Total.slowestCall),
    };
  }

  #get(position: number): number {
    return this.#fields[position] ?? 0;
  }
}

function readName(stored: Uint16Array): string {
  return String.fromCharCode(...stored.subarray(1, 1 + (stored[0] ?? 0)));
}

function writeName(stored: Uint16Array, name: string): void {
  const length = Math.min(name.length, MAX_NAME_LENGTH);
  for (let position = 0; position < length; position += 1) stored[position + 1] = name.charCodeAt(position);
  stored[0] = length;
}
