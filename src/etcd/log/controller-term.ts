/**
 * Determines which process is the controller. The log decides: a claim is an entry that begins a new term. Every append
 * names the head of the log and so the term, and nothing from an earlier controller can enter the log in a later term.
 * The controller also writes heartbeats beside the log. They only tell other processes when to claim: simultaneous or
 * early claims do no harm.
 */
import type { Comparison, KeyValue, KvFailure } from './kv.js';
import { put } from './kv.js';
import type { ControllerRecord, Head } from './layout.js';
import { decodeController, encodeController, keys } from './layout.js';
import type { Outbox } from './outbox.js';

const BEATS_PER_TIMEOUT = 4;
/** A claim is delayed by up to this fraction of the time-out, so that few processes claim at once. */
const JITTER = 0.5;
const RESIGNED_JITTER = 0.05;
/**
 * How often the clock is checked. A longer gap between two checks may have been a stall of this process, and does not
 * count as silence.
 */
const TICKS_PER_TIMEOUT = 8;

export interface ControllerTermOptions {
  readonly writer: string;
  readonly controllerTimeoutMs: number;
  readonly outbox: Outbox;
  readonly now: () => number;
  readonly random: () => number;
  readonly failed: (failure: KvFailure) => void;
}

export class ControllerTerm {
  readonly #options: ControllerTermOptions;
  #record: ControllerRecord | null = null;
  #resigned = false;
  #claimAt = 0;
  #beatAt = 0;
  #tickedAt = 0;
  #beating = false;
  #hasHeardOther = false;

  constructor(options: ControllerTermOptions) {
    this.#options = options;
  }

  /** The controller in the log's current term. Null: unknown. */
  leaderIn({ term }: Head): string | null {
    const record = this.#record;
    return record?.term === term && !record.resigned ? record.writer : null;
  }

  /** Whether this process is the controller in the log's current term. */
  leads({ term }: Head): boolean {
    return !this.#resigned && this.#record?.term === term && this.#record.writer === this.#options.writer;
  }

  /** Whether another process leads, and has shown that it runs since this one joined. */
  isLedByOther(head: Head): boolean {
    return this.#hasHeardOther && !this.leads(head) && this.leaderIn(head) !== null;
  }

  /**
   * Called when the log was joined. A heartbeat may have been missed in the meantime, so the controller's timeout
   * restarts.
   */
  joined(found: KeyValue | undefined): void {
    this.#beating = false;
    this.#beatAt = 0;
    this.#record = null;
    if (found === undefined) this.#claimAt = 0;
    else this.onRecord(found);
    this.#hasHeardOther = false;
  }

  /** Handles a heartbeat, or the controller's resignation. Outdated ones are ignored. */
  onRecord(stored: KeyValue): void {
    const record = decodeController(stored);
    if (this.#record !== null && isEarlier(record, this.#record)) return;
    this.#record = record;
    this.#hasHeardOther = record.writer !== this.#options.writer;
    const { controllerTimeoutMs, now, random } = this.#options;
    const timeouts = record.resigned ? RESIGNED_JITTER * random() : 1 + JITTER * random();
    this.#claimAt = now() + timeouts * controllerTimeoutMs;
  }

  /** True once the controller was silent for so long that this process must claim the next term. */
  claimIsDue(head: Head): boolean {
    const now = this.#options.now();
    const sinceMs = now - this.#tickedAt;
    this.#tickedAt = now;
    if (sinceMs > 2 * this.#tickIntervalMs && this.#record?.resigned === false) this.#claimAt += sinceMs;
    return !this.#resigned && !this.leads(head) && now >= this.#claimAt;
  }

  /** Records that a claim was sent, so that the next one is not due immediately. */
  claimed(): void {
    const { controllerTimeoutMs, now } = this.#options;
    this.#claimAt = now() + controllerTimeoutMs;
  }

  /**
   * Writes a heartbeat conditional on the previous one, so that a controller that was replaced while blocked writes
   * nothing.
   */
  heartbeatIfDue(head: Head): void {
    const { controllerTimeoutMs, outbox, now, failed } = this.#options;
    const last = this.#record;
    if (!this.leads(head) || last === null || this.#beating || now() < this.#beatAt) return;
    this.#beatAt = now() + controllerTimeoutMs / BEATS_PER_TIMEOUT;
    this.#beating = true;
    const beat = { ...last, beat: last.beat + 1 };
    const compare = [{ key: keys.controller, value: encodeController(last) }];
    outbox.request(
      { compare, then: [put(keys.controller, encodeController(beat))], else: [] },
      {
        answered: ({ succeeded }) => {
          this.#beating = false;
          if (!succeeded) failed({ kind: 'compacted', message: "this controller's last heartbeat is gone" });
          else if (this.#record === last) this.#record = beat;
        },
        failed: (failure) => {
          this.#beating = false;
          failed(failure);
        },
      },
    );
  }

  /** Announces that this process ends, so that the others need not wait for the timeout. */
  resign(head: Head, sameLog: Comparison): void {
    const leads = this.leads(head);
    this.#resigned = true;
    if (!leads || this.#record === null) return;
    const { outbox } = this.#options;
    const last = { ...this.#record, resigned: true };
    const nobody = (): void => undefined;
    outbox.request(
      { compare: [sameLog], then: [put(keys.controller, encodeController(last))], else: [] },
      { answered: nobody, failed: nobody },
    );
  }

  nextDueAt(head: Head): number {
    if (this.#resigned) return Number.POSITIVE_INFINITY;
    if (this.leads(head)) return this.#beating ? Number.POSITIVE_INFINITY : this.#beatAt;
    return Math.min(this.#claimAt, this.#tickedAt + this.#tickIntervalMs);
  }

  get #tickIntervalMs(): number {
    return this.#options.controllerTimeoutMs / TICKS_PER_TIMEOUT;
  }
}

function isEarlier(record: ControllerRecord, known: ControllerRecord): boolean {
  if (record.term !== known.term) return record.term < known.term;
  return record.writer === known.writer && record.beat < known.beat;
}
