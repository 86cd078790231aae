/**
 * Collects the effects of one step of the log in etcd, in order, and tracks who waits for etcd's responses. When the
 * log is joined again, earlier requests are forgotten, since the log itself shows their results.
 */
import type { ErrorValue } from '../../base/errors/errors.ts';
import type { EngineToHost, EngineToStore } from '../../consensus/engine.ts';
import type { KvFailure, Txn, TxnResult } from './kv.ts';

export type EtcdLogEffect =
  | { readonly kind: 'request'; readonly id: number; readonly txn: Txn }
  /** Watches all keys from this revision on. Replaces the previous watch. */
  | { readonly kind: 'watch'; readonly id: number; readonly fromRevision: number }
  | { readonly kind: 'unwatch' }
  /** No one waits for the result, which only frees space. */
  | { readonly kind: 'compact'; readonly revision: number }
  | { readonly kind: 'toHost'; readonly message: EngineToHost }
  | { readonly kind: 'toStore'; readonly message: EngineToStore }
  | {
      readonly kind: 'log';
      readonly level: 'info' | 'warn';
      readonly text: string;
      readonly fields: Readonly<Record<string, unknown>>;
    }
  /** This log cannot continue. */
  | { readonly kind: 'end'; readonly error: ErrorValue };

interface Waiting {
  readonly answered: (result: TxnResult) => void;
  readonly failed: (failure: KvFailure) => void;
}

export class Outbox {
  #effects: EtcdLogEffect[] = [];
  readonly #waiting = new Map<number, Waiting>();
  #lastId = 0;
  #watch = 0;

  take(): EtcdLogEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  add(effect: EtcdLogEffect): void {
    this.#effects.push(effect);
  }

  toHost(message: EngineToHost): void {
    this.add({ kind: 'toHost', message });
  }

  toStore(message: EngineToStore): void {
    this.add({ kind: 'toStore', message });
  }

  request(txn: Txn, waiting: Waiting): void {
    this.#lastId += 1;
    this.#waiting.set(this.#lastId, waiting);
    this.add({ kind: 'request', id: this.#lastId, txn });
  }

  /** Returns undefined if nothing waits for this response any more. */
  takeWaiting(id: number): Waiting | undefined {
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    return waiting;
  }

  watch(fromRevision: number): void {
    this.#lastId += 1;
    this.#watch = this.#lastId;
    this.add({ kind: 'watch', id: this.#watch, fromRevision });
  }

  isWatch(id: number): boolean {
    return id === this.#watch;
  }

  forgetAll(): void {
    this.#waiting.clear();
    if (this.#watch !== 0) this.add({ kind: 'unwatch' });
    this.#watch = 0;
  }
}
