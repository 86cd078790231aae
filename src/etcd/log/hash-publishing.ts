/**
 * Publishes the hashes of the results that this process has acknowledged, so that the others can compare theirs. They
 * are collected briefly, and then share the transaction of an append, or get one of their own.
 */
import type { ResultHashes } from '../../consensus/engine.js';
import { put, type KvFailure, type KvOperation } from './kv.js';
import { encodeHashes, hashesKey, migrationKey } from './layout.js';
import type { LogTail } from './log-tail.js';
import type { Outbox } from './outbox.js';

/** Counted from the oldest hash. Few appends should carry any, since a further key slows them. */
const WITH_APPEND_AFTER_MS = 100;
/** Counted from the newest hash. */
const ALONE_AFTER_MS = 50;
/** 64 KiB, which still fit beside the largest batch. */
const MAX_HASHES = 8_192;

export interface Publication {
  readonly operations: readonly KvOperation[];
  /** Call it once etcd has responded. Hashes that it has not stored are sent again. */
  readonly settle: (isStored: boolean) => void;
}

export interface HashPublishingOptions {
  readonly outbox: Outbox;
  readonly tail: LogTail;
  readonly now: () => number;
  readonly failed: (failure: KvFailure) => void;
}

export class HashPublishing {
  readonly #options: HashPublishingOptions;
  #unsent: ResultHashes[number][] = [];
  #oldestAt = 0;
  #newestAt = 0;
  #inFlight: ResultHashes | null = null;

  constructor(options: HashPublishingOptions) {
    this.#options = options;
  }

  add(hashes: ResultHashes): void {
    this.#newestAt = this.#options.now();
    if (this.#unsent.length === 0) this.#oldestAt = this.#newestAt;
    for (const each of hashes) this.#unsent.push(each);
  }

  nextDueAt(): number {
    return this.#dueAt(this.#newestAt + ALONE_AFTER_MS);
  }

  /** Null if nothing is due. */
  takeForAppend(): Publication | null {
    return this.#options.now() >= this.#dueAt(this.#oldestAt + WITH_APPEND_AFTER_MS) ? this.#take() : null;
  }

  flush(): void {
    if (this.#options.now() >= this.nextDueAt()) this.#send(this.#take());
  }

  /** Sends all that is not confirmed, since this process ends. */
  flushAll(): void {
    this.abandon();
    while (this.#unsent.length > 0) this.#send(this.#take());
  }

  /** What is in flight may be lost, and is sent again. A repetition does no harm. */
  abandon(): void {
    this.#unsent = [...(this.#inFlight ?? []), ...this.#unsent];
    this.#inFlight = null;
  }

  #dueAt(at: number): number {
    return this.#inFlight === null && this.#unsent.length > 0 ? at : Number.POSITIVE_INFINITY;
  }

  /** In another log, these hashes would look like a divergence, so they are dropped. */
  #send({ operations, settle }: Publication): void {
    const { outbox, tail, failed } = this.#options;
    outbox.request({ compare: [tail.sameLog], then: operations, else: [] }, { answered: () => settle(true), failed });
  }

  #take(): Publication {
    const hashes = this.#unsent.splice(0, MAX_HASHES);
    const results = hashes.filter(([, , of]) => of === undefined);
    const migrations = hashes.filter(([, , of]) => of === 'migration');
    const puts = migrations.map((each) => put(migrationKey(each[0]), encodeHashes([each])));
    const lastIndex = results.at(-1)?.[0];
    if (lastIndex !== undefined) puts.push(put(hashesKey(lastIndex), encodeHashes(results)));
    this.#inFlight = hashes;
    const settle = (isStored: boolean): void => {
      if (this.#inFlight !== hashes) return;
      if (isStored) this.#inFlight = null;
      else this.abandon();
    };
    return { operations: puts, settle };
  }
}
