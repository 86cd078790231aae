/**
 * Forwards requests to a controller in another process. Each batch is written under its own key. The controller sees it
 * in its watch, and writes the responses. It was still the controller when the call was written, since a claim would
 * have come first. Each call names the end of the log, since a watch may miss earlier changes.
 */
import { nameOfParked, type AnsweredReads, type ParkedRead, type ReadBatch } from '../../consensus/engine.ts';
import { isIndexOrTerm } from '../../consensus/raft/well-formed.ts';
import { rejected } from '../../metadata/operation-result.ts';
import { put, unconditional, type KeyValue, type KvFailure } from './kv.ts';
import { answersKey, callKey, decodeJson, encodeJson, readCallKey } from './layout.ts';
import type { Outbox } from './outbox.ts';

export interface TakenCall {
  readonly batch: ReadBatch;
  /** The results must hold at this index or later. */
  readonly index: number;
}

interface Caller {
  readonly writer: string;
  readonly call: number;
}

export interface CallForwardingOptions {
  readonly writer: string;
  readonly outbox: Outbox;
  readonly failed: (failure: KvFailure) => void;
}

export class CallForwarding {
  readonly #options: CallForwardingOptions;
  /** Batches of this process that the controller has not completely answered. */
  readonly #asked = new Set<number>();
  /** Reads of this process that the controller will answer later. */
  readonly #parked = new Map<string, ParkedRead>();
  /** Calls of other processes that the store here is working on, by the store's id for them. */
  readonly #callers = new Map<number, Caller>();
  #lastId = 0;

  constructor(options: CallForwardingOptions) {
    this.#options = options;
  }

  // ------------------------------------------------------------ outgoing calls

  /** Forwards a batch to the controller. `index` is the end of the log. */
  ask({ id, requests }: ReadBatch, index: number): void {
    const { writer, outbox, failed } = this.#options;
    this.#asked.add(id);
    const call = put(callKey(writer, id), encodeJson({ requests, index }));
    outbox.request(unconditional(call), { answered: () => undefined, failed });
  }

  /**
   * Handles the controller's response to a call of this process. If the call was refused in the meantime, it is retried
   * elsewhere.
   */
  onResponse(stored: KeyValue): void {
    const result = decodeJson(stored) as unknown as AnsweredReads;
    if (result.kind === 'parkedAnswers') {
      for (const read of result.answers) this.#parked.delete(nameOfParked(read));
    } else {
      const { batch, parked } = result;
      if (!this.#asked.delete(batch)) return;
      for (const position of parked) this.#parked.set(nameOfParked({ batch, position }), { batch, position });
    }
    this.#options.outbox.toHost(result);
  }

  /** Refuses all open calls, which must be retried since a former controller will not respond any more. */
  refuseAll(): void {
    const { outbox } = this.#options;
    if (this.#asked.size > 0) outbox.toHost({ kind: 'readsRefused', batches: [...this.#asked] });
    const value = rejected('NotLeader', 'Another process is the controller now.');
    const results = [...this.#parked.values()].map((read) => ({ ...read, value }));
    if (results.length > 0) outbox.toHost({ kind: 'parkedAnswers', index: 0, answers: results });
    this.#asked.clear();
    this.#parked.clear();
    this.#callers.clear();
  }

  // ------------------------------------------------------------ incoming calls

  /** Returns a batch for the store here. Null: the call came from this process. */
  takeCall(stored: KeyValue): TakenCall | null {
    const { writer, call } = readCallKey(stored.key);
    if (writer === this.#options.writer) return null;
    const { requests, index } = decodeJson(stored);
    this.#lastId += 1;
    this.#callers.set(this.#lastId, { writer, call });
    const batch = { id: this.#lastId, requests: Array.isArray(requests) ? (requests as unknown[]) : [] };
    return { batch, index: isIndexOrTerm(index) ? index : 0 };
  }

  /** Sends the store's results to the calling process. */
  answer(results: AnsweredReads): void {
    if (results.kind === 'parkedAnswers') {
      for (const result of results.answers) {
        const caller = this.#callers.get(result.batch);
        if (caller === undefined) continue;
        this.#put(caller, { ...results, answers: [{ ...result, batch: caller.call }] });
      }
      return;
    }
    const caller = this.#callers.get(results.batch);
    if (caller === undefined) return;
    if (results.parked.length === 0) this.#callers.delete(results.batch);
    this.#put(caller, { ...results, batch: caller.call });
  }

  #put({ writer, call }: Caller, results: AnsweredReads): void {
    const { outbox, failed } = this.#options;
    const result = put(answersKey(writer), encodeJson(results));
    const done = { kind: 'delete', key: callKey(writer, call) } as const;
    outbox.request(unconditional(result, done), { answered: () => undefined, failed });
  }
}
