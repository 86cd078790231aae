/**
 * Decides whose turn it is to append. Without turns, a slow or distant process always names an outdated head. A process
 * that loses an append writes a request, and the watch shows all processes these requests in the same order. They then
 * append in that order, one batch each. Turns only save attempts: the head alone decides the order of the log.
 */
import { put, type KeyValue, type KvOperation } from './kv.ts';
import { decodeTurnRequest, encodeJson, keys, type TurnRequest } from './layout.ts';

/** A turn lasts for the watch's delay and a few attempts, and then passes on, since its process may have ended. */
const SHORTEST_HOLD_MS = 250;
const ATTEMPTS_PER_HOLD = 4;
const UPLOAD_BYTES_PER_MS = 1_000;
/** Below the default timeout of the calls that wait meanwhile. */
const LONGEST_HOLD_MS = 3_000;

export interface TurnsOptions {
  readonly writer: string;
  readonly now: () => number;
}

export class Turns {
  readonly #options: TurnsOptions;
  #queue: TurnRequest[] = [];
  /** When the turn of the first request began. */
  #beganAt = 0;
  /** Until then, this process waits for the watch to show its request. */
  #awaitedUntil = 0;
  #attemptMs = 0;

  constructor(options: TurnsOptions) {
    this.#options = options;
  }

  get isContended(): boolean {
    return this.#queue.length > 0;
  }

  /** What this process must do if it has something to append. */
  next(): 'append' | 'request' | 'wait' {
    const { writer, now } = this.#options;
    this.#expire();
    const place = this.#placeOf(writer);
    if (place === 0) return 'append';
    if (place > 0 || now() < this.#awaitedUntil) return 'wait';
    this.#awaitedUntil = 0;
    return this.isContended ? 'request' : 'append';
  }

  /** When `next` may stop returning `wait`. */
  nextDueAt(): number {
    const [first] = this.#queue;
    const endsAt = first === undefined ? Number.POSITIVE_INFINITY : this.#beganAt + first.holdMs;
    return this.#awaitedUntil > 0 ? Math.min(endsAt, this.#awaitedUntil) : endsAt;
  }

  /** The operations that request a turn for a batch of this size. None if this process has requested one. */
  request(bytes: number): KvOperation[] {
    const { writer } = this.#options;
    if (this.#placeOf(writer) >= 0) return [];
    return [put(keys.turn, encodeJson({ writer, holdMs: this.#holdMs(bytes) }))];
  }

  /** Called when a request of this process is on its way. */
  awaitRequest(): void {
    const { writer, now } = this.#options;
    if (this.#placeOf(writer) < 0) this.#awaitedUntil = now() + this.#holdMs(0);
  }

  /** Records how long an attempt to append has taken. */
  attempted(tookMs: number): void {
    this.#attemptMs = tookMs;
  }

  onRequest(stored: KeyValue): void {
    const request = decodeTurnRequest(stored);
    if (request === null) return;
    const { writer, now } = this.#options;
    this.#expire();
    if (request.writer === writer) this.#awaitedUntil = 0;
    if (this.#placeOf(request.writer) >= 0) return;
    if (!this.isContended) this.#beganAt = now();
    this.#queue.push({ ...request, holdMs: Math.min(request.holdMs, LONGEST_HOLD_MS) });
  }

  /** Called for a batch of any process, which ends its turn. */
  onAppend(writer: string): void {
    const place = this.#placeOf(writer);
    if (place >= 0) this.#queue.splice(place, 1);
    if (place === 0) this.#beganAt = this.#options.now();
  }

  reset(): void {
    this.#queue = [];
    this.#awaitedUntil = 0;
  }

  #placeOf(writer: string): number {
    return this.#queue.findIndex((request) => request.writer === writer);
  }

  #holdMs(bytes: number): number {
    const holdMs = SHORTEST_HOLD_MS + ATTEMPTS_PER_HOLD * this.#attemptMs + bytes / UPLOAD_BYTES_PER_MS;
    return Math.min(Math.ceil(holdMs), LONGEST_HOLD_MS);
  }

  #expire(): void {
    const now = this.#options.now();
    for (let first = this.#queue[0]; first !== undefined; first = this.#queue[0]) {
      if (now < this.#beganAt + first.holdMs) return;
      this.#beganAt += first.holdMs;
      this.#queue.shift();
    }
  }
}
